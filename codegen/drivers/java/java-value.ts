import { JavaTypes } from "../../emit/java/java-types.ts";
import { memberName, typeName } from "../../emit/java/names.ts";
import { holderOf } from "../../emit/java/numbers.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import { chosenBy, deciding, type Known } from "../../interpret/names.ts";
import { hexOf, isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { ipv6Bytes } from "../../model/ipv6.ts";
import { baseOf } from "../../model/measure.ts";
import type {
  ChoiceStep,
  Decider,
  Family,
  Model,
  NumberStep,
  SequenceStep,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { propertiesOf } from "../../plan/fields.ts";
import { messagesOf } from "../../plan/frame-parts.ts";
import { framedMessage } from "../../plan/framed-messages.ts";
import { integerShape, nullOf, shapesOf } from "../../plan/shapes.ts";
import { isAbsent, knownFields } from "../known-fields.ts";
import { caseHolding } from "../misplaced.ts";

/** A value as ValueBuilder.java reads it: an object whose key says its kind. `typed` has the class of a value in an interface. */
type JavaValue = Readonly<Record<string, unknown>>;
type Outer = ReadonlyMap<string, Known>;

/** Turns messages into the values that they have in Java. */
export class JavaValues {
  readonly #all: VersionModel;
  readonly #types: JavaTypes;
  readonly #family: Family;
  readonly #version: number;

  constructor({ all }: Model, family: Family, version: number) {
    this.#all = all;
    this.#types = new JavaTypes(shapesOf(all));
    this.#family = family;
    this.#version = version;
  }

  message(value: ValueRecord): JavaValue {
    const { parts, step } = framedMessage(this.#all, this.#family, String(value["type"]));
    return { typed: typeName(step.type.typeName), value: this.#record(value, { kind: "sequence", parts }, new Map()) };
  }

  #record(value: ValueRecord, step: SequenceStep, outer: Outer): JavaValue {
    const around = knownFields(value, step, outer, this.#all);
    const fields = propertiesOf(step).map((part) => {
      const { name = "", default: initial = null } = part;
      // A field that a vector leaves out has its default.
      const hasDefault = value[name] === undefined && !isAbsent(part, value, this.#version) && initial !== null;
      const given = hasDefault ? new ExampleValues(this.#all).given(part.step, initial) : value[name];
      const missing = part.step.kind === "padding" ? { bytes: "" } : { optional: [] };
      return [memberName(name), given === undefined ? missing : this.#value(given, part.step, around)];
    });
    return { fields: Object.fromEntries(fields) };
  }

  #value(value: Value, step: Step, outer: Outer): JavaValue {
    const base = baseOf(step, this.#all);
    if (nullOf(base) === undefined) return this.#present(value, base, outer);
    return { optional: value === null ? [] : [this.#present(value, base, outer)] };
  }

  #present(value: Value, base: Step, outer: Outer): JavaValue {
    if (base.kind === "optional") return { optional: [this.#value(value, base.step, outer)] };
    if (base.kind === "scope" || base.kind === "lacking") return this.#value(value, base.step, outer);
    if (base.kind === "choice" && base.by.kind === "part") return this.#chosen(value, base, base.by, outer);
    if (base.kind === "number") return numberValue(value, base);
    if (base.kind === "bytes" && base.form === "ipv4")
      return { address: hexOf(Uint8Array.from(String(value).split("."), Number)) };
    if (base.kind === "bytes" && base.form === "ipv6")
      return { address: hexOf(ipv6Bytes(String(value)) ?? new Uint8Array()) };
    if (base.kind === "list" && isList(value))
      return { items: value.map((item) => this.#value(item, base.item, outer)) };
    if (base.kind === "function" || !isRecord(value)) return plainValue(value);
    if (base.kind === "held") return this.message(value);
    if (base.kind === "list") return { entries: mapValues(value, (item) => this.#value(item, base.item, outer)) };
    if (base.kind === "sequence") return this.#record(value, base, outer);
    if (value["type"] === undefined)
      return { typed: "UnknownCase", value: plainValue({ tag: value["unknown"], bytes: value["bytes"] }) };
    const found = base.kind === "choice" ? messagesOf(base).find(({ type }) => type.name === value["type"]) : undefined;
    if (found === undefined) throw new Error(`no case is called ${String(value["type"])}`);
    return { typed: typeName(found.type.typeName), value: this.#record(value, found, outer) };
  }

  #chosen(value: Value, choice: ChoiceStep, by: Decider, outer: Outer): JavaValue {
    const chosen = chosenBy(choice, deciding(by, outer.get(by.part), this.#all));
    if (chosen === undefined) throw new Error("no case fits");
    const own = caseHolding(value, choice, chosen, this.#all);
    const typed = this.#types.boxed(this.#types.shapes.of(own, this.#family));
    return { typed, value: this.#value(value, own, outer) };
  }
}

function numberValue(value: Value, step: NumberStep): JavaValue {
  if (step.names !== undefined) {
    const number = isRecord(value) ? value["unknown"] : step.names.find(({ name }) => name === value)?.number;
    return plainValue(number ?? null);
  }
  if (typeof value !== "bigint" || holderOf(integerShape(step)).isSigned) return plainValue(value);
  if (value !== BigInt.asUintN(64, value)) throw new Error(`${value} is no unsigned long`);
  return plainValue(BigInt.asIntN(64, value));
}

/** A value without a step that says what it is. */
function plainValue(value: Value): JavaValue {
  if (value === null) return { optional: [] };
  if (value instanceof Uint8Array) return { bytes: hexOf(value) };
  if (isList(value)) return { items: value.map(plainValue) };
  if (isRecord(value)) return { fields: mapValues(value, plainValue) };
  if (typeof value === "boolean") return { flag: value };
  return typeof value === "string" ? { text: value } : { number: Object.is(value, -0) ? "-0" : String(value) };
}

function mapValues(record: ValueRecord, convert: (value: Value) => JavaValue): JavaValue {
  return Object.fromEntries(Object.entries(record).map(([key, value]) => [key, convert(value ?? null)]));
}

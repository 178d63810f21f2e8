import { valueName } from "../../emit/rust/names.ts";
import { keyOf, type RustType, RustTypes } from "../../emit/rust/rust-types.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import { chosenBy, deciding, type Known } from "../../interpret/names.ts";
import { hexOf, isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { baseOf } from "../../model/measure.ts";
import type { ChoiceStep, Decider, Family, Model, SequenceStep, Step } from "../../model/model.ts";
import { messagesOf } from "../../plan/frame-parts.ts";
import { framedMessage } from "../../plan/framed-messages.ts";
import { nullOf } from "../../plan/shapes.ts";
import { isAbsent, knownFields } from "../known-fields.ts";
import { caseHolding } from "../misplaced.ts";

/** A value as values.rs reads it. `Some` is a list of one, and a variant is an object with its name as the only key. */
type RustValue = null | boolean | string | readonly RustValue[] | { readonly [name: string]: RustValue };
type Outer = ReadonlyMap<string, Known>;

export function rustTypesOf(model: Model): RustTypes {
  const types = known.get(model) ?? new RustTypes(model);
  known.set(model, types);
  return types;
}

/** A cache, because every case of a schema needs its types. */
const known = new WeakMap<Model, RustTypes>();

/** Turns messages into the fields that they have in Rust. */
export class RustValues {
  readonly #model: Model;
  readonly #types: RustTypes;
  readonly #family: Family;
  readonly #version: number;

  constructor(model: Model, family: Family, version: number) {
    this.#model = model;
    this.#types = rustTypesOf(model);
    this.#family = family;
    this.#version = version;
  }

  message(value: ValueRecord): RustValue {
    const name = String(value["type"]);
    const { parts } = framedMessage(this.#model.all, this.#family, name);
    return this.#case(this.#typeOf({ kind: "held" }), name, value, { kind: "sequence", parts }, new Map());
  }

  #typeOf(step: Step): RustType {
    return this.#types.of(this.#types.shapes.of(step, this.#family));
  }

  #case(union: RustType, key: string, value: ValueRecord, step: SequenceStep, outer: Outer): RustValue {
    const variant = this.#types.member(union, key);
    if (variant === undefined) throw new Error(`no case is called ${key}`);
    return { [variant.name]: variant.type === undefined ? {} : this.#record(variant.type, value, step, outer) };
  }

  #record(type: RustType, value: ValueRecord, step: SequenceStep, outer: Outer): RustValue {
    const [item, { all }] = [this.#types.item(type), this.#model];
    if (item?.kind !== "struct") throw new Error(`${keyOf(type)} is no struct`);
    const around = knownFields(value, step, outer, all);
    const fields = item.declared.fields.flatMap(({ name, part }, index) => {
      // A field that a vector leaves out has its default.
      const hasDefault =
        value[name] === undefined && !isAbsent(part, value, this.#version) && (part.default ?? null) !== null;
      const given = hasDefault ? new ExampleValues(all).given(part.step, part.default ?? null) : value[name];
      return given === undefined ? [] : [[item.members[index]?.name, this.#value(given, part.step, around)]];
    });
    return Object.fromEntries(fields);
  }

  #value(value: Value, step: Step, outer: Outer): RustValue {
    const base = baseOf(step, this.#model.all);
    if (nullOf(base) === undefined) return this.#present(value, step, base, outer);
    return value === null ? null : [this.#present(value, step, base, outer)];
  }

  #present(value: Value, step: Step, base: Step, outer: Outer): RustValue {
    if (base.kind === "optional") return [this.#value(value, base.step, outer)];
    if (base.kind === "scope" || base.kind === "lacking") return this.#value(value, base.step, outer);
    if (base.kind === "choice" && base.by.kind === "part") return this.#chosen(value, base, base.by, outer);
    if (base.kind === "number" && base.names !== undefined) {
      const number = isRecord(value) ? value["unknown"] : base.names.find(({ name }) => name === value)?.number;
      return plainValue(number ?? null);
    }
    if (base.kind === "list" && isList(value)) return value.map((item) => this.#value(item, base.item, outer));
    if (base.kind === "function" || !isRecord(value)) return plainValue(value);
    if (base.kind === "held") return this.message(value);
    if (base.kind === "list")
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, this.#value(item ?? null, base.item, outer)]),
      );
    const type = this.#typeOf(step);
    if (base.kind === "sequence") return this.#record(type, value, base, outer);
    if (value["type"] === undefined)
      return {
        [this.#types.member(type, "")?.name ?? ""]: plainValue({ tag: value["unknown"], bytes: value["bytes"] }),
      };
    const found = base.kind === "choice" ? messagesOf(base).find((one) => one.type.name === value["type"]) : undefined;
    if (found === undefined) throw new Error(`${keyOf(type)} has no ${String(value["type"])}`);
    return this.#case(type, found.type.name, value, found, outer);
  }

  #chosen(value: Value, choice: ChoiceStep, by: Decider, outer: Outer): RustValue {
    const { all } = this.#model;
    const chosen = chosenBy(choice, deciding(by, outer.get(by.part), all));
    const steps = [
      ...choice.cases.map((one) => one.step),
      ...(choice.otherwise === undefined ? [] : [choice.otherwise]),
    ];
    // A spoiled message can have a number where its case wants a text, or the reverse. The value keeps its type then.
    const kind = typeof value === "number" ? "number" : "bytes";
    const base = chosen && baseOf(chosen, all);
    const isMisplaced =
      base === undefined ||
      (kind === "number"
        ? base.kind === "bytes"
        : typeof value === "string" && base.kind === "number" && base.names === undefined);
    const own = isMisplaced
      ? steps.find((one) => baseOf(one, all).kind === kind)
      : chosen && caseHolding(value, choice, chosen, all);
    if (own === undefined) throw new Error("no case fits");
    const [type, key] = [this.#typeOf(choice), keyOf(this.#typeOf(own))];
    const inner = this.#value(value, own, outer);
    return keyOf(type) === key ? inner : { [this.#types.member(type, key)?.name ?? ""]: inner };
  }
}

/** A value without a step that says what it is. */
function plainValue(value: Value): RustValue {
  if (value === null || typeof value === "boolean") return value;
  if (value instanceof Uint8Array) return `x${hexOf(value)}`;
  if (isList(value)) return value.map(plainValue);
  if (isRecord(value))
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [valueName(name), plainValue(item ?? null)]));
  if (typeof value !== "string") return `n${Object.is(value, -0) ? "-0" : value}`;
  if (!value.isWellFormed()) throw new Error("a text of Rust is Unicode");
  return `t${value}`;
}

import { className, customTypeName, fieldNames, memberName } from "../../emit/python/names.ts";
import { bytesLiteral, quoted } from "../../emit/python/python-text.ts";
import { contentOf } from "../../emit/vectors/vector-source.ts";
import { chosenBy, deciding, type Known } from "../../interpret/names.ts";
import { isList, isRecord, jsonOfValue, type Value, type ValueRecord } from "../../interpret/value.ts";
import { baseOf, typeNamed } from "../../model/measure.ts";
import type { Family, Model, Part, SequenceStep, Step } from "../../model/model.ts";
import { propertiesOf } from "../../plan/fields.ts";
import { messagesIn } from "../../plan/frame-parts.ts";
import { framedMessage } from "../../plan/framed-messages.ts";
import { isAbsent, knownFields } from "../known-fields.ts";

/** Writes messages as expressions that give the same value with a generated package of Python, called `package`. */
export class PythonText {
  readonly #model: Model;
  readonly #family: Family;
  readonly #version: number;

  constructor(model: Model, family: Family, version = 1) {
    this.#version = version;
    this.#model = model;
    this.#family = family;
  }

  message(value: ValueRecord): string {
    const { all } = this.#model;
    const name = String(value["type"]);
    const found = messagesIn(all, this.#family).find(({ type }) => type.name === name);
    if (found === undefined) throw new Error(`no message is called ${name}`);
    const { parts } = framedMessage(all, this.#family, name);
    return this.#record(value, { kind: "sequence", parts }, found.type.typeName);
  }

  #record(value: ValueRecord, step: SequenceStep, name: string, outer: ReadonlyMap<string, Known> = new Map()): string {
    const known = knownFields(value, step, outer, this.#model.all);
    const fields = [...fieldNames(propertiesOf(step))].flatMap(([part, field]) => {
      const given = value[part.name ?? ""];
      if (given === undefined) return isAbsent(part, value, this.#version) ? [`${field}=None`] : [];
      return [`${field}=${this.#value(given, part.step, known)}`];
    });
    return `package.${className(name)}(${fields.join(", ")})`;
  }

  /** A spoiled message can have the struct of another case, with which Python cannot even make the object. */
  #lacksField(value: ValueRecord, step: Step): boolean {
    const base = contentOf(step, this.#model.all);
    const isNeeded = (part: Part) => part.step.kind !== "optional" && part.default === undefined;
    return (
      base.kind === "sequence" && propertiesOf(base).some((part) => isNeeded(part) && !((part.name ?? "") in value))
    );
  }

  #value(value: Value, step: Step, known: ReadonlyMap<string, Known>): string {
    const base = baseOf(step, this.#model.all);
    if (base.kind === "optional" && value === null) return `package.NULL`;
    if (value === null) return "None";
    if (base.kind === "optional" || base.kind === "scope" || base.kind === "lacking")
      return this.#value(value, base.step, known);
    if (base.kind === "function") {
      const json = quoted(JSON.stringify(jsonOfValue(value)));
      return `package.json_own.own_value(json.loads(${json}), package.functions.${customTypeName(base.name)})`;
    }
    if (base.kind === "held") return this.message(value as ValueRecord);
    if (base.kind === "choice" && base.by.kind === "part") {
      const chosen = chosenBy(base, deciding(base.by, known.get(base.by.part), this.#model.all));
      if (chosen === undefined) throw new Error("no case fits");
      if (isRecord(value) && this.#lacksField(value, chosen)) throw new Error("the value is of another case");
      const number = baseOf(chosen, this.#model.all);
      if (
        typeof value === "boolean" &&
        (number.kind === "float" || (number.kind === "number" && number.value !== "boolean"))
      )
        throw new Error("a bool is an int in Python");
      return this.#value(value, chosen, known);
    }
    if (typeof value === "boolean") return value ? "True" : "False";
    if (value instanceof Uint8Array) return bytesLiteral(value);
    if (typeof value === "string" && base.kind === "number") {
      if (!base.names?.some(({ name }) => name === value)) throw new Error(`there is no ${value}`);
      return `package.${className(this.#nameOf(step))}.${memberName(value)}`;
    }
    if (typeof value === "string") return quoted(value);
    if (
      typeof value === "number" &&
      (base.kind === "float" || (base.kind === "number" && base.scaling !== undefined))
    ) {
      if (Number.isFinite(value)) return Object.is(value, -0) ? "-0.0" : `float("${value}")`;
      return `float("${String(value).replace("Infinity", "inf")}")`;
    }
    if (isList(value))
      return `[${value.map((item) => this.#value(item, base.kind === "list" ? base.item : step, known)).join(", ")}]`;
    if (!isRecord(value)) return String(value);
    if (base.kind === "list") {
      const entries = Object.entries(value).map(
        ([key, item]) => `${quoted(key)}: ${this.#value(item ?? null, base.item, known)}`,
      );
      return `{${entries.join(", ")}}`;
    }
    if (base.kind !== "sequence" && value["type"] === undefined && value["unknown"] !== undefined) {
      if (!(value["bytes"] instanceof Uint8Array)) return String(value["unknown"]);
      return `package.UnknownCase(${String(value["unknown"])}, ${bytesLiteral(value["bytes"])})`;
    }
    if (base.kind === "sequence") return this.#record(value, base, this.#nameOf(step), known);
    if (base.kind === "choice") {
      for (const { step: one } of base.cases) {
        if (one.kind === "sequence" && one.type?.name === value["type"])
          return this.#record(value, one, one.type?.typeName ?? "", known);
      }
    }
    throw new Error(`no expression for a ${base.kind}`);
  }

  /** The name of the enum or struct that a step leads to. */
  #nameOf(step: Step): string {
    if (step.kind === "optional" || step.kind === "scope" || step.kind === "lacking") return this.#nameOf(step.step);
    if (step.kind !== "named") return "";
    const target = typeNamed(step.name, this.#model.all).step;
    return target.kind === "named" ? this.#nameOf(target) : step.name;
  }
}

import { unmarked } from "../../emit/go/libraries.ts";
import { PackageNames } from "../../emit/go/names.ts";
import { GoTypes } from "../../emit/go/value-types.ts";
import { contentOf, typeNameOf } from "../../emit/vectors/vector-source.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import { chosenBy, deciding, type Known } from "../../interpret/names.ts";
import { integerOf } from "../../interpret/number-form.ts";
import { hexOf, isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { baseOf } from "../../model/measure.ts";
import type { Family, Model, Part, SequenceStep, Step, VersionModel } from "../../model/model.ts";
import { propertiesOf } from "../../plan/fields.ts";
import { messagesIn } from "../../plan/frame-parts.ts";
import { framedMessage } from "../../plan/framed-messages.ts";
import { tagOf } from "../../plan/tags.ts";
import { zeroedShapesOf } from "../../plan/zeroed-shapes.ts";
import { isAbsent, knownFields } from "../known-fields.ts";
import { caseHolding } from "../misplaced.ts";

/** A value as check.go reads it. Numbers are texts, bytes hexadecimal, and a value of an interface says its type. */
export type GoValue = null | boolean | string | readonly GoValue[] | { readonly [name: string]: GoValue };

/** Turns messages into the fields that they have in Go. */
export class GoValues {
  readonly #context: Spelling & { readonly all: VersionModel; readonly family: Family | undefined };
  readonly #defaults: ExampleValues;
  readonly #version: number;

  constructor(model: Model, family: Family | undefined, version = 1) {
    this.#version = version;
    this.#defaults = new ExampleValues(model.all);
    this.#context = { all: model.all, family, ...spellingOf(model) };
  }

  message(value: ValueRecord): GoValue {
    const { all, family, names } = this.#context;
    const name = String(value["type"]);
    const found = family === undefined ? [] : messagesIn(all, family);
    const type = found.find((one) => one.type.name === name)?.type;
    if (type === undefined || family === undefined) throw new Error(`no message is called ${name}`);
    const { parts } = framedMessage(all, family, name);
    return this.#typed(`*${names.type(type.typeName)}`, this.#record(value, { kind: "sequence", parts, type }));
  }

  #typed(type: string, value: GoValue): GoValue {
    return { type, value };
  }

  /** The step of a struct has no `type`, so `name` says which one it is. */
  #record(
    value: ValueRecord,
    step: SequenceStep,
    outer: ReadonlyMap<string, Known> = new Map(),
    name = step.type?.typeName ?? "",
  ): GoValue {
    const { all, types } = this.#context;
    const known = knownFields(value, step, outer, all);
    const record = { kind: "record", name } as const;
    const fields = propertiesOf(step).flatMap((part) => {
      const field = types.field(record, part.name ?? "");
      const own = value[part.name ?? ""];
      const given = own === undefined && !isAbsent(part, value, this.#version) ? this.#defaultOf(part) : own;
      if (given === undefined) return [];
      // Nil stands for the default of such a field, so null needs one more pointer.
      if (given === null && types.shapes.declaredField(record, part.name ?? "").isWrapped)
        return [[field, { null: null }] as const];
      return [[field, this.#value(given, part.step, known)] as const];
    });
    return Object.fromEntries(fields);
  }

  /** A field that a vector leaves out has its default. */
  #defaultOf({ step, default: given }: Part): Value | undefined {
    return given === undefined || given === null ? undefined : this.#defaults.given(step, given);
  }

  #value(value: Value, step: Step, known: ReadonlyMap<string, Known>): GoValue {
    const { all, names, family, typeOf } = this.#context;
    const base = baseOf(step, all);
    // A present null needs one more pointer than an absent value. In an interface it has the type of its case.
    const isChosen = base.kind === "choice" || (base.kind === "optional" && typeOf(step, family) === "any");
    if (value === null && !isChosen) return base.kind === "optional" ? { null: null } : null;
    if (base.kind === "optional" || base.kind === "scope" || base.kind === "lacking")
      return this.#value(value, base.step, known);
    if (base.kind === "held") return this.message(value as ValueRecord);
    if (base.kind === "choice" && base.by.kind === "part") {
      const chosen = chosenBy(base, deciding(base.by, known.get(base.by.part), all));
      if (chosen === undefined) throw new Error("no case fits");
      const wanted = contentOf(chosen, all);
      if (typeof value === "string" && (wanted.kind === "float" || (wanted.kind === "number" && wanted.scaling)))
        throw new Error("Go cannot put a text into a float");
      const wantsBytes = wanted.kind === "bytes" && wanted.form === "bytes";
      if (
        value instanceof Uint8Array
          ? !wantsBytes && wanted.kind !== "function"
          : typeof value === "string" && wantsBytes
      )
        throw new Error("the Go program gets bytes as a text, so it cannot tell the two apart");
      const shapes = zeroedShapesOf(all);
      if (value === null && shapes.resolved(shapes.of(chosen, family)).kind !== "option")
        throw new Error("Go would put the zero value of the case in the place of null");
      // A spoiled message can have a number where its case wants a text or a slice. As a text it could be valid, so it keeps its type.
      const isMisplaced = typeof value === "number" && ["bytes", "list"].includes(contentOf(chosen, all).kind);
      const steps = [...base.cases.map((one) => one.step), base.otherwise ?? chosen];
      const own =
        (isMisplaced && steps.find((one) => baseOf(one, all).kind === "number")) ||
        caseHolding(value, base, chosen, all);
      const inner = this.#value(value, own, known);
      return typeOf(step, family) === "any" ? this.#typed(typeOf(own, family), inner) : inner;
    }
    if (base.kind === "number" && base.scaling === undefined)
      return typeof value === "boolean" ? value : String(integerOf(base, value));
    if (base.kind === "function" || !(isList(value) || isRecord(value))) return plainValue(value);
    if (isList(value)) return value.map((item) => this.#value(item, base.kind === "list" ? base.item : step, known));
    if (base.kind === "list")
      return Object.fromEntries(
        Object.entries(value).map(([key, item]) => [key, this.#value(item ?? null, base.item, known)]),
      );
    if (base.kind === "sequence") return this.#record(value, base, known, typeNameOf(step, all));
    if (value["type"] === undefined)
      return this.#typed("*UnknownCase", {
        Tag: unknownTag(value["unknown"] ?? null, base),
        Data: plainValue(value["bytes"] ?? null),
      });
    for (const { step: one } of base.kind === "choice" ? base.cases : []) {
      if (one.kind === "sequence" && one.type?.name === value["type"])
        return this.#typed(`*${names.type(one.type?.typeName ?? "")}`, this.#record(value, one, known));
    }
    throw new Error(`${typeOf(step, family)} has no ${String(value["type"])}`);
  }
}

interface Spelling {
  readonly names: PackageNames;
  readonly types: GoTypes;
  readonly typeOf: (step: Step, family: Family | undefined) => string;
}

function spellingOf(model: Model): Spelling {
  const known = spellings.get(model);
  if (known !== undefined) return known;
  const names = new PackageNames(model);
  const types = new GoTypes(zeroedShapesOf(model.all), names);
  const spelling: Spelling = {
    names,
    types,
    typeOf: (step, family) => unmarked(types.text(types.shapes.of(step, family))),
  };
  spellings.set(model, spelling);
  return spelling;
}

/** A cache, because every case of a schema needs its spelling. */
const spellings = new WeakMap<Model, Spelling>();

/** A signed tag is stored as the bits of an unsigned number. */
function unknownTag(tag: Value, union: Step): string {
  const isSigned = union.kind === "choice" && tagOf(union).isSigned;
  return String(isSigned ? BigInt.asUintN(64, BigInt(Number(tag))) : tag);
}

/** A value without a step that says what it is. */
function plainValue(value: Value): GoValue {
  if (value === null || typeof value === "boolean") return value;
  if (value instanceof Uint8Array) return hexOf(value);
  if (isList(value)) return value.map(plainValue);
  if (!isRecord(value)) return Object.is(value, -0) ? "-0" : String(value);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, plainValue(item ?? null)]));
}

/** The types of a family's messages and of union cases, and of values that an earlier part chooses: `*CreateSession`, `uint32`. */
export function interfaceTypes(model: Model): ReadonlySet<string> {
  const types = new Set<string>();
  const { all } = model;
  const { names, typeOf } = spellingOf(model);
  const visit = (step: Step, family: Family | undefined): void => {
    if (step.kind === "sequence") {
      if (step.type !== undefined) types.add(`*${names.type(step.type.typeName)}`);
      for (const part of step.parts) visit(part.step, family);
    }
    if (step.kind === "list") visit(step.item, family);
    if (step.kind === "optional" || step.kind === "scope" || step.kind === "lacking") visit(step.step, family);
    if (step.kind !== "choice") return;
    if (step.keepsUnknown) types.add("*UnknownCase");
    const steps = [...step.cases.map((one) => one.step), ...(step.otherwise === undefined ? [] : [step.otherwise])];
    for (const one of steps) {
      if (step.by.kind === "part") types.add(typeOf(one, family));
      visit(one, family);
    }
  };
  for (const family of all.families) visit(family.frame, family);
  for (const { step } of all.types) visit(step, undefined);
  return types;
}

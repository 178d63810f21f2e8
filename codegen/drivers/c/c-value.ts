import type { CTypes } from "../../emit/c/value-types.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import { bytesOfText } from "../../interpret/forms.ts";
import { chosenBy, deciding, type Known } from "../../interpret/names.ts";
import { hexOf, isList, isRecord, type Value, type ValueRecord } from "../../interpret/value.ts";
import { baseOf } from "../../model/measure.ts";
import type { Family, Model, SequenceStep, Step, VersionModel } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { messagesOf } from "../../plan/frame-parts.ts";
import { framedMessage } from "../../plan/framed-messages.ts";
import type { Shape } from "../../plan/shapes.ts";
import { isAbsent, knownFields } from "../known-fields.ts";
import { caseHolding } from "../misplaced.ts";
import type { OwnType } from "./own-types.ts";
import type { CSpelling } from "./tables.ts";

/**
 * A value as check.c reads and prints it. Bytes, texts and the bits of numbers are hexadecimal. A struct has its members, an option its
 * value, a union the number of its case and the value, a list its count and elements, and a map its count, keys and values. Without any
 * of these the array is empty.
 */
export type CValue = string | readonly CValue[];

type Around = ReadonlyMap<string, Known>;

/** Turns messages into the values that they have in C. It throws if the types of C cannot hold one. */
export class CValues {
  readonly #types: CTypes;
  readonly #ownType: CSpelling["ownType"];
  readonly #all: VersionModel;
  readonly #family: Family;
  readonly #version: number;

  constructor({ types, ownType }: CSpelling, { all }: Model, family: Family, version: number) {
    this.#types = types;
    this.#ownType = ownType;
    this.#all = all;
    this.#family = family;
    this.#version = version;
  }

  message(value: Value): CValue {
    const { parts } = framedMessage(this.#all, this.#family, String(recordOf(value)["type"]));
    return this.#case(
      recordOf(value),
      { kind: "union", name: this.#family.typeName },
      { kind: "sequence", parts },
      new Map(),
    );
  }

  /** A value as other languages see it: the entries of a map have no order, and the last one with a key counts. */
  unordered(value: CValue, wanted: Shape = { kind: "union", name: this.#family.typeName }): unknown {
    const shape = this.#types.shapes.resolved(wanted);
    if (typeof value === "string" || value.length === 0) return value;
    const [first, ...rest] = value;
    const members = this.#types.members(shape);
    if (shape.kind === "list") return rest.map((item) => this.unordered(item, shape.of));
    if (shape.kind === "map")
      return new Map(
        rest.flatMap((item, at) => (at % 2 === 0 ? [] : [[rest[at - 1], this.unordered(item, shape.of)]])),
      );
    if (shape.kind === "union" || shape.kind === "chosen")
      return [first, this.unordered(rest[0] ?? [], members[Number(`0x${first}`) - 1]?.shape)];
    return members.length === 0 ? value : value.map((item, at) => this.unordered(item, members[at]?.shape));
  }

  #case(value: ValueRecord, union: Shape, step: SequenceStep, around: Around): CValue {
    const { variants } = this.#types.shapes.declared("union", union);
    const index = variants.findIndex(({ name }) => name === value["type"]);
    return [
      hex(index + 1),
      this.#record(value, { kind: "record", name: variants[index]?.record.name ?? "" }, step, around),
    ];
  }

  #record(value: ValueRecord, shape: Shape, step: SequenceStep, around: Around): CValue {
    const known = knownFields(value, step, around, this.#all);
    return this.#types.shapes.declared("record", shape).fields.map(({ name, shape: own, part }) => {
      let given = Object.hasOwn(value, name) ? value[name] : undefined;
      // A field that a vector leaves out has its default.
      if (given === undefined && !isAbsent(part, value, this.#version) && (part.default ?? null) !== null)
        given = new ExampleValues(this.#all).given(part.step, part.default ?? null);
      return given === undefined ? this.#zero(own) : this.#value(given, own, part.step, known);
    });
  }

  #zero(wanted: Shape): CValue {
    const shape = this.#types.shapes.resolved(wanted);
    if (this.#types.isScalar(shape)) return "0";
    if (shape.kind === "record" && !this.#types.isBoxed(shape))
      return this.#types.members(shape).map((one) => this.#zero(one.shape));
    const sizes: Partial<Record<Shape["kind"], number>> = { text: 0, bytes: 0, ipv4: 4, ipv6: 16, uuid: 16 };
    const size = sizes[shape.kind];
    return size === undefined ? [] : "00".repeat(size);
  }

  #value(value: Value, wanted: Shape, step: Step, known: Around): CValue {
    const { shapes } = this.#types;
    const [shape, base] = [shapes.resolved(wanted), baseOf(step, this.#all)];
    if (shape.kind === "option")
      return value === null && shape.none === "null" ? [] : [this.#value(value, shape.of, step, known)];
    if (base.kind === "optional" || base.kind === "scope" || base.kind === "lacking")
      return this.#value(value, shape, base.step, known);
    if (base.kind === "held") return this.message(value);
    if (base.kind === "sequence") return this.#record(recordOf(value), shape, base, known);
    if (base.kind === "function") return ownValue(value, this.#ownType(base.name));
    if (base.kind === "list") {
      const item = (one: Value | undefined) => this.#value(one ?? null, shapes.inside(shape), base.item, known);
      if (base.key === undefined) return counted(listOf(value).map((one) => [item(one)]));
      return counted(
        Object.entries(recordOf(value)).map(([key, one]) => [plainValue(key, { kind: "text" }), item(one)]),
      );
    }
    if (base.kind === "choice" && base.by.kind === "part") {
      const wanted = chosenBy(base, deciding(base.by, known.get(base.by.part), this.#all));
      if (wanted === undefined) throw new Error("no case fits");
      const chosen = caseHolding(value, base, wanted, this.#all);
      const own = shapes.of(chosen, this.#family);
      if (shape.kind !== "chosen" || this.#types.key(own) === this.#types.key(shape))
        return this.#value(value, shape, chosen, known);
      const index = this.#types
        .alternatives(shape)
        .findIndex((one) => this.#types.key(one.shape) === this.#types.key(own));
      return [hex(index + 1), this.#value(value, own, chosen, known)];
    }
    if (base.kind === "choice") {
      const { type, unknown, bytes = null } = recordOf(value);
      const found = messagesOf(base).find((one) => one.type.name === type);
      if (found !== undefined) return this.#case(recordOf(value), shape, found, known);
      const tag = plainValue(unknown ?? null, { kind: "integer", bits: 64, isSigned: true });
      return [hex(base.cases.length + 1), [tag, plainValue(bytes, { kind: "bytes" })]];
    }
    if (shape.kind !== "enum") return plainValue(value, shape);
    const {
      number,
      step: { names },
    } = shapes.declared("enum", shape);
    const named = isRecord(value) ? value["unknown"] : names?.find(({ name }) => name === value)?.number;
    return plainValue(named ?? null, number);
  }
}

function ownValue(value: Value, type: OwnType): CValue {
  if (type.kind === "opaque") throw new Error(`the driver cannot make a ${type.name}`);
  if (type.kind === "plain") return plainValue(value, type.shape);
  if (type.kind === "list") return counted(listOf(value).map((item) => [ownValue(item, type.item)]));
  const given = new Map(Object.entries(recordOf(value)).map(([name, item]) => [snakeCase(name), item]));
  return type.fields.map(({ field, type: own }) => ownValue(given.get(field) ?? null, own));
}

function plainValue(value: Value, shape: Shape): string {
  const { kind } = shape;
  if (kind === "bool" && typeof value === "boolean") return hex(Number(value));
  if (kind === "bytes" && value instanceof Uint8Array) return hexOf(value);
  if (kind === "text" && typeof value === "string") {
    // Half a surrogate pair is encoded like a code point, which gives invalid UTF-8.
    return value
      .split(/(\p{Cs})/u)
      .map((part, at) => (at % 2 === 0 ? hexOf(Buffer.from(part)) : "eda080"))
      .join("");
  }
  const bytes =
    (kind === "uuid" || kind === "ipv4" || kind === "ipv6") && typeof value === "string" && bytesOfText(value, kind);
  if (bytes && bytes.length === (kind === "ipv4" ? 4 : 16)) return hexOf(bytes);
  if (kind === "float" && (typeof value === "number" || typeof value === "string")) {
    const number = Number.isNaN(Number(value)) ? Number.NaN : Number(value);
    const bits = Buffer.alloc(8);
    if (shape.bits === 32) bits.writeFloatBE(number, 4);
    else bits.writeDoubleBE(number);
    if (shape.bits === 64 || !Number.isFinite(number) || Number.isFinite(Math.fround(number)))
      return hex(bits.readBigUInt64BE());
  }
  if (kind === "integer" && (typeof value === "number" || typeof value === "bigint")) {
    const number = BigInt(value);
    if ((shape.isSigned ? BigInt.asIntN : BigInt.asUintN)(shape.bits, number) === number)
      return hex(BigInt.asUintN(shape.bits, number));
  }
  throw new Error(`${String(value)} is no ${kind}`);
}

function counted(entries: readonly (readonly CValue[])[]): CValue {
  return entries.length === 0 ? [] : [hex(entries.length), ...entries.flat()];
}

function hex(number: number | bigint): string {
  return number.toString(16);
}

function recordOf(value: Value): ValueRecord {
  if (!isRecord(value)) throw new Error(`${String(value)} has no fields`);
  return value;
}

function listOf(value: Value): readonly Value[] {
  if (!isList(value)) throw new Error(`${String(value)} is no list`);
  return value;
}

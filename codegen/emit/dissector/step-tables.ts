import { charactersOf } from "../../model/encodings.ts";
import { baseOf, endsAtZero, fieldsOf, leastEntryBits } from "../../model/measure.ts";
import type {
  Case,
  Checks,
  Extent,
  NumberStep,
  Part,
  Presence,
  Range,
  Role,
  Scale,
  SequenceStep,
  Step,
  VersionModel,
} from "../../model/model.ts";
import { placementOf } from "../../model/placement.ts";
import { type UnusedField, unusedFields } from "../../plan/unused-fields.ts";
import { constantBytes } from "../constant-bytes.ts";
import { type LuaTable, type LuaValue, luaBytes, luaInteger } from "./lua-text.ts";

/** The steps of one version as Lua tables. What is usual is left out: no sign, a fixed number of bits, big-endian. */
export class StepTables {
  readonly #version: VersionModel;
  /** The header and the messages of the family that is being written. */
  #frame: readonly Part[] = [];
  /** The fields that may be unused in the message, struct or case that is being written. */
  #unused: readonly UnusedField[] | undefined;

  constructor(version: VersionModel) {
    this.#version = version;
  }

  step(step: Step): LuaTable {
    return { kind: step.kind, ...this.#own(step), checks: checksTable(step.checks) };
  }

  /** The step of a field or tag, with its orders if it shares bytes. */
  #field(step: Step): LuaTable {
    const { form, bitOrder, integerOrder } = placementOf(step, this.#version);
    return { ...this.step(step), orders: form === "whole" ? undefined : { bits: bitOrder, integers: integerOrder } };
  }

  #own(step: Step): LuaTable {
    switch (step.kind) {
      case "number":
        return this.#number(step);
      case "float":
        return { bits: step.bits, is_little: isLittle(step) };
      case "bytes":
        return {
          form: step.form,
          encoding: step.encoding,
          upper_half: step.encoding && charactersOf(step.encoding),
          fill: step.fill,
          ends_at_zero: endsAtZero(step) || undefined,
          extent: this.#extent(step.extent),
        };
      case "list": {
        const { item, key, extent } = step;
        const least = leastEntryBits(step, this.#version);
        return { extent: this.#extent(extent), least, key: key && this.step(key), item: this.step(item) };
      }
      case "sequence":
        return this.#sequence(step);
      case "optional":
        return { by: this.#presence(step.by), step: this.step(step.step) };
      case "choice": {
        const { by, size, keepsUnknown, otherwise } = step;
        return {
          by: by.kind === "part" ? { part: by.part, path: by.path } : { name: by.name, tag: this.#field(by.tag) },
          size: size && this.#extent(size),
          keeps_unknown: keepsUnknown,
          keeps_invalid: step.keepsInvalid,
          cases: step.cases.map((one) => this.#case(one)),
          otherwise: otherwise && this.step(otherwise),
        };
      }
      case "scope":
        return { extent: this.#extent(step.extent), full_size: step.trimmed?.size, step: this.step(step.step) };
      case "padding":
        return { to: step.to };
      case "named":
      case "function":
        return { name: step.name };
      case "held":
      case "lacking":
        return {};
    }
  }

  #sequence(step: SequenceStep): LuaTable {
    const { type, parts } = step;
    const outer = { frame: this.#frame, unused: this.#unused };
    const isHeader = parts.some(({ name, step: inner }) => name === undefined && inner.kind === "choice");
    const frame = this.#frame;
    const header = frame.filter(({ name }) => name !== undefined);
    // The fields of a struct without a name belong to those around it.
    if (isHeader) this.#frame = parts;
    else if (this.#unused === undefined) this.#unused = unusedFields([...header, ...parts], this.#version, frame);
    const own = fieldsOf(step).map(({ name }) => name);
    const table = {
      message: type && { name: type.name, filter: type.typeName, doc: firstSentence(type.doc) },
      unused: this.#unusedTable(({ name, lastUser }) => outer.unused === undefined && !lastUser && !own.includes(name)),
      parts: parts.filter((part) => part.step.kind !== "lacking").map((part) => this.#part(part)),
    };
    [this.#frame, this.#unused] = [outer.frame, outer.unused];
    return table;
  }

  /** The lengths and flags that must have their unused value if nothing has used them by this point. */
  #unusedTable(isDue: (field: UnusedField) => boolean): readonly LuaTable[] | undefined {
    const due = (this.#unused ?? []).filter(isDue);
    return due.length === 0
      ? undefined
      : due.map(({ name, unused, empty = unused }) => ({ name, idle: Number(unused), empty: Number(empty) }));
  }

  #number(step: NumberStep): LuaTable {
    const { bits, coding, isSigned, value, names, keepsUnknown, longer, scaling } = step;
    return {
      bits,
      coding: coding === "fixed" ? undefined : coding,
      is_signed: isSigned || undefined,
      is_little: isLittle(step),
      value,
      scaling: scaling && { times: scaling.times, plus: scaling.plus, over: scaling.over },
      true_byte: step.trueByte,
      names: names && Object.fromEntries(names.map((one) => [one.number, one.name])),
      keeps_unknown: keepsUnknown,
      is_shortest: step.isShortest,
      bytes_max: step.bytesMax,
      null: step.null === undefined ? undefined : luaInteger(BigInt(step.null)),
      longer: longer?.map((one) => (one === null ? false : this.#number(one))),
    };
  }

  #part(part: Part): LuaTable {
    const { name, step, role, unit, doc } = part;
    const unused = this.#unusedTable((field) => (field.lastUser ? field.lastUser === part : field.name === name));
    return {
      name,
      role: role && this.#role(role, step),
      unit,
      doc: firstSentence(doc),
      step: this.#field(step),
      unused,
    };
  }

  #role(role: Role, step: Step): LuaTable {
    switch (role.kind) {
      case "constant": {
        const isBytes = baseOf(step, this.#version).kind === "bytes";
        return { kind: role.kind, value: isBytes ? luaBytes(constantBytes(role.value)) : plain(role.value) };
      }
      case "length":
        return { kind: role.kind, ...scaleTable(role.scale) };
      case "check":
        return { kind: role.kind, name: role.function };
      case "magic":
      case "version":
        return { kind: role.kind, value: role.value };
      case "used":
        return { kind: role.kind };
    }
  }

  #case({ is, ranges, isOther, refusedTags, step }: Case): LuaTable {
    const other = { is_other: isOther, refused_tags: refusedTags };
    return { is, ranges: ranges?.map((range) => ({ ...range })), ...other, step: this.step(step) };
  }

  #presence(by: Presence): LuaTable {
    switch (by.kind) {
      case "part":
        return {
          part: by.part,
          path: by.path,
          is: by.is,
          ranges: by.ranges?.map((range) => ({ ...range })),
          is_not: by.isNot,
        };
      case "prefix":
        return { number: this.step(by.number) };
      case "rest":
        return { rest: true };
    }
  }

  #extent(extent: Extent): LuaTable {
    switch (extent.kind) {
      case "fixed":
        return { kind: extent.kind, count: extent.count };
      case "prefix":
        return {
          kind: extent.kind,
          number: this.step(extent.number),
          ...scaleTable(extent.scale),
          null: extent.null,
        };
      case "part":
        return { kind: extent.kind, part: extent.part, ...scaleTable(extent.scale) };
      case "stop":
        return { kind: extent.kind, byte: extent.byte };
      case "end":
        return { kind: extent.kind, before: extent.before };
    }
  }
}

function isLittle({ order }: { readonly order: "big" | "little" }): true | undefined {
  return order === "little" ? true : undefined;
}

function scaleTable({ times, more }: Scale): LuaTable {
  return { times: times === 1 ? undefined : times, more: more === 0 ? undefined : more };
}

function plain(value: unknown): LuaValue {
  if (typeof value === "bigint") return luaInteger(value);
  return typeof value === "number" || typeof value === "boolean" ? value : String(value);
}

/** The limits that a decoder checks. The dissector only shows a value that breaks `pattern`, `characters` or `finite`. */
function checksTable(all: readonly Checks[] | undefined): readonly LuaTable[] | undefined {
  const tables = (all ?? [])
    .filter(({ encodeOnly }) => encodeOnly !== true)
    .map(({ range, length, count, not }) => ({
      range: rangeTable(range),
      length: rangeTable(length),
      count: rangeTable(count),
      refused: not?.map((value) => (typeof value === "string" ? value : luaInteger(BigInt(value)))),
    }))
    .filter((table) => Object.values(table).some((value) => value !== undefined));
  return tables.length === 0 ? undefined : tables;
}

function rangeTable(range: Range | undefined): LuaTable | undefined {
  if (range === undefined) return undefined;
  const { min, max } = range;
  return { min: min === undefined ? undefined : luaInteger(min), max: max === undefined ? undefined : luaInteger(max) };
}

/** The first sentence of a doc, which is short enough for the status line. */
export function firstSentence(doc: string | undefined): string | undefined {
  if (doc === undefined) return undefined;
  const text = doc.replaceAll(/\s+/g, " ").trim();
  return /^.*?[.!?](?= \p{Lu}|$)/u.exec(text)?.[0] ?? text;
}

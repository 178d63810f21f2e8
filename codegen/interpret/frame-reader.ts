import { leastCounted } from "../model/accepted-values.ts";
import { deciderText } from "../model/conditions.ts";
import { baseOf, caseTagged, checksOf, fixedBits, isProperty, keepsTag, leastEntryBits } from "../model/measure.ts";
import type {
  BytesStep,
  Case,
  ChoiceStep,
  Decider,
  Extent,
  Family,
  ListStep,
  NumberStep,
  OptionalStep,
  Part,
  Plain,
  Role,
  ScopeStep,
  SequenceStep,
  SequenceType,
  Step,
  VersionModel,
} from "../model/model.ts";
import { BitGroups } from "./bit-groups.ts";
import { bytesAt } from "./bits.ts";
import { type FixedRun, fixedRunsOf, sharesByte } from "./fixed-runs.ts";
import { constantOf, isSame, scalarOf } from "./forms.ts";
import type { FrameCursor, PendingProblem } from "./frame-cursor.ts";
import { bytesText, countText, hexText, quotedText } from "./frame-part.ts";
import { checksum, type OwnFunctions } from "./functions.ts";
import { chosenBy, deciding, isAnnounced, type Known, known, type Names, outerEntries } from "./names.ts";
import { Nesting } from "./nesting.ts";
import { meaningOf } from "./number-meaning.ts";
import { UnusedNumbers } from "./unused-numbers.ts";
import type { Value, ValueRecord } from "./value.ts";
import { checkedAfter, leastOf, type Place, scaled, type TypedPlace, ValueReader } from "./value-reader.ts";
import {
  countOutOfRange,
  invalidValue,
  lengthOutOfRange,
  noTypeFor,
  repeatedKey,
  tooDeep,
  trailingBytes,
  truncatedEntries,
  truncatedValue,
  unknownDiscriminator,
  WireProblem,
  wrongBytes,
} from "./wire-problem.ts";

/** What a frame is read with. */
export interface ReadingContext {
  readonly cursor: FrameCursor;
  readonly version: VersionModel;
  readonly family: Family;
  readonly functions: OwnFunctions;
  /** The constraints with `check: encode` apply too. */
  readonly isEncoder: boolean;
}

/**
 * Reads values by the steps of a version, and records the meaning of every bit.
 *
 * It makes its checks in the same order as generated decoders, which check the bounds of several fields at once. So if
 * a frame has several errors, it reports the same error as they do. Fields before the error are still recorded.
 */
export class FrameReader {
  readonly #cursor: FrameCursor;
  readonly #version: VersionModel;
  readonly #family: Family;
  readonly #functions: OwnFunctions;
  readonly #values: ValueReader;
  readonly #nesting: Nesting;
  readonly #groups: BitGroups;
  /** The outermost message, as soon as its tag is known. */
  #message: SequenceType | undefined;

  constructor({ cursor, version, family, functions, isEncoder }: ReadingContext) {
    this.#cursor = cursor;
    this.#version = version;
    this.#family = family;
    this.#functions = functions;
    this.#values = new ValueReader(cursor, version, functions, isEncoder);
    this.#nesting = new Nesting(version);
    this.#groups = new BitGroups(version);
  }

  get message(): SequenceType | undefined {
    return this.#message;
  }

  /** Reads all that comes after magic and version, up to the end of the frame. */
  frame({ type, parts }: SequenceStep): ValueRecord {
    const names: Names = new Map();
    if (type !== undefined) return this.#messageFields({ kind: "sequence", type, parts }, type.name, names);
    const value = this.#sequence({ kind: "sequence", parts }, "frame", names);
    this.#endMessage(this.#message?.name ?? "frame");
    return value;
  }

  // ------------------------------------------------------------------- steps

  /** Reads a value. `following` is the run that follows it. */
  #read(step: Step, place: Place, outer: Names, following?: FixedRun): Known {
    if (step.kind !== "named") return this.#readBase(step, place, outer, following);
    const refuse = (depth: number) => {
      throw tooDeep(place.path, this.#cursor.byte, depth);
    };
    const names: Names = new Map(outerEntries(step, outer));
    return this.#nesting.within(step, () => this.#readBase(step, place, names, following), refuse);
  }

  #readBase(step: Step, place: Place, names: Names, following: FixedRun | undefined): Known {
    const base = baseOf(step, this.#version);
    // Destructuring is deliberate: an object spread here would take a quarter of the time per value.
    const { path, doc, unit } = place;
    const typed = { path, doc, unit, step, checks: checksOf(step, this.#version), at: this.#cursor.byte };
    switch (base.kind) {
      case "number":
        return this.#values.number(base, typed, following);
      case "float":
        return known(this.#values.float(base, typed, following));
      case "bytes":
        return known(this.#values.bytes(base, typed, names, following));
      case "list":
        return known(this.#list(base, typed, names));
      case "sequence":
        // Only an inlined struct has no name, and its fields belong to those around it.
        if (step.kind === "named") this.#watch(base, names);
        return known(this.#sequence(base, path, names));
      case "optional":
        return this.#optional(base, typed, names);
      case "choice":
        return base.by.kind === "part"
          ? this.#chosen(base, base.by, place, names)
          : known(this.#tagged(base, typed, names));
      case "scope":
        return known(this.#scope(base, typed, names, following));
      case "padding":
        return known(this.#values.padding(base, place));
      case "lacking":
        return known(undefined);
      case "held":
        return known(this.#nested(path));
      case "function":
        return known(this.#values.function(base, typed));
    }
  }

  #list(step: ListStep, place: TypedPlace, names: Names): Value {
    const { path, at } = place;
    const { extent, item, key } = step;
    const from = this.#cursor.bit;
    const isCounted = extent.kind !== "stop" && extent.kind !== "end";
    const { count, isBefore } = isCounted ? this.#values.amount(extent, place, names) : { count: 0, isBefore: false };
    if (isBefore)
      this.#cursor.note(from, { path, doc: this.#values.docOf(place) }, count === null ? "null" : countText(count));
    if (count === null) return null;
    if (isCounted) {
      if (count < leastOf(extent)) throw countOutOfRange(path, at, count, `the smallest is ${leastOf(extent)}`);
      this.#values.check(place, { value: undefined, size: count });
      const countMax = ((this.#cursor.end - this.#cursor.byte) * 8) / leastEntryBits(step, this.#version);
      if (count > countMax) throw truncatedEntries(path, at, count, countMax);
    }
    const items: (readonly [string, Value])[] = [];
    while (isCounted ? items.length < count : !this.#listEnds(extent, place)) {
      const start = this.#cursor.bit;
      const entry = `${path}[${items.length}]`;
      const name = key === undefined ? "" : String(this.#read(key, { path: entry }, names).value);
      const value = this.#read(item, { path: key === undefined ? entry : `${path}[${JSON.stringify(name)}]` }, names);
      items.push([name, value.value ?? null]);
      if (extent.kind !== "fixed" && this.#cursor.bit === start)
        throw lengthOutOfRange(entry, this.#cursor.byte, 0, "the smallest is 1");
    }
    if (!isCounted) {
      if (items.length === 0 && extent.kind === "end")
        this.#cursor.note(this.#cursor.bit, { path, doc: place.doc }, "empty");
      this.#values.check(place, { value: undefined, size: items.length });
    }
    if (key === undefined) return items.map(([, value]) => value);
    if (new Set(items.map(([name]) => name)).size < items.length) throw repeatedKey(path, at);
    return Object.fromEntries(items);
  }

  /** Whether a list without a count ends here. Passes over its terminator. */
  #listEnds(extent: Extent, { path, at }: TypedPlace): boolean {
    if (extent.kind === "end") return this.#cursor.byte >= this.#cursor.end - extent.before;
    if (extent.kind !== "stop") throw new Error(`expected a list without a count, found ${extent.kind}`);
    this.#cursor.require(8, path, at);
    if (bytesAt(this.#cursor.frame, this.#cursor.bit, 1)[0] !== extent.byte) return false;
    const from = this.#cursor.bit;
    this.#cursor.bit += 8;
    this.#cursor.note(from, { path }, "the end");
    return true;
  }

  #optional({ by, step }: OptionalStep, place: TypedPlace, names: Names): Known {
    const { path, at, unit } = place;
    if (by.kind === "rest")
      return this.#cursor.bit < this.#cursor.end * 8 ? this.#read(step, place, names) : known(undefined);
    if (by.kind === "part") {
      const earlier = names.get(by.part);
      names.unused?.use(by.part);
      const isPresent = isAnnounced(by, deciding(by, earlier, this.#version));
      return isPresent ? this.#read(step, place, names) : known(undefined);
    }
    const from = this.#cursor.bit;
    const { value, text, problem } = meaningOf(by.number, this.#cursor.integer(by.number, path, at), {
      path,
      at,
      typeName: "",
    });
    const presence = problem === undefined ? (value === true ? "present" : "absent") : text;
    this.#cursor.note(from, { path, doc: this.#values.docOf({ ...place, step }) }, presence);
    if (problem !== undefined) throw problem;
    return value === true ? this.#read(step, { path, unit }, names) : known(undefined);
  }

  #scope(
    { extent, step, trimmed }: ScopeStep,
    place: TypedPlace,
    names: Names,
    following: FixedRun | undefined,
  ): Value | undefined {
    const { path, at } = place;
    const { count, isBefore } = this.#values.byteCount(extent, place, names);
    if (count === null) return null;
    // The fields before a trailer can begin in the last byte of the header.
    const isBody = extent.kind === "end";
    if (!isBody) this.#cursor.require(count * 8, path, at);
    const outerEnd = this.#cursor.end;
    const end = this.#cursor.byte + count;
    const pending = this.#cursor.missing(checkedAfter(extent, following), end);
    this.#cursor.end = end;
    try {
      const read = () => this.#read(step, isBefore ? { path } : place, names);
      const { value } =
        trimmed !== undefined && count < trimmed.size ? this.#cursor.withZeros(trimmed.size, read) : read();
      if (isBody) {
        this.#fillByte(path);
        this.#endMessage(path);
      }
      if (this.#cursor.byte !== end) throw trailingBytes(path, this.#cursor.byte, end);
      this.#cursor.end = outerEnd;
      return value;
    } catch (problem) {
      throw pending?.() ?? problem;
    }
  }

  // ----------------------------------------------------------------- choices

  /** Reads a field with `by`. */
  #chosen(choice: ChoiceStep, by: Decider, place: Place, names: Names): Known {
    const earlier = deciding(by, names.get(by.part), this.#version);
    const step = chosenBy(choice, earlier);
    if (step !== undefined) return this.#read(step, place, names);
    const found = earlier?.number === undefined ? String(earlier?.value) : Number(earlier.number);
    throw noTypeFor(place.path, this.#cursor.byte, found, deciderText(by));
  }

  /** A message, or a case of a union, after its tag. */
  #tagged(choice: ChoiceStep, place: TypedPlace, names: Names): Value {
    if (choice.by.kind === "prefix" && choice.by.name !== undefined) {
      const { value, found } = this.#tag(choice, { path: `frame.${choice.by.name}` }, this.#family.typeName, names);
      this.#message = found.type;
      return { ...value, ...this.#messageFields(found, found.type.name, names) };
    }
    const { path, at } = place;
    const outerEnd = this.#cursor.end;
    const from = this.#cursor.bit;
    const { found, known: tag } = this.#findCase(choice, path);
    const { size } = choice;
    const shown = found === undefined ? String(tag.value) : `${String(tag.value)} ${found.type.name}`;
    this.#cursor.note(from, { path, doc: found?.type.doc }, shown, { tag: plainOf(tag.value) });
    if (size?.kind === "prefix" && size.number.coding !== "fixed") {
      // Decoders report an error in a varint size at the varint's first byte, not at the tag.
      const { bit, byte } = this.#cursor;
      this.#cursor.integer(size.number, path, byte);
      this.#cursor.bit = bit;
    }
    const count =
      size === undefined ? undefined : this.#values.byteCount(size, { ...place, doc: undefined }, names).count;
    if (count !== undefined && count !== null) {
      this.#cursor.require(count * 8, path, at);
      this.#cursor.end = this.#cursor.byte + count;
    }
    // Decoders check the size first.
    if (found === undefined && choice.keepsUnknown !== true)
      throw unknownDiscriminator(path, at, plainOf(tag.value), this.#values.typeName(place.step));
    if (found === undefined) {
      const rest = this.#cursor.bit;
      const bytes = this.#cursor.take(this.#cursor.end - this.#cursor.byte);
      if (bytes.length > 0) this.#cursor.note(rest, { path }, bytesText(bytes));
      this.#cursor.end = outerEnd;
      return { unknown: tag.value, bytes };
    }
    const read = () => {
      this.#watch(found, names);
      const fields = this.#sequence(found, path, names);
      if (count !== undefined) this.#requireEnd(path);
      return fields;
    };
    const value = choice.keepsInvalid ? this.#orKept(tag, path, read) : read();
    this.#cursor.end = outerEnd;
    return value;
  }

  /** Reads a case that fills its scope, or keeps its bytes if they are invalid. */
  #orKept(tag: Known, path: string, read: () => ValueRecord): ValueRecord {
    const { bit, end, parts } = this.#cursor;
    const partCount = parts.length;
    try {
      return read();
    } catch (problem) {
      if (!(problem instanceof WireProblem)) throw problem;
      Object.assign(this.#cursor, { bit, end });
      parts.length = partCount;
      const bytes = this.#cursor.take(end - this.#cursor.byte);
      this.#cursor.note(bit, { path, doc: problem.message }, "invalid, kept as bytes");
      return { unknown: tag.value, bytes };
    }
  }

  /** A message inside another one. */
  #nested(path: string): ValueRecord {
    const { held, typeName } = this.#family;
    if (held?.by.kind !== "prefix") throw new Error(`no message of the family ${this.#family.name} holds others`);
    const names: Names = new Map();
    const place = { path: `${path}.${held.by.name ?? "tag"}` };
    const { value, found } = this.#tag(held, place, `${typeName} that another can hold`, names);
    return { ...value, ...this.#messageFields(found, `${path}.${found.type.name}`, names) };
  }

  /** Reads the tag of a message. A message with several tags has it as a property. */
  #tag(
    choice: ChoiceStep,
    { path }: Place,
    expected: string,
    names: Names,
  ): { readonly value: ValueRecord; readonly found: TypedSequence } {
    const at = this.#cursor.byte;
    const from = this.#cursor.bit;
    const { found, known: tag, isKept } = this.#findCase(choice, path);
    const shown = typeof tag.value === "string" ? quotedText(tag.value) : String(tag.value);
    const named = found === undefined ? shown : `${shown} ${found.type.name}`;
    const order = choice.by.kind === "prefix" && choice.by.tag.kind === "number" ? choice.by.tag.order : "big";
    this.#cursor.note(from, { path, doc: found?.type.doc }, named, { order, tag: plainOf(tag.value) });
    if (found === undefined) throw unknownDiscriminator(path, at, plainOf(tag.value), expected);
    const name = choice.by.kind === "prefix" ? choice.by.name : undefined;
    if (name !== undefined) names.set(name, { ...tag, at });
    return { value: name !== undefined && isKept ? { [name]: tag.value } : {}, found };
  }

  #findCase(choice: ChoiceStep, path: string): FoundCase {
    if (choice.by.kind !== "prefix")
      throw new Error(`expected a tag before the case, found the field ${choice.by.part}`);
    const { tag } = choice.by;
    const at = this.#cursor.byte;
    const tagKnown = this.#groups.within(tag, () =>
      tag.kind === "number" ? this.#numberTag(tag, path, at) : known(this.#textTag(tag, path, at)),
    );
    const found = caseTagged(choice, tagKnown.number ?? String(tagKnown.value));
    return { found: found && typedSequence(found), known: tagKnown, isKept: found !== undefined && keepsTag(found) };
  }

  #numberTag(tag: NumberStep, path: string, at: number): Known {
    const number = this.#cursor.integer(tag, path, at);
    return { value: Number(number), number };
  }

  #textTag({ extent, fill }: BytesStep, path: string, at: number): string {
    const { count } = this.#values.amount(extent, { path, at }, new Map());
    this.#cursor.require((count ?? 0) * 8, path, at);
    const bytes = this.#cursor.take(count ?? 0);
    if (extent.kind === "stop") this.#cursor.take(1);
    // Tags are ASCII. Other bytes become a text that no message has as its tag.
    const text = Buffer.from(bytes).toString("latin1");
    return fill === undefined ? text : text.slice(0, bytes.findLastIndex((byte) => byte !== fill) + 1);
  }

  // --------------------------------------------------------------- sequences

  /** Reads the fields of a message up to its end. */
  #messageFields(step: TypedSequence, path: string, names: Names): ValueRecord {
    this.#message ??= step.type;
    this.#watch(step, names);
    const value = this.#sequence(step, path, names, true);
    this.#endMessage(path);
    return value;
  }

  /** Starts to track the unused size fields of a message, struct or case. */
  #watch({ parts }: SequenceStep, names: Names): void {
    names.unused = new UnusedNumbers(parts, this.#family.frame.parts, this.#version);
    const problem = names.unused.after(undefined, names);
    if (problem !== undefined) throw problem;
  }

  #sequence({ type, parts }: SequenceStep, path: string, names: Names, isMessage = false): ValueRecord {
    const value: Record<string, Value | undefined> = type === undefined ? {} : { type: type.name };
    const present = parts.filter(({ step }) => step.kind !== "lacking");
    const firstShared = this.#groups.isBitwise ? 0 : present.findIndex(({ step }) => sharesByte(step, this.#version));
    const runs = fixedRunsOf(firstShared === -1 ? present : present.slice(0, firstShared), path, this.#version);
    const outerEnd = this.#cursor.end;
    const checks: (() => void)[] = [];
    for (const [index, part] of present.entries()) {
      if (part.name === undefined) {
        Object.assign(value, this.#read(part.step, { path }, names).value);
        continue;
      }
      const { name } = part;
      this.#inGroup(present, index, path, () => {
        const at = this.#cursor.byte;
        const base = baseOf(part.step, this.#version);
        // Decoders check a varint or a length before they look for the fields after it.
        const isAlone = part.role?.kind === "length" || (base.kind === "number" && fixedBits(base) === undefined);
        const following = isAlone ? undefined : runs[index + 1];
        const place = { path: `${path}.${name}`, doc: part.doc, unit: part.unit };
        const { value: found, number } = this.#read(part.step, place, names, following);
        const read = { value: found, number, at, computedAs: part.role?.kind === "used" ? place.path : undefined };
        names.set(name, read);
        if (isProperty(part)) value[name] = found;
        if (part.role !== undefined) this.#role(part.role, read, place.path, names, checks, following);
        const unused = names.unused?.after(part, names);
        if (unused !== undefined)
          throw this.#cursor.missing(part.role?.kind === "used" ? following : undefined)?.() ?? unused;
      });
    }
    if (isMessage) this.#fillByte(path);
    if (present.some(({ role }) => role?.kind === "length")) {
      if (isMessage) this.#endMessage(path);
      else this.#requireEnd(path);
      this.#cursor.end = outerEnd;
    }
    for (const check of checks) check();
    return value;
  }

  /** Runs `read` for the part at `index`. If the part is invalid and its bit group is truncated, reports the truncation. */
  #inGroup(parts: readonly Part[], index: number, owner: string, read: () => void): void {
    const from = this.#cursor.bit;
    this.#groups.within((parts[index] as Part).step, (start) => {
      try {
        read();
      } catch (problem) {
        const members = start === undefined ? [] : this.#groups.members(parts.slice(index), start);
        throw this.#cursor.missingMember(members, from, owner) ?? problem;
      }
    });
  }

  /** Verifies a constant or checksum, or applies a length. */
  #role(
    role: Role,
    read: Required<Known>,
    path: string,
    names: Names,
    checks: (() => void)[],
    following: FixedRun | undefined,
  ): void {
    const { at, value } = read;
    if (role.kind === "constant") {
      const expected = constantOf(role.value);
      if (!isSame(value, expected)) throw this.#cursor.missing(following)?.() ?? otherValue(path, at, value, expected);
    }
    if (role.kind === "length") {
      const count = scaled(Number(read.number), role.scale);
      const least = leastCounted(role.scale);
      if (count < least) throw lengthOutOfRange(path, at, count, `the smallest is ${least}`);
      const start = this.#cursor.byte;
      if (start + count > this.#cursor.end) throw truncatedValue(path, at, this.#cursor.end, start - at + count);
      this.#cursor.end = start + count;
    }
    if (role.kind === "check") {
      const start = this.#cursor.byte;
      const compute = checksum(this.#functions, role.function);
      const verify = (first: number, end: number, pending?: PendingProblem) => {
        const bytes = this.#cursor.frame.subarray(first, end);
        const expected = compute(role.isAround ? new Uint8Array(bytes).fill(0, at - first, start - first) : bytes);
        if (!isSame(value, expected)) throw pending?.() ?? otherValue(path, at, value, expected);
      };
      const from = role.from === undefined ? undefined : (names.get(role.from)?.at ?? 0);
      if (from !== undefined && !role.isAround) verify(from, at, this.#cursor.missing(following));
      // Decoders verify the innermost checksum first.
      else checks.unshift(() => verify(from ?? start, this.#cursor.byte));
    }
  }

  #requireEnd(path: string): void {
    if (this.#cursor.byte !== this.#cursor.end) throw trailingBytes(path, this.#cursor.byte, this.#cursor.end);
  }

  /** Bits that are left of the last byte of a message. */
  #fillByte(path: string): void {
    const at = this.#cursor.byte;
    const from = this.#cursor.bit;
    const count = -from & 7;
    this.#groups.fillByte();
    if (count === 0) return;
    const byte = this.#cursor.frame[at] ?? 0;
    const rest = this.#cursor.orders.isLowFirst ? byte >> (8 - count) : byte & (0xff >> (8 - count));
    this.#cursor.bit += count;
    this.#cursor.note(from, { path }, rest === 0 ? "filled up with zeros" : "not zero");
    if (this.#version.trailing === "refuse" && rest !== 0) throw trailingBytes(path, at, this.#cursor.end);
  }

  /** Refuses bytes after a message, or passes over them. */
  #endMessage(path: string): void {
    if (this.#version.trailing === "refuse") this.#requireEnd(path);
    if (this.#cursor.byte === this.#cursor.end) return;
    const from = this.#cursor.bit;
    this.#cursor.bit = this.#cursor.end * 8;
    this.#cursor.note(from, { path, doc: "After the last field." }, "ignored");
  }
}

interface TypedSequence extends SequenceStep {
  readonly type: SequenceType;
}

interface FoundCase {
  readonly found: TypedSequence | undefined;
  readonly known: Known;
  /** Whether the tag is a property of the value. */
  readonly isKept: boolean;
}

/** A case after a tag of its own is a sequence with a name. */
function typedSequence({ step }: Case): TypedSequence {
  if (step.kind !== "sequence" || step.type === undefined) throw new Error("a case after its own tag has no name");
  return { ...step, type: step.type };
}

/** The error for a constant or checksum that does not have the expected value. */
function otherValue(path: string, at: number, value: Value | undefined, expected: Value): WireProblem {
  if (value instanceof Uint8Array) {
    const bytes = typeof expected === "string" ? Buffer.from(expected) : expected;
    return wrongBytes(path, at, hexText(value), String(scalarOf(bytes)));
  }
  const text = typeof expected === "string" ? JSON.stringify(expected) : String(scalarOf(expected));
  return invalidValue(path, at, scalarOf(value), text);
}

/** A tag as errors show it. */
function plainOf(tag: Value | undefined): Plain {
  return typeof tag === "string" ? tag : Number(tag);
}

import type { CodeBlockWriter } from "ts-morph";
import { baseOf, fieldsOf, isProperty } from "../../model/measure.ts";
import type { Part, Role, Step, VersionModel } from "../../model/model.ts";
import { bitGroupAt, packedTailAt, sharesByte } from "./bit-groups.ts";
import { NameScope, type Place, placeText, type Surroundings, throwIf } from "./codec-file.ts";
import type { Numbers } from "./earlier-parts.ts";
import { BitTailReader } from "./emit-bit-tail.ts";
import { emitBitReads } from "./emit-read-bits.ts";
import { emitChecksum, emitConstant, emitConstantBytes } from "./emit-read-roles.ts";
import { ValueReader } from "./emit-read-value.ts";
import { referencesWithin } from "./references.ts";
import { literalOf } from "./schema-literals.ts";
import { type FieldOwner, fieldValue, isChecked, isThere, leadingStretches, type WireValue } from "./wire-value.ts";

/** What was read into local constants. */
export interface ReadFields {
  /** The properties of the resulting object. */
  readonly properties: string[];
  /** Has read the fields, and can read what follows. Its end is `end`, or what a length in the fields says. */
  readonly values: ValueReader;
  readonly bits: BitTailReader | undefined;
  /** The variables that hold the parts. */
  readonly locals: ReadonlyMap<Part, string>;
  /** Where the parts begin, by name. */
  readonly starts: ReadonlyMap<string, string>;
  /** Emit the checksums of all that follows, innermost first. An opening leaves them to the code that knows the end. */
  readonly atEnd: readonly ((end: string) => void)[];
  /** Bits of the byte at the end that the fields have used. */
  readonly usedBits: number;
}

/** What the code has before it reads the fields. */
export interface ReadBefore {
  /** Parts that were read before, as expressions. */
  readonly numbers?: Numbers;
  /** The variables with the places of earlier parts that a checksum covers. */
  readonly starts?: ReadonlyMap<string, string>;
  /** Bits of the first byte that were read before. */
  readonly skippedBits?: number;
  /** The parts that follow the head of a frame. They can use its numbers, and lie within its length. */
  readonly following?: readonly Part[];
}

/**
 * Emits code that reads the fields of a message, struct or case in one version into local constants, from `start` to
 * `end`.
 */
export function emitFieldReads(
  writer: CodeBlockWriter,
  surroundings: Surroundings,
  owner: FieldOwner,
  start: Place,
  endIsUsed = true,
  before: ReadBefore = {},
): ReadFields {
  const reader = new PartsReader(writer, surroundings, owner, start, before);
  reader.parts(owner.parts, endIsUsed);
  if (before.following === undefined) reader.finish();
  const fields = fieldsOf({ kind: "sequence", parts: owner.parts }).filter(isProperty);
  return {
    properties: fields.map((part) => property(part, reader.locals.get(part), surroundings.file.model.all)),
    values: reader.values,
    bits: reader.bits,
    locals: reader.locals,
    starts: reader.starts,
    atEnd: reader.atEnd,
    usedBits: reader.usedBits,
  };
}

/** `payload`, `bytes: bytesField`, or the default of a field that the version lacks. */
function property(part: Part, local: string | undefined, all: VersionModel): string {
  if (local !== undefined) return local === part.name ? local : `${part.name}: ${local}`;
  return `${part.name}: ${part.default === undefined ? "undefined" : literalOf(part.default, part.step, all)}`;
}

/** Emits code that reads the parts of a sequence, one after the other. */
class PartsReader {
  /** The variables that hold the parts. */
  readonly locals = new Map<Part, string>();
  readonly values: ValueReader;
  bits: BitTailReader | undefined;
  readonly #writer: CodeBlockWriter;
  readonly #surroundings: Surroundings;
  readonly #owner: FieldOwner;
  readonly #scope = new NameScope();
  readonly atEnd: ((end: string) => void)[] = [];
  /** Where the parts begin, by name. */
  readonly starts = new Map<string, string>();
  /** Bits of the next byte that are used already. */
  usedBits: number;

  constructor(
    writer: CodeBlockWriter,
    surroundings: Surroundings,
    owner: FieldOwner,
    start: Place,
    { numbers, starts = new Map(), skippedBits = 0, following = [] }: ReadBefore,
  ) {
    this.#writer = writer;
    this.#surroundings = surroundings;
    this.#owner = owner;
    this.usedBits = skippedBits;
    for (const { value } of numbers?.values() ?? []) this.#scope.declare(value);
    for (const [name, variable] of starts) this.starts.set(name, this.#scope.declare(variable));
    const referenced = referencesWithin([...owner.parts, ...following]);
    const readerStart = numbers === undefined ? { referenced } : { referenced, numbers };
    this.values = new ValueReader(writer, surroundings, this.#scope, owner.pathPrefix, start, readerStart);
  }

  parts(parts: readonly Part[], endIsUsed: boolean): void {
    const { version } = this.#surroundings;
    const present = parts.filter(isThere);
    const firstFlag = packedTailAt(present, version);
    const whole = firstFlag === -1 ? present : present.slice(0, firstFlag);
    const firstShared = whole.findIndex((part) => sharesByte(part, version));
    const merged = firstShared === -1 ? whole : whole.slice(0, firstShared);
    for (let index = 0; index < whole.length; index++) {
      const part = whole[index] as Part;
      const isFollowed = endIsUsed || firstFlag !== -1 || index < whole.length - 1;
      if (part.name === undefined) {
        this.#inline(part.step);
        continue;
      }
      this.starts.set(part.name, placeText(this.values.place));
      const count = this.#group(whole, index);
      if (count > 0) {
        index += count - 1;
        continue;
      }
      const standsAlone = part.role?.kind === "length" || isChecked(part, this.values.cursor.checked, version);
      const behind = standsAlone ? [] : leadingStretches(merged, index + 1, this.#owner, version);
      this.#part(part, behind, isFollowed);
    }
    if (firstFlag !== -1) this.#packed(present.slice(firstFlag), endIsUsed);
  }

  /** Emits the checks of what is known only now: the fields fill their length, and their checksums are right. */
  finish(): void {
    const place = placeText(this.values.place);
    const { end } = this.values;
    const mayStop = this.#owner.isMessage === true && this.#surroundings.version.trailing === "skip";
    if (end !== "end" && end !== place && !mayStop) {
      const path = JSON.stringify(this.#owner.pathPrefix);
      throwIf(this.#writer, `${place} !== ${end}`, `wire.trailingBytes(${path}, ${place}, ${end})`);
    }
    for (const emit of this.atEnd) emit(place);
  }

  #part(part: Part, behind: ReturnType<typeof leadingStretches>, isFollowed: boolean): void {
    const value = fieldValue(part, this.#owner);
    const { role, step } = part;
    const base = baseOf(step, this.#surroundings.version);
    const at = this.values.place;
    if (base.kind === "padding") {
      this.values.padding(value, base.to);
      return;
    }
    if (step.kind === "optional") {
      this.locals.set(part, this.values.optional(value, step.by, isFollowed));
      return;
    }
    if (role?.kind === "constant" && base.kind === "bytes" && base.form === "bytes" && base.extent.kind === "fixed") {
      emitConstantBytes(this.#writer, this.values, value, role.value, base.extent.count);
      return;
    }
    const local = this.values.value(value, behind, { isFollowed });
    this.locals.set(part, local);
    if (role !== undefined) this.#role(role, value, local, at);
  }

  #role(role: Role, value: WireValue, local: string, at: Place): void {
    const place = placeText(at);
    if (role.kind === "constant") emitConstant(this.#writer, this.#surroundings, value, role.value, local, place);
    if (role.kind === "length") {
      const base = baseOf(value.step, this.#surroundings.version);
      this.values.bound(value, place, local, role.scale, base.kind === "number" && base.isSigned);
    }
    if (role.kind === "check") {
      const from = role.from === undefined ? undefined : this.starts.get(role.from);
      const start = placeText(this.values.place);
      const emit = (first: string, end: string) =>
        emitChecksum(this.#writer, this.#surroundings, value, role.function, local, place, [first, end]);
      if (from === undefined) this.atEnd.unshift((end) => emit(start, end));
      else emit(from, place);
    }
  }

  /** Emits code that reads numbers that share bytes. Returns how many there are. */
  #group(parts: readonly Part[], index: number): number {
    const group = bitGroupAt(parts, index, this.#surroundings.version, this.usedBits);
    if (group === undefined) return 0;
    const owner = { owner: this.#owner, scope: this.#scope, values: this.values };
    for (const [part, local] of emitBitReads(this.#writer, this.#surroundings, group, owner))
      this.locals.set(part, local);
    this.usedBits = group.rest;
    return group.members.length;
  }

  /** Emits code that reads a part without a name, whose fields belong to this sequence. */
  #inline(step: Step): void {
    if (step.kind === "sequence") this.parts(step.parts, true);
    else if (step.kind === "scope") {
      const path = JSON.stringify(this.#owner.pathPrefix);
      const body = { field: undefined, name: "body", path, step, functionName: this.#owner.functionName };
      this.values.within(body, step.extent, () => this.#inline(step.step));
    } else throw new Error(`a ${step.kind} has no fields`);
  }

  /** Emits code that reads the end of a message from the first flag on, where flags are bits. */
  #packed(parts: readonly Part[], endIsUsed: boolean): void {
    this.bits = new BitTailReader(this.#writer, this.#surroundings, this.#scope, this.values.place);
    for (const [index, part] of parts.entries()) {
      const isFollowed = endIsUsed || index < parts.length - 1;
      this.locals.set(part, this.bits.field(part, fieldValue(part, this.#owner), isFollowed));
    }
  }
}

import { baseOf } from "../../model/measure.ts";
import type { Extent, Part, Step, VersionModel } from "../../model/model.ts";
import { type BitGroup, bitGroupAt, packedTailAt, sharesByte } from "../typescript/bit-groups.ts";
import { isTag } from "../typescript/framed-messages.ts";
import {
  type FieldOwner,
  fieldValue,
  isChecked,
  isThere,
  leadingStretches,
  type Stretch,
  scalarSize,
  type WireValue,
} from "../typescript/wire-value.ts";

/** What the readers of values in every language can do. */
interface Values {
  /** The expression for the end of what is read. */
  readonly end: string;
  /** How many bytes from here on are known to be there. */
  checked: number;
  readonly require: (stretches: readonly Stretch[]) => void;
  readonly requireEnd: (path: string, end: string) => void;
  readonly skip: (size: number) => void;
  readonly padding: (value: WireValue, to: number) => void;
}

/** Goes through the parts of a message, struct or case as decoders of all languages read them. Subclasses emit the code. */
export abstract class AnyPartsReader {
  abstract readonly values: Values;
  protected readonly owner: FieldOwner;
  /** Emit what can be checked only when the end is known. */
  protected readonly atEnd: (() => void)[] = [];
  /** Where the parts begin that a checksum can cover. */
  protected readonly starts: Map<string, string> = new Map();
  /** Bits of the next byte that are used already. */
  protected usedBits = 0;
  /** Whether a length behind the tag says where the fields end. */
  protected hasLength = false;
  readonly #version: VersionModel;
  #isPacked = false;

  constructor(version: VersionModel, owner: FieldOwner) {
    this.#version = version;
    this.owner = owner;
  }

  /** Remembers where a part begins. */
  protected abstract begin(name: string): void;
  /** Emits code that reads a part together with those behind it, as far as their bytes are checked. */
  protected ahead?(parts: readonly Part[], index: number): void;
  protected abstract part(part: Part, value: WireValue, base: Step, behind: readonly Stretch[]): void;
  /** Emits code that reads numbers that share bytes. */
  protected abstract group(group: BitGroup): void;
  /** Emits code that reads the end of a message from the first flag on, where flags are bits. */
  protected abstract packed(parts: readonly Part[]): void;
  /** Emits an error for a number that the frame ends before. `first` and `end` count bytes from the start of its group. */
  protected abstract refuseShort(value: WireValue, first: number, end: number): void;
  protected abstract refuseTrailing(path: string, end: string): void;
  protected abstract within(body: WireValue, extent: Extent, emit: () => void): void;
  protected abstract quoted(text: string): string;

  /** Emits code that reads all parts. What stands up to the tag is checked apart from what follows. */
  all(): void {
    const { parts } = this.owner;
    const tag = parts.findIndex(isTag);
    this.parts(parts.slice(0, tag + 1));
    this.hasLength = false;
    this.parts(parts.slice(tag + 1));
  }

  /** Where a part that was read begins. */
  startOf(name: string): string {
    return this.starts.get(name) ?? "0";
  }

  parts(parts: readonly Part[]): void {
    const version = this.#version;
    const present = parts.filter(isThere);
    const firstFlag = packedTailAt(present, version);
    const whole = firstFlag === -1 ? present : present.slice(0, firstFlag);
    const firstShared = whole.findIndex((part) => sharesByte(part, version));
    const merged = firstShared === -1 ? whole : whole.slice(0, firstShared);
    const tag = merged.find(isTag);
    const owner = tag === undefined ? this.owner : { ...this.owner, tag };
    for (let index = 0; index < whole.length; index++) {
      const part = whole[index] as Part;
      if (part.name === undefined) {
        this.#inline(part.step);
        continue;
      }
      this.begin(part.name);
      const group = bitGroupAt(whole, index, version, this.usedBits);
      if (group !== undefined) {
        this.#requireGroup(group);
        this.group(group);
        index += group.members.length - 1;
        continue;
      }
      if (!isChecked(part, this.values.checked, version))
        this.values.require(leadingStretches(merged, index, owner, version));
      if (index < merged.length) this.ahead?.(whole, index);
      const value = fieldValue(part, this.owner);
      const base = baseOf(part.step, version);
      const standsAlone = part.role?.kind === "length" || isChecked(part, this.values.checked, version);
      const behind = standsAlone ? [] : leadingStretches(merged, index + 1, owner, version);
      if (base.kind === "padding") this.values.padding(value, base.to);
      else if (!this.#passTag(part, value, base)) this.part(part, value, base, behind);
    }
    if (firstFlag === -1) return;
    this.#isPacked = true;
    this.packed(present.slice(firstFlag));
  }

  /** Emits the checks of what is known only now: the fields fill their length, and their checksums are right. */
  finish(): void {
    const { end } = this.values;
    const mayStop = this.owner.isMessage === true && this.#version.trailing === "skip";
    const endsAtLength = this.hasLength && end !== "end" && !mayStop;
    const path = this.quoted(this.owner.pathPrefix);
    if (endsAtLength) this.values.requireEnd(path, end);
    for (const emit of this.atEnd.reverse()) emit();
    if (this.owner.isMessage !== true || mayStop || this.#isPacked) return;
    if (!endsAtLength) this.values.requireEnd(path, end);
    if (end !== "end") this.refuseTrailing(path, end);
  }

  /** Passes over a tag that is known already. Returns whether it did. */
  #passTag(part: Part, value: WireValue, base: Step): boolean {
    const size = scalarSize(base, this.#version);
    if (!isTag(part) || part.role?.kind !== "constant" || size === undefined) return false;
    if (this.values.end !== "end") this.values.require([{ value, size }]);
    this.values.skip(size);
    this.values.checked = 0;
    return true;
  }

  #requireGroup({ members, size }: BitGroup): void {
    if (size <= this.values.checked) return;
    let checked = 0;
    for (const { part, offset, step } of members) {
      const needed = Math.ceil((offset + step.bits) / 8);
      if (needed <= checked) continue;
      checked = needed;
      this.refuseShort(fieldValue(part, this.owner), Math.floor(offset / 8), needed);
    }
    this.values.checked = size;
  }

  /** Emits code that reads a part without a name, whose fields belong to this sequence. */
  #inline(step: Step): void {
    if (step.kind === "sequence") this.parts(step.parts);
    else if (step.kind === "scope") {
      const { pathPrefix, functionName } = this.owner;
      const body = { field: undefined, name: "body", path: this.quoted(pathPrefix), step, functionName };
      this.within(body, step.extent, () => this.#inline(step.step));
    } else throw new Error(`a ${step.kind} has no fields`);
  }
}

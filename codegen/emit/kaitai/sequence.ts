import { bodyOf } from "../../model/frame.ts";
import { fieldsOf, sequencesOf, trueNumber } from "../../model/measure.ts";
import type { ChoiceStep, Part, Presence, Scale, VersionModel } from "../../model/model.ts";
import { BitAttributes } from "./bit-attributes.ts";
import { type KnownNumbers, scaledText } from "./known-numbers.ts";
import { type KsyAttribute, refusal, surplus, withCondition } from "./ksy.ts";
import type { KsyFile, Owner } from "./ksy-file.ts";
import { messageTypes } from "./message-types.ts";
import { MovingBits, toWholeByte } from "./moving-bits.ts";
import { fieldId, UniqueNames } from "./names.ts";
import { oneOf } from "./number-types.ts";
import { dependsOnPlainBytes, hidesUsedField, type PlacedValue, placedPart, whyEndIsUnknown } from "./placed-value.ts";
import { withRole } from "./roles.ts";
import { canShift, type ShiftedForm } from "./shifted-forms.ts";
import { sizeOf } from "./sizes.ts";
import { inLastByte, movingStretches, type Stretch, staysPlainBytes } from "./stretches.ts";
import { rawAttribute, trimmedNote, ValueAttributes } from "./value-attributes.ts";

/** The attributes of a message, struct or case, in the order of its parts. */
export class Sequence {
  readonly seq: KsyAttribute[] = [];
  /** The name of the attribute for the message that follows these parts. */
  messageId = "message";
  readonly #file: KsyFile;
  readonly #known: KnownNumbers;
  readonly #owner: Owner;
  readonly #bits: BitAttributes;
  readonly #bodyNames = new UniqueNames();
  /** Whether the last attribute takes all bytes that are left. */
  #isClosed = false;
  /** The last attributes are moving bits that do not fill their byte. */
  #endsInsideByte = false;
  /** How many bits of the last byte the other attributes have read. */
  #usedBits = 0;

  constructor(file: KsyFile, known: KnownNumbers, owner: Owner) {
    this.#file = file;
    this.#known = known;
    this.#owner = owner;
    this.#bits = new BitAttributes(file);
  }

  add(all: readonly Part[]): this {
    const { version } = this.#file;
    const parts = withSharedByteInBody(all, version);
    const tagAt = parts.findIndex(({ name, step }) => name === undefined && step.kind === "choice");
    const beforeTag = tagAt === -1 ? [] : inLastByte(parts.slice(0, tagAt), version);
    const own = parts.filter((part) => part.step.kind !== "lacking" && !beforeTag.includes(part));
    // No field can have the other name, because `fieldId` escapes its prefix.
    if (own.some(({ name }) => name !== undefined && fieldId(name) === "message")) this.messageId = "f_message";
    const stretches = new Map(movingStretches(own, version).map((stretch) => [stretch.parts[0], stretch]));
    let skipped: readonly Part[] = [];
    for (const [index, part] of parts.entries()) {
      if (this.#isClosed) return this;
      if (!own.includes(part) || skipped.includes(part)) continue;
      const stretch = stretches.get(part);
      if (stretch !== undefined) {
        this.#moving(stretch);
        skipped = stretch.parts;
        continue;
      }
      if (part.step.kind === "choice" && part.name === undefined) {
        this.#message(part.step, beforeTag);
        continue;
      }
      if (part.name === undefined) this.#unnamed(part);
      else this.#named(part);
      if (!this.#isClosed && hidesUsedField(parts.slice(index), version, this.#known.position === undefined)) {
        this.#isClosed = true;
        this.seq.push({ id: this.#bodyNames.take("body"), doc: afterPlainBytes, "size-eos": true });
      }
      if (part.name !== undefined && part.role?.kind === "length") {
        this.#afterLength(part.name, part.role.scale, parts.slice(index + 1));
        return this;
      }
    }
    return this;
  }

  /** Adds the zeros that fill the last byte, as decoders demand them. */
  fillByte(): this {
    if (this.#isClosed) return this;
    if (this.#endsInsideByte) this.seq.push(...toWholeByte("zero_fill"));
    else if (this.#file.version.trailing === "refuse") this.seq.push(...this.#bits.padding(this.#usedBits));
    return this;
  }

  /** Refuses bytes after the last part. */
  end(): this {
    if (!this.#isClosed && this.#file.version.trailing === "refuse") this.seq.push(surplus);
    return this;
  }

  #moving(stretch: Stretch): void {
    const { version } = this.#file;
    const [first] = stretch.parts as [Part];
    // In a named type, plain bytes would also take the fields after that type.
    this.#isClosed = staysPlainBytes(stretch, version) && !isInNamedType(first, version);
    this.#endsInsideByte = stretch.endsInsideByte;
    const value = placedPart(first, version);
    const bits = new MovingBits(this.#file, this.#known, this.#owner, value.placement.bitOrder);
    this.seq.push(...(this.#isClosed ? [rawAttribute(value, withinByte)] : bits.attributes(stretch.parts)));
  }

  #named(part: Part): void {
    const { version } = this.#file;
    const value = placedPart(part, version);
    const id = fieldId(value.name);
    this.#known.add(value.name, { id, step: value.step, isNamed: false });
    const isShifted = this.#bits.forms.isShifted(value);
    const why =
      isShifted && !canShift(value.step)
        ? withinByte
        : whyEndIsUnknown(part.step, version, this.#known.position === undefined);
    this.#isClosed = why !== undefined;
    // A struct keeps its type, which parses the fields before the unreadable value.
    const isStruct = value.step.kind === "sequence" && value.presence === undefined && !isShifted;
    if (why !== undefined && !isStruct) {
      this.seq.push(rawAttribute(value, why));
      return;
    }
    const isWithinByte = value.placement.startBit !== 0;
    this.#usedBits = value.placement.endBit ?? 0;
    const form = isShifted ? this.#bits.forms.pass(value) : undefined;
    const attributes = form === undefined ? this.#whole(value) : this.#shifted(value, form);
    const isNamed = attributes.some((one) => one.id === id && one.enum !== undefined);
    this.#known.add(value.name, { id, step: value.step, isNamed, form });
    this.seq.push(
      ...attributes.map((one) => withRole(one, value, part.role, { form, isWithinByte, target: this.#file.target })),
    );
  }

  #shifted(value: PlacedValue, form: ShiftedForm): KsyAttribute[] {
    const { presence } = value;
    const attributes = this.#bits.attributes(value, form);
    if (presence === undefined || presence.kind === "prefix") return attributes;
    return attributes.map((one) => withCondition(one, this.#condition(presence)));
  }

  /** Attributes that begin at a byte. */
  #whole(value: PlacedValue): KsyAttribute[] {
    const attributes = new ValueAttributes(this.#file, this.#known, this.#owner).of(value);
    const { presence } = value;
    if (presence === undefined) return attributes;
    if (presence.kind !== "prefix") return attributes.map((one) => withCondition(one, this.#condition(presence)));
    const has = fieldId(value.name, "has");
    const set = trueNumber(presence.number);
    const doc = `Whether ${fieldId(value.name)} is there: 0 or ${set}.`;
    return [
      { id: has, doc, type: "u1", valid: set === 1 ? { max: 1 } : oneOf([0, set]) },
      ...attributes.map((one) => withCondition(one, `${has} == ${set}`)),
    ];
  }

  #condition(presence: Exclude<Presence, { kind: "prefix" }>): string {
    return presence.kind === "rest" ? "not _io.eof" : this.#known.condition(presence, presence, this.#file.version);
  }

  /** The fields after a length get their own type, so that no reader goes beyond that length. */
  #afterLength(name: string, scale: Scale, rest: readonly Part[]): void {
    const present = rest.filter((part) => part.step.kind !== "lacking");
    if (present.length === 0) {
      const last = this.seq.pop();
      const rest = scaledText(this.#known.number(name), scale);
      // The `valid` of an array sees only one byte of the length.
      if (last?.repeat !== undefined)
        this.seq.push(
          last,
          refusal(this.#bodyNames.take("body"), "A length that counts bytes here is refused.", `${rest} != 0`),
        );
      else if (last !== undefined) this.seq.push({ ...last, valid: { expr: `${rest.replace(last.id, "_")} == 0` } });
      return;
    }
    const [only] = present;
    if (only?.name === undefined && only?.step.kind === "choice") {
      this.#message(only.step, [], scaledText(this.#known.number(name), scale));
      return;
    }
    const size = scaledText(this.#known.number(name), scale);
    this.#body({ id: this.#bodyNames.take("body"), doc: `What ${fieldId(name)} counts.`, size }, present);
  }

  #message(choice: ChoiceStep, beforeTag: readonly Part[], size?: string): void {
    const isSized = size !== undefined;
    const type = messageTypes(this.#file, choice, { known: this.#known, beforeTag, isSized });
    this.seq.push({ id: this.messageId, ...(isSized ? { size } : {}), type });
  }

  #unnamed({ step }: Part): void {
    if (step.kind === "sequence") {
      this.add(step.parts);
      return;
    }
    if (step.kind !== "scope" || step.step.kind !== "sequence") throw new Error(`a ${step.kind} has no name`);
    const id = this.#bodyNames.take("body");
    const { sizes, where } = sizeOf(this.#file, this.#known, { id: `len_${id}`, extent: step.extent, checks: [] });
    this.seq.push(...sizes);
    if (step.trimmed === undefined) {
      this.#body({ id, doc: "The fields up to a known end.", ...where }, step.step.parts);
      return;
    }
    this.seq.push({ id, doc: trimmedNote(step.trimmed.size), ...where });
  }

  #body(place: KsyAttribute, parts: readonly Part[]): void {
    const owner = { key: `${this.#owner.key} ${place.id}`, name: `${this.#owner.name}_${place.id}` };
    const known = this.#known.inner(true);
    const type = this.#file.type(owner.key, owner.name, () => ({
      seq: [
        ...this.#file.attributes({ parts, known, owner, isMessage: true }),
        ...(this.#file.version.trailing === "refuse" ? [surplus] : []),
      ],
    }));
    this.#known.adopt(known, place.id);
    this.seq.push({ ...place, type });
  }
}

function isInNamedType(part: Part, { types }: VersionModel): boolean {
  const sequences = types.flatMap(({ step }) => (step.kind === "sequence" ? [step] : sequencesOf(step)));
  return sequences.some((sequence) => fieldsOf(sequence).includes(part));
}

const afterPlainBytes = `From here on these are plain bytes. ${dependsOnPlainBytes}`;
const withinByte = "They begin within a byte, where Kaitai Struct reads only numbers.";

/**
 * Moves the header fields that share a byte with the body into the body. The body (the fields before a trailer) is a
 * substream of whole bytes.
 */
function withSharedByteInBody(parts: readonly Part[], version: VersionModel): readonly Part[] {
  const at = parts.findIndex((part) => bodyOf(part) !== undefined);
  const [body, shared] = [parts[at], at === -1 ? [] : inLastByte(parts.slice(0, at), version)];
  if (body?.step.kind !== "scope" || shared.length === 0) return parts;
  const step = { ...body.step, step: { kind: "sequence", parts: [...shared, ...(bodyOf(body) ?? [])] } } as const;
  return [...parts.slice(0, at - shared.length), { ...body, step }, ...parts.slice(at + 1)];
}

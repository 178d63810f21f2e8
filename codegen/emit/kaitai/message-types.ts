import { layoutKey, sequencesOf, unlistedCase } from "../../model/measure.ts";
import type { BytesStep, ChoiceStep, NumberStep, Part, Plain, SequenceStep } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import { numberOrder, type Placement, placementOf } from "../../model/placement.ts";
import { hasPadding } from "../../model/step-search.ts";
import { isEnumTag, isOwnNumber, KnownNumbers } from "./known-numbers.ts";
import { innerMessage, type KsyAttribute, type KsyType, surplus } from "./ksy.ts";
import type { KsyFile } from "./ksy-file.ts";
import { fieldId, UniqueNames, valueId } from "./names.ts";
import { numberType, oneOf } from "./number-types.ts";
import { noFieldsType, switchOn } from "./switches.ts";

/** Where a message is in its frame. */
export interface MessagePlace {
  readonly known: KnownNumbers;
  /** Parts that share a byte with the tag, and come before it. */
  readonly beforeTag: readonly Part[];
  /** Whether the message must end where a length says. */
  readonly isSized: boolean;
}

/**
 * The type of a frame's message: its tag, then its fields. Also creates the types of messages inside other messages.
 */
export function messageTypes(file: KsyFile, choice: ChoiceStep, place: MessagePlace): string {
  const tags = new Tags(file, choice);
  const any = file.type("any message", "any_message", () => {
    const known = place.known.inner(place.isSized);
    const type = tags.isShared ? sharedTag(file, tags, choice, { ...place, known }) : tagged(file, tags, choice, known);
    return place.isSized ? { ...type, seq: [...type.seq, ...surplusIn(file)] } : type;
  });
  const { held } = file.family;
  if (held !== undefined) {
    file.type("inner message", innerMessage, () => {
      const { seq } = tagged(file, new Tags(file, choice), held, KnownNumbers.apart());
      return { doc: "A nested message, which cannot contain messages itself.", seq: [...seq, ...surplusIn(file)] };
    });
  }
  return any;
}

function surplusIn(file: KsyFile): readonly KsyAttribute[] {
  return file.version.trailing === "refuse" ? [surplus] : [];
}

const anyMessage = "A message: its tag, then its fields.";

function tagged(file: KsyFile, tags: Tags, choice: ChoiceStep, known: KnownNumbers): KsyType {
  known.add(tags.name, { id: "tag", step: tags.step, isNamed: tags.isNamed });
  const bodies = bodiesOf(file, choice, tags, (sequence) => messageType(file, sequence, sequence.parts, known));
  return { doc: anyMessage, seq: [...tags.attributes(choice), ...bodies] };
}

/**
 * Kaitai starts every type at a byte boundary. So if the tag shares a byte with other fields, the tag is read ahead, and
 * the message's type contains all those fields.
 */
function sharedTag(file: KsyFile, tags: Tags, choice: ChoiceStep, { known, beforeTag }: MessagePlace): KsyType {
  const tag: Part = { name: tags.name, step: tags.step, since: 1 };
  const id = beforeTag.some(({ name = "" }) => fieldId(name) === "tag") ? "f_tag" : "tag";
  const ahead = file.type("tag ahead", "tag_ahead", () => {
    const owner = { key: "tag ahead", name: "tag_ahead" };
    const shared = file.attributes({ parts: beforeTag, known: KnownNumbers.apart(), owner });
    // The rest of the byte is read too, because readers keep a byte's unread bits even after they go back to its start.
    const bits = tags.placement.endBit ?? 0;
    const own = tags.attributes(choice).map((attribute) => (attribute.id === "tag" ? { ...attribute, id } : attribute));
    const rest = { id: "surplus", doc: "The other bits of the last byte.", type: `b${8 - bits}` };
    return {
      doc: "The tag, and what shares its first byte.",
      seq: [...shared, ...own, ...(bits === 0 ? [] : [rest])],
    };
  });
  const bodies = bodiesOf(file, choice, tags, (sequence) =>
    messageType(file, sequence, [...beforeTag, tag, ...sequence.parts], known),
  );
  return {
    doc: anyMessage,
    seq: bodies,
    instances: { ahead: { pos: "_io.pos", type: ahead }, tag: { value: `ahead.${id}` } },
  };
}

/** The attribute for the fields of all messages that have any. */
function bodiesOf(
  file: KsyFile,
  choice: ChoiceStep,
  tags: Tags,
  typeOf: (sequence: SequenceStep) => string | undefined,
): readonly KsyAttribute[] {
  // Without a case of its own, a message without fields would be read as that of unlisted tags.
  const empty = () => unlistedCase(choice) && noFieldsType(file);
  const bodies = choice.cases.flatMap(({ is, isOther, step }) => {
    const type = (step.kind === "sequence" ? typeOf(step) : undefined) ?? empty();
    const keys = isOther ? ["_"] : is.map((tag) => tags.text(tag));
    return type === undefined ? [] : keys.map((key) => [key, type] as const);
  });
  return bodies.length === 0
    ? []
    : [
        {
          id: "body",
          type: switchOn(file, tags.isOwn ? "tag.value" : "tag", tags.isNamed ? "enum" : tags.step, bodies),
        },
      ];
}

/** The type of a message's fields; `undefined` if it has none. */
export function messageType(
  file: KsyFile,
  sequence: SequenceStep,
  parts: readonly Part[],
  known: KnownNumbers,
): string | undefined {
  const { name = "", doc = "" } = sequence.type ?? {};
  if (parts.every((part) => part.step.kind === "lacking")) return undefined;
  // Padding counts from the start of the frame, but a nested message does not know its offset.
  const place = known.position === undefined && hasPadding(sequence, file.version) ? " apart" : "";
  const owner = { key: `message ${name} ${layoutKey(sequence, file.version)}${place}`, name: `m_${snakeCase(name)}` };
  return file.type(owner.key, owner.name, () => ({
    doc,
    seq: file.attributes({ parts, known: known.inner(), owner, isMessage: true }),
  }));
}

/** The tags of a family. Numbers are values of an enum, if all targets support them. */
class Tags {
  readonly name: string;
  readonly step: NumberStep | BytesStep;
  readonly isNamed: boolean;
  /** Whether the tag has a type of its own, with the number as its `value`. */
  readonly isOwn: boolean;
  /** Whether the tag shares a byte with other fields. Then it is read as unsigned bits. */
  readonly isShared: boolean;
  readonly placement: Placement;
  /** Whether these bits have the bytes of the tag in reverse, as they do for a little-endian tag after a flag. */
  readonly #isSwapped: boolean;
  readonly #file: KsyFile;
  readonly #ids = new Map<Plain, string>();

  /** Whether a message has all unlisted tags. Targets cannot represent unknown values of an enum. */
  readonly #isOpen: boolean;

  constructor(file: KsyFile, choice: ChoiceStep) {
    const { by, cases } = choice;
    this.#isOpen = unlistedCase(choice) !== undefined;
    if (by.kind !== "prefix") throw new Error("messages have a tag of their own");
    this.name = by.name ?? "tag";
    this.step = by.tag;
    this.#file = file;
    const tags = cases.flatMap(({ is }) => is);
    this.placement = placementOf(by.tag, file.version);
    this.isShared = this.placement.form !== "whole";
    this.#isSwapped =
      this.isShared && by.tag.kind === "number" && numberOrder(by.tag, this.placement) !== this.placement.bitOrder;
    const isSmall = tags.every(isEnumTag) && !this.#isOpen && !this.#isSwapped;
    this.isOwn = by.tag.kind === "number" && isOwnNumber(by.tag) && !this.isShared;
    this.isNamed = by.tag.kind === "number" && !this.isOwn && isSmall && tags.length > 0;
    if (!this.isNamed) return;
    const names = new UniqueNames();
    const values = cases.flatMap(({ is, step }) =>
      is.map((tag) => {
        const [message] = sequencesOf(step);
        const id = names.take(valueId(message?.type?.name ?? ""));
        this.#ids.set(tag, id);
        return [tag, { id, doc: message?.type?.doc ?? "" }] as const;
      }),
    );
    file.enum("message", messageEnum, () => Object.fromEntries(values));
  }

  /** A tag in an expression. */
  text(tag: Plain): string {
    const id = this.#ids.get(tag);
    return id === undefined ? JSON.stringify(this.#asRead(tag)) : `${messageEnum}::${id}`;
  }

  #asRead(tag: Plain): Plain {
    const { step } = this;
    if (step.kind !== "number" || !this.isShared) return tag;
    const bits = BigInt.asUintN(step.bits, BigInt(tag));
    if (!this.#isSwapped) return Number(bits);
    const bytes = Buffer.from(bits.toString(16).padStart(step.bits / 4, "0"), "hex");
    return Number.parseInt(bytes.reverse().toString("hex"), 16);
  }

  attributes({ cases }: ChoiceStep): readonly KsyAttribute[] {
    const tags = cases.flatMap(({ is }) => is);
    const listed = oneOf(
      tags.map((tag) => (typeof tag === "number" && !this.isNamed ? this.#asRead(tag) : this.text(tag))),
    );
    const others = cases
      .flatMap(({ refusedTags = [] }) => refusedTags)
      .map((tag) => `${this.isOwn ? "_.value" : "_"} != ${this.text(tag)}`);
    const open = others.length === 0 ? {} : { valid: { expr: others.join(" and ") } };
    const valid = this.#isOpen ? open : { valid: listed };
    const encoding = this.#isOpen ? "ISO-8859-1" : "ASCII";
    const { step } = this;
    if (step.kind === "number") {
      const order = this.placement.bitOrder;
      const type = this.isShared ? `b${step.bits}${order === "little" ? "le" : ""}` : numberType(this.#file, step);
      if (this.isOwn && !this.#isOpen)
        return [{ id: "tag", type, valid: { expr: tags.map((tag) => `_.value == ${tag}`).join(" or ") } }];
      // Without tags, `valid` is a range that no number is in, and Kaitai cannot compare an enum with that.
      const isEnum = this.isNamed && tags.length > 0;
      return [{ id: "tag", type, ...(isEnum ? { enum: messageEnum } : {}), ...valid }];
    }
    const text = { id: "tag", type: "str" } as const;
    const { extent, fill } = step;
    const pad = fill === undefined ? {} : { "pad-right": fill };
    if (extent.kind === "fixed") return [{ ...text, size: extent.count, ...pad, encoding, ...valid }];
    if (extent.kind !== "prefix") return [{ ...text, terminator: 0, encoding, ...valid }];
    const length = { id: "len_tag", type: numberType(this.#file, extent.number) };
    return [length, { ...text, size: "len_tag", encoding, ...valid }];
  }
}

const messageEnum = "message_type";

import {
  type BitOrder,
  type BitPlace,
  bitAfter,
  bitFormOf,
  hasPresenceBit,
  isFixedInteger,
  isPackedUnion,
  orderAt,
  placeAfter,
  stepsWithin,
  wholeByte,
} from "../../model/bit-layout.ts";
import { bodyOf, frameOf, isTag } from "../../model/frame.ts";
import { lowerVersion } from "../../model/lower.ts";
import { baseOf, leastBits, sequencesOf, typeNamed } from "../../model/measure.ts";
import type { Part, Step, VersionModel } from "../../model/model.ts";
import { withPlainBits } from "../../model/plain-bits.ts";
import { isRecursive } from "../../model/recursion.ts";
import { stepsIn } from "../../model/steps-in.ts";
import { isLibrary } from "../document.ts";
import { type Phrase, phrase, terms, typePhrase } from "../vocabulary.ts";
import { BitOrderRule } from "./bit-order-rule.ts";
import { type FieldSequence, fieldSequences } from "./field-sequences.ts";
import { laterTypes } from "./later-types.ts";
import type { Problem } from "./number-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/**
 * K020: only integers share bytes, including those in structs and lists. In a bit-packed version other simple values, maps
 * and unions do too. This rule uses the bit positions of the model, so the schema must satisfy all other rules first.
 */
export function checkBits(context: RuleContext): void {
  const { document } = context;
  if (isLibrary(document)) return;
  const { frame, types, messages } = document;
  const hasBits = mentionsBits(
    JSON.stringify([frame, types, messages], (_, one) => (typeof one === "bigint" ? 0 : one)),
  );
  for (const number of context.versions) {
    const { packing = "byte" } = document.versions[String(number)] ?? {};
    // A retired version can lack a type that it uses, and then cannot be lowered.
    if ((hasBits || packing === "bit") && laterTypes(context, number).length === 0)
      new BitRule(context, withPlainBits(lowerVersion(document, { number, packing, doc: "" }))).check();
  }
}

/**
 * Whether a text names a type that could share a byte. This check is worthwhile because lowering takes as long as all other
 * rules, and most schemas have no such type.
 */
function mentionsBits(text: string): boolean {
  const sizes = Array.from(text.matchAll(/\b[ui](\d+)/g), ([, bits]) => Number(bits));
  return /\bbit(?:le|be)?\b|\balign\b/.test(text) || sizes.some((bits) => bits % 8 !== 0 && bits !== 53);
}

/** The state of the check while it walks the fields of a message, struct or case. */
interface Progress {
  readonly sequence: FieldSequence;
  place: BitPlace;
  /** The field that starts at the last byte boundary, if the current position is inside a byte. */
  first: Field | undefined;
  /** A field since that boundary that is not a plain integer. If the bit offset is unknown, this field is the cause. */
  composite: Field | undefined;
  hasProblem: boolean;
  /** The last `bool`, which the author may have meant to be one bit. */
  byteFlag?: string | undefined;
  /** The fields that begin inside a byte. */
  readonly inside: Set<string>;
}

class BitRule {
  readonly #context: RuleContext;
  readonly #version: VersionModel;
  readonly #isPacked: boolean;
  readonly #orders: BitOrderRule;
  readonly #checked = new Set<Step>();

  constructor(context: RuleContext, version: VersionModel) {
    this.#context = context;
    this.#version = version;
    this.#isPacked = version.packing === "bit";
    this.#orders = new BitOrderRule(context, version);
  }

  check(): void {
    for (const family of this.#version.families) {
      for (const [name, { parts }] of [false, true].flatMap((isNestedMessage) => [
        ...frameOf(family, isNestedMessage).messages,
      ])) {
        const sequence = this.#sequence(
          (one) => one.kind === "message" && one.family === family.name && one.name === name,
        );
        if (sequence !== undefined) this.#requireEnd(this.#parts(parts, begin(sequence)), this.#isPacked);
      }
    }
    for (const { name } of this.#version.types) this.#type(name);
  }

  #sequence(isOwner: (owner: FieldSequence["owner"]) => boolean): FieldSequence | undefined {
    return fieldSequences(this.#context).find(({ owner }) => isOwner(owner));
  }

  /** Checks the fields of a struct, or those of each case of a union, as if they began at a whole byte. */
  #type(name: string): void {
    const { kind, step } = typeNamed(name, this.#version);
    if (kind !== "struct" && kind !== "union") return;
    for (const { type, parts } of step.kind === "sequence" ? [step] : sequencesOf(step)) {
      const sequence = this.#sequence((one) => one.typeName === name && one.name === (type?.name ?? name));
      if (sequence === undefined) continue;
      const progress = this.#parts(parts, begin(sequence));
      const isAligned = kind === "union" && !isPackedUnion(step, this.#version);
      if (isAligned || isRecursive(name, this.#version)) this.#requireEnd(progress, false);
    }
  }

  #parts(parts: readonly Part[], progress: Progress): Progress {
    for (const part of parts) {
      const field = progress.sequence.entries.findLast((entry) => entry.field.name === part.name)?.field;
      if (part.name === undefined) this.#scope(part, progress);
      else if (field !== undefined && part.step.kind !== "lacking") this.#field(part, field, progress);
    }
    return progress;
  }

  /** The fields before a trailer, or those of an inlined struct with a length. */
  #scope(part: Part, progress: Progress): void {
    const body = bodyOf(part);
    const parts = body ?? stepsIn(part.step).flatMap((inner) => (inner.kind === "sequence" ? inner.parts : []));
    if (body === undefined) this.#requireEnd(progress, false, "a struct with a length begins");
    else if (progress.place.bit === undefined) this.#requireEnd(progress, false, "the header ends");
    const shared = parts.find(({ place }) => place === "tail");
    const field = progress.sequence.entries.find((entry) => entry.field.name === shared?.name)?.field;
    if (field !== undefined && (this.#isPacked || this.#version.trailing === "skip")) {
      const why = this.#isPacked ? "zeros fill the last byte of a bit-packed message" : "bytes before it are ignored";
      this.#report(field, [`the trailer begins inside a byte, but ${why}`, "let its fields fill whole bytes"]);
      progress.place = wholeByte;
    } else this.#requireEnd(this.#parts(parts, progress), this.#isPacked && body !== undefined);
  }

  /** Requires a byte boundary. With `isFilled` zeros fill the last byte, so a known bit offset is enough. */
  #requireEnd(progress: Progress, isFilled: boolean, what = `${progress.sequence.owner.name} ends`): void {
    const { place } = progress;
    // After an invalid field the position may not be what the author meant, so report nothing more.
    const first = progress.hasProblem ? undefined : progress.first;
    if (first !== undefined && place.bit === undefined) {
      const message = `${what} at a bit offset that differs between frames, because of "${progress.composite?.name}"`;
      this.#report(progress.composite ?? first, [message, fillHint(place)]);
    } else if (first !== undefined && !isFilled) {
      const message = `${what} inside a byte: ${place.bit} of 8 bits are used from "${first.name}" on`;
      const advice =
        this.#isPacked || progress.byteFlag === undefined
          ? ""
          : phrase`"${progress.byteFlag}" is a ${typePhrase("bool")}, which takes a byte; a flag of one bit is a bit. Otherwise `;
      this.#report(first, [message, phrase`${advice}${fillHint(place)}`]);
    }
    Object.assign(progress, { place: wholeByte, first: undefined, composite: undefined });
  }

  #field(part: Part, field: Field, progress: Progress): void {
    if (isTag(part) && progress.place.bit === undefined) this.#requireEnd(progress, false, "the tag begins");
    const [{ step, role }, { place }, version] = [part, progress, this.#version];
    const form = bitFormOf(step, place, version);
    const after = placeAfter(step, place, version);
    if (place.bit !== 0) progress.inside.add(field.name);
    if (role?.kind === "check" && progress.inside.has(role.from ?? ""))
      this.#context.reportKey(
        "P010",
        field.pointer,
        `"${role.from}" begins inside a byte`,
        "name the first field of that byte",
      );
    if (step.notation === "bool") progress.byteFlag = field.name;
    if (form === "whole") return void this.#contents(step, field);
    const problem = this.#sharingProblem(part, progress) ?? this.#lengthProblem(part, after, progress);
    if (problem !== undefined) this.#report(field, problem);
    else this.#orders.check(field, step, place);
    progress.hasProblem ||= problem !== undefined;
    progress.first ??= field;
    if (form !== "number" && (progress.composite === undefined || place.bit !== undefined)) progress.composite = field;
    progress.place = after;
    // The fields after a wrong one are checked as if that field were right. A length keeps its bits, wherever it ends.
    if (after.bit === 0 || (problem !== undefined && !this.#isPacked && role?.kind !== "length"))
      Object.assign(progress, { place: wholeByte, first: undefined, composite: undefined });
  }

  /**
   * Checks the content of a byte-aligned value that has its own length. Named structs and unions are checked once,
   * separately.
   */
  #contents(step: Step, field: Field): void {
    const base = baseOf(step, this.#version);
    if (this.#checked.has(base) || base.kind === "sequence" || (base.kind === "choice" && base.by.kind === "prefix"))
      return;
    this.#checked.add(base);
    for (const inner of stepsIn(base)) {
      if (bitFormOf(inner, wholeByte, this.#version) === "whole") this.#contents(inner, field);
      else {
        const hint = phrase`put it into a ${terms.struct} that ends with fill: align<1>`;
        this.#report(field, [
          phrase`"${field.name}" holds ${typePhrase(String(inner.notation))}, which can end inside a byte`,
          hint,
        ]);
      }
    }
  }

  /** Why a field cannot share a byte. */
  #sharingProblem({ name = "", step, role }: Part, { place, first, sequence }: Progress): Problem | undefined {
    const version = this.#version;
    const form = bitFormOf(step, place, version);
    const where = first === undefined ? "its own presence bit" : `"${first.name}"`;
    const starts = phrase`"${name}" (${typePhrase(step.notation ?? "by")}) starts inside a byte in ${terms.version} ${version.number}, after ${where}`;
    const hint = !this.#isPacked
      ? fillHint(place, `directly before "${name}"`)
      : first === undefined
        ? `give it a flag of its own and fill that byte: has: bool, fill: align<1>, and when: has on "${name}"`
        : "fill the byte before it: fill: align<1>";
    if (role?.kind === "check") return [starts, hint];
    const { family = "", name: owner } = sequence.owner;
    // A constant would refuse most of the frames that such a message is meant to keep.
    if (step.notation === "bytes<rest>" && this.#context.document.messages[family]?.[owner]?.unknown && place.bit)
      return [
        starts,
        `give ${owner} a field of u${8 - place.bit} for the rest of that byte, and then one of bytes<rest>`,
      ];
    if (form === "shifted") return role?.kind !== "used" && canShift(step, place, version) ? undefined : [starts, hint];
    const base = baseOf(step, version);
    if (base.kind === "number" && base.value === "boolean" && base.bits === 8 && !this.#isPacked)
      return [starts, phrase`a ${typePhrase("bool")} takes a byte here; a flag of one bit is a bit`];
    const steps = stepsWithin(step, version);
    const other = steps.find((one) => !canShare(one, orderAt(step, place, version), version));
    if (other === undefined) {
      const list = steps.find((one) => one.kind === "list" && leastBits(one.item, version) === 0);
      return list && [`an element of "${name}" can take no bits`, "give every element a field that is always present"];
    }
    if (base.kind === "float") return [starts, `read it as u${base.bits} and convert it in the program; or ${hint}`];
    const what =
      other === base
        ? phrase`it is ${typePhrase(String(other.notation))}`
        : phrase`it holds ${describe(other, version)}`;
    if (place.bit !== 0 || hasPresenceBit(base))
      return [
        this.#isPacked && other !== base ? phrase`${starts}, and ${what}, which must start at a whole byte` : starts,
        hint,
      ];
    const rule = this.#isPacked
      ? ", which must start and end at whole bytes"
      : "; only integers can share bytes, also in counted lists and conditional fields";
    const ends = bitAfter(step, 0, version) === 0 ? "has elements that end" : "can end";
    return [
      phrase`"${name}" ${ends} inside a byte, and ${what}${rule}`,
      base.kind === "list" && base.extent.kind === "end"
        ? "nothing would tell elements from the bits that fill the last byte: give the list a count, or read bytes<rest> and split it in the program"
        : phrase`use a ${terms.struct} that ends with fill: align<1>`,
    ];
  }

  /** Why a length is misplaced, if it is. A `length<L>` counts whole bytes, so it must end at a byte boundary. */
  #lengthProblem({ name, role }: Part, after: BitPlace, { composite }: Progress): Problem | undefined {
    if (role?.kind !== "length") return undefined;
    if (after.bit !== 0 || composite === undefined)
      return after.bit === 0
        ? undefined
        : [`"${name}" counts bytes, but ends inside one`, "let the fields before it and its own bits fill whole bytes"];
    return [`"${name}" shares a byte with "${composite.name}"`, "a length shares bytes only with plain numbers"];
  }

  #report({ pointer }: Field, problem: Problem): void {
    this.#context.reportKey("K020", pointer, ...problem);
  }
}

function begin(sequence: FieldSequence): Progress {
  return { sequence, place: wholeByte, first: undefined, composite: undefined, hasProblem: false, inside: new Set() };
}

function fillHint({ bit }: BitPlace, where = "after it"): string {
  if (bit === undefined) return `fill the byte ${where}: fill: align<1>`;
  const missing = 8 - bit;
  return `${missing} more ${missing === 1 ? "bit fills" : "bits fill"} the byte: reserved: { type: u${missing}, value: 0, doc: ... }`;
}

function describe(step: Step, { types }: VersionModel): Phrase {
  if (step.notation !== undefined) return typePhrase(step.notation);
  return types.find((type) => type.step === step)?.name ?? "another kind of value";
}

/** Whether a step can be part of a value that begins or ends inside a byte. */
function canShare(step: Step, order: BitOrder, version: VersionModel): boolean {
  const isOpen = (inner: Step) => inner.kind !== "named" || !isRecursive(inner.name, version);
  if (!stepsIn(step).every(isOpen)) return false;
  switch (step.kind) {
    case "number":
      return isFixedInteger(step);
    case "float":
    case "bytes":
      return version.packing === "bit" && canShift(step, { bit: undefined, order, isAfterFlag: false }, version);
    case "sequence":
      return step.parts.every(({ role }) => role?.kind !== "length" && role?.kind !== "check");
    case "list": {
      const { key, extent } = step;
      if (key !== undefined && version.packing !== "bit") return false;
      if (extent.kind === "end" || extent.kind === "stop") return false;
      return extent.kind !== "prefix" || extent.null === undefined;
    }
    case "optional":
      return step.by.kind !== "rest";
    case "choice":
      return step.by.kind === "part" || isPackedUnion(step, version);
    case "padding":
      return step.to === 1;
    default:
      return step.kind === "lacking";
  }
}

/** Whether a bit-packed version can write this simple value unaligned, directly after the bits before it. */
function canShift(step: Step, place: BitPlace, version: VersionModel): boolean {
  const base = baseOf(step, version);
  if (place.order !== "big") return false;
  const isAfterFlag = place.isAfterFlag || hasPresenceBit(base);
  if (base.kind === "optional")
    return base.by.kind !== "rest" && canShift(base.step, { ...place, isAfterFlag }, version);
  if (base.kind !== "bytes") return true;
  const { extent, fill } = base;
  if (extent.kind !== "prefix") return extent.kind === "fixed" && fill === undefined;
  // Codecs shift a prefix in its own byte order, which an unaligned integer keeps only after a flag.
  if (!isAfterFlag && extent.number.bits > 8 && extent.number.order === "little") return false;
  return isFixedInteger(extent.number) && extent.scale.times === 1 && extent.scale.more === 0;
}

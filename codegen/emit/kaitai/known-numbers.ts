import type { Values } from "../../model/conditions.ts";
import { type BaseStep, baseOf, fieldsOf } from "../../model/measure.ts";
import type { BytesStep, Decider, NumberStep, Part, Plain, Scale, VersionModel } from "../../model/model.ts";
import { matchOf } from "../../stream/scalar-blocks.ts";
import { joinedNumber } from "./joined-number.ts";
import { fieldId, UniqueNames } from "./names.ts";
import { placedPart } from "./placed-value.ts";
import { type ShiftedForm, ShiftedForms } from "./shifted-forms.ts";
import { movingStretches } from "./stretches.ts";

/** An attribute that later ones use. */
interface Known {
  readonly id: string;
  readonly step: BaseStep;
  /** Whether the attribute is a value of an enum. */
  readonly isNamed: boolean;
  /** Absent if the number is not read bit by bit. */
  readonly form?: BitsForm | undefined;
}

/** A `wrapped` number is the `value` of a type. */
type BitsForm = ShiftedForm | { readonly kind: "wrapped" };

/** The attributes of a type and of the types around it, for expressions. */
export class KnownNumbers {
  readonly #outer: KnownNumbers | undefined;
  readonly #known = new Map<string, Known>();
  /**
   * The expression for the frame offset at which this type's bytes start; `undefined` in named types, which can be
   * anywhere.
   */
  readonly #start: string | undefined;

  private constructor(outer: KnownNumbers | undefined, start: string | undefined) {
    this.#outer = outer;
    this.#start = start;
  }

  /** For the type of the frame. */
  static ofFrame(): KnownNumbers {
    return new KnownNumbers(undefined, "0");
  }

  /** For named types, which get the fields around them as parameters. */
  static apart(): KnownNumbers {
    return new KnownNumbers(undefined, undefined);
  }

  /** For a type inside this one. With `hasSize` the inner type gets a substream, whose positions count from its own start. */
  inner(hasSize = false): KnownNumbers {
    const outer = this.#start?.replaceAll(/(?<![.\w])_(?=io|parent)/g, "_parent._");
    if (outer === undefined || !hasSize) return new KnownNumbers(this, outer);
    // When the inner type is read, the outer stream is already positioned after its bytes.
    return new KnownNumbers(this, `${outer} + _parent._io.pos - _io.size`);
  }

  /** The offset in the frame of what comes next. */
  get position(): string | undefined {
    return this.#start === undefined ? undefined : `(${this.#start} + _io.pos)`;
  }

  add(name: string, known: Known): void {
    this.#known.set(name, known);
  }

  /** Makes the attributes of an inner type known here, through the attribute `id` of that type. */
  adopt(inner: KnownNumbers, id: string): void {
    for (const [name, known] of inner.#known) this.#known.set(name, { ...known, id: `${id}.${known.id}` });
  }

  /** The number of an earlier attribute that is a length or a count. */
  number(name: string): string {
    return numberOf(this.#find(name), []);
  }

  /** The number of an earlier attribute, or its text, for a type that compares it with `listed`. */
  argument(name: string, listed: readonly Plain[]): string {
    return numberOf(this.#find(name), listed);
  }

  /** The expression for the size that a length or count field stands for. */
  scaled(name: string, scale: Scale): string {
    return scaledText(this.number(name), scale);
  }

  /** The expression for the number or text of the attribute that selects a case or controls a condition. */
  deciding(by: Decider, listed: readonly Plain[], version: VersionModel): { expression: string; step: BaseStep } {
    const decider = this.#decider(by, version);
    return { expression: numberOf(decider, listed), step: decider.step };
  }

  /** The condition that the controlling attribute is non-zero, is one of some values, or is none of them. */
  condition(
    by: Decider,
    { is, ranges = [], isNot }: Values & { readonly isNot?: boolean | undefined },
    version: VersionModel,
  ): string {
    const decider = this.#decider(by, version);
    const number = numberOf(decider, is ?? []);
    if (is === undefined) return isBit(decider.step) && !isWrapped(decider) ? decider.path : `${number} != 0`;
    // Rust's readers compare operands of different types in 32 signed bits.
    const isWide = decider.step.kind === "number" && decider.step.bits >= 32;
    const compared = (operator: string, value: Plain) =>
      isWide ? `${number}.as<s8> ${operator} (${value}).as<s8>` : `${number} ${operator} ${JSON.stringify(value)}`;
    const terms = [
      ...is.map((one) => compared(isNot ? "!=" : "==", one)),
      ...ranges.map(({ min, max }) => `${isNot ? "not " : ""}(${compared(">=", min)} and ${compared("<=", max)})`),
    ];
    return terms.join(isNot ? " and " : " or ");
  }

  #decider({ part, path = [], decider }: Decider, version: VersionModel): Found {
    const found = this.#find(part);
    if (decider === undefined) return found;
    const field = path.reduce((outer, name) => fieldIn(outer, name, version), found);
    const step = baseOf(decider, version);
    const isPlain =
      field.form === undefined ? step.kind === "number" && !isOwnNumber(step) : field.form.kind === "bits";
    return { ...field, step, isNamed: step.kind === "number" && hasEnum(step) && !step.keepsUnknown && isPlain };
  }

  #find(name: string): Found {
    const known = this.#known.get(name);
    if (known !== undefined) return { ...known, path: known.id };
    if (this.#outer === undefined) throw new Error(`no earlier part is called ${name}`);
    const outer = this.#outer.#find(name);
    return { ...outer, path: `_parent.${outer.path}` };
  }
}

/** An attribute, with the path to it from the current type. */
type Found = Known & { readonly path: string };

/** The attribute for a field of a struct. */
function fieldIn(struct: Found, name: string, version: VersionModel): Found {
  const { step } = struct;
  const field = step.kind === "sequence" ? fieldsOf(step).find((part) => part.name === name) : undefined;
  if (step.kind !== "sequence" || field === undefined) return { ...struct, path: `${struct.path}.${fieldId(name)}` };
  const { bodies, parts } = typeAround(field, step.parts);
  return {
    ...struct,
    path: [struct.path, ...bodies, fieldId(name)].join("."),
    step: baseOf(field.step, version),
    form: isWrapped(struct) ? struct.form : formIn(parts, field, version),
  };
}

/**
 * The `body` attributes that enclose a field, and the parts of the innermost one. The fields after a length, and an
 * inlined struct with a length, each go into such an attribute with a type of its own.
 */
function typeAround(field: Part, parts: readonly Part[]): { bodies: readonly string[]; parts: readonly Part[] } {
  const names = new UniqueNames();
  const within = (id: string, inner: readonly Part[], found = typeAround(field, inner)) => ({
    ...found,
    bodies: [id, ...found.bodies],
  });
  for (const [index, part] of parts.entries()) {
    if (part === field) break;
    const { name, role, step } = part;
    if (role?.kind === "length") return within(names.take("body"), parts.slice(index + 1));
    if (name !== undefined || step.kind !== "scope" || step.step.kind !== "sequence") continue;
    const id = names.take("body");
    if (fieldsOf(step.step).includes(field)) return within(id, step.step.parts);
  }
  return { bodies: [], parts };
}

/** How the type with these parts reads one of them. */
function formIn(all: readonly Part[], field: Part, version: VersionModel): BitsForm | undefined {
  const parts = all.flatMap(function own(part): readonly Part[] {
    return part.name === undefined && part.step.kind === "sequence" ? part.step.parts.flatMap(own) : [part];
  });
  const moving = movingStretches(parts, version).flatMap((stretch) => stretch.parts);
  if (moving.includes(field)) return { kind: "wrapped" };
  const forms = new ShiftedForms(version);
  for (const part of parts) {
    if (part.name === undefined || part.step.kind === "lacking" || moving.includes(part)) continue;
    const value = placedPart(part, version);
    const form = forms.isShifted(value) ? forms.pass(value) : undefined;
    if (part === field) return form;
  }
  return undefined;
}

function isWrapped({ form }: Known): boolean {
  return form?.kind === "wrapped";
}

function numberOf(found: Found, listed: readonly Plain[]): string {
  const { path, step, isNamed, form } = found;
  if (step.kind === "bytes" && form !== undefined)
    return textOfBytes(isWrapped(found) ? `${path}.value` : path, step, listed.map(String));
  if (step.kind !== "number") return path;
  if (form === undefined && isOwnNumber(step)) return `${path}.value`;
  const own = form === undefined ? path : bitsOf(path, step, form);
  const number = (isNamed && !isWrapped(found)) || isBit(step) ? `${own}.to_i` : own;
  // Halves and bytes have no sign. This leaves a number that has its sign as it is.
  return form !== undefined && step.isSigned
    ? `(${number} >= ${2 ** (step.bits - 1)} ? ${number} - ${2 ** step.bits} : ${number})`
    : number;
}

/** Kaitai cannot decode an array of bytes. This expression gives the one of `texts` that the array holds, or else another text. */
function textOfBytes(path: string, step: BytesStep, texts: readonly string[]): string {
  const choices = matchOf(step, texts, false).texts.map((bytes, index) => {
    const size = `${path}.size ${step.extent.kind === "fixed" ? ">=" : "=="} ${bytes.length}`;
    const terms = [size, ...bytes.map((byte, at) => `${path}[${at}] == ${byte}`)];
    return `(${terms.join(" and ")}) ? ${JSON.stringify(texts[index])} : `;
  });
  return `(${choices.join("")}${JSON.stringify(`not ${texts.join()}`)})`;
}

/** The expression for the bits of a number, without its sign. */
function bitsOf(path: string, { bits }: NumberStep, form: BitsForm): string {
  if (form.kind === "bits") return path;
  if (form.kind === "wrapped") return `${path}.value`;
  const wide = (expressions: readonly string[]) =>
    joinedNumber(
      expressions.map((expression) => ({ expression, bits: bits / expressions.length })),
      SAFE_INTEGER_BITS,
    );
  if (form.kind === "halves") return wide([`${path}_high`, `${path}_low`]);
  const bytes = Array.from({ length: bits / 8 }, (_, index) => `${path}[${index}]`);
  const lowestFirst = form.order === "little" ? bytes : bytes.toReversed();
  if (bits >= 32) return wide(lowestFirst.toReversed());
  const terms = lowestFirst.map((byte, weight) => `${byte}.as<s4>${weight === 0 ? "" : ` * ${256 ** weight}`}`);
  return `(${terms.join(" + ")})`;
}

/** Lengths, tags and conditions are safe integers. */
const SAFE_INTEGER_BITS = 53;

/** Whether all targets can name the numbers of an enum. */
export function hasEnum({ names = [] }: NumberStep): boolean {
  return names.length > 0 && names.every(({ number }) => isEnumTag(number));
}

/** Whether a tag can be an enum value. Some targets cannot name or compare negative numbers, or those beyond 31 bits. */
export function isEnumTag(tag: Plain): boolean {
  return typeof tag === "number" && tag >= 0 && tag < 2 ** 31;
}

/** `len * 4 - 20` */
export function scaledText(number: string, { times, more }: Scale): string {
  const product = times === 1 ? number : `${number} * ${times}`;
  if (more === 0) return product;
  return more > 0 ? `${product} - ${more}` : `${product} + ${-more}`;
}

/** Whether a step is a single bit, which Kaitai reads as true or false. */
function isBit(step: BaseStep): boolean {
  return step.kind === "number" && step.coding === "fixed" && step.bits === 1;
}

/** Whether a number has a type of its own, with the number as its `value`. */
export function isOwnNumber(step: NumberStep): boolean {
  return step.coding !== "fixed" || step.longer !== undefined || isInPieces(step);
}

/** Whether a number of whole bytes has a width that readers do not have. JavaScript reads up to 32 single bits. */
export function isInPieces({ bits, isSigned }: NumberStep): boolean {
  return [40, 48, 56].includes(bits) || (bits === 24 && isSigned);
}

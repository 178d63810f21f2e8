import type { BaseStep } from "../../model/measure.ts";
import type { NumberStep, Plain, Scale } from "../../model/model.ts";

/** An attribute that later ones use. */
interface Known {
  readonly id: string;
  readonly step: BaseStep;
  /** Whether the attribute is a value of an enum. */
  readonly isNamed: boolean;
}

/** The attributes of a type and of the types around it, for expressions. */
export class KnownNumbers {
  readonly #outer: KnownNumbers | undefined;
  readonly #known = new Map<string, Known>();
  /** Where the bytes begin that the type is read from; `undefined` in types that can be anywhere. */
  readonly #start: string | undefined;

  private constructor(outer: KnownNumbers | undefined, start: string | undefined) {
    this.#outer = outer;
    this.#start = start;
  }

  /** For the type of the frame. */
  static ofFrame(): KnownNumbers {
    return new KnownNumbers(undefined, "0");
  }

  /** For named types, which cannot refer to the fields around them. */
  static apart(): KnownNumbers {
    return new KnownNumbers(undefined, undefined);
  }

  /** For a type in this one. `hasSize`: its bytes are cut out of those around it, and counted from their own start. */
  inner(hasSize = false): KnownNumbers {
    const outer = this.#start?.replaceAll(/(?<![.\w])_(?=io|parent)/g, "_parent._");
    if (outer === undefined || !hasSize) return new KnownNumbers(this, outer);
    // By the time that the type is read, the type around it comes after its bytes.
    return new KnownNumbers(this, `${outer} + _parent._io.pos - _io.size`);
  }

  /** The offset in the frame of what comes next. */
  get position(): string | undefined {
    return this.#start === undefined ? undefined : `(${this.#start} + _io.pos)`;
  }

  add(name: string, known: Known): void {
    this.#known.set(name, known);
  }

  /** The number of an earlier attribute. */
  number(name: string): string {
    const { path, step, isNamed } = this.#find(name);
    if (step.kind !== "number") return path;
    if (isOwnNumber(step)) return `${path}.value`;
    return isNamed || isBit(step) ? `${path}.to_i` : path;
  }

  /** What a length or count says. */
  scaled(name: string, scale: Scale): string {
    return scaledText(this.number(name), scale);
  }

  /** Whether an earlier attribute is any number but 0, one of a list, or none of it. */
  condition(name: string, is: readonly Plain[] | undefined, isNot = false): string {
    const { path, step } = this.#find(name);
    if (is === undefined) return isBit(step) ? path : `${this.number(name)} != 0`;
    const terms = is.map((one) => `${this.number(name)} ${isNot ? "!=" : "=="} ${this.literal(name, one)}`);
    return terms.join(isNot ? " and " : " or ");
  }

  /** A number or text that the attribute can be. Names of an enum become numbers. */
  literal(name: string, value: Plain): string {
    const { step } = this.#find(name);
    const named = step.kind === "number" ? step.names?.find((one) => one.name === value) : undefined;
    return named === undefined ? JSON.stringify(value) : String(named.number);
  }

  #find(name: string): Known & { readonly path: string } {
    const known = this.#known.get(name);
    if (known !== undefined) return { ...known, path: known.id };
    if (this.#outer === undefined) throw new Error(`no earlier part is called ${name}`);
    const outer = this.#outer.#find(name);
    return { ...outer, path: `_parent.${outer.path}` };
  }
}

/** `len * 4 - 20` */
export function scaledText(number: string, { times, more }: Scale): string {
  const product = times === 1 ? number : `${number} * ${times}`;
  if (more === 0) return product;
  return more > 0 ? `${product} - ${more}` : `${product} + ${-more}`;
}

/** Kaitai reads one bit as true or false. */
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

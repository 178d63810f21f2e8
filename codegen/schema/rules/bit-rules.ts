import { isBit, numberStep } from "../../model/integers.ts";
import type { TypeExpression } from "../../model/type-expression.ts";
import { typeText } from "../../model/type-notation.ts";
import { BitOrderRule } from "./bit-order-rule.ts";
import { type FieldSequence, fieldSequences, type SequenceEntry } from "./field-sequences.ts";
import { integerOf } from "./number-rules.ts";
import { isRest } from "./rest-rules.ts";
import type { Field, RuleContext } from "./rule-context.ts";

/**
 * K020: numbers of single bits follow one another without a gap. Integers can begin inside a byte; in a bit-packed version other
 * simple values can too. Decoders in other languages cannot read structures there, so that bits must fill whole bytes before them.
 */
export function checkBits(context: RuleContext, version: number): void {
  const isPacked = context.document.versions[String(version)]?.packing === "bit";
  const sequences = fieldSequences(context).filter(({ isComplete }) => isComplete);
  for (const sequence of sequences) new BitRule(context, version, isPacked, sequence).check();
}

class BitRule {
  readonly #context: RuleContext;
  readonly #version: number;
  readonly #isPacked: boolean;
  readonly #sequence: FieldSequence;
  readonly #orders: BitOrderRule;
  /** The bits after the last whole byte, and the first field of the bits that do not fill it. */
  #bits = 0;
  #first: Field | undefined;
  /** Whether something else than a number has begun inside a byte. No later bits fill the byte of the first ones then. */
  #isShifted = false;

  constructor(context: RuleContext, version: number, isPacked: boolean, sequence: FieldSequence) {
    this.#context = context;
    this.#version = version;
    this.#isPacked = isPacked;
    this.#sequence = sequence;
    this.#orders = new BitOrderRule(context, isPacked);
  }

  check(): void {
    const { entries, owner } = this.#sequence;
    const isPresent = ({ field: { lifetime } }: SequenceEntry) =>
      lifetime.since <= this.#version && this.#version < lifetime.removed;
    for (const entry of entries.filter((one) => !one.isScoped && isPresent(one))) this.#checkEntry(entry);
    // A bit-packed message ends with zeros up to a whole byte.
    if (this.#first === undefined || (this.#isPacked && owner.kind === "message")) return;
    const message = `${owner.name} ends inside a byte: ${this.#bits} of 8 bits are used from "${this.#first.name}" on`;
    this.#report(this.#first, message, this.#fillHint());
  }

  #checkEntry({ field, sites }: SequenceEntry): void {
    if (this.#isPacked && !this.#checkPacked(field)) return;
    const types = sites.map(({ type }) => this.#baseOf(type));
    if (types.includes(undefined)) return;
    const isWhole = types.some((type) => type !== undefined && this.#needsWholeBytes(type));
    if (isWhole) this.#checkStart(field);
    const sizes = new Set(types.map((type) => (type === undefined ? 0 : this.#bitsOf(type) % 8)));
    const [bits = 0] = sizes;
    const isPlaced =
      sizes.size <= 1 && (bits === 0 || field.definition.when === undefined) && this.#isAlike(field, bits);
    if (!isPlaced) {
      const message = `"${field.name}" does not always take as many bits, so what follows has no place of its own`;
      this.#report(field, message, "leave it always there, or let it take whole bytes");
      return;
    }
    for (const { type } of sites) {
      const integer = integerOf(this.#context, type.kind === "tag" || type.kind === "check" ? type.content : type);
      if (integer !== undefined)
        this.#orders.check({ field, name: integer.name, bits: integer.step.bits, used: this.#bits });
    }
    const hasFlag = this.#isPacked && field.site.optional;
    if (hasFlag || (this.#first !== undefined && types.some((type) => type !== undefined && !this.#isNumber(type)))) {
      this.#isShifted = true;
    }
    this.#bits = (this.#bits + bits) % 8;
    if (this.#bits === 0 && !this.#isShifted) this.#first = undefined;
    else this.#first ??= field;
  }

  /** An optional field of single bits is refused by its own rule in a bit-packed version. */
  #isAlike(field: Field, bits: number): boolean {
    return bits === 0 || !field.site.optional || this.#isPacked;
  }

  #checkStart(field: Field): void {
    const isOwnFlag = this.#isPacked && field.site.optional;
    const first = this.#first ?? (isOwnFlag ? field : undefined);
    // An optional `rest` is already refused in every version.
    if (first === undefined || (first === field && isRest(this.#context, field.site.type))) return;
    const type = typeText(field.site.type);
    const where = first === field ? "its own presence bit" : `"${first.name}"`;
    const message = `"${field.name}" (${type}) starts inside a byte in version ${this.#version}, after ${where}`;
    this.#report(field, message, this.#startHint(field, first));
    if (this.#isPacked) return;
    this.#bits = 0;
    this.#first = undefined;
  }

  #startHint(field: Field, first: Field): string {
    if (!this.#isPacked) {
      const isBool = this.#baseOf(field.site.type)?.kind === "primitive" && typeText(field.site.type) === "bool";
      return isBool ? "a bool takes a byte here; a flag of one bit is a bit" : this.#fillHint();
    }
    if (first === field) return "an optional value is simple there: a number, enum, string or bytes";
    if (isRest(this.#context, field.site.type)) return `a rest comes last, so use a u8 or an enum for "${first.name}"`;
    return `move it before "${first.name}"`;
  }

  #fillHint(): string {
    const missing = 8 - this.#bits;
    return `${missing} more ${missing === 1 ? "bit fills" : "bits fill"} the byte: reserved: { type: u${missing}, value: 0, doc: ... }`;
  }

  /** What only a bit-packed version refuses. Returns whether the place of the field is known. */
  #checkPacked(field: Field): boolean {
    const { site, name } = field;
    const { kind } = this.#sequence.owner;
    const isFlag = this.#isBool(site.type);
    if ((site.optional || isFlag) && kind !== "message") {
      const what = site.optional ? "optional" : "a bool";
      const message = `"${name}" is ${what}, which version ${this.#version} writes as a bit; a ${kind} cannot hold one`;
      this.#report(field, message, "write flags directly in a message, or use a u8 or an enum");
      return false;
    }
    if (this.#holdsBools(site.type)) {
      const message = `"${name}" holds bools, which version ${this.#version} writes as bits`;
      this.#report(field, message, "use u8 elements");
    }
    if (!site.optional || !isFlag) return true;
    const message = `"${name}" is an optional bool, which version ${this.#version} would write as one bit or as two`;
    this.#report(field, message, "use an enum, so that what follows has one place");
    return false;
  }

  #isNumber(type: TypeExpression): boolean {
    if (type.kind === "named") return this.#isEnum(type.name);
    return (type.kind === "primitive" || type.kind === "simple") && /^([ui]\d|bool$|bit)/.test(type.name);
  }

  #needsWholeBytes(type: TypeExpression): boolean {
    if (this.#bitsOf(type) % 8 !== 0) return false;
    if (type.kind === "named") return !this.#isEnum(type.name);
    const isInteger = this.#isNumber(type) && typeText(type) !== "bool";
    if (isInteger || !this.#isPacked) return !isInteger;
    if (type.kind === "primitive" || type.kind === "fixedBytes") return false;
    return !(
      (type.kind === "string" || type.kind === "bytes") &&
      typeof type.length === "string" &&
      /^[ui]\d/.test(type.length)
    );
  }

  /** The size of a number. Everything else takes whole bytes. */
  #bitsOf(type: TypeExpression): number {
    if (type.kind === "named") {
      const definition = this.#context.typeNamed(type.name);
      return definition !== undefined && "enum" in definition ? bitsOfNumber(definition.enum) : 0;
    }
    if (type.kind === "length") return typeof type.length === "object" ? bitsOfNumber(type.length.name) : 0;
    if (type.kind !== "primitive" && type.kind !== "simple") return 0;
    return isBit(type.name) || (type.name === "bool" && this.#isPacked) ? 1 : bitsOfNumber(type.name);
  }

  /** What a type stands for, without the tag, checksum or null around it. */
  #baseOf(type: TypeExpression): TypeExpression | undefined {
    const base = this.#context.baseOf(type)?.type;
    return base !== undefined && "content" in base && base.kind !== "sized" ? this.#baseOf(base.content) : base;
  }

  #isEnum(name: string): boolean {
    const definition = this.#context.typeNamed(name);
    return definition !== undefined && "enum" in definition;
  }

  /** A list or map of bools would be a sequence of bits. */
  #holdsBools(type: TypeExpression): boolean {
    const base = this.#context.baseOf(type)?.type;
    const inner = base?.kind === "list" ? base.element : base?.kind === "map" ? base.value : undefined;
    return inner !== undefined && (this.#isBool(inner) || this.#holdsBools(inner));
  }

  #isBool(type: TypeExpression): boolean {
    const base = this.#context.baseOf(type)?.type;
    return base?.kind === "primitive" && base.name === "bool";
  }

  #report({ pointer }: Field, message: string, hint: string): void {
    this.#context.reportKey("K020", pointer, message, hint);
  }
}

function bitsOfNumber(name: string): number {
  return numberStep(name, { bytes: "big", bits: "big" })?.bits ?? 0;
}

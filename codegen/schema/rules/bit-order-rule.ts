import type { Field, RuleContext } from "./rule-context.ts";

type Order = "big" | "little";

/** An integer of a sequence. `name` is its type on the wire: `u12be`, `bit`. */
export interface PlacedInteger {
  readonly field: Field;
  readonly name: string;
  readonly bits: number;
  /** The bits of its first byte that earlier fields have taken. */
  readonly used: number;
}

/** K021: the fields from one whole byte to the next have one order. Otherwise two of them could claim the same bits. */
export class BitOrderRule {
  readonly #context: RuleContext;
  readonly #isPacked: boolean;
  /** The field that begins at the last whole byte. */
  #first: PlacedInteger | undefined;

  constructor(context: RuleContext, isPacked: boolean) {
    this.#context = context;
    this.#isPacked = isPacked;
  }

  check(integer: PlacedInteger): void {
    const { field, name, bits, used } = integer;
    const isWhole = bits % 8 === 0;
    if (this.#isPacked) {
      if (isWhole || ownOrder(name) === undefined) return;
      const message = `"${field.name}" is ${name}, but the bits of a bit-packed version have one order`;
      this.#context.reportKey("K021", field.pointer, message, `write ${withoutOrder(name)}`);
      return;
    }
    if (used === 0) this.#first = integer;
    const first = this.#first;
    if (first === undefined || first === integer) return;
    const usual = this.#context.document.frame.bitOrder ?? "big";
    const order = ownOrder(first.name) ?? usual;
    // Whole bytes take the order of the bits before them. Under frame.bitOrder alone their own order has always been passed over.
    const isFree = isWhole && (ownOrder(name) === undefined || (ownOrder(first.name) === undefined && bits > 8));
    if (isFree || (ownOrder(name) ?? usual) === order) return;
    const message = `"${field.name}" (${name}) shares bytes with "${first.field.name}" (${first.name}), whose bits have the order ${order}`;
    const hint =
      used + bits <= 8
        ? `write ${withOrder(name, order)}: within one byte the order only says that fields are listed from the ${order === "big" ? "highest" : "lowest"} bit on`
        : `give all fields up to the next whole byte one order: ${withOrder(first.name, order === "big" ? "little" : "big")} for "${first.field.name}", or ${withOrder(name, order)} here`;
    this.#context.reportKey("K021", field.pointer, message, hint);
  }
}

function ownOrder(name: string): Order | undefined {
  return name.endsWith("le") ? "little" : name.endsWith("be") ? "big" : undefined;
}

function withoutOrder(name: string): string {
  return name.replace(/(le|be)$/, "");
}

function withOrder(name: string, order: Order): string {
  return withoutOrder(name) + (order === "big" ? "be" : "le");
}

import { isDeepStrictEqual } from "node:util";

/** verify/README.md explains each. */
export type Check = "right rows" | "unique ids" | "unique keys" | "recovers" | "archived" | "true checks";

export class Violation extends Error {
  readonly check: Check;

  constructor(check: Check, text: string) {
    super(`${check}: ${text}`);
    this.check = check;
  }
}

export interface Payment {
  readonly name: string;
  readonly id: number;
  readonly workId: number;
  /** Without the surcharge of release 2. */
  readonly cents: number;
}

/** What callers and workers have seen. No copy or restore touches it. */
export class AnswerRecord {
  /** What the service must have. Only an operator's choice of an older history replaces it by an earlier value. */
  payments: readonly Payment[] = [];
  /** The payments of all histories. */
  readonly #answered: Payment[] = [];
  readonly #transfers: { readonly name: string; readonly workKey: string }[] = [];

  answered(payment: Payment): void {
    this.#answered.push(payment);
    this.payments = [...this.payments, payment];
  }

  transferred(name: string, workKey: string): void {
    this.#transfers.push({ name, workKey });
  }

  isTransferred(name: string): boolean {
    return this.#transfers.some((transfer) => transfer.name === name);
  }

  checkRows(rows: readonly Payment[]): void {
    const [lost, unknown] = [without(this.payments, rows), without(rows, this.payments)];
    if (lost.length + unknown.length > 0)
      throw new Violation(
        "right rows",
        `the service lacks ${JSON.stringify(lost)}, and adds ${JSON.stringify(unknown)}`,
      );
  }

  checkIds(): void {
    checkDetermines("unique keys", this.#transfers, "workKey", "name");
    checkDetermines("unique keys", this.#transfers, "name", "workKey");
    checkDetermines("unique ids", this.#answered, "id", "name");
    checkDetermines("unique ids", this.#answered, "workId", "name");
  }
}

function without(payments: readonly Payment[], others: readonly Payment[]): readonly Payment[] {
  return payments.filter((payment) => !others.some((other) => isDeepStrictEqual(payment, other)));
}

/** Items that agree in `field` must agree in `dependent`. */
function checkDetermines<Item>(check: Check, items: readonly Item[], field: keyof Item, dependent: keyof Item): void {
  const seen = new Map<unknown, Item>();
  for (const item of items) {
    const earlier = seen.get(item[field]) ?? item;
    if (earlier[dependent] !== item[dependent])
      throw new Violation(check, `${JSON.stringify(earlier)} and ${JSON.stringify(item)} have one ${String(field)}`);
    seen.set(item[field], item);
  }
}

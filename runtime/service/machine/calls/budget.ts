import type { TableUse } from "../../../protocol/replicated/call-watcher.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { checkKeys, describe } from "../../../shared/shell/check-options.ts";

/** What one call of a handler may read and write. Each limit is a whole number, or `Infinity`. */
export interface Budget {
  /** A read that finds nothing counts as one row, and so does `count`. Default: 32,000. */
  readonly rowsRead?: number | undefined;
  /** Rows count with their stored length. Default: 16 MiB. */
  readonly bytesRead?: number | undefined;
  /** Deleted rows count too. Default: 16,000. */
  readonly rowsWritten?: number | undefined;
  /** Default: 16 MiB. */
  readonly bytesWritten?: number | undefined;
}

/** Outcomes in logs depend on these numbers, so they are not among a server's `limits`, and can never change. */
export const DEFAULT_BUDGET: TableUse = {
  rowsRead: 32_000,
  bytesRead: 16 * 2 ** 20,
  rowsWritten: 16_000,
  bytesWritten: 16 * 2 ** 20,
};

/** Checks the budget that was given for a handler, and fills in the defaults. */
export function completeBudget(path: string, given: Budget): TableUse {
  const budget = { ...DEFAULT_BUDGET };
  const names = Object.keys(budget) as (keyof TableUse)[];
  checkKeys(given, names, `the budget of ${path}`);
  for (const name of names) {
    const limit = given[name] ?? budget[name];
    if (limit !== Number.POSITIVE_INFINITY && !(Number.isSafeInteger(limit) && limit >= 0)) {
      throw new InvalidArgumentError(
        `${name} in the budget of ${path} is ${describe(limit)}, it must be a whole number from 0, or Infinity`,
      );
    }
    budget[name] = limit;
  }
  return budget;
}

/** Counts down one budget. The handlers `changed` share that of their cause, so they cannot multiply its work. */
export class Allowance {
  rowsRead: number;
  bytesRead: number;
  rowsWritten: number;
  bytesWritten: number;
  readonly #path: string;
  readonly #budget: TableUse;

  constructor(path: string, budget: TableUse) {
    this.#path = path;
    this.#budget = budget;
    this.rowsRead = budget.rowsRead;
    this.bytesRead = budget.bytesRead;
    this.rowsWritten = budget.rowsWritten;
    this.bytesWritten = budget.bytesWritten;
  }

  /** The message for a limit that was exceeded while the handler `running` ran. */
  problem(limit: keyof TableUse, running: string): string {
    const { verb, unit, remedy } = WORDS[limit];
    const who = running === this.#path ? running : `${this.#path}, together with ${running},`;
    const larger = `budgets: { "${this.#path}": { ${limit}: ${2 * this.#budget[limit] || 1} } }`;
    return `${who} ${verb} more than its budget of ${this.#budget[limit]} ${unit}: ${remedy}, or add a larger budget to the handlers, such as ${larger}`;
  }
}

export const READ_LESS = "read a range with a limit or in pages, keep totals in a table";
const WRITE_LESS = "let a timer do the work in batches";

const WORDS = {
  rowsRead: { verb: "reads", unit: "rows", remedy: READ_LESS },
  bytesRead: { verb: "reads", unit: "bytes", remedy: READ_LESS },
  rowsWritten: { verb: "writes", unit: "rows", remedy: WRITE_LESS },
  bytesWritten: { verb: "writes", unit: "bytes", remedy: WRITE_LESS },
} as const;

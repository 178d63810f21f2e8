import type { IndexPort } from "../../../protocol/replicated/index-port.ts";
import { runsCode } from "../build/plan.ts";
import type { Transactions } from "../transactions/transactions.ts";
import type { IndexBuild } from "./index-build.ts";

/** Shows a member the indexes of a service's current state. */
export class ServiceIndexes implements IndexPort {
  readonly names: readonly string[];
  /** A property, because the member reads it for each entry. */
  unbuilt: readonly IndexBuild[] = [];
  readonly #current: { readonly calls: Transactions };

  constructor(current: { readonly calls: Transactions }) {
    this.#current = current;
    this.names = current.calls.database.stored.flatMap(({ indexes }) =>
      Array.from(indexes.values(), ({ name }) => name),
    );
  }

  /** Turns to the state that has replaced the former one. */
  replaced(): void {
    this.unbuilt = this.#current.calls.database.builds.unbuilt;
  }

  neededByChange(from: number, to: number): readonly IndexBuild[] {
    if (this.unbuilt.length === 0) return [];
    const { code, database, system } = this.#current.calls;
    // A rollback rewrites each table whose fields have changed.
    const runsHandlers = to < from || system.migrations.isPassing || runsCode(code, from, to);
    const unique = database.stored.flatMap(({ uniques, indexes }) => uniques.map(({ name }) => indexes.get(name)));
    return this.unbuilt.filter(({ order }) => runsHandlers || unique.includes(order));
  }

  /** A server has waited for these indexes already. Other shells need not. */
  completeForChange(from: number, to: number): void {
    for (const build of this.neededByChange(from, to)) build.complete();
  }
}

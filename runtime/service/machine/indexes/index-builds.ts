import type { BuildSummary } from "../../../../generated/state/messages.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { WithSystemCalls } from "../../../protocol/replicated/system-calls.ts";
import type { RowOrder } from "../tables/row-order.ts";
import type { StoredTable } from "../tables/stored-table.ts";
import { type BuildParts, IndexBuild } from "./index-build.ts";

/** The unbuilt indexes of one database. `protocol/member/unbuilt-indexes.ts` explains the rules for their readers. */
export class IndexBuilds {
  readonly unbuilt: IndexBuild[] = [];
  /** False during an event that would be lost if it failed, because no system table stores it. */
  canWait = true;

  start(parts: BuildParts, done: BuildSummary | undefined): void {
    const build: IndexBuild = new IndexBuild(parts, done, () => {
      parts.order.build = undefined;
      this.unbuilt.splice(this.unbuilt.indexOf(build), 1);
    });
    parts.order.build = build;
    this.unbuilt.push(build);
  }

  /** `tables` are copies of the other database's own tables. */
  copyFrom(other: IndexBuilds, tables: readonly StoredTable[]): void {
    for (const { name, decode, fault, summary } of other.unbuilt)
      for (const table of tables)
        for (const order of table.indexes.values())
          if (order.name === name) this.start({ table, order, decode, fault }, summary);
  }

  /** Whether a call may read the index, which is then complete. Only calls in the log and in dry runs have a context. */
  admits(index: RowOrder, context: (ApplyContext & Partial<WithSystemCalls>) | undefined): boolean {
    const { build, name } = index;
    if (context === undefined) return build === undefined;
    if (this.canWait && context.system?.unbuiltIndexes()?.includes(name)) return false;
    build?.complete();
    return true;
  }
}

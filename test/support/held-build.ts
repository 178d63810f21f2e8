import type { ServerOptions, StateMachine } from "hawser/server";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { limits } from "../../runtime/server/limits.ts";

/** Holds a server's builds in the background after their first batch, as if the table were large. */
export class HeldBuild {
  readonly options: Pick<ServerOptions, "stateMachine" | "onReport">;
  isHeld = true;
  /** The batches that were held back. */
  heldCount = 0;
  /** Whether an index was completed within a call, which blocks the event loop. */
  hasBlocked = false;

  constructor(stateMachine: StateMachine) {
    const onReport = () => {
      for (const index of migratorOf(stateMachine)?.indexes?.unbuilt ?? []) {
        if (Object.hasOwn(index, "advance")) continue;
        const advance = index.advance.bind(index);
        index.advance = (rowCount) => {
          const isInBackground = rowCount === limits.indexBuildBatchRows;
          this.hasBlocked ||= !isInBackground;
          if (!isInBackground || !this.isHeld || index.progress.doneRows === 0) return advance(rowCount);
          this.heldCount += 1;
          return false;
        };
      }
    };
    this.options = { stateMachine, onReport };
  }
}

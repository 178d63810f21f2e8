import type { ServerOptions, StateMachine } from "hawser/server";
import { migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import { limits } from "../../runtime/server/limits.ts";

/** Holds a server's builds in the background after their first batch, as if the table were large. */
export class HeldBuild {
  readonly options: Pick<ServerOptions, "stateMachine" | "onReport">;
  isHeld = true;
  /** How long a batch takes within a call. */
  blocksMs = 0;

  constructor(stateMachine: StateMachine) {
    const onReport = () => {
      for (const index of migratorOf(stateMachine)?.indexes?.unbuilt ?? []) {
        if (Object.hasOwn(index, "advance")) continue;
        const advance = index.advance.bind(index);
        index.advance = (rowCount) => {
          const isInBackground = rowCount === limits.indexBuildBatchRows;
          if (isInBackground && this.isHeld && index.progress.doneRows > 0) return false;
          const endsAt = performance.now() + (isInBackground ? 0 : this.blocksMs);
          while (performance.now() < endsAt);
          return advance(rowCount);
        };
      }
    };
    this.options = { stateMachine, onReport };
  }
}

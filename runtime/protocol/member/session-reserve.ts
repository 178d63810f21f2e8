import type { LogRecord } from "../../../generated/log/messages.ts";
import type { ReplicatedState } from "../replicated/replicated-state.ts";
import { holdsCommands } from "../server/commands.ts";
import { askedJobsMax } from "../shared/negotiation.ts";

/**
 * Chooses the records of a failed batch that may use the reserve of a full store. A client needs a session to query or
 * watch, so sessions may begin. They may also end, because they would otherwise pile up to their limit.
 */
export function recordsForReserve(failed: readonly LogRecord[], { sessions }: ReplicatedState): ReadonlySet<LogRecord> {
  const withCommands = new Set(failed.filter(holdsCommands).map(({ sessionId }) => sessionId));
  function mayUseReserve(record: LogRecord): boolean {
    if (record.type === "CreateSession") return true;
    if (record.type !== "CloseSession" && record.type !== "ExpireSession") return false;
    // The end of a worker's session ends its attempts, and no end may overtake the commands of its session.
    const isWorker = askedJobsMax(sessions.get(record.sessionId)?.capabilities ?? {}) !== undefined;
    return !isWorker && !withCommands.has(record.sessionId);
  }
  return new Set(failed.filter(mayUseReserve));
}

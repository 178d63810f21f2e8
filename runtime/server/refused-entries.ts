import type { StateMachine } from "../protocol/replicated/state-machine.ts";

/**
 * Hides some log entries from the state machine. Their commands are refused, and it is not told of sessions that begin
 * or end in them. This is necessary if an entry makes the state machine end the process, because it would do so again
 * at every start.
 */
export function refusingEntries(stateMachine: StateMachine, indexes: readonly number[]): StateMachine {
  if (indexes.length === 0) return stateMachine;
  const refused = new Set(indexes);
  const { snapshotView } = stateMachine;
  return {
    version: stateMachine.version,
    oldestVersion: stateMachine.oldestVersion,
    apply(command, context) {
      if (refused.has(context.index)) throw new Error(`the operator has refused entry ${context.index} of the log`);
      return stateMachine.apply(command, context);
    },
    query: (query) => stateMachine.query(query),
    snapshot: (context) => stateMachine.snapshot(context),
    ...(snapshotView && { snapshotView: (context) => snapshotView.call(stateMachine, context) }),
    restore: (chunks, context) => stateMachine.restore(chunks, context),
    sessionCreated(session, context) {
      if (!refused.has(context.index)) return stateMachine.sessionCreated?.(session, context);
    },
    sessionEnded(session, reason, context) {
      if (!refused.has(context.index)) return stateMachine.sessionEnded?.(session, reason, context);
    },
    versionChanged(from, context) {
      if (!refused.has(context.index)) return stateMachine.versionChanged?.(from, context);
    },
  };
}

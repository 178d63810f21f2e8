import { isHook } from "../../protocol/replicated/machine-versions.ts";
import { hasSystemTables, MIGRATOR, migratorOf } from "../../protocol/replicated/migrator.ts";
import type { ApplyContext, StateMachine } from "../../protocol/replicated/state-machine.ts";
import { entryRefusedError } from "../../protocol/replicated/state-machine-report.ts";

/**
 * Hides some log entries from the state machine. Their commands and workers' results are refused, and the state machine is
 * not told of their other events. This is necessary if an entry makes the state machine crash the process, because it would
 * do so again at every start. A service with system tables stores such events as failures, for the operator to retry or
 * drop.
 */
export function refusingEntries(stateMachine: StateMachine, indexes: readonly number[]): StateMachine {
  if (indexes.length === 0) return stateMachine;
  const refused = new Set(indexes);
  const { snapshotView, timerFired, workDone, workFailed } = stateMachine;
  migratorOf(stateMachine)?.system?.refuseEntries(refused);
  const isHidden = ({ index, version }: ApplyContext) => refused.has(index) && !hasSystemTables(stateMachine, version);
  return {
    ...servicePartsOf(stateMachine),
    version: stateMachine.version,
    oldestVersion: stateMachine.oldestVersion,
    apply(command, context) {
      if (refused.has(context.index)) throw entryRefusedError(context.index);
      return stateMachine.apply(command, context);
    },
    query: (query, context) => stateMachine.query(query, context),
    snapshot: (context) => stateMachine.snapshot(context),
    ...(snapshotView && { snapshotView: (context) => snapshotView.call(stateMachine, context) }),
    restore: (chunks, context) => stateMachine.restore(chunks, context),
    sessionCreated(session, context) {
      if (!isHidden(context)) return stateMachine.sessionCreated?.(session, context);
    },
    sessionEnded(session, reason, context) {
      if (!isHidden(context)) return stateMachine.sessionEnded?.(session, reason, context);
    },
    versionChanged(from, context) {
      if (!isHidden(context)) return stateMachine.versionChanged?.(from, context);
    },
    ...(isHook(timerFired) && {
      timerFired(name, context) {
        if (!isHidden(context)) return timerFired.call(stateMachine, name, context);
      },
    }),
    ...(isHook(workDone) && {
      workDone(payload, result, context) {
        if (isHidden(context)) throw entryRefusedError(context.index);
        return workDone.call(stateMachine, payload, result, context);
      },
    }),
    ...(isHook(workFailed) && {
      workFailed(payload, problem, context) {
        if (!isHidden(context)) return workFailed.call(stateMachine, payload, problem, context);
      },
    }),
  };
}

/** What a server and its HTTP API read of a state machine that `service()` has made. */
function servicePartsOf(machine: StateMachine): object {
  const migrator = migratorOf(machine);
  if (migrator === undefined) return {};
  const parts = ["definition", "schemaVersionOf", "tableMemory", "tableSizes", "reworded", "isVersionedField"].map(
    (name) => {
      const part: unknown = Reflect.get(machine, name);
      return [name, typeof part === "function" ? part.bind(machine) : part];
    },
  );
  return { ...Object.fromEntries(parts), [MIGRATOR]: migrator };
}

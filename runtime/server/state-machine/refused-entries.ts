import { isHook } from "../../protocol/replicated/machine-versions.ts";
import { hasSystemTables, migratorOf } from "../../protocol/replicated/migrator.ts";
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
  const { timerFired, workDone, workFailed } = stateMachine;
  migratorOf(stateMachine)?.system?.refuseEntries(refused);
  const isHidden = ({ index, version }: ApplyContext) => refused.has(index) && !hasSystemTables(stateMachine, version);
  return overriding(stateMachine, {
    apply(command, context) {
      if (refused.has(context.index)) throw entryRefusedError(context.index);
      return stateMachine.apply(command, context);
    },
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
  });
}

/**
 * Passes on every other member, because a server reads many parts of a service, and a missing one changes its behaviour
 * silently. The proxy's target is not the machine itself, whose members may be frozen.
 */
function overriding(machine: StateMachine, overrides: Partial<StateMachine>): StateMachine {
  return new Proxy(overrides as StateMachine, {
    get(_, name) {
      if (Object.hasOwn(overrides, name)) return Reflect.get(overrides, name);
      const member: unknown = Reflect.get(machine, name);
      return typeof member === "function" ? member.bind(machine) : member;
    },
  });
}

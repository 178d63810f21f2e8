/** Decides whether a change of version needs a kept state, from which an operator can repair what the change gets wrong. */
import { migratorOf, type VersionChange } from "../replicated/migrator.ts";
import { messageOf } from "../shared/errors.ts";
import { EngineError, NotLeaderError } from "./engine-errors.ts";
import type { MemberContext } from "./member-context.ts";
import { outcomeOf, type Procedure } from "./procedures.ts";
import type { Snapshots } from "./snapshots.ts";

interface Parts {
  readonly member: MemberContext;
  readonly snapshots: Snapshots;
}

/**
 * Keeps the present state. Throws `EngineError` if that fails, unless the change accepts a loss.
 *
 * Call this while commands are held if the change rewrites values, because the kept state must have each of them. Otherwise
 * call it before, so that commands go on during the copy.
 */
export function* keepStateBefore(parts: Parts, { to, acceptsLoss }: VersionChange): Procedure {
  const { member } = parts;
  const { replicated, stateMachine, versions } = member.options;
  const from = replicated.service.version;
  if (replicated.appliedIndex === 0 || from === to || replicated.service.isRetired) return;
  // Only a service can write the state of a version that its code lacks. No operator could change that, so it is no refusal.
  const canWrite = from >= versions.oldestVersion || migratorOf(stateMachine) !== undefined;
  const problem = yield* keep(parts, from, to, canWrite);
  if (problem === undefined) return;
  if (canWrite && !acceptsLoss) {
    const refusal = `version ${from} stays active, because its state cannot be kept before the change to version ${to}`;
    throw new EngineError("ERR_STATE_MACHINE_VERSION", `${refusal}: ${problem}. ${WITHOUT_STATE}`);
  }
  member.report({ type: "stateNotKept", version: from, problem });
}

/** Returns why the state is not kept, if it should be. */
function* keep(
  { member, snapshots }: Parts,
  from: number,
  to: number,
  canWrite: boolean,
): Procedure<string | undefined> {
  const { keepsStates, needsKeptStates } = member.options.engine;
  if (keepsStates !== true) return needsKeptStates === true ? NO_PLACE : undefined;
  if (!canWrite)
    return `this state machine cannot write snapshots of version ${from}, which is below its oldestVersion`;
  const outcome = yield* outcomeOf(snapshots.keepVersion(from, to));
  if ("value" in outcome) {
    member.report({ type: "stateKept", ...outcome.value });
    return undefined;
  }
  // A refusal would stop a member whose code lacks the version, although the next leader can keep the state.
  if (outcome.error instanceof NotLeaderError || member.isStopping) throw outcome.error;
  member.assertLeader();
  return messageOf(outcome.error);
}

const NO_PLACE = "the engine has no keptStates, and the server no continuous backup: add one of them";
const WITHOUT_STATE = "To go on with a backup of your own, add --accept-loss";

import { migratorOf, type VersionChange } from "../replicated/migrator.ts";
import type { MemberContext } from "./member-context.ts";
import type { Procedure } from "./procedures.ts";
import type { Snapshots } from "./snapshots.ts";

interface Parts {
  readonly member: MemberContext;
  readonly snapshots: Snapshots;
}

/** Keeps a backup of the present state, from which an operator can repair what a change of version has got wrong. */
export function* keepStateBefore({ member, snapshots }: Parts, { to }: VersionChange): Procedure {
  const { replicated, engine, stateMachine } = member.options;
  const from = replicated.service.version;
  if (replicated.appliedIndex === 0 || from === to || engine.keepsStates !== true) return;
  if (migratorOf(stateMachine) === undefined) return;
  const kept = yield* snapshots.keep(`before-version-${to}`, () => replicated.service.version === from);
  member.report({ type: "stateKept", ...kept });
}

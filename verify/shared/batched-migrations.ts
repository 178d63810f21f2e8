import { type LogState, type Migrator, migratorOf } from "../../runtime/protocol/replicated/migrator.ts";
import type { StateMachine } from "../../runtime/protocol/replicated/state-machine.ts";

/**
 * Lets the leader of a service serve the version before a migration, and begin that as 0.5.0 did: in batches, though without
 * its dry run. hawser must still replay, finish and cancel those. Unless `isBatched`, a change is built as usual.
 */
export function withBatchedMigrations<Machine extends StateMachine>(
  machine: Machine,
  isBatched: () => boolean = () => true,
): Machine {
  const migrator = migratorOf(machine) as Migrator;
  const { system } = migrator;
  const { follow, needsBuild, build } = Object.getPrototypeOf(migrator) as Migrator;
  const modeOf = system.modeOf.bind(system);
  let log: LogState;
  migrator.follow = (given, clock) => {
    log = given;
    follow.call(migrator, given, clock);
  };
  migrator.build = (input) => {
    if ((input.checks?.mode as string) !== "Ordered") return build.call(migrator, input);
    // A build first checks what the schema and the former migration allow.
    const first = build.call(migrator, input).task.next();
    return {
      task: emptyTask(first.value),
      steps: [],
      progress: { doneRows: 0, totalRows: 0 },
      activate() {},
      release() {},
    };
  };
  // The record of the log takes this mode too.
  system.modeOf = (to) =>
    modeOf(to) ?? (needsBuild.call(migrator, log.version, to) && isBatched() ? ("Ordered" as never) : undefined);
  return servingOlder(machine);
}

/** Lets a server serve the versions before its migrations, as 0.5.0 did. A test can then begin the upgrade itself. */
export function servingOlder<Machine extends StateMachine>(machine: Machine): Machine {
  (migratorOf(machine) as Migrator).rolls = () => true;
  return machine;
}

/** A build without rows, which has these problems. */
export function* emptyTask(problems: readonly string[] = []): Generator<undefined, readonly string[], undefined> {
  yield;
  return problems;
}

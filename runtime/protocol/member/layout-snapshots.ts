import { migratorOf } from "../replicated/migrator.ts";
import type { CommandLayouts } from "../replicated/system-port.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import type { Procedure } from "./procedures.ts";
import type { Snapshots } from "./snapshots.ts";

/**
 * Ensures that the newest snapshot records the layouts of the commands in the log after it. `EntryGuard` uses them to
 * refuse code that would misread those commands after a crash. Outcome digests cannot detect that for the last entries.
 */
export class LayoutSnapshots {
  readonly #member: MemberContext;
  readonly #commits: GroupCommit;
  readonly #snapshots: Snapshots;
  #isDone = false;

  constructor(member: MemberContext, commits: GroupCommit, snapshots: Snapshots) {
    this.#member = member;
    this.#commits = commits;
    this.#snapshots = snapshots;
  }

  /**
   * Stores a snapshot before a leader with changed command layouts serves. Otherwise the leader's own code would be refused
   * after a crash.
   */
  *prepare(): Procedure {
    if (this.#layouts() !== "changed") return;
    yield* this.#snapshots.save(yield* this.#commits.commit());
    this.#isDone = true;
  }

  /** Notes that an entry was applied after the start. `isFirst`: whether it begins the log. */
  applied(isFirst: boolean): void {
    const { isLeader, options, procedures, replicated } = this.#member;
    if (this.#isDone || !(isLeader || options.engine.savesOnEveryMember)) return;
    if (!replicated.hasSystemTables) return;
    const layouts = this.#layouts();
    this.#isDone = true;
    if (layouts === "stored") return;
    // A new store's snapshot is short, so its first commands can wait for it.
    if (isLeader && isFirst) procedures.start(this.#commits.alone(this.#snapshots.save(replicated.appliedIndex)));
    else this.#snapshots.request();
  }

  #layouts(): CommandLayouts {
    return this.#isDone
      ? "stored"
      : (migratorOf(this.#member.options.stateMachine)?.system?.commandLayouts ?? "stored");
  }
}

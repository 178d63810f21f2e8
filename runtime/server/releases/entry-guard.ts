import type { MachineVersions } from "../../protocol/replicated/machine-versions.ts";
import type { AppliedEntry, SessionTable } from "../../protocol/replicated/session-table.ts";
import { divergence, inability } from "../../protocol/server/release-rules.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import { EngineError } from "../consensus.ts";
import type { NoteBoard } from "./note-board.ts";

/** Options of `EntryGuard`. */
export interface EntryGuardOptions {
  readonly table: SessionTable;
  readonly versions: MachineVersions;
  readonly notes: NoteBoard;
  readonly acceptDivergence: number | undefined;
  readonly onReport: (report: ServerReport) => void;
}

/** Keeps a member from applying an entry that its code cannot run, or that shows its outcomes to be wrong. */
export class EntryGuard {
  /** Whether the operator has accepted a difference that this start has found, and the sessions have not ended yet. */
  hasAccepted = false;
  readonly #options: EntryGuardOptions;
  #divergedIndex: number | undefined;
  #reportDueAt = Number.NEGATIVE_INFINITY;

  constructor(options: EntryGuardOptions) {
    this.#options = options;
  }

  /** The first entry that this process has decided otherwise than the leader who answered it. */
  get divergedIndex(): number | undefined {
    return this.#divergedIndex;
  }

  /**
   * Returns a promise that rejects if this member must not apply the entry. `engineIndex`: the entry's index as the
   * engine counts. `isReplay`: whether the server is still starting.
   */
  check(entry: AppliedEntry, engineIndex: number, isReplay: boolean): Promise<never> | undefined {
    const { table, versions, notes } = this.#options;
    const differing = divergence(table, entry);
    const error =
      (differing === undefined ? undefined : this.#diverged(differing, engineIndex, isReplay)) ??
      this.#unable(entry, versions);
    if (error === undefined) return undefined;
    notes.noteTrouble(engineIndex, this.#divergedIndex);
    return notes.post(table.appliedIndex, true).then(() => Promise.reject(error));
  }

  #diverged(index: number, engineIndex: number, isReplay: boolean): EngineError | undefined {
    const { table, versions, notes, acceptDivergence, onReport } = this.#options;
    if (isReplay && (this.hasAccepted || acceptDivergence === index)) {
      if (!this.hasAccepted) onReport({ type: "divergenceAccepted", index });
      this.hasAccepted = true;
      return undefined;
    }
    const isFirst = this.#divergedIndex === undefined;
    this.#divergedIndex ??= index;
    // A state machine that is not deterministic differs in every entry.
    if (performance.now() >= this.#reportDueAt) {
      this.#reportDueAt = performance.now() + REPORT_EVERY_MS;
      onReport({ type: "diverged", index });
    }
    if (versions.isDeclared) {
      return new EngineError(
        "ERR_DIVERGED",
        `the state machine decides entry ${index} otherwise than clients were told. In a cluster with a leader, start ` +
          "this member again, and it gets the leader's state. Otherwise start the code that answered, and stop it " +
          `cleanly. To go on with this code's decisions and end all sessions, set acceptDivergence: ${index}`,
      );
    }
    if (isFirst) {
      notes.noteTrouble(engineIndex, index);
      void notes.post(table.appliedIndex);
    }
    return undefined;
  }

  #unable(entry: AppliedEntry, { oldestVersion, version }: MachineVersions): EngineError | undefined {
    const objection = inability(this.#options.table, entry, this.#options.versions);
    if (objection === undefined) return undefined;
    if (objection.type === "restoring") {
      const advice = "restore again, or if the backup went onto the disk of one member, start that member first";
      return new EngineError("ERR_RESTORE_UNFINISHED", `a restore into this store has not finished: ${advice}`);
    }
    const own = oldestVersion === version ? `version ${version}` : `the versions ${oldestVersion} to ${version}`;
    const advice =
      objection.version > version
        ? "start the newer code"
        : `start the former code once and stop it cleanly, or keep its behaviour and set oldestVersion: ${objection.version}`;
    return new EngineError(
      "ERR_STATE_MACHINE_VERSION",
      `entry ${entry.index} needs version ${objection.version} of the state machine, and this code has ${own}: ${advice}`,
    );
  }
}

const REPORT_EVERY_MS = 60_000;

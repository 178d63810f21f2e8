import { type ConsensusEngine, EngineError } from "../../engine/consensus.ts";
import type { MachineVersions } from "../../protocol/replicated/machine-versions.ts";
import type { AppliedEntry, ReplicatedState } from "../../protocol/replicated/replicated-state.ts";
import { identityIn } from "../../protocol/replicated/store-identity.ts";
import { divergence, inability } from "../../protocol/server/release-rules.ts";
import type { ServerReport } from "../../protocol/server/server-events.ts";
import type { NoteBoard } from "./note-board.ts";
import { assertOwnService } from "./own-service.ts";

/** Options of `EntryGuard`. */
export interface EntryGuardOptions {
  readonly replicated: ReplicatedState;
  readonly versions: MachineVersions;
  readonly notes: NoteBoard;
  readonly acceptDivergence: number | undefined;
  readonly onReport: (report: ServerReport) => void;
  /** See `assertOwnService`. */
  readonly serviceNames?: readonly string[];
  /** Whether other members can serve in place of this one. */
  readonly hasPeers?: () => boolean;
  readonly engine?: Pick<ConsensusEngine, "standAside">;
}

/**
 * Keeps a member from applying an entry that its code cannot run, that belongs to another service, or that shows its outcomes
 * to be wrong. Without a declared version a member goes on after such an outcome, but in a cluster it then stands aside.
 */
export class EntryGuard {
  /** Whether the operator has accepted a difference that this start has found, and the sessions have not ended yet. */
  hasAccepted = false;
  readonly #options: EntryGuardOptions;
  #divergedIndex: number | undefined;
  #asideError: EngineError | undefined;
  /** Resolves when the engine has deleted the snapshots with the wrong state. */
  #disowned: Promise<void> | undefined;
  #reportDueAt = Number.NEGATIVE_INFINITY;

  constructor(options: EntryGuardOptions) {
    this.#options = options;
  }

  /** The first entry that this process has decided otherwise than the leader who answered it. */
  get divergedIndex(): number | undefined {
    return this.#divergedIndex;
  }

  /** Why this member must not lead or store a snapshot: it has diverged, and other members have the right state. */
  get asideError(): EngineError | undefined {
    return this.#asideError;
  }

  /**
   * Returns a promise that rejects if this member must not apply the entry. `engineIndex`: the entry's index as the
   * engine counts. `isReplay`: whether the server is still starting.
   */
  check(entry: AppliedEntry, engineIndex: number, isReplay: boolean): Promise<never> | undefined {
    const { replicated, versions, notes } = this.#options;
    try {
      for (const record of entry.service ?? NONE) {
        if (record.type === "Limits") assertOwnService(identityIn(record.values), this.#options.serviceNames ?? NONE);
      }
    } catch (error) {
      // No note is posted, because a member of the other service may have this one's name.
      return Promise.reject(error);
    }
    const differing = divergence(replicated, entry);
    const error =
      (differing === undefined ? undefined : this.#diverged(differing, entry, engineIndex, isReplay)) ??
      this.#unable(entry, versions);
    if (error === undefined) return undefined;
    notes.noteTrouble(engineIndex, this.#divergedIndex);
    return Promise.all([notes.post(replicated.appliedIndex, true), this.#disowned]).then(() => Promise.reject(error));
  }

  #diverged(index: number, entry: AppliedEntry, engineIndex: number, isReplay: boolean): EngineError | undefined {
    const { replicated, versions, notes, acceptDivergence, onReport, hasPeers, engine } = this.#options;
    if (isReplay && (this.hasAccepted || acceptDivergence === index)) {
      if (!this.hasAccepted) onReport({ type: "divergenceAccepted", index });
      this.hasAccepted = true;
      return undefined;
    }
    const isFirst = this.#divergedIndex === undefined;
    this.#divergedIndex ??= index;
    if (isFirst && hasPeers?.() === true) {
      this.#asideError = divergedError(index);
      this.#disowned = engine?.standAside?.(index - (entry.index - engineIndex));
    }
    // A state machine that is not deterministic differs in every entry.
    if (performance.now() >= this.#reportDueAt) {
      this.#reportDueAt = performance.now() + REPORT_EVERY_MS;
      onReport({ type: "diverged", index });
    }
    if (versions.isDeclared) return divergedError(index);
    if (isFirst) {
      notes.noteTrouble(engineIndex, index);
      void notes.post(replicated.appliedIndex);
    }
    return undefined;
  }

  #unable(entry: AppliedEntry, { oldestVersion, version }: MachineVersions): EngineError | undefined {
    const objection = inability(this.#options.replicated, entry, this.#options.versions);
    if (objection === undefined) return undefined;
    if (objection.type === "restoring") {
      const advice = "restore again, or if the backup went onto the disk of one member, start that member first";
      return new EngineError("ERR_RESTORE_UNFINISHED", `a restore into this store has not finished: ${advice}`);
    }
    const own = oldestVersion === version ? `version ${version}` : `the versions ${oldestVersion} to ${version}`;
    const keep = `keep the former behaviour and set oldestVersion: ${objection.version}`;
    // A hawser that has only format 1 stores no snapshot at a stop, and its programs may have a `version` of their own.
    const remedy =
      entry.format === 1
        ? `rename the property version if it is your own data, or ${keep}, or start the former code once with this hawser and stop it cleanly`
        : `start the former code once and stop it cleanly, or ${keep}`;
    const advice = objection.version > version ? "start the newer code" : remedy;
    return new EngineError(
      "ERR_STATE_MACHINE_VERSION",
      `entry ${entry.index} needs version ${objection.version} of the state machine, and this code has ${own}: ${advice}`,
    );
  }
}

function divergedError(index: number): EngineError {
  return new EngineError(
    "ERR_DIVERGED",
    `the state machine decides entry ${index} otherwise than clients were told. In a cluster with a leader, start ` +
      "this member again, and it gets the leader's state. Otherwise start the code that answered, and stop it " +
      `cleanly. To go on with this code's decisions and end all sessions, set acceptDivergence: ${index}`,
  );
}

const NONE: readonly never[] = [];
const REPORT_EVERY_MS = 60_000;

import { join } from "node:path";
import type { Source } from "../../../../../generated/state/messages.ts";
import { readStateNote, removeStateNote, STATE_NOTE_FILES, writeStateNote } from "../../../state/files/state-notes.ts";

/**
 * Remembers over a restart that a member's state on disk is damaged. Checkpoints share their files, so the next process
 * distrusts all of them, and gets the state from elsewhere. It deletes them only after it has promised that state.
 */
export class StateRepair {
  /** The damage that this process has found. */
  damage: string | undefined;
  /** The damage that an earlier process has found. */
  readonly formerDamage: string | undefined;
  /** The member from which this one last fetched a checkpoint. */
  source: Source | undefined;
  readonly #directory: string;

  constructor(stateDirectory: string) {
    this.#directory = stateDirectory;
    this.formerDamage = readStateNote(stateDirectory, "Damage")?.problem;
    this.source = readStateNote(stateDirectory, "Source");
  }

  get notePath(): string {
    return join(this.#directory, STATE_NOTE_FILES.Damage);
  }

  /** Throws the system's error if the note cannot be written. */
  found(problem: string, foundBy: "check" | "read"): void {
    this.damage = problem;
    writeStateNote(this.#directory, { type: "Damage", problem });
    // The source's file may have been damaged before it got its digest, and then each fetch would bring the damage back.
    if (foundBy === "read" && this.source !== undefined)
      writeStateNote(this.#directory, { ...this.source, isAvoided: true });
  }

  fetchesFrom(memberId: string): void {
    this.source = { type: "Source", memberId, isAvoided: false };
    writeStateNote(this.#directory, this.source);
  }

  /** Notes that the snapshots which this process has not chosen are deleted. */
  replaced(): void {
    if (this.formerDamage !== undefined && this.damage === undefined) removeStateNote(this.#directory, "Damage");
  }
}

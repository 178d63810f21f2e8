import { decodeStoreMessage, encodeStoreMessage } from "../../../generated/log/codec.ts";
import type { MemberNote } from "../../../generated/log/messages.ts";
import type { MemberNotes } from "../../engine/consensus.ts";
import type { MemberId } from "../../protocol/index.ts";
import type { MachineVersions } from "../../protocol/replicated/machine-versions.ts";
import { withTimeout } from "../../shell/with-timeout.ts";
import { WireError } from "../../wire/index.ts";

/** What a member can run. */
export type Abilities = Pick<MemberNote, "formatMax" | "oldestVersion" | "version">;

/** This member's note, and those of the others. With an engine that has no notes, there are none. */
export class NoteBoard {
  readonly abilities: Abilities;
  readonly #notes: MemberNotes | undefined;
  /** Stays in every note of this process. */
  #trouble: Pick<MemberNote, "divergedIndex" | "refusedIndex"> = {};
  /** The last write. Notes are written in order, so that an older one never replaces a newer one. */
  #posting: Promise<void> = Promise.resolve();

  constructor(notes: MemberNotes | undefined, formatMax: number, { oldestVersion, version }: MachineVersions) {
    this.#notes = notes;
    this.abilities = { formatMax, oldestVersion, version };
  }

  /** Whether the engine has other members. */
  get isShared(): boolean {
    return this.#notes !== undefined;
  }

  /** Never rejects, and waits only briefly: a lost note delays an upgrade or a healing, and harms nothing. */
  async post(index: number, isStopped = false): Promise<void> {
    const notes = this.#notes;
    if (notes === undefined) return;
    const note = encodeStoreMessage({ type: "MemberNote", index, isStopped, ...this.abilities, ...this.#trouble }, 2);
    this.#posting = this.#posting.then(() => notes.post(note)).catch(() => {});
    await withTimeout(this.#posting, POST_WAIT_MS);
  }

  /** Says in all later notes that this member needs a snapshot with the entry `refusedIndex`. */
  noteTrouble(refusedIndex: number, divergedIndex: number | undefined): void {
    this.#trouble = { refusedIndex, divergedIndex };
  }

  /** The notes that this version of hawser can read. */
  async read(): Promise<ReadonlyMap<MemberId, MemberNote>> {
    const notes = new Map<MemberId, MemberNote>();
    for (const [memberId, bytes] of (await this.#notes?.read()) ?? []) {
      try {
        const { message } = decodeStoreMessage(bytes);
        if (message.type === "MemberNote") notes.set(memberId, message);
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
      }
    }
    return notes;
  }
}

const POST_WAIT_MS = 500;

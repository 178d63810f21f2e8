import { setTimeout as delay } from "node:timers/promises";
import type { MemberId } from "../../protocol/index.ts";
import type { Abilities, NoteBoard } from "./note-board.ts";

/** What the members have said to a roll call. */
export interface Roll {
  readonly unable: readonly MemberId[];
  readonly silent: readonly MemberId[];
}

/** Options of `callRoll`. */
export interface RollCall {
  readonly notes: NoteBoard;
  readonly memberIds: readonly MemberId[];
  readonly version: number;
  readonly timeoutMs: number;
  /** Commits an entry that every member answers, and resolves with its index. */
  call(): Promise<number>;
}

export function canRun({ formatMax, oldestVersion, version }: Abilities, wanted: number): boolean {
  return formatMax >= 2 && oldestVersion <= wanted && wanted <= version;
}

/**
 * Asks the members whether they can run a version, until all have answered, one has said no, or the time is over. Only notes
 * about entries from this call on count, because a member may have got older code since it wrote an earlier one.
 */
export async function callRoll({ notes, memberIds, version, timeoutMs, call }: RollCall): Promise<Roll> {
  const endsAt = performance.now() + timeoutMs;
  const index = await call();
  for (let round = 1; ; round++) {
    const answers = [...(await notes.read())].filter(([, note]) => note.index >= index && !note.isStopped);
    const unable = answers.filter(([, note]) => !canRun(note, version)).map(([memberId]) => memberId);
    const silent = memberIds.filter((memberId) => !answers.some(([answered]) => answered === memberId));
    if (unable.length > 0 || silent.length === 0 || performance.now() >= endsAt) return { unable, silent };
    await delay(READ_EVERY_MS);
    // An answer can be lost.
    if (round % READS_PER_CALL === 0) await call();
  }
}

const READ_EVERY_MS = 50;
const READS_PER_CALL = 20;

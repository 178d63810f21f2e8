import { setTimeout as delay } from "node:timers/promises";
import type { MemberNote } from "../../../generated/log/messages.ts";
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
 * Asks the members whether they can run a version, until all have answered, one has said no, or the time is over.
 */
export async function callRoll({ notes, memberIds, version, timeoutMs, call }: RollCall): Promise<Roll> {
  const endsAt = performance.now() + timeoutMs;
  const index = await call();
  for (let round = 1; ; round++) {
    const { unable, silent } = rollOf(await notes.read(), memberIds, version, index);
    if (unable.length > 0 || silent.length === 0 || performance.now() >= endsAt) return { unable, silent };
    await delay(READ_EVERY_MS);
    // An answer can be lost.
    if (round % READS_PER_CALL === 0) await call();
  }
}

/**
 * What the notes say to the roll call of entry `index`. Only notes about entries from that one on count, because a member may
 * have got older code since it wrote an earlier one.
 */
export function rollOf(
  notes: ReadonlyMap<MemberId, MemberNote>,
  memberIds: readonly MemberId[],
  version: number,
  index: number,
): Roll {
  const answers = [...notes].filter(([, note]) => note.index >= index && !note.isStopped);
  const unable = answers.filter(([, note]) => !canRun(note, version)).map(([memberId]) => memberId);
  const silent = memberIds.filter((memberId) => !answers.some(([answered]) => answered === memberId));
  return { unable, silent };
}

const READ_EVERY_MS = 50;
const READS_PER_CALL = 20;

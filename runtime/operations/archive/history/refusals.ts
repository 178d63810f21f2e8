/** The errors of a restore that cannot be planned. */
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import type { Point } from "../names.ts";
import { damagedArchive } from "../sealing.ts";
import type { Period, Timeline } from "./timeline.ts";
import type { BrokenTrail } from "./trail.ts";
import type { Branch } from "./tree.ts";

/** The time that was asked for lies after all that the archive has of its history. */
export class ArchiveEndsError extends InvalidArgumentError {}

export function noSuchState(): Error {
  return new InvalidArgumentError("the archive has no state for that entry or time; --list shows what it has");
}

export function beginsLater(ahead: Point | undefined): Error {
  if (ahead === undefined) return noSuchState();
  return new InvalidArgumentError(
    `that time may lie among the first entries, from ${ahead.index} on, whose clock was ahead. Choose such an entry by its number`,
  );
}

export function ambiguous(problem: string): Error {
  return new InvalidArgumentError(
    `the archive has no single answer, because ${problem}: see hawser restore ARCHIVE --list, and restore with --chain NAME --take-over. The last event backupBegan in a server's log names its newest chain`,
  );
}

export function severalLive(live: readonly Branch[]): Error {
  return ambiguous(
    `two servers with different histories have written ${namesOf(live)}, and neither has replaced the other`,
  );
}

export function sharedTime(timelines: readonly Timeline[]): Error {
  return ambiguous(`the histories of ${namesOf(timelines.map(({ branch }) => branch))} both have that time`);
}

export function endsEarlier({ branch: { nodes, replacedBy }, periods }: Timeline, ahead: Point | undefined): Error {
  const { index, atUnixMs } = (periods.at(-1) as Period).start;
  const cause = replacedBy?.origin.cause;
  const event = cause === "Unreadable" ? "an unreadable file" : cause === "Restore" ? "a restore" : "another store";
  const subject = cause === undefined ? "the archive" : `the history before ${event}`;
  const end = `${subject} ends with entry ${index} of ${new Date(atUnixMs).toJSON()}`;
  const advice = `--at ${index}${cause === undefined ? "" : ` --chain ${nodes[0].chain.name}`} gives its last state`;
  // The time may be meant as that of an entry before the clock was set back, for which the last state would be wrong.
  if (ahead !== undefined) {
    return new ArchiveEndsError(
      `${end}, but entry ${ahead.index}, whose clock was ahead, is of a later time. Choose such an entry by its number. ${advice}`,
    );
  }
  const other = cause === undefined ? ", and so does --accept-end" : "";
  return new ArchiveEndsError(`${end}, so it may lack changes before that time. ${advice}${other}`);
}

export function flawed({ start, lastIndex, flaw }: Period): Error {
  const among = `that time may lie among the entries ${start.index + 1} to ${lastIndex}`;
  const advice = `--at ${start.index} gives the state before them`;
  if (flaw === "gap") return damagedArchive(`${among}, which it lacks. ${advice}`);
  return new InvalidArgumentError(`${among}, whose clock was ahead. ${advice}, and --at ${lastIndex} that after them`);
}

export function broken({ lastKnown, lacking }: BrokenTrail, goal: string): Error {
  if (lastKnown === 0) return damagedArchive(`it lacks a snapshot up to ${goal}. --list shows what it has`);
  return damagedArchive(
    `it lacks entry ${lacking} and all back to ${lastKnown + 1}, and any snapshot from there up to ${goal}. --at ${lastKnown} gives the state before them`,
  );
}

function namesOf(branches: readonly Branch[]): string {
  return branches.map(({ nodes }) => nodes[0].chain.name).join(" and ");
}

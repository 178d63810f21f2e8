import type { MemberNote } from "../../../generated/log/messages.ts";
import type { MemberId } from "../../../generated/protocol/messages.ts";
import { InvalidArgumentError } from "../shared/errors.ts";
import type { StoppingParts } from "./clean-shutdown.ts";
import { EngineError, UnavailableError } from "./engine-errors.ts";
import type { MemberContext } from "./member-context.ts";
import type { MemberCall } from "./member-events.ts";
import { type Procedure, until } from "./procedures.ts";
import { READ_EVERY_MS, READS_PER_CALL } from "./roll-call.ts";

type Move = MemberCall & { readonly type: "moveLeadership" };

/**
 * Transfers the leadership to another member, and returns that member's name.
 *
 * A roll call shows which members run and have not diverged. The leader then invites one of them after the other. The leader
 * never resigns, so it still leads if no member accepts. Commands wait during an invitation, because only a member that has
 * applied the whole log can lead. Their clients send them to the successor, as after any change of leaders.
 */
export function* moveLeadership(parts: StoppingParts, move: Move): Procedure<MemberId> {
  const { member, leadership } = parts;
  const { role } = member;
  const endsAt = member.now + move.timeoutMs;
  member.assertLeader();
  if (move.to === move.from) return move.from;
  const candidates = yield* candidatesOf(parts, move);
  const isOver = () => member.role !== role || member.isStopping;
  const assertLeading = () => {
    member.assertLeader();
    if (isOver()) throw new UnavailableError("this member is stopping, or has lost its term; ask the next leader");
    if (member.replicated.service.isRetired) throw new InvalidArgumentError("the service has moved to another store");
    if (leadership.isPreparing) throw new UnavailableError("this leader does not serve yet; try again");
  };
  yield* until(() => !leadership.isPreparing || isOver(), endsAt);
  assertLeading();
  const index = yield* parts.commits.commit({ type: "RollCall" });
  const problems = new Map<MemberId, string>();
  for (let round = 1; ; round++) {
    const notes = yield* parts.notes.read();
    assertLeading();
    for (const memberId of candidates) {
      const note = notes.get(memberId);
      // A note from before the roll call does not show that its member still runs.
      if (problems.has(memberId) || note === undefined || note.index < index) continue;
      const obstacle = obstacleIn(note, member);
      const successor = obstacle
        ? undefined
        : yield* parts.commits.alone(invite(parts, memberId, endsAt, assertLeading));
      // Another member than the invited one may have won. That is a success unless the operator has named the
      // successor.
      if (successor !== undefined && (move.to ?? successor) === successor) return successor;
      assertLeading();
      problems.set(memberId, obstacle ?? "has not taken over in time: it is slow, or its disk is full or damaged");
    }
    if (problems.size === candidates.length || member.now >= endsAt) {
      const told = candidates.map((id) => `${id} ${problems.get(id) ?? obstacleIn(notes.get(id), member) ?? SILENT}`);
      throw new EngineError("ERR_MEMBERS_NOT_READY", `${move.from} still leads: ${told.join("; ")}`);
    }
    yield* until(isOver, member.now + READ_EVERY_MS);
    assertLeading();
    // Repeats the roll call, because an answer can be lost.
    if (round % READS_PER_CALL === 0) yield* parts.commits.commit({ type: "RollCall" });
  }
}

function* candidatesOf(
  { member, notes }: StoppingParts,
  { from, to, avoided = [] }: Move,
): Procedure<readonly MemberId[]> {
  // Without the option `members`, the members are known only from their notes.
  const memberIds = member.memberIds.length > 0 ? member.memberIds : [...(yield* notes.read()).keys()];
  const others = memberIds.filter((memberId) => memberId !== from);
  if (others.length === 0 && !notes.areMissing)
    throw new InvalidArgumentError(`${from} is the only member, so no other one can lead`);
  if (!notes.isShared || !member.options.engine.invites)
    throw new InvalidArgumentError("this server's engine cannot move the leadership: it needs `invite` and `notes`");
  const healthy = others.filter((memberId) => !avoided.includes(memberId));
  if (healthy.length === 0)
    throw new EngineError(
      "ERR_MEMBERS_NOT_READY",
      `the storage of ${others.join(", ")} is short of space or damaged too`,
    );
  if (to === undefined) return healthy;
  if (others.includes(to)) return [to];
  throw new InvalidArgumentError(`${JSON.stringify(to)} is not a member; the other members are ${others.join(", ")}`);
}

/** Why the member that posted a note must not lead; `undefined` if it may. */
function obstacleIn(note: MemberNote | undefined, { replicated }: MemberContext): string | undefined {
  if (note === undefined) return SILENT;
  if (note.divergedIndex !== undefined) return `has diverged at entry ${note.divergedIndex}`;
  if (note.isStopped) return "is stopping or has stopped";
  const { version } = replicated.service;
  return version < note.oldestVersion ? `cannot run version ${version}, which is active` : undefined;
}

function* invite(
  { member, leadership }: StoppingParts,
  memberId: MemberId,
  endsAt: number,
  assertLeading: () => void,
): Procedure<MemberId | undefined> {
  // First answer everything that is committed, and write checks for it, so that the successor compares all outcomes
  // before it leads.
  yield* member.ask({ type: "readBarrier" });
  yield* leadership.checkAll();
  assertLeading();
  const timeoutMs = Math.min(member.options.limits.invitationTimeoutMs, endsAt - member.now);
  return timeoutMs > 0 ? yield* member.ask({ type: "invite", memberId, timeoutMs }) : undefined;
}

const SILENT = "does not answer";

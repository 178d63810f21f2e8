import type { LogRecord } from "../../../generated/log/messages.ts";
import type { SessionId } from "../../../generated/protocol/messages.ts";
import type { IndexPort } from "../replicated/index-port.ts";
import { migratorOf } from "../replicated/migrator.ts";
import type { StateEffect } from "../replicated/state-effect.ts";
import type { SystemPort } from "../replicated/system-port.ts";
import type { MemberContext } from "./member-context.ts";
import { indexesOf } from "./unbuilt-indexes.ts";

/**
 * Lets the commands of a client wait for a migration or an unbuilt index, in their order.
 *
 * The leader cannot know which tables a command will use, so it marks all of them while tables are locked. A marked
 * command that hits a locked table is not recorded as applied, and its client is told to send it again. Its session's
 * later commands are postponed too: those in the same entry by the replicated state, and the others by `GroupCommit`,
 * which proposes an entry only after it has seen the outcome of the one before.
 *
 * The commands of a gateway, and of a member's routes, are refused instead, because all their callers would wait behind one. The
 * commands of a client that has waited for `limits.migrationWaitMaxMs` are refused too. Otherwise a stalled migration would
 * keep that client from the unlocked tables for good.
 */
export class PostponedCommands {
  readonly #member: MemberContext;
  readonly #system: SystemPort | undefined;
  readonly #indexes: IndexPort | undefined;
  readonly #namesIndexes: () => boolean;
  readonly #isClient: (sessionId: SessionId) => boolean;
  /** When each session has begun to wait for the present migration. */
  readonly #since = new Map<SessionId, number>();
  /** Whether this member has marked a record during the present migration. */
  #hasMarked = false;
  /** Whether an index was unbuilt at the last record. Its build may end before that record's outcome is known. */
  #wasBuilding = false;

  /**
   * `isClient`: whether a session is served, and has only one caller. `namesIndexes`: whether the next entry will
   * name unbuilt indexes.
   */
  constructor(member: MemberContext, isClient: (sessionId: SessionId) => boolean, namesIndexes: () => boolean) {
    this.#member = member;
    this.#system = migratorOf(member.options.stateMachine)?.system;
    this.#indexes = indexesOf(member);
    this.#namesIndexes = namesIndexes;
    this.#isClient = isClient;
  }

  /** Whether commands can be postponed at present. */
  get isActive(): boolean {
    return this.#wasBuilding || this.#system?.keepsOrder === true;
  }

  /** Returns the record for the log, marked as postponable if its commands may wait for the migration. */
  marked(record: LogRecord): LogRecord {
    this.#wasBuilding = (this.#indexes?.unbuilt.length ?? 0) > 0 && this.#namesIndexes();
    if (record.type !== "Commands" || !this.isActive || !this.#isClient(record.sessionId)) return record;
    const { now, options } = this.#member;
    const waitedMs = now - (this.#since.get(record.sessionId) ?? now);
    if (waitedMs >= options.limits.migrationWaitMaxMs) return record;
    this.#hasMarked = true;
    return { ...record, canPostpone: true };
  }

  /** Returns the sessions whose commands an entry has postponed. */
  applied(effects: readonly StateEffect[]): ReadonlySet<SessionId> {
    if (!this.#hasMarked) return NONE;
    const sessionIds = new Set(
      effects.flatMap((one) => (one.type === "refused" && one.isPostponed ? one.sessionId : [])),
    );
    for (const sessionId of sessionIds) if (!this.#since.has(sessionId)) this.#since.set(sessionId, this.#member.now);
    this.#hasMarked = this.isActive;
    if (!this.#hasMarked) this.#since.clear();
    return sessionIds;
  }
}

const NONE: ReadonlySet<SessionId> = new Set();

import { createHash, randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { decodeStoreMessage, encodeStoreMessage } from "../../../generated/log/codec.ts";
import type { QueryNote } from "../../../generated/log/messages.ts";
import type { ClientMessage, Member, MemberId } from "../../../generated/protocol/messages.ts";
import { QueryEvidence, type QueryVerdict, REFUSED_MINUTES } from "../../protocol/member/query-evidence.ts";
import { PostponedQuery, type QuerySupervisor } from "../../protocol/replicated/call-watcher.ts";
import { HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import { thrownIn } from "../../protocol/replicated/state-machine-event.ts";
import type { PreparedWrite, QueryNoteStore } from "../../storage/engine/query-notes.ts";
import { WireError } from "../../wire/index.ts";
import { watchdogThread } from "./watchdog-thread.ts";

export interface NotingMember {
  /** The number by which the thread knows the member. */
  readonly number: number;
  readonly memberId: MemberId;
  readonly store: QueryNoteStore;
  readonly isCluster: boolean;
  members(): readonly Member[];
}

/**
 * Reads and writes the notes about queries, and carries out the verdicts of `QueryEvidence`. Queries run even if the store
 * fails, which its engine reports.
 */
export class QueryWatchdog implements QuerySupervisor {
  readonly evidence: QueryEvidence;
  /** The handlers that this member's last process or another member is stuck in, outside of entries and queries. */
  stuckHandlers: readonly string[] = [];
  isInQuery = false;
  readonly #member: NotingMember;
  readonly #thread = watchdogThread();
  /** The thread gets notes with these bytes, and replaces them by the digest of a query. */
  readonly #placeholder = randomBytes(DIGEST_BYTES);
  /** The handlers that have run outside of entries and queries. The thread has a note for each. */
  readonly #expected = new Set<string>();
  /** The note of the last process must be read before it is overwritten. */
  #state: "unread" | "open" | "closed" = "unread";
  #inheritedHandler: string | undefined;
  #reading: Promise<void> | undefined;
  #readAt = Number.NEGATIVE_INFINITY;
  #hasArrivals = false;
  #hasNote = false;
  #timer: NodeJS.Timeout | undefined;
  #judged: { readonly digest: Uint8Array; readonly verdict: QueryVerdict } | undefined;

  constructor(member: NotingMember) {
    this.#member = member;
    this.evidence = new QueryEvidence(member.memberId);
  }

  /** `expectsResends`: whether this member now leads a service that has had a leader before. */
  roleChanged(expectsResends: boolean): void {
    if (this.#state === "closed") return;
    if (expectsResends) this.evidence.tookOver(performance.now());
    this.#timer ??= setInterval(() => this.#refresh(), REFRESH_MS).unref();
    this.#refresh();
  }

  received(message: ClientMessage): void {
    for (const item of message.type === "Batch" ? message.items : [message])
      if (item.type === "Query" || item.type === "Watch") this.arrived(item.payload);
  }

  arrived(query: Uint8Array): void {
    if (this.evidence.arrived(digestOf(query), performance.now())) this.#hasArrivals = true;
  }

  /** Lets the queries of a barrier also wait until the notes are current. */
  beside(barrier: Promise<unknown>): Promise<unknown> {
    if (this.evidence.isActive) this.evidence.barrierBegan();
    if (this.#member.isCluster && performance.now() >= this.#readAt + CURRENT_MS) this.#refresh();
    if (this.#reading === undefined && !this.#hasArrivals) return barrier;
    return Promise.all([barrier, this.#noteArrivals()]);
  }

  begin(query: Uint8Array, name: string): void {
    const verdict = this.evidence.isActive ? this.#judge(query, name) : "run";
    this.isInQuery = true;
    // The thread must not replace the note of a trial by a weaker one.
    if (verdict === "run") this.#thread.query.begin(this.#member.number, query);
  }

  end(isComplete: boolean): void {
    this.isInQuery = false;
    if (this.#thread.query.end()) void this.#post();
    if (this.#judged === undefined) return;
    const { digest, verdict } = this.#judged;
    this.#judged = undefined;
    if (isComplete) this.evidence.ended(digest, verdict);
    if (verdict === "trial") this.#thread.writeNow(this.#member.number, this.#prepare({}));
  }

  /** Precedes a call outside of entries and queries, so that the thread can note it. */
  expect(handler: string): void {
    if (this.#expected.has(handler)) return;
    this.#expected.add(handler);
    if (this.#state === "open") this.#sendTemplates();
  }

  /** The call has ended after all. The note about a query stays until `end`. */
  withdrawStuck(): void {
    if (!this.isInQuery) void this.#post();
  }

  /** Replaces this member's note. Without `fields`, this withdraws what the note says about a running call. */
  async #post(fields: Partial<QueryNote> = {}): Promise<void> {
    if (this.#state !== "open") return;
    this.#hasNote = true;
    await this.#thread.write(this.#member.number, this.#prepare(fields));
  }

  /** Deletes the note, so that the next process, which may have a fix, runs every query. */
  async close(): Promise<void> {
    this.#state = "closed";
    clearInterval(this.#timer);
    if (this.#hasNote) await this.#thread.write(this.#member.number, this.#member.store.prepare(undefined));
  }

  #judge(query: Uint8Array, name: string): QueryVerdict {
    const digest = digestOf(query);
    const verdict = this.evidence.verdictOn(digest, performance.now());
    if (verdict === "postpone") throw new PostponedQuery();
    if (verdict === "refuse") throw thrownIn(name, new HandlerFault(`queries.${name} ${REFUSAL}`));
    if (verdict === "trial") {
      if (this.#state === "closed") return "run";
      if (!this.#thread.writeNow(this.#member.number, this.#prepare({ stuck: digest }))) this.evidence.pauseTrials();
    }
    this.#judged = { digest, verdict };
    return verdict;
  }

  async #noteArrivals(): Promise<void> {
    await this.#reading;
    if (!this.#hasArrivals) return;
    this.#hasArrivals = false;
    await this.#post();
  }

  #refresh(): void {
    this.#readAt = performance.now();
    this.#reading ??= this.#member.store
      .read()
      .catch(() => undefined)
      .then((stored) => {
        this.#reading = undefined;
        if (stored !== undefined && this.#state !== "closed") this.#learn(stored);
      });
  }

  #learn(stored: ReadonlyMap<MemberId, Uint8Array>): void {
    const { memberId, isCluster } = this.#member;
    const notes = readQueryNotes(stored, isCluster ? this.#member.members() : []);
    // Only the first reading shows the note of this member's last process. Later ones show what this process has
    // written.
    if (this.#state === "unread") this.#inheritedHandler = notes.get(memberId)?.stuckHandler;
    this.#state = "open";
    this.evidence.learn(notes, performance.now());
    const handlers = [...notes].map(([author, note]) => (author === memberId ? undefined : note.stuckHandler));
    this.stuckHandlers = [this.#inheritedHandler, ...handlers].filter((handler) => handler !== undefined);
    this.#sendTemplates();
    // This also repeats a write that has failed.
    const own = stored.get(memberId);
    this.#hasNote ||= own !== undefined;
    if (!isDeepStrictEqual(own && new Uint8Array(own), this.#encode({}))) void this.#post();
  }

  #sendTemplates(): void {
    const placeholder = this.#placeholder;
    const templates = {
      placeholder,
      slow: this.#prepare({ slow: placeholder }),
      stuck: this.#prepare({ stuck: placeholder }),
      stuckHandlers: new Map(Array.from(this.#expected, (path) => [path, this.#prepare({ stuckHandler: path })])),
    };
    this.#thread.post({ type: "templates", member: this.#member.number, templates });
  }

  #prepare(fields: Partial<QueryNote>): PreparedWrite {
    return this.#member.store.prepare(this.#encode(fields));
  }

  /** An empty note is not stored. */
  #encode(fields: Partial<QueryNote>): Uint8Array | undefined {
    const note = this.evidence.note(performance.now());
    if (note.waiting.length + note.refused.length + Object.keys(fields).length === 0) return undefined;
    // The copy has memory of its own, so the thread is sent nothing else.
    return new Uint8Array(encodeStoreMessage({ ...note, ...fields }, 4));
  }
}

/** Leaves out the notes of former members, which nobody withdraws, and those that a loss of power has cut short. */
function readQueryNotes(
  stored: ReadonlyMap<MemberId, Uint8Array>,
  members: readonly Member[],
): Map<MemberId, QueryNote> {
  const notes = new Map<MemberId, QueryNote>();
  for (const [author, bytes] of stored) {
    if (members.length > 0 && !members.some(({ memberId }) => memberId === author)) continue;
    try {
      const { message } = decodeStoreMessage(bytes);
      if (message.type === "QueryNote") notes.set(author, message);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
    }
  }
  return notes;
}

function digestOf(query: Uint8Array): Uint8Array {
  return createHash("sha256").update(query).digest().subarray(0, DIGEST_BYTES);
}

const DIGEST_BYTES = 16;
const REFRESH_MS = 1_000;
/** A query sees the notes that are older than this, because a caller may try the next member right after a crash. */
const CURRENT_MS = 100;
const REFUSAL = `did not end with these arguments, and has stopped a server. They are refused for ${REFUSED_MINUTES} minutes, or until that server is restarted cleanly`;

import type { QueryNote } from "../../../generated/log/messages.ts";
import type { MemberId } from "../../../generated/protocol/messages.ts";

/** `trial`: the query runs, but is first noted as stuck, so that it is to blame if the process ends meanwhile. */
export type QueryVerdict = "run" | "trial" | "postpone" | "refuse";

/**
 * Decides which queries may run, from the notes that members have left about them. Clients resend an unanswered query, so one
 * that stops its process would otherwise stop every member in turn.
 *
 * - A query that a note calls `stuck` is refused. Its member may still finish it and withdraw the note, so at first the query
 *   is only postponed.
 * - A query that was `slow` or `waiting` may just have been in flight at a kill. It gets a trial. Below
 *   the limit of processor time, `slow` is all that a first run leaves.
 * - A query that crashes its process at once leaves no note. So a new leader notes the queries that are `waiting` for it.
 *
 * So the sooner a query stops its process, the more stops it takes to blame it:
 *
 * | When the process stopped, the query                                        | It is refused after |
 * | -------------------------------------------------------------------------- | ------------------- |
 * | had used its limit of processor time, or a quarter of the heap             | one stop            |
 * | had run for 0.2 s                                                          | two stops           |
 * | had only just begun, and reaches each new leader within `RESENDS_MS`       | three stops         |
 *
 * The last case holds among at most `WAITING_MAX` new queries at a time.
 */
export class QueryEvidence {
  /** Whether queries need a verdict. Usually they do not, which saves their digests. */
  isActive = false;
  readonly #memberId: MemberId;
  /** The note of this member's last process is read once, because this process overwrites it. */
  #inherited: ReadonlyMap<string, Finding> | undefined;
  #others = new Map<string, Finding>();
  readonly #waiting = new Set<string>();
  /** The queries that have ended since this member took over, or after a trial. */
  readonly #ended = new Set<string>();
  #resendsUntil = Number.NEGATIVE_INFINITY;
  #trialsLeft = TRIALS_PER_BARRIER_MAX;

  constructor(memberId: MemberId) {
    this.#memberId = memberId;
  }

  tookOver(now: number): void {
    this.#resendsUntil = now + RESENDS_MS;
    this.#ended.clear();
    this.isActive = true;
  }

  learn(notes: ReadonlyMap<MemberId, QueryNote>, now: number): void {
    const own = notes.get(this.#memberId);
    this.#inherited ??= findingsIn(own === undefined ? [] : [own], now);
    const others = findingsIn(
      [...notes.values()].filter((note) => note !== own),
      now,
    );
    for (const [key, { kind }] of others) {
      const known = this.#others.get(key);
      if (known?.kind === kind) others.set(key, known);
      else this.#ended.delete(key);
    }
    this.#others = others;
    const isNewLeader = now < this.#resendsUntil;
    if (!isNewLeader) {
      this.#waiting.clear();
      for (const key of this.#ended) if (!others.has(key) && !this.#inherited.has(key)) this.#ended.delete(key);
    }
    const findings = [...this.#inherited.values(), ...others.values()];
    this.isActive = isNewLeader || findings.some((finding) => this.#kindOf(finding, now) !== undefined);
  }

  /** This member's note while no query runs. */
  note(now: number): QueryNote {
    const inherited = [...(this.#inherited ?? [])];
    const refused = inherited.filter(([, finding]) => isGuilty(this.#kindOf(finding, now)));
    // A restarted member can be back before the next leader is elected, which must still find these.
    const suspects = inherited
      .filter(([key, { kind, seenAt }]) => !isGuilty(kind) && !this.#ended.has(key) && now < seenAt + SUSPECTED_MS)
      .map(([key]) => key)
      .slice(0, WAITING_MAX);
    return {
      type: "QueryNote",
      waiting: [...new Set([...this.#waiting, ...suspects])].map(digestOf),
      refused: refused.map(([key]) => digestOf(key)),
    };
  }

  /** Returns whether the note has changed. It must then be stored before the query runs. */
  arrived(digest: Uint8Array, now: number): boolean {
    const key = keyOf(digest);
    const isNew = now < this.#resendsUntil && !this.#ended.has(key) && !this.#waiting.has(key);
    if (!isNew || this.#waiting.size >= WAITING_MAX) return false;
    this.#waiting.add(key);
    return true;
  }

  /** The store is slow, so further trials wait for the next barrier. */
  pauseTrials(): void {
    this.#trialsLeft = 0;
  }

  barrierBegan(): void {
    this.#trialsLeft = TRIALS_PER_BARRIER_MAX;
  }

  verdictOn(digest: Uint8Array, now: number): QueryVerdict {
    const key = keyOf(digest);
    const finding = this.#others.get(key);
    const own = this.#kindOf(this.#inherited?.get(key), now);
    const other = this.#kindOf(finding, now);
    const ageMs = now - (finding?.seenAt ?? now);
    if (isGuilty(own) || other === "refused") return "refuse";
    if (other === "stuck") return ageMs < STUCK_PATIENCE_MS ? "postpone" : "refuse";
    // A slow query is usually harmless. But if it has just cost a leader its role, it may be about to count as stuck.
    if (other === "slow" && ageMs < SLOW_PATIENCE_MS) return now < this.#resendsUntil ? "postpone" : "run";
    if ((own ?? other) === undefined || this.#ended.has(key)) return "run";
    this.#trialsLeft -= 1;
    return this.#trialsLeft < 0 ? "postpone" : "trial";
  }

  ended(digest: Uint8Array, verdict: QueryVerdict): void {
    const key = keyOf(digest);
    if (this.#waiting.delete(key) || verdict === "trial") this.#ended.add(key);
  }

  /** Returns `undefined` for a finding that no longer counts. */
  #kindOf(finding: Finding | undefined, now: number): Kind | undefined {
    if (finding === undefined || now >= finding.seenAt + REFUSED_MINUTES * 60_000) return undefined;
    return finding.kind === "waiting" && now >= this.#resendsUntil ? undefined : finding.kind;
  }
}

/** The fields of a note, from the weakest evidence to the strongest. */
const KINDS = ["waiting", "slow", "stuck", "refused"] as const;
type Kind = (typeof KINDS)[number];

interface Finding {
  readonly kind: Kind;
  readonly seenAt: number;
}

function findingsIn(notes: readonly QueryNote[], seenAt: number): Map<string, Finding> {
  const findings = new Map<string, Finding>();
  for (const kind of KINDS) {
    for (const digest of notes.flatMap((note) => note[kind] ?? [])) findings.set(keyOf(digest), { kind, seenAt });
  }
  return findings;
}

function isGuilty(kind: Kind | undefined): boolean {
  return kind === "stuck" || kind === "refused";
}

function keyOf(digest: Uint8Array): string {
  return Buffer.from(digest).toString("hex");
}

function digestOf(key: string): Uint8Array {
  return Buffer.from(key, "hex");
}

export const REFUSED_MINUTES = 10;
/** Clients with unanswered calls try to reconnect several times within this time. */
const RESENDS_MS = 10_000;
/** Longer than an election and the resends after it. */
const SUSPECTED_MS = 60_000;
/** Longer than the watchdog takes to name a call. */
const SLOW_PATIENCE_MS = 6_000;
const STUCK_PATIENCE_MS = 3_000;
/** Bounds the size of a note, and the number of trials after it. */
const WAITING_MAX = 256;
/** A trial blocks the event loop for two writes, and a leader must still send its heartbeats. */
const TRIALS_PER_BARRIER_MAX = 16;

/** The messages of a client about its session. */
export type SessionWord =
  /** The client has the session, new or again. */
  | "lives"
  /** The client disconnects for a while or for good. */
  | "leaves"
  /** The client was paused, and may find that its session has ended. */
  | "returns"
  /** The client is closing the session, which may be over from now on. */
  | "closes"
  /** The client has closed the session. */
  | "closed"
  /** The server has ended the session for lack of contact. */
  | "expired"
  /** The server has ended the session because of a request. */
  | "refused";

interface Page {
  readonly timeoutMs: number;
  state: "here" | "returning" | "away" | "over";
  sinceMs: number;
  /** Whether the client was paused and has not had contact with the server since. */
  isDoubtful: boolean;
  /** The client's messages, to investigate a problem. */
  words: readonly string[];
}

/**
 * Records which sessions should exist according to clients, and finds errors in the server's list. Every lease restarts
 * with the server, so no session is overdue earlier than that.
 */
export class SessionBook {
  readonly #pages = new Map<string, Page>();
  readonly #strangersSinceMs = new Map<string, number>();
  readonly #longestTimeoutMs: number;
  #servedSinceMs = 0;

  /** `longestTimeoutMs` is the longest timeout of any session, also for those whose client did not report one. */
  constructor(longestTimeoutMs: number) {
    this.#longestTimeoutMs = longestTimeoutMs;
  }

  /** The number of sessions with a connected client. */
  get here(): number {
    return [...this.#pages.values()].filter(({ state }) => state === "here" || state === "returning").length;
  }

  /** Records that a server has started to serve. */
  served(nowMs: number): void {
    this.#servedSinceMs = nowMs;
  }

  /** Records a client's message. Returns a description of the error if it contradicts the record. */
  said(sessionId: string, word: SessionWord, timeoutMs: number, nowMs: number): string | undefined {
    const page = this.#pages.get(sessionId) ?? {
      timeoutMs,
      state: "over",
      sinceMs: nowMs,
      isDoubtful: false,
      words: [],
    };
    const { state, sinceMs, isDoubtful } = page;
    if (word === "leaves" && state === "away") return undefined;
    this.#pages.set(sessionId, page);
    page.state =
      word === "lives" ? "here" : word === "returns" ? "returning" : word === "leaves" ? "away" : ("over" as const);
    page.sinceMs = nowMs;
    page.words = [...page.words.slice(1 - WORDS_MAX), `${word} at ${(nowMs / 1_000).toFixed(1)} s`];
    page.isDoubtful = word === "returns" || (isDoubtful && word !== "lives");
    if (word !== "expired" || isDoubtful) return undefined;
    if (state === "here") return `session ${sessionId} has expired although its client was connected${wordsOf(page)}`;
    // Only half of the timeout counts, because the last contact may be a keep-alive from before the client left.
    if (state === "away" && nowMs - sinceMs < timeoutMs / 2) {
      const afterMs = Math.round(nowMs - sinceMs);
      return `session ${sessionId} has expired ${afterMs} ms after its client left; its timeout is ${timeoutMs} ms${wordsOf(page)}`;
    }
    return undefined;
  }

  /** Checks the server's current sessions. Returns the errors. */
  held(sessionIds: readonly string[], nowMs: number): readonly string[] {
    const problems: string[] = [];
    const held = new Set(sessionIds);
    for (const [sessionId, page] of this.#pages) {
      const { state, sinceMs } = page;
      if (state === "here" && !held.has(sessionId) && nowMs - sinceMs > SETTLE_MS) {
        problems.push(`session ${sessionId} is missing in the server, but its client still uses it${wordsOf(page)}`);
      }
      if (state === "over" && !held.has(sessionId)) this.#pages.delete(sessionId);
      // The client never asks for this session again, so only the server knows its state.
      if (state === "away" && !held.has(sessionId) && nowMs - sinceMs > 2 * this.#longestTimeoutMs) {
        this.#pages.delete(sessionId);
      }
    }
    for (const sessionId of this.#strangersSinceMs.keys()) {
      if (!held.has(sessionId)) this.#strangersSinceMs.delete(sessionId);
    }
    for (const sessionId of held) {
      const overdueMs = this.#overdueMs(sessionId, nowMs);
      if (overdueMs > 0) {
        problems.push(
          `session ${sessionId} is in the server ${Math.round(overdueMs)} ms longer than it may be${wordsOf(this.#pages.get(sessionId))}`,
        );
      }
    }
    return problems;
  }

  /** The time since which a session should be gone; 0 or less if it may still exist. */
  #overdueMs(sessionId: string, nowMs: number): number {
    const page = this.#pages.get(sessionId);
    if (page?.state === "here" || page?.state === "returning") return 0;
    if (page === undefined && !this.#strangersSinceMs.has(sessionId)) this.#strangersSinceMs.set(sessionId, nowMs);
    const sinceMs = page?.sinceMs ?? this.#strangersSinceMs.get(sessionId) ?? nowMs;
    // If the server restarts while a client closes its session, the client cannot know whether the server received the
    // message.
    const isHeard = page?.state === "over" && sinceMs > this.#servedSinceMs + SETTLE_MS;
    const leaseMs = isHeard ? 0 : (page?.timeoutMs ?? this.#longestTimeoutMs);
    return nowMs - Math.max(sinceMs, this.#servedSinceMs) - leaseMs - SETTLE_MS;
  }
}

function wordsOf(page: Page | undefined): string {
  return page === undefined ? "; no client has reported it" : `; ${page.words.join(", ")}`;
}

const WORDS_MAX = 8;
/** The tolerance for late messages of clients, and for a server on a busy machine. */
const SETTLE_MS = 10_000;

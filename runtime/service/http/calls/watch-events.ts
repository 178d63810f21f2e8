import type { Staleness } from "../../../protocol/client/client-events.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { type Incoming, offHeap, type Reply } from "../exchange.ts";
import { limits } from "../limits.ts";
import type { Problem } from "../problem.ts";
import type { RequestLifetime } from "../requests/request-lifetime.ts";

/** One watch of a caller. */
export interface Watch {
  /** Starts the watch. The stream of answers ends, or throws, when `lifetime` ends. */
  open(onStale: (staleness: Staleness) => void): AsyncIterable<Uint8Array>;
  readonly lifetime: RequestLifetime;
  readonly firstTimeoutMs: number;
  /** The reason why no answer comes. */
  unanswered(cause: Staleness["cause"]): Problem;
  jsonOf(answer: Uint8Array): string;
  problemOf(error: unknown): Problem;
  /** The reason why `lifetime` has ended without a refusal. */
  ended(): Problem;
}

/**
 * Replies with server-sent events, one for each answer. It waits for the first answer, so that a query that cannot be answered
 * gets a status. A later failure is the event `problem`, with which the stream ends.
 */
export async function replyWithEvents(watch: Watch): Promise<Reply> {
  const { lifetime } = watch;
  try {
    const answers = new Answers(watch);
    const first = await answers.within(watch.firstTimeoutMs);
    if (first === undefined || first.done) throw answers.whyNone();
    return { status: 200, headers: HEADERS, body: events(watch, answers, answerEvent(watch, first.value, RETRY)) };
  } catch (error) {
    const failure = lifetime.isOver ? ((await lifetime.refusal) ?? watch.ended()) : error;
    lifetime.end();
    throw failure;
  }
}

/**
 * A browser's `EventSource` gives up for good at any status but 200, and hides the body. So it gets a temporary failure
 * as a stream with the event `problem`, after which it connects again. All other callers get the status.
 */
export function replyToFailure({ reply, json }: Problem, incoming: Incoming): Reply {
  if (!PASSING_STATUSES.includes(reply.status) || !isEventSource(incoming)) return reply;
  const retryMs = Math.max(RECONNECT_MS, 1_000 * Number(reply.headers["retry-after"] ?? 0));
  return { status: 200, headers: { ...reply.headers, ...HEADERS }, body: `retry: ${retryMs}\n${problemEvent(json)}` };
}

/** Only browsers send `Sec-Fetch-Dest`, and a page's own `fetch` does not send this `Cache-Control` by default. */
export function isEventSource({ method, headers }: Incoming): boolean {
  const asksForEvents = method === "GET" && headers.accept === HEADERS["content-type"];
  return asksForEvents && headers["sec-fetch-dest"] === "empty" && headers["cache-control"] === "no-cache";
}

async function* events(watch: Watch, answers: Answers, first: string | Buffer): AsyncGenerator<string | Buffer> {
  const { lifetime } = watch;
  try {
    yield first;
    // Cleared, because the generator would otherwise keep the first answer for as long as the watch lasts.
    first = "";
    for (;;) {
      const answer = await answers.within(limits.httpHeartbeatMs);
      if (lifetime.refusal !== undefined) throw await lifetime.refusal;
      if (lifetime.isOver || answer?.done) return;
      yield answer === undefined ? ":\n\n" : answerEvent(watch, answer.value);
    }
  } catch (error) {
    const problem = lifetime.isOver ? await lifetime.refusal : watch.problemOf(error);
    if (problem !== undefined) yield problemEvent(problem.json);
  } finally {
    lifetime.end();
  }
}

function answerEvent(watch: Watch, answer: Uint8Array, fields = ""): string | Buffer {
  return offHeap(`${fields}data: ${watch.jsonOf(answer)}\n\n`);
}

function problemEvent(json: string): string {
  return `event: problem\ndata: ${json}\n\n`;
}

/**
 * The answers of a watch. A watch that has had an answer is ended when it stays stale for longer than a change of leader takes,
 * because heartbeats would keep its caller, and every proxy, at an old value.
 */
class Answers {
  readonly #watch: Watch;
  readonly #iterator: AsyncIterator<Uint8Array>;
  #next: Promise<IteratorResult<Uint8Array>> | undefined;
  #isSettled = false;
  #wake = (): void => {};
  #hasAnswered = false;
  #cause: Staleness["cause"] = "disconnected";
  #staleTimer: NodeJS.Timeout | undefined;

  constructor(watch: Watch) {
    this.#watch = watch;
    this.#iterator = watch.open((staleness) => this.#stale(staleness))[Symbol.asyncIterator]();
  }

  /** Waits with a time limit. A race with the same promise at each heartbeat would keep memory until it settles. */
  async within(timeoutMs: number): Promise<IteratorResult<Uint8Array> | undefined> {
    const next = this.#next ?? this.#ask();
    if (!this.#isSettled) await withTimeout(new Promise<void>((resolve) => (this.#wake = resolve)), timeoutMs);
    if (!this.#isSettled) return undefined;
    this.#next = undefined;
    return next;
  }

  whyNone(): Problem {
    return this.#watch.unanswered(this.#cause);
  }

  #ask(): Promise<IteratorResult<Uint8Array>> {
    const settled = (): void => {
      clearTimeout(this.#staleTimer);
      this.#staleTimer = undefined;
      this.#hasAnswered = true;
      this.#isSettled = true;
      this.#wake();
    };
    this.#isSettled = false;
    this.#next = this.#iterator.next();
    this.#next.then(settled, settled);
    return this.#next;
  }

  #stale({ cause }: Staleness): void {
    this.#cause = cause;
    if (!this.#hasAnswered) return;
    this.#staleTimer ??= setTimeout(() => this.#watch.lifetime.end(this.whyNone()), limits.httpLeaderWaitMs);
  }
}

/** The last header keeps nginx from collecting events. */
const HEADERS = { "content-type": "text/event-stream", "x-accel-buffering": "no" } as const;
/** `EventSource` connects again after this time. */
const RECONNECT_MS = 1_000;
const RETRY = `retry: ${RECONNECT_MS}\n`;
/** Temporary failures: a limit, a missing leader, or a handler that throws in the current state. */
const PASSING_STATUSES: readonly number[] = [409, 429, 500, 503, 504];

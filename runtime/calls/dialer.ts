import { Backoff } from "../protocol/client/backoff.ts";
import { limits as sessionLimits } from "../protocol/client/limits.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { deferred } from "../shared/shell/deferred.ts";
import { nextTurn } from "../shared/shell/next-turn.ts";
import { withTimeout } from "../shared/shell/with-timeout.ts";
import type { Failure } from "./core/call.ts";
import type { TypedMessage } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import type { ReceiptQuestion } from "./core/version-choice.ts";
import type { Link, LinkEvents, OpenLink } from "./link.ts";

export interface DialerSettings {
  readonly reconnects: boolean;
  readonly closeTimeoutMs: number;
}

export interface DialerEvents extends Pick<LinkEvents, "received" | "writable"> {
  /** At most once for a link, and not after `release`. */
  lost(failure: Failure): void;
  /** Whether the program's hook for the present link is over. A link on which it fails is not healthy. */
  isSetUp(): boolean;
  report(error: PeerError): void;
}

/** The messages of `send` whose arrival no answer has shown. */
export interface Unconfirmed {
  readonly count: number;
  readonly question: ReceiptQuestion | undefined;
}

interface Attempt {
  readonly link: Link;
  readonly startedAt: number;
  /** Whether the core may use the link. */
  isUsable: boolean;
  hasEnded: boolean;
  /** Why the link has failed, which may show only while it closes. */
  cause: unknown;
  /** Gets the messages that arrive while the link closes, and `undefined` when no more can. */
  watcher?: (message: TypedMessage | undefined) => void;
}

/** Opens and closes the links of a client, one after the other, and tells the program of messages that are in doubt. */
export class Dialer {
  readonly #openLink: OpenLink;
  readonly #settings: DialerSettings;
  readonly #events: DialerEvents;
  readonly #closed = deferred();
  readonly #outcome = deferred();
  readonly #backoff = new Backoff({
    minMs: sessionLimits.backoffMinMs,
    maxMs: sessionLimits.backoffMaxMs,
    repeats: 1,
    random: Math.random,
  });
  #attempt: Attempt | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** Resolves when all released links have closed. */
  #released: Promise<unknown> = Promise.resolve();
  /** The newest possible loss of messages of `send`. */
  #doubt: PeerError | undefined;

  constructor(openLink: OpenLink, settings: DialerSettings, events: DialerEvents) {
    this.#openLink = openLink;
    this.#settings = settings;
    this.#events = events;
    this.#dial();
  }

  /** Resolves when the last link has closed. */
  get closed(): Promise<void> {
    return this.#closed.promise;
  }

  /** Like `closed`, but rejects if a message of `send` may not have been handled. */
  get outcome(): Promise<void> {
    return this.#outcome.promise;
  }

  canWrite(): boolean {
    const attempt = this.#attempt;
    if (!attempt?.isUsable) return false;
    // A frame that was written to a failing attempt could not wait for the next one.
    return (!this.#settings.reconnects || attempt.link.isEstablished()) && attempt.link.canWrite();
  }

  write(frame: Uint8Array): void {
    this.#attempt?.link.write(frame);
  }

  wasEstablished(): boolean {
    return this.#attempt?.link.isEstablished() === true;
  }

  /** Returns false if the link cannot pause. */
  setReading(isReading: boolean): boolean {
    const setReading = this.#attempt?.link.setReading;
    return setReading !== undefined && setReading(isReading) !== false;
  }

  /** Tells the program, now and at the close, that messages of `send` may be lost. Their promises have resolved long ago. */
  doubt(error: PeerError): void {
    this.#doubt = error;
    this.#events.report(error);
  }

  /** Closes the present link. Unless it `isLast`, another one follows after the backoff. */
  release(failure: Failure, unconfirmed: Unconfirmed, isLast: boolean): void {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    clearTimeout(this.#timer);
    if (attempt !== undefined) {
      attempt.isUsable = false;
      const closed = this.#close(attempt, failure, unconfirmed);
      this.#released = this.#released.then(() => closed);
      // A link that has lasted this long was healthy, even if the server has sent nothing over it.
      if (performance.now() - attempt.startedAt > sessionLimits.backoffMaxMs) this.#backoff.reset();
    }
    if (isLast) void this.#released.then(() => this.#finish());
    else this.#dialLater(failure.reason);
  }

  #dial(): void {
    const lose = (cause: unknown, reason: string) => {
      attempt.hasEnded = true;
      attempt.cause ??= cause;
      attempt.watcher?.(undefined);
      if (!attempt.isUsable) return;
      attempt.isUsable = false;
      this.#events.lost({ code: "ERR_DISCONNECTED", reason, cause });
    };
    const lost = (cause?: unknown) =>
      lose(cause, cause === undefined ? "the connection has ended" : textOfThrown(cause));
    const link = this.#openLink({
      received: (decoded, frameBytes) => {
        attempt.watcher?.(decoded.message);
        if (!attempt.isUsable) return;
        if (this.#events.isSetUp()) this.#backoff.reset();
        this.#events.received(decoded, frameBytes);
      },
      badFrame: (cause) => {
        attempt.watcher?.(undefined);
        if (!attempt.isUsable) return;
        const error = new PeerError("ERR_PEER_FRAME", "the server sent a bad frame", { cause });
        attempt.isUsable = false;
        this.#events.lost({ code: "ERR_DISCONNECTED", reason: error.message, cause });
        this.#events.report(error);
      },
      writable: () => this.#events.writable(),
      ended: lost,
      lost,
    });
    const attempt: Attempt = { link, startedAt: performance.now(), isUsable: true, hasEnded: false, cause: undefined };
    this.#attempt = attempt;
    if (!this.#settings.reconnects) return;
    // A proxy can accept a connection and never answer. Nothing has been sent, so the calls can wait for another one.
    const { flowConnectTimeoutMs } = limits;
    this.#timer = setTimeout(() => {
      if (!link.isEstablished()) lose(undefined, `no connection within ${flowConnectTimeoutMs} ms`);
    }, flowConnectTimeoutMs);
  }

  /** The report tells the program that the server has forgotten what it knew about the connection, such as a subscription. */
  #dialLater(reason: string): void {
    const delayMs = this.#backoff.next();
    this.#timer = setTimeout(() => {
      try {
        this.#dial();
      } catch (error) {
        this.#dialLater(textOfThrown(error));
      }
      this.#events.writable();
    }, delayMs);
    this.#events.report(new PeerError("ERR_PEER_LOST", `${reason}; connecting again in ${delayMs} ms`));
  }

  async #close(attempt: Attempt, failure: Failure, { count, question }: Unconfirmed): Promise<void> {
    const { closeTimeoutMs } = this.#settings;
    const awaitsEvidence = failure.code === "ERR_CLOSED" && count > 0;
    const hasEvidence = question !== undefined || attempt.link.confirm !== undefined;
    const confirm = () =>
      question ? confirmByAnswer(attempt, question, closeTimeoutMs) : confirmByEnd(attempt, closeTimeoutMs);
    const hasArrived = awaitsEvidence && (await confirm());
    // The program's time is over, or the link has failed.
    const hasGivenUp = awaitsEvidence && hasEvidence && !hasArrived;
    if (hasGivenUp) attempt.link.abort?.();
    const closed = attempt.link.close();
    if (!hasGivenUp) await closed;
    if (count === 0 || hasArrived) return;
    const lack = hasEvidence ? "the server has not confirmed the close" : "this connection gives no evidence";
    const cause = attempt.cause ?? (awaitsEvidence ? lack : failure.reason);
    const problem = `the last ${count} of the messages of send() may not have been handled`;
    const error = new PeerError("ERR_PEER_LOST", problem, { cause });
    if (awaitsEvidence) this.#doubt = error;
    else this.doubt(error);
  }

  #finish(): void {
    this.#closed.resolve();
    if (this.#doubt === undefined) this.#outcome.resolve();
    else this.#outcome.reject(this.#doubt);
  }
}

async function confirmByAnswer(attempt: Attempt, question: ReceiptQuestion, withinMs: number): Promise<boolean> {
  if (attempt.hasEnded) return false;
  const verdict = new Promise<boolean>((resolve) => {
    attempt.watcher = (message) => {
      const found = message !== undefined && question.verdictOn(message);
      if (found !== undefined) resolve(found);
    };
  });
  attempt.link.setReading?.(true);
  attempt.link.write(question.frame);
  return (await withTimeout(verdict, withinMs)) === true;
}

async function confirmByEnd(attempt: Attempt, withinMs: number): Promise<boolean> {
  // An end that the server has sent earlier proves nothing, so it is read first. One turn may come before the sockets' own.
  await nextTurn();
  await nextTurn();
  return !attempt.hasEnded && (await attempt.link.confirm?.(withinMs)) === true;
}

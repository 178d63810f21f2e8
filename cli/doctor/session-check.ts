import { randomBytes } from "node:crypto";
import { decodeServerMessage, encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type {
  ServerMessage,
  SessionClosed,
  SessionCreated,
  SessionRejected,
} from "../../generated/protocol/messages.ts";
import { newestVersion } from "../../generated/protocol/versions.ts";
import type { ClientEffect, ClientEvent } from "../../runtime/protocol/client/client-events.ts";
import { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import { limits as clientSessionLimits } from "../../runtime/protocol/client/limits.ts";
import { limits as sharedLimits } from "../../runtime/protocol/shared/limits.ts";
import { Alarm } from "../../runtime/shared/shell/alarm.ts";
import { WireError } from "../../runtime/wire/index.ts";
import type { ServerLink } from "./handshake.ts";

/** The outcome of the request for a session. */
export type SessionAnswer =
  | {
      readonly type: "created";
      readonly version: ProtocolVersion;
      readonly message: SessionCreated;
      /** When the request was sent and answered, by this machine's clock, in milliseconds since the Unix epoch. */
      readonly askedAt: number;
      readonly answeredAt: number;
    }
  | { readonly type: "rejected"; readonly version: ProtocolVersion; readonly message: SessionRejected }
  | { readonly type: "closed"; readonly message: SessionClosed }
  /** The frame holds no message that this package knows. */
  | { readonly type: "unreadable"; readonly frame: Uint8Array; readonly error: WireError }
  | { readonly type: "lost"; readonly reason: string }
  | { readonly type: "none" };

/** Options of `SessionCheck`. */
export interface SessionCheckOptions {
  readonly address: string;
  readonly timeoutMs: number;
  /** Reads the wall clock. */
  readonly unixMs: () => number;
}

/**
 * Opens one session over one connection and closes it again. It uses a `ClientSession` that connects to no other member
 * and repeats nothing.
 */
export class SessionCheck {
  readonly #link: ServerLink;
  readonly #options: SessionCheckOptions;
  readonly #session: ClientSession;
  readonly #alarm: Alarm;
  #answer: SessionAnswer | undefined;
  #wasClosed = false;
  #askedAt = 0;
  #changed = (): void => {};

  constructor(link: ServerLink, options: SessionCheckOptions) {
    this.#link = link;
    this.#options = options;
    this.#session = new ClientSession({
      members: [{ memberId: options.address, address: options.address }],
      capabilities: { client: "hawser-doctor" },
      protocolVersionMax: newestVersion,
      sessionTimeoutMs: leftoverTimeoutMs,
      keepAliveIntervalMs: undefined,
      connectionTimeoutMs: options.timeoutMs,
      resendAfterMs: sharedLimits.resendAfterMs,
      epochOffsetMs: performance.timeOrigin,
      random: Math.random,
      // The nonce is never 0, because deployed decoders refuse 0.
      newNonce: () => randomBytes(8).readBigInt64BE() || 1n,
      // This session must not use other members, because each of them is visited separately, with all steps.
      isAddress: () => false,
    });
    this.#alarm = new Alarm(() => this.#deadline());
  }

  /**
   * Asks for a session. After `signal` is aborted this still waits for the answer for a while, because a session that
   * is just being created must be closed.
   */
  async open(signal: AbortSignal): Promise<SessionAnswer> {
    let giveUpTimer: NodeJS.Timeout | undefined;
    const answered = this.#until(() => this.#answer !== undefined);
    const hurry = (): void => {
      giveUpTimer = setTimeout(() => this.#settle({ type: "none" }), clientSessionLimits.closeTimeoutMs);
    };
    signal.addEventListener("abort", hurry);
    if (signal.aborted) hurry();
    this.#askedAt = this.#options.unixMs();
    this.#step({ type: "connect" });
    this.#link.take({
      received: (frame) => this.#received(frame),
      lost: (reason) => this.#lost(reason),
    });
    await answered;
    clearTimeout(giveUpTimer);
    signal.removeEventListener("abort", hurry);
    return this.#answer ?? { type: "none" };
  }

  /** Closes the session. Returns whether the server has confirmed it. */
  async close(): Promise<boolean> {
    const closed = this.#until(() => this.#session.state === "over");
    this.#step({ type: "close" });
    await closed;
    this.#alarm.clear();
    return this.#wasClosed;
  }

  #received(frame: Uint8Array): void {
    if (this.#hasFailed) return;
    try {
      const { version, message } = decodeServerMessage(frame);
      this.#handleMessage(version, message);
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.#settle({ type: "unreadable", frame, error });
    }
  }

  #handleMessage(version: ProtocolVersion, message: ServerMessage): void {
    const { state } = this.#session;
    if (state === "closing" && message.type === "SessionClosed") this.#wasClosed = true;
    this.#step({ type: "received", version, message });
    if (state !== "connecting") return;
    if (message.type === "SessionCreated" && this.#session.state === "connected") {
      const { unixMs } = this.#options;
      this.#settle({ type: "created", version, message, askedAt: this.#askedAt, answeredAt: unixMs() });
    } else if (this.#session.state !== "connecting") {
      // The message was the answer to the request. Without this the session would try another member or end.
      if (message.type === "SessionRejected") this.#settle({ type: "rejected", version, message });
      if (message.type === "SessionClosed") this.#settle({ type: "closed", message });
    }
  }

  #lost(reason: string): void {
    if (this.#hasFailed) return;
    this.#step({ type: "connectionLost", reason });
    this.#settle({ type: "lost", reason });
  }

  #deadline(): void {
    this.#step({ type: "deadline" });
    // The session would now try again.
    if (this.#session.state === "waiting") this.#settle({ type: "none" });
  }

  #step(event: ClientEvent): void {
    for (const effect of this.#session.step(event, performance.now())) this.#perform(effect);
    this.#alarm.set(this.#session.nextDeadline);
    this.#changed();
  }

  #perform(effect: ClientEffect): void {
    // The connection exists already, and its owner closes it, so all other effects are ignored.
    if (effect.type === "send") this.#link.send(encodeClientMessage(effect.message, effect.version));
  }

  /** Notes the first answer. After an answer without a session, everything else is ignored. */
  #settle(answer: SessionAnswer): void {
    this.#answer ??= answer;
    if (this.#hasFailed) this.#alarm.clear();
    this.#changed();
  }

  get #hasFailed(): boolean {
    return this.#answer !== undefined && this.#answer.type !== "created";
  }

  /** Resolves as soon as `isDone` returns true. Only one call may wait at a time. */
  #until(isDone: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      this.#changed = () => {
        if (isDone()) resolve();
      };
    });
  }
}

/** The timeout of a session that could not be closed. A server whose minimum is higher grants more. */
const leftoverTimeoutMs = 5_000;

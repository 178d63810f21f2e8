import type { ClientMessage, ServerMessage } from "../../generated/protocol/messages.ts";

/**
 * Simulates the behaviour of deployed zio-raft clients of version 1, including their faults: one in Scala and one in
 * TypeScript. Both were observed with hawser's servers. The simulation has no socket and no clock, so it runs in
 * conversations, in simulated worlds and over real sockets.
 */
export type ClientKind = "scala" | "typescript";

export type PeerEvent =
  | { readonly type: "start" }
  | { readonly type: "submit"; readonly payload: Uint8Array }
  | { readonly type: "received"; readonly message: ServerMessage }
  /** The connection was lost, and `RECONNECT_MS` have passed. */
  | { readonly type: "lost" }
  | { readonly type: "deadline" };

export type PeerEffect =
  | { readonly type: "dial"; readonly memberId: string }
  | { readonly type: "send"; readonly message: ClientMessage }
  | { readonly type: "answered"; readonly requestId: number; readonly result: Uint8Array | undefined }
  /** The client has not taken the command that was just submitted, and has given it no request id. */
  | { readonly type: "refused" }
  /** The client has stopped for good. Pending calls never end. */
  | { readonly type: "ended"; readonly reason: string };

/** Time after which deployed clients reconnect. */
export const RECONNECT_MS = 100;
/** After this time without an answer to its handshake, a client counts a member as failed. */
const PATIENCE_MS = 5_000;
/** After this time without an answer, a client with default options sends its commands again. */
const RESEND_MS = 10_000;

export class DeployedClient {
  readonly #kind: ClientKind;
  readonly #members: readonly string[];
  readonly #resendMs: number;
  readonly #pending = new Map<number, Uint8Array>();
  /** The member that the client is connected to. */
  #memberAt = 0;
  /** The member that the TypeScript client believes to ask. It moves on without connecting to another address. */
  #believedAt = 0;
  #sessionId: string | undefined;
  #isAttached = false;
  #nonce = 0n;
  #lastRequestId = 0;
  #dueAt: number | undefined;
  #effects: PeerEffect[] = [];
  hasEnded = false;

  constructor(kind: ClientKind, members: readonly string[], resendMs: number = RESEND_MS) {
    this.#resendMs = resendMs;
    this.#kind = kind;
    this.#members = members;
  }

  get nextDeadline(): number | undefined {
    return this.hasEnded ? undefined : this.#dueAt;
  }

  /** Whether a command that is submitted now is refused. */
  get refusesCommands(): boolean {
    return this.#kind === "typescript" && this.#sessionId !== undefined && !this.#isAttached;
  }

  step(event: PeerEvent, now: number): readonly PeerEffect[] {
    this.#effects = [];
    if (!this.hasEnded) this.#handle(event, now);
    return this.#effects;
  }

  #handle(event: PeerEvent, now: number): void {
    switch (event.type) {
      case "start":
        this.#dial(now);
        return;
      case "submit":
        if (this.refusesCommands) {
          this.#effects.push({ type: "refused" });
          return;
        }
        this.#lastRequestId += 1;
        this.#pending.set(this.#lastRequestId, event.payload);
        if (this.#isAttached) this.#request(this.#lastRequestId, event.payload, now);
        return;
      case "lost":
        this.#lost(now);
        return;
      case "deadline":
        if (this.#isAttached) this.#sendAgain(now);
        else this.#askNext(now);
        return;
      case "received":
        this.#received(event.message, now);
        return;
    }
  }

  #lost(now: number): void {
    if (this.#kind === "scala") {
      // While the client requests its session, its library reconnects by itself. The client's timeout ends at the same
      // time.
      const patienceEndsAt = this.#isAttached ? undefined : this.#dueAt;
      this.#isAttached = false;
      this.#dial(now);
      this.#dueAt = patienceEndsAt ?? this.#dueAt;
      return;
    }
    // The library reconnects by itself. The client does not notice, and sends nothing before its next repetition.
    this.#effects.push({ type: "dial", memberId: this.#members[this.#memberAt] ?? "" });
    // A handshake that was sent as the connection ended still waits in the library's queue.
    if (!this.#isAttached) this.#handshake();
  }

  #received(message: ServerMessage, now: number): void {
    switch (message.type) {
      case "SessionCreated":
        this.#sessionId = message.sessionId;
        this.#attached(now);
        return;
      case "SessionContinued":
        this.#attached(now);
        return;
      case "SessionRejected":
        this.#rejected(message, now);
        return;
      case "SessionClosed":
        this.#closed(message, now);
        return;
      case "ClientResponse":
        this.#answered(message.requestId, message.result);
        return;
      case "RequestError":
        if (this.#kind === "scala" && this.#pending.has(message.requestId)) this.#end(message.reason.type);
        else this.#answered(message.requestId, undefined);
        return;
      default:
        return;
    }
  }

  #rejected(message: ServerMessage & { readonly type: "SessionRejected" }, now: number): void {
    if (this.#isAttached || message.nonce !== this.#nonce) return;
    const leaderAt = this.#members.indexOf(message.leaderId ?? "");
    if (message.reason !== "NotLeader") {
      this.#end(message.reason);
    } else if (this.#kind === "scala") {
      this.#memberAt = leaderAt >= 0 ? leaderAt : (this.#memberAt + 1) % this.#members.length;
      this.#dial(now);
    } else if (leaderAt < 0) {
      this.#askNext(now);
    } else {
      // The client never connects to the leader that it was told, but asks again at once over the same connection.
      this.#believedAt = leaderAt;
      this.#greet(now);
    }
  }

  #closed({ reason, leaderId }: ServerMessage & { readonly type: "SessionClosed" }, now: number): void {
    if (this.#kind === "typescript" && !this.#isAttached) return;
    this.#isAttached = false;
    if (reason === "NotLeaderAnymore") {
      const leaderAt = this.#members.indexOf(leaderId ?? "");
      // Only this message makes the TypeScript client change its address. Without a name it takes its first member.
      if (leaderAt >= 0) this.#memberAt = leaderAt;
      else if (this.#kind === "typescript") this.#memberAt = 0;
      this.#dial(now);
    } else if (reason === "SessionError" && this.#kind === "scala") {
      this.#dial(now);
    } else {
      this.#end(reason);
    }
  }

  #attached(now: number): void {
    this.#isAttached = true;
    this.#dueAt = undefined;
    for (const [requestId, payload] of this.#pending) this.#request(requestId, payload, now);
  }

  #answered(requestId: number, result: Uint8Array | undefined): void {
    if (this.#pending.delete(requestId)) this.#effects.push({ type: "answered", requestId, result });
    if (this.#pending.size === 0 && this.#isAttached) this.#dueAt = undefined;
  }

  #request(requestId: number, payload: Uint8Array, now: number): void {
    const lowestPendingRequestId = Math.min(...this.#pending.keys());
    this.#send({ type: "ClientRequest", requestId, lowestPendingRequestId, payload, createdAt: 0 });
    this.#dueAt ??= now + this.#resendMs;
  }

  #sendAgain(now: number): void {
    this.#dueAt = undefined;
    for (const [requestId, payload] of this.#pending) this.#request(requestId, payload, now);
  }

  #askNext(now: number): void {
    if (this.#kind === "scala") {
      this.#memberAt = (this.#memberAt + 1) % this.#members.length;
      this.#dial(now);
    } else if (++this.#believedAt < this.#members.length) {
      this.#greet(now);
    } else {
      this.#end("no member of the cluster was reached");
    }
  }

  #dial(now: number): void {
    this.#believedAt = this.#memberAt;
    this.#effects.push({ type: "dial", memberId: this.#members[this.#memberAt] ?? "" });
    this.#greet(now);
  }

  #greet(now: number): void {
    this.#nonce += 1n;
    this.#handshake();
    this.#dueAt = now + PATIENCE_MS;
  }

  #handshake(): void {
    const sessionId = this.#sessionId;
    const nonce = this.#nonce;
    this.#send(
      sessionId === undefined
        ? { type: "CreateSession", capabilities: { deployed: this.#kind }, nonce }
        : { type: "ContinueSession", sessionId, nonce },
    );
  }

  #end(reason: string): void {
    this.hasEnded = true;
    this.#effects.push({ type: "ended", reason });
  }

  #send(message: ClientMessage): void {
    this.#effects.push({ type: "send", message });
  }
}

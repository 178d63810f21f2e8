import { decodeServerMessage, encodeClientMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import { Call } from "../../runtime/protocol/client/call.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import { type ClientKind, DeployedClient, type PeerEvent, RECONNECT_MS } from "../../test/support/deployed-client.ts";
import { type RegisterCommand, readNumber, writeCommand } from "./application.ts";
import type { OpenCall } from "./checks.ts";
import type { RegisterClientWorld } from "./client-process.ts";
import type { SkewedClock } from "./clock.ts";
import { describe } from "./describe.ts";
import type { ConnectionEnd, Link } from "./network.ts";
import { SimulatedProcess } from "./process.ts";
import { check } from "./violation.ts";

/**
 * A client of version 1 that behaves like a deployed one. It submits one command at a time. While its session is alive,
 * no member may send it a message that makes it stop for good.
 */
export class DeployedProcess extends SimulatedProcess implements ConnectionEnd {
  declare readonly world: RegisterClientWorld;
  readonly name: string;
  readonly versionMax: ProtocolVersion = 1;
  readonly identity: ClientIdentity;
  link: Link | undefined;
  protected readonly readsBeforeTimers = true;
  protected readonly catchUpMs = 0;
  readonly #kind: ClientKind;
  readonly #core: DeployedClient;
  readonly #open = new Map<number, OpenCall>();
  #lastRequestId = 0;
  #sessionId: string | undefined;
  #isDone = false;

  constructor(world: RegisterClientWorld, name: string, kind: ClientKind, clock: SkewedClock) {
    super(world, clock);
    this.name = name;
    this.#kind = kind;
    this.identity = { address: `10.2.0.${world.newId() % 250}`, publicKey: undefined };
    this.#core = new DeployedClient(
      kind,
      world.addresses.map(({ memberId }) => memberId),
    );
    this.after(world.random.around(20), () => {
      this.#step({ type: "start" });
      this.#act();
      this.#sendKeepAlives();
    });
  }

  /**
   * Whether the client has no pending call. The deployed TypeScript client may wait for ever, because it never follows
   * a redirect to the leader.
   */
  get isSettled(): boolean {
    return this.#open.size === 0 || this.#core.hasEnded || this.#kind === "typescript";
  }

  /** Stops making calls. */
  finish(): void {
    this.#isDone = true;
  }

  /** Disconnects. The session ends with its lease. */
  leave(): void {
    this.isUp = false;
    for (const call of this.#open.values()) this.world.checks.forgotten(call);
    this.#open.clear();
    this.link?.closeFromClient();
    this.link = undefined;
  }

  received(link: Link, frame: Uint8Array): void {
    this.arrives(() => {
      if (this.link !== link) return;
      const { message } = decodeServerMessage(frame);
      this.world.note(() => `${this.name} ← ${link.member.memberId} ${describe(message)}`);
      if (message.type === "SessionCreated") this.#sessionId = message.sessionId;
      this.#step({ type: "received", message });
    });
  }

  lost(link: Link): void {
    this.arrives(() => {
      if (this.link !== link) return;
      this.after(RECONNECT_MS, () => {
        if (this.link === link) this.#step({ type: "lost" });
      });
    });
  }

  protected get nextDeadline(): number | undefined {
    return this.#core.nextDeadline;
  }

  protected wake(): void {
    this.#step({ type: "deadline" });
  }

  #act(): void {
    if (this.#isDone || this.#core.hasEnded) return;
    if (this.#open.size === 0 && !this.#core.refusesCommands) this.#submit();
    this.after(this.world.random.around(this.world.profile.thinkMs), () => this.#act());
  }

  #submit(): void {
    const { random, profile } = this.world;
    const command: RegisterCommand = { verb: "swap", key: random.below(profile.keys), number: this.world.newId() };
    const payload = new Uint8Array(6);
    writeCommand(command, payload);
    this.#lastRequestId += 1;
    const asked = new Call("submit", command.number, payload, Number.POSITIVE_INFINITY);
    this.#open.set(this.#lastRequestId, { ...command, calledAt: this.world.newOrder(), asked });
    this.#step({ type: "submit", payload });
  }

  /** Deployed clients with a session send three keep-alives in each lease. */
  #sendKeepAlives(): void {
    if (this.#core.hasEnded) return;
    if (this.#sessionId !== undefined) {
      this.link?.sendUp(encodeClientMessage({ type: "KeepAlive", timestamp: 0 }, 1));
    }
    this.after(this.world.profile.serverSessionTimeoutMs / 3, () => this.#sendKeepAlives());
  }

  #step(event: PeerEvent): void {
    this.world.steps += 1;
    for (const effect of this.#core.step(event, this.nowMs)) {
      if (effect.type === "dial") this.#dial(effect.memberId);
      else if (effect.type === "send") this.link?.sendUp(encodeClientMessage(effect.message, 1));
      else if (effect.type === "answered") this.#answered(effect.requestId, effect.result);
      else if (effect.type === "ended") this.#ended(effect.reason);
    }
    this.arm();
  }

  #dial(memberId: string): void {
    this.link?.closeFromClient();
    this.link = this.world.dial(this, `tcp://${memberId}`);
  }

  #answered(requestId: number, result: Uint8Array | undefined): void {
    const call = this.#open.get(requestId);
    if (call === undefined) return;
    this.#open.delete(requestId);
    if (result === undefined) this.world.checks.forgotten(call);
    else this.world.checks.resolved(call, readNumber(result));
  }

  #ended(reason: string): void {
    this.world.count(`deployed client ended: ${reason}`);
    const isAlive = this.#sessionId !== undefined && this.world.oracle.isLiving(this.#sessionId);
    // A server may evict an answer. The Scala client then stops, which is a bug of that client.
    const isOwnEnd = reason.startsWith("no member") || reason === "ResponseEvicted";
    check(!isAlive || isOwnEnd, "session kept", () => {
      return `${this.name}, a deployed client in ${this.#kind}, is told ${reason} while its session lives`;
    });
  }
}

import { decodeServerMessage, type ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ServerMessage } from "../../generated/protocol/messages.ts";
import type { ClientEffect, ClientEvent } from "../../runtime/protocol/client/client-events.ts";
import type { ClientSession } from "../../runtime/protocol/client/client-session.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { ClientInvariants } from "./client-invariants.ts";
import type { SkewedClock } from "./clock.ts";
import { describe } from "./describe.ts";
import { LeaderProbe } from "./leader-probe.ts";
import type { ClientWorld, ConnectionEnd, Link } from "./network.ts";
import { SimulatedProcess } from "./process.ts";

/** A process with the real core of a client, and its connections. Subclasses are the applications. */
export abstract class SessionProcess extends SimulatedProcess implements ConnectionEnd {
  declare readonly world: ClientWorld;
  readonly name: string;
  readonly versionMax: ProtocolVersion;
  readonly identity: ClientIdentity;
  link: Link | undefined;
  protected core!: ClientSession;
  protected readonly readsBeforeTimers = true;
  protected readonly catchUpMs = 0;
  #probe: LeaderProbe | undefined;
  #invariants: ClientInvariants | undefined;

  constructor(
    world: ClientWorld,
    name: string,
    versionMax: ProtocolVersion,
    identity: ClientIdentity,
    clock: SkewedClock,
  ) {
    super(world, clock);
    this.name = name;
    this.versionMax = versionMax;
    this.identity = identity;
  }

  get sessionId(): string | undefined {
    return this.core.sessionId;
  }

  abstract restart(): void;

  /** The application ends the session, and later begins another one. */
  abstract close(): void;

  /** The application disconnects for a while. */
  abstract pauseConnection(): void;

  /** The application aborts a call. Returns false if none waits. */
  abstract abortOne(): boolean;

  crash(): void {
    this.world.note(() => `${this.name} crashes`);
    this.isUp = false;
    if (this.link !== undefined) {
      this.link.isOpenAtClient = false;
      if (this.world.random.happens(0.5)) this.link.silence();
      else this.link.cut();
    }
    this.link = undefined;
    this.#stopAsking();
  }

  /** A long frame occupies the link for a while, and its parts keep arriving. */
  crawl(link: Link, durationMs: number): void {
    const untilMs = this.world.nowMs + durationMs;
    link.stall(untilMs);
    const progress = (): void => {
      if (this.link !== link || link.isSilent || this.world.isCalm || this.world.nowMs > untilMs) return;
      this.step({ type: "progressed" });
      this.after(PART_EVERY_MS, progress);
    };
    this.after(0, progress);
  }

  received(link: Link, frame: Uint8Array): void {
    this.arrives(() => {
      if (this.link !== link) return;
      let event: ClientEvent;
      try {
        const { version, message } = decodeServerMessage(frame);
        this.world.note(() => `${this.name} ← ${link.member.memberId} v${version} ${describe(message)}`);
        this.heard(message);
        event = { type: "received", version, message };
      } catch (error) {
        if (!(error instanceof WireError)) throw error;
        event = { type: "connectionLost", reason: "garbage" };
      }
      this.step(event);
    });
  }

  lost(link: Link): void {
    this.arrives(() => {
      if (this.link !== link) return;
      this.link = undefined;
      this.world.note(() => `${this.name} loses its connection to ${link.member.memberId}`);
      this.step({ type: "connectionLost", reason: "lost" });
    });
  }

  /** Sees a server's message before the core does. */
  protected abstract heard(message: ServerMessage): void;

  protected abstract step(event: ClientEvent): void;

  protected stepCore(event: ClientEvent, now: number): readonly ClientEffect[] {
    // A restart replaces the core.
    if (this.#invariants?.core !== this.core) this.#invariants = new ClientInvariants(this.core, this.name);
    return this.#invariants.step(event, now);
  }

  protected get nextDeadline(): number | undefined {
    return this.core.nextDeadline;
  }

  protected wake(): void {
    this.step({ type: "deadline" });
  }

  /** Performs the effects that open and close connections, and ignores all others. */
  protected handleConnections(effect: ClientEffect): void {
    if (effect.type === "dial") {
      this.link = this.world.dial(this, effect.member.address);
    } else if (effect.type === "hangUp") {
      this.link?.closeFromClient();
      this.link = undefined;
    } else if (effect.type === "ask") {
      this.#ask(effect);
    } else if (effect.type === "stopAsking") {
      this.#stopAsking();
    }
  }

  #ask(effect: ClientEffect & { type: "ask" }): void {
    const probe = new LeaderProbe(this.world, this, effect, (answer) =>
      this.arrives(() => {
        if (this.#probe === probe) this.step({ type: "asked", answer });
      }),
    );
    this.#probe = probe;
  }

  #stopAsking(): void {
    this.#probe?.link?.closeFromClient();
    this.#probe = undefined;
  }
}

/** The time between two parts of a long frame. */
const PART_EVERY_MS = 200;

import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ClientIdentity } from "../../runtime/protocol/shared/client-identity.ts";
import type { Simulation } from "./simulation.ts";

/** The frames in one direction of a connection, which arrive in order. */
interface Stream {
  /** The arrival time of the last sent frame. */
  lastAtMs: number;
  /** The handlers for arriving frames, oldest first. */
  readonly flying: (() => void)[];
}

/** The client's end of a connection. */
export interface ConnectionEnd {
  readonly name: string;
  readonly versionMax: ProtocolVersion;
  readonly identity: ClientIdentity;
  /** The current connection. */
  link: Link | undefined;
  received(link: Link, frame: Uint8Array): void;
  lost(link: Link): void;
}

/** The member's end of a connection. */
interface ServerEnd {
  readonly memberId: string;
  readonly incarnation: number;
  received(link: Link, frame: Uint8Array): void;
  lost(link: Link): void;
}

/** What a client needs from its world. */
export interface ClientWorld extends Simulation {
  dial(client: ConnectionEnd, address: string): Link | undefined;
}

/**
 * A connection, as both transports provide it: an ordered stream of frames in each direction. It can end, become silent
 * or pause, but never repeats or reorders frames. Repeated and late frames come over other connections: after a client
 * has closed a connection and opened another, frames of the first one may still arrive.
 */
export class Link {
  readonly id: number;
  readonly client: ConnectionEnd;
  readonly member: ServerEnd;
  /** The restart count of the member's process to which the connection belongs. */
  readonly incarnation: number;
  readonly #world: Simulation;
  readonly #up: Stream = { lastAtMs: 0, flying: [] };
  readonly #down: Stream = { lastAtMs: 0, flying: [] };
  /** The versions in which the server has answered on this connection. */
  readonly answeredIn: Set<ProtocolVersion> = new Set([1]);
  isOpenAtClient = true;
  isOpenAtServer = true;
  /** Frames no longer arrive, and neither side is told. */
  isSilent = false;
  /** The decision about handshakes on this connection; undefined while there is none. */
  isAllowed: boolean | undefined;
  /** The handshake with which the client asked to continue a session. */
  asked: { readonly nonce: bigint; readonly sessionId: string } | undefined;
  #garbageNext = false;
  #stalledUntilMs = 0;

  constructor(world: Simulation, id: number, client: ConnectionEnd, member: ServerEnd) {
    this.#world = world;
    this.id = id;
    this.client = client;
    this.member = member;
    this.incarnation = member.incarnation;
  }

  sendUp(frame: Uint8Array): void {
    this.#travel(this.#up, () => {
      if (!this.isOpenAtServer) return;
      if (!this.isOpenAtClient || this.client.link !== this) this.#world.count("late frame");
      this.member.received(this, frame);
    });
  }

  sendDown(frame: Uint8Array): void {
    this.#travel(this.#down, () => {
      if (!this.isOpenAtClient) return;
      const arrived = this.#garbageNext ? GARBAGE : frame;
      this.#garbageNext = false;
      this.client.received(this, arrived);
    });
  }

  /** The client closes the connection. Frames that it has already sent still arrive, followed by the end. */
  closeFromClient(): void {
    this.isOpenAtClient = false;
    if (this.isSilent) this.#world.after(SILENCE_MS, () => this.loseAtServer());
    else this.#travel(this.#up, () => this.loseAtServer());
  }

  /** The server closes the connection. */
  closeFromServer(): void {
    this.isOpenAtServer = false;
    this.#travel(this.#down, () => this.loseAtClient());
  }

  /** The connection ends at once. Each side learns this after some time. */
  cut(): void {
    const { random } = this.#world;
    this.isSilent = true;
    this.#world.after(random.around(20), () => this.loseAtClient());
    this.#world.after(random.around(random.oneOf(20, 3_000)), () => this.loseAtServer());
  }

  /** Frames no longer arrive. The transports notice this after a while. */
  silence(): void {
    this.isSilent = true;
    this.#world.after(SILENCE_MS, () => this.loseAtClient());
    this.#world.after(SILENCE_MS, () => this.loseAtServer());
  }

  /** Delays frames until the network works again. */
  stall(untilMs: number): void {
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, untilMs);
    this.#up.lastAtMs = Math.max(this.#up.lastAtMs, untilMs);
    this.#down.lastAtMs = Math.max(this.#down.lastAtMs, untilMs);
  }

  /** The network works again, and waiting frames arrive. */
  heal(): void {
    this.#stalledUntilMs = 0;
    for (const stream of [this.#up, this.#down]) {
      stream.lastAtMs = this.#world.nowMs;
      for (let count = stream.flying.length; count > 0; count--) this.#world.after(0, () => this.#arrived(stream));
    }
  }

  /** Replaces the next frame to the client by an invalid one. */
  garble(): void {
    this.#garbageNext = true;
  }

  loseAtClient(): void {
    if (!this.isOpenAtClient) return;
    this.isOpenAtClient = false;
    this.client.lost(this);
  }

  loseAtServer(): void {
    if (!this.isOpenAtServer) return;
    this.isOpenAtServer = false;
    this.member.lost(this);
  }

  #travel(stream: Stream, arrive: () => void): void {
    const world = this.#world;
    const delayMs = world.random.around(world.profile.frameDelayMs);
    stream.lastAtMs = Math.max(stream.lastAtMs, world.nowMs + delayMs);
    stream.flying.push(arrive);
    world.at(stream.lastAtMs, () => this.#arrived(stream));
  }

  #arrived(stream: Stream): void {
    const world = this.#world;
    // If the network failed while a frame was in transit, the frame waits, and so do later ones.
    if (this.#stalledUntilMs > world.nowMs) world.at(this.#stalledUntilMs, () => this.#arrived(stream));
    else if (!this.isSilent) stream.flying.shift()?.();
  }
}

/** After this time the transport's heartbeats detect a silent peer. */
const SILENCE_MS = 60_000;
const GARBAGE: Uint8Array = Uint8Array.of(0x67, 0x61, 0x72, 0x62);

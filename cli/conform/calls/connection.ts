import { setTimeout as delay } from "node:timers/promises";
import { hexOf } from "../../../codegen/interpret/value.ts";
import { shortened } from "../differences.ts";
import { floodBytesMax, settleMs } from "../limits.ts";
import type { LinkName } from "./adapter.ts";
import type { FamilyMessages, Message } from "./family-messages.ts";
import { Deviation, type Inbox } from "./inbox.ts";
import type { Arrival, FrameSocket } from "./sockets.ts";

export interface ConnectionSettings {
  readonly link: LinkName;
  readonly sent: FamilyMessages;
  readonly received: FamilyMessages;
}

/** hawser's end of one connection. It sends messages, and checks those that arrive, in their order. */
export class Connection {
  /** The version of the messages in both directions. `undefined` means the newest. */
  version: number | undefined;
  readonly arrivals: Inbox<Arrival>;
  readonly #socket: FrameSocket;
  readonly #settings: ConnectionSettings;

  constructor(socket: FrameSocket, arrivals: Inbox<Arrival>, settings: ConnectionSettings) {
    this.arrivals = arrivals;
    this.#socket = socket;
    this.#settings = settings;
  }

  /** Only for conversations over TCP. */
  get stream(): NonNullable<FrameSocket["stream"]> {
    return this.#socket.stream as NonNullable<FrameSocket["stream"]>;
  }

  frameOf(message: Message): Uint8Array {
    return this.#settings.sent.codec.encode(message, this.version);
  }

  send(...messages: readonly Message[]): Promise<boolean> {
    return this.sendFrames(...messages.map((message) => this.frameOf(message)));
  }

  sendFrames(...frames: readonly Uint8Array[]): Promise<boolean> {
    const { sent, link } = this.#settings;
    return this.#socket.write(frames.map((frame) => sent.onLink(frame, link)));
  }

  /** Sends messages until the peer stops reading. */
  async flood(messageAt: (position: number) => Message): Promise<void> {
    const size = this.frameOf(messageAt(0)).length;
    const batch = Math.ceil(BATCH_BYTES / size);
    for (let sent = 0; sent * size < floodBytesMax; sent += batch) {
      if (!(await this.send(...Array.from({ length: batch }, (_, index) => messageAt(sent + index))))) return;
    }
    throw new Deviation(`the peer has read ${floodBytesMax} bytes of messages that its program does not take`);
  }

  async nextFrame(what: string): Promise<Uint8Array> {
    const arrival = await this.arrivals.take(what);
    if (arrival instanceof Uint8Array) return arrival;
    throw new Deviation(`expected ${what}, got ${this.#textOf(arrival)}`);
  }

  /** The next message must be the one that `wanted` returns for it. */
  async expect(type: string, wanted: (found: Message) => Message): Promise<Message> {
    const { received } = this.#settings;
    const frame = await this.nextFrame(type);
    const found = received.decode(frame);
    if (found.type !== type) throw new Deviation(`expected ${type}, got ${this.#textOf(frame)}`);
    const expected = received.codec.encode(wanted(found), this.version);
    if (hexOf(frame) === hexOf(expected)) return found;
    throw new Deviation(`expected ${this.#textOf(expected)}, got ${this.#textOf(frame)}`);
  }

  async expectMessage(message: Message): Promise<void> {
    await this.expect(message.type, () => message);
  }

  /** Resolves with whether the end was orderly. */
  async expectEnd(): Promise<boolean> {
    const arrival = await this.arrivals.take("the end of the connection");
    if (typeof arrival === "string") return arrival === "end";
    throw new Deviation(`expected the end of the connection, got ${this.#textOf(arrival)}`);
  }

  /** Gives a wrong message the time to come. */
  async expectNothing(): Promise<void> {
    await delay(settleMs);
    const [arrival] = this.arrivals.items;
    if (arrival !== undefined) throw new Deviation(`did not expect ${this.#textOf(arrival)} yet`);
  }

  #textOf(arrival: Arrival): string {
    if (typeof arrival === "string") return arrival === "end" ? "the end of the connection" : "a reset";
    if (arrival instanceof Error) return `bytes that are no frame: ${arrival.message}`;
    const { codec } = this.#settings.received;
    const { message, version } = codec.decode(arrival);
    return shortened(`${codec.writeJson(message, version)}${version === undefined ? "" : ` in version ${version}`}`);
  }
}

const BATCH_BYTES = 256 * 1024;

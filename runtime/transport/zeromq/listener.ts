import { inMicrotask, inNextTurn } from "../../shared/shell/next-turn.ts";
import { limits } from "../limits.ts";
import { listenError } from "../network/listen-error.ts";
import type { TcpAddress } from "../network/tcp-address.ts";
import { resolveTcpAddress } from "../network/tcp-address.ts";
import type { ClientIdentity, Listener, ListenerHandlers, RoutingId, SendQueue } from "../transport.ts";
import { type OpenAdmission, openAdmission } from "./authenticator.ts";
import { Dispatcher } from "./dispatcher.ts";
import { Linger } from "./linger.ts";
import { disconnectFrame, serverSocketOptions, type ZeromqSettings } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { FrameSocket } from "./socket.ts";

/**
 * Listens for clients that prove one of `clientKeys`. `parsed`: the parsed form of `address`. Rejects with
 * `ListenError`.
 */
export async function listenZeromq(
  address: string,
  parsed: TcpAddress,
  clientKeys: ReadonlySet<string> | "any" | undefined,
  handlers: ListenerHandlers,
  settings: ZeromqSettings,
): Promise<Listener> {
  const disconnect = disconnectFrame();
  let listener: ZeromqListener | undefined;
  let admission: OpenAdmission | undefined;
  let socket: FrameSocket | undefined;
  try {
    const endpoint = await resolveTcpAddress(parsed);
    admission = await openAdmission({
      clientKeys,
      refused: (client, reason) => listener?.refuse(client, reason),
      failed: (error) => listener?.fail(error),
    });
    const taken = handlers.tooLong === undefined ? settings : { ...settings, frameBytesMax: wholeBytesMax(settings) };
    const options = serverSocketOptions(endpoint, taken, admission.domain);
    socket = await FrameSocket.open("Server", options, disconnect, settings.waiting);
    listener = new ZeromqListener(socket.bind(endpoint), socket, admission, disconnect, settings, handlers);
    return listener;
  } catch (error) {
    await socket?.close(0);
    await admission?.close();
    throw listenError(address, error);
  }
}

/**
 * The greatest frame that libzmq may accept. libzmq either receives a frame as a whole or ends the connection. So
 * frames above the limit are still received, up to the number of bytes that may wait for a peer, and the owner can
 * identify them.
 */
function wholeBytesMax({ frameBytesMax = limits.frameBytesMax, queueBytesMax }: ZeromqSettings): number {
  return Math.max(frameBytesMax, queueBytesMax);
}

interface Peer {
  readonly outbox: Outbox;
  /**
   * Whether the peer was dropped. libzmq cannot end a connection, so frames of a dropped peer are ignored until the
   * peer or the kernel closes it.
   */
  isDropped: boolean;
}

/** One SERVER socket with all of its peers. */
class ZeromqListener implements Listener {
  readonly address: string;
  readonly #socket: FrameSocket;
  readonly #admission: OpenAdmission;
  readonly #disconnect: Buffer;
  readonly #frameBytesMax: number;
  readonly #queueBytesMax: number;
  readonly #handlers: ListenerHandlers;
  readonly #dispatcher: Dispatcher;
  /** Peers that have sent a frame and are still connected. */
  readonly #peers: Map<RoutingId, Peer> = new Map();
  #closed: Promise<void> | undefined;

  constructor(
    address: string,
    socket: FrameSocket,
    admission: OpenAdmission,
    disconnect: Buffer,
    settings: ZeromqSettings,
    handlers: ListenerHandlers,
  ) {
    this.#frameBytesMax = settings.frameBytesMax ?? limits.frameBytesMax;
    this.#queueBytesMax = settings.queueBytesMax;
    this.address = address;
    this.#socket = socket;
    this.#admission = admission;
    this.#disconnect = disconnect;
    this.#handlers = handlers;
    this.#dispatcher = new Dispatcher(socket, (error) => this.fail(error));
    // The socket starts in a later turn, so that the caller of `listen` has the listener before the first frame
    // arrives.
    inNextTurn(() => {
      socket.start({
        received: (frame, routingId) => this.#received(frame, routingId),
        failed: (error) => this.fail(error),
      });
    });
  }

  send(routingId: RoutingId, frame: Uint8Array): void {
    const peer = this.#peers.get(routingId);
    if (this.#closed !== undefined || peer === undefined || peer.isDropped) return;
    if (peer.outbox.add(frame)) {
      this.#dispatcher.dispatch(peer.outbox);
      return;
    }
    this.#handlers.overflowed?.(routingId);
    this.#abort(routingId, peer);
  }

  /** The frames that libzmq has taken are not counted, because it does not say how many it still has. */
  queueOf(routingId: RoutingId): SendQueue | undefined {
    const peer = this.#peers.get(routingId);
    if (peer === undefined || peer.isDropped) return undefined;
    return { waitingBytes: peer.outbox.bytes, abort: () => this.#abort(routingId, peer) };
  }

  #abort(routingId: RoutingId, peer: Peer): void {
    peer.isDropped = true;
    peer.outbox.discard();
    // The owner is told later, because it is calling `send` at this moment.
    inMicrotask(() => {
      if (this.#closed === undefined) this.#handlers.lost(routingId);
    });
  }

  drop(routingId: RoutingId): void {
    const peer = this.#peers.get(routingId);
    // Waiting frames are still sent, because they may tell the client the reason. The outbox is removed when the
    // connection ends.
    if (peer !== undefined) peer.isDropped = true;
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  /**
   * Reports a client that was not admitted. The report comes later, because libzmq is waiting for the answer to its
   * request.
   */
  refuse(client: ClientIdentity, reason: string): void {
    inMicrotask(() => {
      if (this.#closed === undefined) this.#handlers.refused?.(client, reason);
    });
  }

  /** Reports that the listener has failed, and closes it. */
  fail(error: Error): void {
    if (this.#closed !== undefined) return;
    this.#handlers.failed(error);
    void this.close();
  }

  #received(frame: Uint8Array, routingId: RoutingId): void {
    if (this.#closed !== undefined) return;
    let peer = this.#peers.get(routingId);
    if (frame.byteLength === this.#disconnect.byteLength && this.#disconnect.equals(frame)) {
      this.#peers.delete(routingId);
      peer?.outbox.discard();
      if (peer?.isDropped !== true) this.#handlers.lost(routingId);
      return;
    }
    if (peer === undefined) {
      peer = { outbox: new Outbox(routingId, this.#queueBytesMax), isDropped: false };
      this.#peers.set(routingId, peer);
      // The package only reports where to send answers, and neither the client's address nor its key.
      this.#handlers.connected(routingId, { address: undefined, publicKey: undefined });
    }
    if (peer.isDropped) return;
    if (frame.byteLength <= this.#frameBytesMax) {
      // The package's buffer may be libzmq's memory. If a server marked that as untransferable, Node would abort at its exit.
      this.#handlers.received(routingId, Buffer.copyBytesFrom(frame));
      return;
    }
    const { byteLength } = frame;
    const long = { head: frame.subarray(0, limits.frameHeadBytes), byteLength, byteLengthMax: this.#frameBytesMax };
    if (this.#handlers.tooLong?.(routingId, long) === true) return;
    peer.isDropped = true;
    peer.outbox.discard();
    this.#handlers.lost(routingId);
  }

  async #close(): Promise<void> {
    const linger = new Linger(limits.closeLingerMs);
    await this.#dispatcher.finish(linger);
    await this.#socket.close(linger.remainingMs);
    // The admission closes after the socket, so that clients whose handshake is in progress are not told that their key
    // is wrong.
    await this.#admission.close();
  }
}

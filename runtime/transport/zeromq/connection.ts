import { isIP } from "node:net";
import { messageOf } from "../../protocol/shared/errors.ts";
import { inMicrotask } from "../../shared/shell/next-turn.ts";
import { type DialAttempt, hostAddresses } from "../host-addresses.ts";
import { limits } from "../limits.ts";
import type { TcpAddress } from "../network/tcp-address.ts";
import { formatTcpAddress } from "../network/tcp-address.ts";
import type { ClientConnection, ConnectionHandlers } from "../transport.ts";
import { Dispatcher } from "./dispatcher.ts";
import { Linger } from "./linger.ts";
import { clientSocketOptions, hiccupFrame, type ZeromqSettings } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { FrameSocket } from "./socket.ts";

/**
 * One CLIENT socket with one server. libzmq tries to connect until the server answers. After a lost connection it would
 * connect again and send the waiting frames to a new server process. So the socket is closed at once instead, and its
 * owner opens a new connection. The same happens after a refusal, because a refused CLIENT never tries to connect
 * again.
 */
export class ZeromqConnection implements ClientConnection {
  readonly #handlers: ConnectionHandlers;
  readonly #settings: ZeromqSettings;
  readonly #serverKey: string | undefined;
  readonly #hiccup: Buffer = hiccupFrame();
  readonly #outbox: Outbox;
  readonly #dialled: Promise<void>;
  readonly #attempt: DialAttempt;
  #opening: Promise<FrameSocket> | undefined;
  #socket: FrameSocket | undefined;
  #dispatcher: Dispatcher | undefined;
  /** Whether the connection was lost or closed, so that its socket must not be opened any more. */
  #isOver = false;
  #isLost = false;
  #closed: Promise<void> | undefined;

  /** With CURVE the server must prove `serverKey`. */
  constructor(
    address: TcpAddress,
    serverKey: string | undefined,
    handlers: ConnectionHandlers,
    settings: ZeromqSettings,
  ) {
    this.#handlers = handlers;
    this.#settings = settings;
    this.#serverKey = serverKey;
    this.#outbox = new Outbox(0, settings.queueBytesMax);
    this.#attempt = hostAddresses.attempt(address);
    this.#dialled = this.#dial(address);
  }

  send(frame: Uint8Array): void {
    if (this.#isLost || this.#closed !== undefined) return;
    if (!this.#outbox.add(frame)) {
      this.#lose(`more than ${this.#settings.queueBytesMax} bytes wait for the server, which does not read`);
      return;
    }
    this.#dispatcher?.dispatch(this.#outbox);
  }

  close(): Promise<void> {
    this.#attempt.ended();
    this.#closed ??= this.#close(new Linger(this.#isLost ? 0 : limits.closeLingerMs));
    return this.#closed;
  }

  async #dial(address: TcpAddress): Promise<void> {
    try {
      const host = isIP(address.host) === 0 ? await this.#attempt.address() : address.host;
      const endpoint = formatTcpAddress({ host, port: address.port });
      if (this.#isOver) return;
      this.#opening = FrameSocket.open(
        "Client",
        clientSocketOptions(endpoint, this.#settings, this.#serverKey),
        this.#hiccup,
        this.#settings.waiting,
      );
      const socket = await this.#opening;
      if (this.#isOver) return await socket.close(0);
      this.#socket = socket;
      this.#dispatcher = new Dispatcher(socket, (error) => this.#lose(error.message));
      socket.connect(endpoint);
      socket.start({
        received: (frame) => this.#received(frame),
        failed: (error) => this.#lose(error.message),
      });
      if (!this.#outbox.isEmpty) this.#dispatcher.dispatch(this.#outbox);
    } catch (error) {
      this.#lose(messageOf(error));
    }
  }

  #received(frame: Uint8Array): void {
    if (this.#isLost || this.#closed !== undefined) return;
    if (frame.byteLength === this.#hiccup.byteLength && this.#hiccup.equals(frame)) {
      // After a refusal this frame may arrive before the event that gives the reason.
      void this.#socket?.handshake.then(() => this.#lose("the server or the network closed the connection"));
      return;
    }
    this.#attempt.received();
    this.#handlers.received(frame);
  }

  /** Ends the connection. The owner is told later, because it may be calling `send` at this moment. */
  #lose(reason: string): void {
    if (this.#isLost) return;
    this.#isLost = true;
    this.#isOver = true;
    this.#attempt.ended();
    this.#outbox.discard();
    void this.#socket?.close(0);
    inMicrotask(() => {
      if (this.#closed === undefined) this.#handlers.lost(reason);
    });
  }

  async #close(linger: Linger): Promise<void> {
    // Frames may still wait for the host name to be resolved, or for the socket.
    if (!this.#outbox.isEmpty) await linger.wait(this.#dialled);
    this.#isOver = true;
    // `#dial` closes a socket that comes too late.
    if (this.#opening !== undefined) await this.#dialled;
    await this.#dispatcher?.finish(linger);
    await this.#socket?.close(linger.remainingMs);
  }
}

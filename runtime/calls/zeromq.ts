import { wrongOption } from "../protocol/shared/option-errors.ts";
import { flag, withMethods } from "../shell/check-options.ts";
import { type CallClient, type CallClientOptions, openClient } from "./client.ts";
import type { Calls, CallTypes, FamilyCodec } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { deliverFrame, type Link, type LinkEvents, pause, slowClose, takeOwnership } from "./link.ts";
import { type CallServer, type CallServerOptions, type ServedConnection, ServerShell, unknownPeer } from "./server.ts";

/** The members that calls use of a `Dealer` of the package `zeromq`. */
export interface DealerSocket extends AsyncIterable<Uint8Array[]> {
  readonly type: number;
  readonly closed: boolean;
  readonly routingId?: string | null;
  linger: number;
  receiveTimeout: number;
  send(parts: Uint8Array[]): Promise<void>;
  close(): void;
}

/** The members that calls use of a `Router` of the package `zeromq`. */
export interface RouterSocket extends DealerSocket {
  mandatory: boolean;
  sendTimeout: number;
}

export interface DealerOptions {
  /** Allows a `Dealer` with a `routingId`. You promise that no earlier socket had that id. Default: false. */
  readonly uniqueRoutingId?: boolean | undefined;
}

/**
 * Makes calls over a `Dealer`, which the client owns from now on. libzmq reconnects without telling its user, so calls
 * that a lost connection took with it fail only at their timeout.
 */
export function connectZeromq<Types extends CallTypes>(
  calls: Calls<Types>,
  dealer: DealerSocket,
  options: CallClientOptions<NoInfer<Types>> & DealerOptions = {},
): CallClient<Types> {
  checkSocket(dealer, "Dealer");
  const { uniqueRoutingId, ...clientOptions } = options;
  if (!flag("uniqueRoutingId", uniqueRoutingId) && dealer.routingId) {
    const remedy = "leave it out, or give each socket a new one and pass uniqueRoutingId: true";
    throw wrongOption("socket", `has a routingId, so it can get the answers for an earlier socket: ${remedy}`);
  }
  return openClient(calls, clientOptions, (events) => {
    takeOwnership(dealer);
    readAll(dealer, (parts) => deliverParts(parts, calls.answers, events)).then(() => events.lost(), events.lost);
    const send = (frame: Uint8Array) => dealer.send([frame]);
    return new SocketLink(send, () => closeSocket(dealer), events);
  });
}

/** Answers the calls of DEALER and REQ peers on a `Router`, which the server owns from now on. */
export function serveZeromq<Types extends CallTypes>(
  calls: Calls<Types>,
  router: RouterSocket,
  handlers: NoInfer<Types>["handlers"],
  options: CallServerOptions = {},
): CallServer {
  checkSocket(router, "Router");
  const shell = new ServerShell(calls, handlers, options);
  takeOwnership(router);
  const server = shell.asServer(() => closeSocket(router));
  const peers = new RouterPeers(router, shell);
  void readAll(router, (parts) => peers.receive(parts))
    .catch((cause) => shell.report(new PeerError("ERR_PEER_LOST", "the socket failed", { cause })))
    .then(server.close);
  return server;
}

/** Gives each peer of a ROUTER its own connection, with its own limits. */
class RouterPeers {
  readonly #router: RouterSocket;
  readonly #shell: ServerShell;
  /** By envelope. The peer that has been silent for the longest time is first. */
  readonly #connections = new Map<string, ServedConnection>();
  #lastSend: Promise<unknown> = Promise.resolve();

  constructor(router: RouterSocket, shell: ServerShell) {
    // A send to a full peer must fail at once. It would otherwise be dropped silently, or hold up all other peers.
    router.mandatory = true;
    router.sendTimeout = 0;
    this.#router = router;
    this.#shell = shell;
  }

  receive(parts: readonly Uint8Array[]): void {
    const hasDelimiter = parts.length > 2 && parts[1]?.length === 0;
    const envelope = parts.slice(0, hasDelimiter ? 2 : 1);
    const key = envelope.map((part) => part.join()).join("/");
    const known = this.#connections.get(key);
    // A ROUTER cannot disconnect a peer, so a peer whose connection has ended starts another one.
    const connection = known?.isOpen ? known : this.#accept(envelope);
    if (known !== undefined && known !== connection) connection.follow(known);
    this.#connections.delete(key);
    this.#connections.set(key, connection);
    if (this.#connections.size > limits.flowRouterPeersMax) this.#forgetOldest();
    deliverParts(parts.slice(envelope.length), this.#shell.calls.requests, connection);
  }

  #accept(envelope: readonly Uint8Array[]): ServedConnection {
    const send = (frame: Uint8Array) => {
      // The package allows one send at a time.
      const sent = this.#lastSend.then(() => this.#router.send([...envelope, frame]));
      this.#lastSend = sent.catch(() => {});
      return sent;
    };
    return this.#shell.accept(unknownPeer, (events) => new SocketLink(send, () => {}, events));
  }

  #forgetOldest(): void {
    for (const [key, connection] of this.#connections) {
      this.#connections.delete(key);
      connection.ended();
      return;
    }
  }
}

/** Hands one frame at a time to libzmq, and offers it again while libzmq's queue for the peer is full. */
class SocketLink implements Link {
  readonly #send: (frame: Uint8Array) => Promise<void>;
  readonly #release: () => void;
  readonly #events: LinkEvents;
  #isSending = false;
  #isClosed = false;

  constructor(send: (frame: Uint8Array) => Promise<void>, release: () => void, events: LinkEvents) {
    this.#send = send;
    this.#release = release;
    this.#events = events;
  }

  canWrite(): boolean {
    return !this.#isSending;
  }

  isFlushed(): boolean {
    return !this.#isSending;
  }

  write(frame: Uint8Array): void {
    this.#isSending = true;
    void this.#offer(frame);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    // The package puts off some sends to a later turn, and closing the socket would lose such a frame.
    const endsAt = performance.now() + limits.flowCloseLingerMs;
    while (this.#isSending && performance.now() < endsAt) await pause();
    if (this.#isSending) this.#events.lost(slowClose);
    this.#release();
  }

  async #offer(frame: Uint8Array): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#send(frame);
        break;
      } catch (error) {
        const { code } = error as { readonly code?: string };
        if (code !== "EAGAIN") {
          this.#events.lost(code === "EHOSTUNREACH" ? undefined : error);
          break;
        }
        await pause();
      }
    }
    this.#isSending = false;
    this.#events.writable();
  }
}

async function readAll(socket: DealerSocket, receive: (parts: readonly Uint8Array[]) => void): Promise<void> {
  // A timeout would end the loop on an idle connection.
  socket.receiveTimeout = -1;
  for await (const parts of socket) receive(parts);
}

function deliverParts(parts: readonly Uint8Array[], codec: FamilyCodec, events: LinkEvents): void {
  const [frame] = parts;
  if (frame !== undefined && parts.length === 1) deliverFrame(frame, codec, events);
  else events.badFrame(`the message has ${parts.length} parts, it must have one`);
}

function checkSocket(socket: DealerSocket, kind: keyof typeof socketTypes): void {
  withMethods("socket", socket, ["send", "close"]);
  if (socket.closed || socket.type !== socketTypes[kind]) {
    throw wrongOption("socket", `must be an open ${kind} of the package zeromq`);
  }
}

function closeSocket(socket: DealerSocket): void {
  if (socket.closed) return;
  // By default libzmq keeps the process from exiting until every frame is delivered.
  if (socket.linger < 0) socket.linger = limits.flowCloseLingerMs;
  socket.close();
}

/** `ZMQ_DEALER` and `ZMQ_ROUTER` of zmq.h. */
const socketTypes = { Dealer: 5, Router: 6 };

import { wrongOption } from "../protocol/shared/option-errors.ts";
import { flag, withMethods } from "../shared/shell/check-options.ts";
import { refuseWorkerThread } from "../shared/shell/zeromq-thread.ts";
import { type CallClient, type CallClientOptions, openClient } from "./client.ts";
import { requestsOfServer } from "./core/answer-frames.ts";
import { type Calls, type CallTypes, type FamilyCodec, type Flow, isStream } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { deliverFrame, isProbe, type Link, type LinkEvents, type OpenLink, pause, takeOwnership } from "./link.ts";
import type { ServedConnection } from "./served-connection.ts";
import { ServerShell, unknownPeer } from "./server.ts";
import type { CallServer, CallServerOptions, RefusalOptions } from "./server-types.ts";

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
  /** Puts an empty part before each request and expects it before each answer, as a REP server needs. Default: false. */
  readonly delimiter?: boolean | undefined;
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
  const { uniqueRoutingId, delimiter, ...clientOptions } = options;
  if (!flag("uniqueRoutingId", uniqueRoutingId) && dealer.routingId) {
    const remedy = "leave it out, or give each socket a new one and pass uniqueRoutingId: true";
    throw wrongOption("socket", `has a routingId, so it can get the answers for an earlier socket: ${remedy}`);
  }
  if (options.reconnect === true) throw wrongOption("reconnect", "is not for a Dealer, which reconnects by itself");
  if (options.closeTimeoutMs !== undefined) {
    throw wrongOption("closeTimeoutMs", "is not for a Dealer, because libzmq does not say what has arrived");
  }
  if (options.onConnect !== undefined) {
    throw wrongOption("onConnect", "is not for a Dealer, because libzmq does not say when it has a new connection");
  }
  const envelope = flag("delimiter", delimiter) ? [new Uint8Array(0)] : [];
  const openLink: OpenLink = (events) => {
    takeOwnership(dealer);
    const receive = (parts: readonly Uint8Array[]) => deliverAnswer(parts, envelope.length, calls.answers, events);
    readAll(dealer, receive).then(() => events.lost(), events.lost);
    const send = (frame: Uint8Array) => dealer.send([...envelope, frame]);
    return new SocketLink(send, () => closeSocket(dealer), events);
  };
  return openClient(calls, clientOptions, openLink, { hidesConnections: true, obstacleTo });
}

/**
 * A ROUTER drops messages at its high-water mark, and a reconnection loses some. Only a counter shows that within a call. And only
 * a time limit shows that a new server has none of the old one's calls.
 */
function obstacleTo(flow: Flow, isQuiet: boolean): string | undefined {
  const { counter } = flow;
  if (isQuiet)
    return `libzmq does not say when its server has restarted, so each call of ${flow.method}() needs a timeoutMs`;
  if (!isStream(flow) || (counter && counter.max - counter.min + 1 >= limits.flowCounterValuesMin)) return undefined;
  return `libzmq can lose some of a call's messages unnoticed, so the flow ${flow.method} needs a counter of at least 16 bits`;
}

/** Answers the calls of DEALER and REQ peers on a `Router`, also through proxies. The server owns the socket from now on. */
export function serveZeromq<Types extends CallTypes>(
  calls: Calls<Types>,
  router: RouterSocket,
  handlers: NoInfer<Types>["handlers"],
  options: CallServerOptions & RefusalOptions<NoInfer<Types>> = {},
): CallServer {
  checkSocket(router, "Router");
  const shell = new ServerShell(calls, handlers, options, "router");
  takeOwnership(router);
  const server = shell.asServer(() => closeSocket(router));
  const peers = new RouterPeers(router, shell);
  void readAll(router, (parts) => peers.receive(parts))
    .catch((cause) => shell.report(new PeerError("ERR_PEER_LOST", "the socket failed", { cause })))
    .then(server.close);
  return server;
}

/**
 * Gives each envelope its own connection, with its own limits. The envelope is all parts before the last, and answers
 * repeat it. Nothing tells a proxy's address from the request id of a REQ, so each request of such a REQ is a peer.
 */
class RouterPeers {
  readonly #router: RouterSocket;
  readonly #shell: ServerShell;
  readonly #requests: FamilyCodec;
  /** By envelope. The peer that has been silent for the longest time is first. */
  readonly #connections = new Map<string, ServedConnection>();
  /** The same for envelopes that may have a request id, so that their number does not displace the other peers. */
  readonly #passingConnections = new Map<string, ServedConnection>();
  #lastSend: Promise<unknown> = Promise.resolve();

  constructor(router: RouterSocket, shell: ServerShell) {
    // A send to a full peer must fail at once. It would otherwise be dropped silently, or hold up all other peers.
    router.mandatory = true;
    router.sendTimeout = 0;
    this.#router = router;
    this.#shell = shell;
    this.#requests = requestsOfServer(shell.calls);
  }

  receive(parts: readonly Uint8Array[]): void {
    const requests = this.#requests;
    const envelope = parts.slice(0, -1);
    const frame = parts.at(-1) ?? new Uint8Array(0);
    if (envelope.length > limits.flowEnvelopePartsMax || envelope.some(({ length }) => length > ROUTING_ID_BYTES_MAX)) {
      this.#connectionOf(parts.slice(0, 1)).badFrame(`the message has ${parts.length} parts, and no valid envelope`);
    } else if (!isProbe(frame, requests)) {
      deliverFrame(frame, requests, this.#connectionOf(envelope));
    }
  }

  #connectionOf(envelope: readonly Uint8Array[]): ServedConnection {
    const connections = envelope.length > 2 ? this.#passingConnections : this.#connections;
    const key = envelope.map((part) => part.join()).join("/");
    const known = connections.get(key);
    // A ROUTER cannot disconnect a peer, so a peer whose connection has ended starts another one.
    const connection = known !== undefined && (known.isOpen || known.isDraining) ? known : this.#accept(envelope);
    if (known !== undefined && known !== connection) connection.follow(known);
    connections.delete(key);
    connections.set(key, connection);
    if (connections.size > limits.flowRouterPeersMax) forgetOldest(connections);
    return connection;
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
}

function forgetOldest(connections: Map<string, ServedConnection>): void {
  for (const [key, connection] of connections) {
    connections.delete(key);
    connection.ended();
    return;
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

  isEstablished(): boolean {
    return true;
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
    this.#release();
  }

  async #offer(frame: Uint8Array): Promise<void> {
    for (let failures = 0; !this.#isClosed; failures++) {
      try {
        await this.#send(frame);
        break;
      } catch (error) {
        const { code } = error as { readonly code?: string };
        if (code !== "EAGAIN") {
          // This code is how a ROUTER says that its peer has left, which is an orderly end.
          this.#events.lost(code === "EHOSTUNREACH" ? undefined : error);
          break;
        }
        await pause(failures);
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

function deliverAnswer(parts: readonly Uint8Array[], delimiters: number, codec: FamilyCodec, events: LinkEvents): void {
  const frame = parts[delimiters];
  const hasDelimiter = parts.length === 2 && parts[0]?.length === 0;
  if (frame !== undefined && (delimiters === 0 ? parts.length === 1 : hasDelimiter)) deliverFrame(frame, codec, events);
  else
    events.badFrame(`the message has ${parts.length} parts, it must have one, after an empty one with delimiter: true`);
}

function checkSocket(socket: DealerSocket, kind: keyof typeof socketTypes): void {
  refuseWorkerThread();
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

/** The longest routing id of ZMTP (RFC 37). */
const ROUTING_ID_BYTES_MAX = 255;

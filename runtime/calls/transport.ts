import { RequestError } from "../protocol/shared/errors.ts";
import { withMethods } from "../shared/shell/check-options.ts";
import type { ClientConnection, Listener, RoutingId, SendQueue, Transport } from "../transport/transport.ts";
import { type CallClient, type CallClientOptions, openClient } from "./client.ts";
import { requestsOfServer } from "./core/answer-frames.ts";
import type { Calls, CallTypes, FamilyCodec } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { deliverFrame, isProbe, type Link, type LinkEvents, pollDelayMs } from "./link.ts";
import type { ServedConnection } from "./served-connection.ts";
import { ServerShell } from "./server.ts";
import type { CallServer, CallServerOptions, RefusalOptions } from "./server-types.ts";
import { confirmOverWebSocket, keepPinging, setReadingOfWebSocket } from "./websocket.ts";

export interface ListeningCallServer extends CallServer {
  /** The address at which the server listens, with the actual port if 0 was given. */
  readonly address: string;
}

/** Makes calls over one connection of a transport, such as `zmtp`. Calls can start before it is established. */
export function connectTransport<Types extends CallTypes>(
  calls: Calls<Types>,
  transport: Transport,
  address: string,
  options: CallClientOptions<NoInfer<Types>> = {},
): CallClient<Types> {
  withMethods("transport", transport, ["connect"]);
  const requests = withSizeLimit(calls.requests, transport.name, transport.requestBytesMax);
  return openClient({ ...calls, requests }, options, (events) => {
    const received = (frame: Uint8Array) => deliverFrame(frame, calls.answers, events);
    const connection = transport.connect(address, { received, lost: events.lost });
    const ends: Ends = {
      send: (frame) => connection.send(frame),
      close: () => connection.close(),
      waitingBytes: () => connection.waitingBytes,
      isEstablished: () => connection.wasOpen ?? true,
      setReading: connection.setReading?.bind(connection),
      confirm: connection.confirmClose?.bind(connection),
    };
    return new TransportLink("dialedWebSocket" in connection ? withWebSocket(ends, connection) : ends, events);
  });
}

/** Listens at an address of a transport, and answers the calls of every peer that the transport admits. */
export async function serveTransport<Types extends CallTypes>(
  calls: Calls<Types>,
  transport: Transport,
  address: string,
  handlers: NoInfer<Types>["handlers"],
  options: CallServerOptions & RefusalOptions<NoInfer<Types>> = {},
): Promise<ListeningCallServer> {
  withMethods("transport", transport, ["listen"]);
  const answers = withSizeLimit(calls.answers, transport.name, transport.answerBytesMax);
  const shell = new ServerShell({ ...calls, answers }, handlers, options, "transport");
  const requests = requestsOfServer(calls);
  const server = shell.asServer(() => listener.close());
  const connections = new Map<RoutingId, ServedConnection>();
  /** The connections that have not sent a frame yet. */
  const silent = new WeakSet<ServedConnection>();
  const openLink = (routingId: RoutingId, events: LinkEvents) => {
    const close = async () => {
      // The frames that arrived with the last one are still counted as dropped.
      await Promise.resolve();
      connections.delete(routingId);
      listener.drop(routingId);
    };
    const ends: Ends = {
      send: (frame) => listener.send(routingId, frame),
      close,
      waitingBytes: () => listener.queueOf?.(routingId)?.waitingBytes,
      isEstablished: () => true,
      setReading: listener.setReading?.bind(listener, routingId),
      requestReceipt: (arrived) => listener.queueOf?.(routingId)?.requestReceipt?.(arrived) === true,
      abort: () => reset(listener, routingId),
    };
    return new TransportLink(ends, events);
  };
  const listener: Listener = await transport.listen(address, {
    connected(routingId, identity) {
      const connection = shell.accept(identity, (events) => openLink(routingId, events));
      if (connection.isOpen) connections.set(routingId, connection);
      silent.add(connection);
      connection.begin();
    },
    received(routingId, frame) {
      const connection = connections.get(routingId);
      // A socket with `ZMQ_PROBE_ROUTER` begins with an empty frame. Only the first frame of a connection can be that
      // probe.
      if (connection === undefined || (silent.delete(connection) && isProbe(frame, calls.requests))) return;
      deliverFrame(frame, requests, connection);
    },
    askedForReceipt: (routingId, confirm) => connections.get(routingId)?.askedForReceipt(confirm),
    overflowed: (routingId) => connections.get(routingId)?.lost("the transport's queue for the peer is full"),
    broke: (routingId, reason) => connections.get(routingId)?.lost(reason),
    lost: (routingId) => connections.get(routingId)?.lost(),
    refused: (identity, reason) => shell.report(new PeerError("ERR_PEER_REFUSED", reason), identity),
    failed(cause) {
      shell.report(new PeerError("ERR_PEER_LOST", "the listener failed", { cause }));
      void server.close();
    },
  });
  return { ...server, address: listener.address };
}

function reset(listener: Listener, routingId: RoutingId): void {
  const queue = listener.queueOf?.(routingId);
  if (queue === undefined) listener.drop(routingId);
  else if (queue.reset === undefined) queue.abort();
  else queue.reset();
}

/** Refuses a frame for which the transport would end the connection, and all other calls with it. */
function withSizeLimit(codec: FamilyCodec, name: string, bytesMax: number | undefined): FamilyCodec {
  if (bytesMax === undefined) return codec;
  const encode: FamilyCodec["encode"] = (message, version) => {
    const frame = codec.encode(message, version);
    if (frame.length <= bytesMax) return frame;
    const reason = `it has ${frame.length} bytes, and the transport ${name} allows ${bytesMax} (frameBytesMax, queueBytesMax)`;
    throw new RequestError("ERR_PAYLOAD_TOO_LARGE", "not-applied", `${message.type} was not sent: ${reason}`);
  };
  return { ...codec, encode };
}

function withWebSocket(ends: Ends, connection: ClientConnection): Ends {
  const stopPinging = keepPinging(connection);
  return {
    ...ends,
    close: () => ends.close().finally(stopPinging),
    setReading: (isReading) => setReadingOfWebSocket(connection, isReading),
    confirm: (withinMs) => confirmOverWebSocket(connection, withinMs),
  };
}

/** A client's connection, or one connection of a listener. */
interface Ends extends Pick<Link, "close" | "isEstablished" | "setReading" | "confirm" | "abort"> {
  send(frame: Uint8Array): void;
  waitingBytes(): number | undefined;
  readonly requestReceipt?: SendQueue["requestReceipt"];
}

/** A transport drops a connection whose queue is full, so this link keeps the queue short. */
class TransportLink implements Link {
  readonly setReading: Link["setReading"];
  readonly confirm: Link["confirm"];
  readonly abort: Link["abort"];
  readonly #ends: Ends;
  readonly #events: LinkEvents;
  /** Stands in for the size of the queue if the transport does not know it. */
  #bytesSincePoll = 0;
  #poll: ReturnType<typeof setTimeout> | undefined;
  /** The polls since the last write. */
  #idlePolls = 0;
  #awaitsReceipt = false;
  #isClosed = false;

  constructor(ends: Ends, events: LinkEvents) {
    this.setReading = ends.setReading;
    this.confirm = ends.confirm;
    this.abort = ends.abort;
    this.#ends = ends;
    this.#events = events;
  }

  isEstablished(): boolean {
    if (this.#ends.isEstablished()) return true;
    this.#pollSoon();
    return false;
  }

  canWrite(): boolean {
    return this.#holdsLessThan(limits.flowTransportQueueBytes);
  }

  isFlushed(): boolean {
    return !this.#awaitsReceipt && this.#holdsLessThan(1);
  }

  requestReceipt(): void {
    const arrived = () => {
      this.#awaitsReceipt = false;
      this.#events.writable();
    };
    this.#awaitsReceipt = this.#ends.requestReceipt?.(arrived) === true;
  }

  write(frame: Uint8Array): void {
    this.#bytesSincePoll += frame.length + limits.flowMessageOverheadBytes;
    this.#idlePolls = 0;
    this.#ends.send(frame);
  }

  close(): Promise<void> {
    this.#isClosed = true;
    clearTimeout(this.#poll);
    return this.#ends.close();
  }

  #holdsLessThan(bytes: number): boolean {
    if (this.#poll !== undefined) return false;
    if ((this.#ends.waitingBytes() ?? this.#bytesSincePoll) < bytes) return true;
    this.#pollSoon();
    return false;
  }

  #pollSoon(): void {
    if (this.#isClosed) return;
    this.#poll ??= setTimeout(
      () => {
        this.#poll = undefined;
        this.#bytesSincePoll = 0;
        this.#events.writable();
      },
      pollDelayMs(this.#idlePolls++),
    );
  }
}

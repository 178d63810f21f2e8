import { RequestError } from "../protocol/shared/errors.ts";
import { withMethods } from "../shell/check-options.ts";
import type { ClientConnection, Listener, RoutingId, Transport } from "../transport/transport.ts";
import { type CallClient, type CallClientOptions, openClient } from "./client.ts";
import type { Calls, CallTypes, FamilyCodec } from "./core/flows.ts";
import { limits } from "./core/limits.ts";
import { PeerError } from "./core/peer-error.ts";
import { deliverFrame, type Link, type LinkEvents, pause, slowClose } from "./link.ts";
import { type CallServer, type CallServerOptions, type ServedConnection, ServerShell } from "./server.ts";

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
  const requests = withSizeLimit(calls.requests, transport);
  return openClient({ ...calls, requests }, options, (events) => {
    const received = (frame: Uint8Array) => deliverFrame(frame, calls.answers, events);
    const connection = transport.connect(address, { received, lost: events.lost });
    const send = (frame: Uint8Array) => connection.send(frame);
    const close = () => flushAndClose(connection, events);
    return new TransportLink({ send, close }, () => connection.waitingBytes, events);
  });
}

/** Listens at an address of a transport, and answers the calls of every peer that the transport admits. */
export async function serveTransport<Types extends CallTypes>(
  calls: Calls<Types>,
  transport: Transport,
  address: string,
  handlers: NoInfer<Types>["handlers"],
  options: CallServerOptions = {},
): Promise<ListeningCallServer> {
  withMethods("transport", transport, ["listen"]);
  const shell = new ServerShell(calls, handlers, options);
  const server = shell.asServer(() => listener.close());
  const connections = new Map<RoutingId, ServedConnection>();
  const openLink = (routingId: RoutingId, events: LinkEvents) => {
    const send = (frame: Uint8Array) => listener.send(routingId, frame);
    const close = async () => {
      // The frames that arrived with the last one are still counted as dropped.
      await Promise.resolve();
      connections.delete(routingId);
      listener.drop(routingId);
    };
    return new TransportLink({ send, close }, () => listener.queueOf?.(routingId)?.waitingBytes, events);
  };
  const listener: Listener = await transport.listen(address, {
    connected(routingId, identity) {
      const connection = shell.accept(identity, (events) => openLink(routingId, events));
      if (connection.isOpen) connections.set(routingId, connection);
    },
    received(routingId, frame) {
      const connection = connections.get(routingId);
      if (connection !== undefined) deliverFrame(frame, calls.requests, connection);
    },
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

/** Refuses a request for which the server would end the connection, and all other calls with it. */
function withSizeLimit(codec: FamilyCodec, { name, requestBytesMax }: Transport): FamilyCodec {
  if (requestBytesMax === undefined) return codec;
  const encode: FamilyCodec["encode"] = (message, version) => {
    const frame = codec.encode(message, version);
    if (frame.length <= requestBytesMax) return frame;
    const reason = `it has ${frame.length} bytes, and the transport ${name} allows ${requestBytesMax} (frameBytesMax)`;
    throw new RequestError("ERR_PAYLOAD_TOO_LARGE", "not-applied", `${message.type} was not sent: ${reason}`);
  };
  return { ...codec, encode };
}

/** A connection reports no failure after its `close`, so the waiting frames must leave first. */
async function flushAndClose(connection: ClientConnection, events: LinkEvents): Promise<void> {
  const lateAt = performance.now() + limits.flowCloseLingerMs - TIMER_TOLERANCE_MS;
  const isLate = () => performance.now() >= lateAt;
  while ((connection.waitingBytes ?? 0) > 0 && !isLate()) await pause();
  await connection.close();
  // libzmq does not say whether it has sent or discarded its frames. It discards them only at the time limit.
  if (isLate()) events.lost(slowClose);
}

/** A transport's own time limit is the same, and its timer can fire slightly early. */
const TIMER_TOLERANCE_MS = 20;

/** A transport drops a connection whose queue is full, so this link keeps the queue short. */
class TransportLink implements Link {
  readonly #connection: ClientConnection;
  readonly #waitingBytes: () => number | undefined;
  readonly #events: LinkEvents;
  /** Stands in for the size of the queue if the transport does not know it. */
  #bytesSincePoll = 0;
  #poll: ReturnType<typeof setTimeout> | undefined;

  constructor(connection: ClientConnection, waitingBytes: () => number | undefined, events: LinkEvents) {
    this.#connection = connection;
    this.#waitingBytes = waitingBytes;
    this.#events = events;
  }

  canWrite(): boolean {
    return this.#holdsLessThan(limits.flowTransportQueueBytes);
  }

  isFlushed(): boolean {
    return this.#holdsLessThan(1);
  }

  write(frame: Uint8Array): void {
    this.#bytesSincePoll += frame.length + limits.flowMessageOverheadBytes;
    this.#connection.send(frame);
  }

  close(): Promise<void> {
    clearTimeout(this.#poll);
    return this.#connection.close();
  }

  #holdsLessThan(bytes: number): boolean {
    if (this.#poll !== undefined) return false;
    if ((this.#waitingBytes() ?? this.#bytesSincePoll) < bytes) return true;
    this.#poll = setTimeout(() => {
      this.#poll = undefined;
      this.#bytesSincePoll = 0;
      this.#events.writable();
    }, limits.flowPollIntervalMs);
    return false;
  }
}

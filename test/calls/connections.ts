import { once } from "node:events";
import { connect, createServer, type NetConnectOpts, type Server, type Socket } from "node:net";
import { join } from "node:path";
import * as tls from "node:tls";
import * as calls from "hawser/calls";
import { createMemoryTransport } from "hawser/transport/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { zeromq } from "hawser/transport/zeromq";
import { createZmtpTransport, zmtp } from "hawser/transport/zmtp";
import { onTestFinished } from "vitest";
import { Dealer, type Request, Router } from "zeromq";
import type { Transport } from "../../runtime/transport/transport.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { eventually } from "../support/until.ts";
import { type ClientTypes, clientCalls } from "./generated/shelf/calls.ts";

export type ServerOptions = calls.CallServerOptions & calls.RefusalOptions<ClientTypes>;
export type ClientOptions = calls.CallClientOptions<ClientTypes>;

/** A place where servers listen, one after the other. Servers and clients close at the end of the test. */
export interface Place<Types extends calls.CallTypes = ClientTypes> {
  serve(
    handlers: Types["handlers"],
    options?: calls.CallServerOptions & calls.RefusalOptions<Types>,
    definition?: calls.Calls<Types>,
  ): Promise<{ close(): Promise<void> }>;
  dial(options?: calls.CallClientOptions<Types>, definition?: calls.Calls<Types>): calls.CallClient<Types>;
}

type Protocol = calls.Calls;
type AnyPlace = Place<calls.CallTypes>;

/** A kind of connection, with the reason for each ability that it lacks. */
export interface Kind {
  place<Types extends calls.CallTypes = ClientTypes>(protocol?: calls.Calls<Types>): Promise<Place<Types>>;
  readonly lacks: { readonly [ability in Ability]?: string };
}

export type Ability = "serverPause" | "clientPause" | "evidence" | "receipt" | "silence" | "disconnect" | "answerLimit";

const hidden = "libzmq hides its connections";
const unbounded = "libzmq reads on by itself";
const lacksOfLibzmq = {
  serverPause: unbounded,
  clientPause: unbounded,
  evidence: hidden,
  disconnect: hidden,
  answerLimit: "it sends any size",
};

type KindName = "tcp" | "unix" | "tls" | "memory" | "zmtp" | "ws" | "webSocket" | "zeromq" | "dealer" | "router";

const untypedKinds: Record<KindName, Pick<Kind, "lacks"> & { place(protocol?: Protocol): Promise<AnyPlace> }> = {
  tcp: {
    place: (protocol) => streamPlace(protocol, createServer, connect),
    lacks: { answerLimit: "none is set" },
  },
  unix: {
    place: (protocol) => streamPlace(protocol, createServer, connect, { path: join(newDirectory(), "socket") }),
    lacks: { answerLimit: "none is set" },
  },
  tls: {
    place(protocol) {
      const certificates = new Certificates();
      const { keyFile, certFile } = certificates.sign("server");
      return streamPlace(
        protocol,
        (accept) => tls.createServer({ key: pemOf(keyFile), cert: pemOf(certFile) }, accept),
        (address) => tls.connect({ ...address, ca: pemOf(certificates.ca.certFile) }),
      );
    },
    lacks: { answerLimit: "none is set" },
  },
  memory: {
    place: (protocol) => transportPlace(protocol, "memory", createMemoryTransport()),
    lacks: { serverPause: "it has no socket", clientPause: "it has no socket" },
  },
  zmtp: { place: (protocol) => transportPlace(protocol, "tcp", zmtp), lacks: {} },
  ws: { place: (protocol) => transportPlace(protocol, "ws", webSocketServer(), webSocket()), lacks: {} },
  webSocket: {
    place: (protocol) => transportPlace(protocol, "ws", webSocketServer(), webSocket({ WebSocket })),
    lacks: { clientPause: "the standard class has no pause" },
  },
  zeromq: {
    place: (protocol) => transportPlace(protocol, "tcp", zeromq),
    lacks: lacksOfLibzmq,
  },
  dealer: {
    async place(protocol = clientCalls) {
      const address = `tcp://${host}:${await freePort()}`;
      return {
        serve: transportServer(protocol, createZmtpTransport({ acceptDealers: true }), address),
        dial: dealerClient(protocol, address),
      };
    },
    lacks: { clientPause: unbounded, receipt: hidden, silence: hidden, evidence: hidden, disconnect: hidden },
  },
  router: {
    async place(protocol = clientCalls) {
      const address = `tcp://${host}:${await freePort()}`;
      return {
        serve: (handlers, options, definition = protocol) => serveRouter(address, handlers, options, definition),
        dial: dealerClient(protocol, address),
      };
    },
    lacks: { ...lacksOfLibzmq, receipt: hidden, silence: hidden },
  },
};

export const kinds = untypedKinds as Record<KindName, Kind>;

export async function serveRouter(
  address: string,
  handlers: object,
  options: calls.CallServerOptions = {},
  protocol: Protocol = clientCalls,
): Promise<calls.CallServer> {
  const router = new Router({ sendHighWaterMark: 4, receiveTimeout: 1 });
  // libzmq frees the address of a closed socket a moment later.
  await eventually(() => router.bind(address));
  return closedAtEnd(calls.serveZeromq(protocol, router, handlers, { ...impatient, ...options }));
}

export function attach<Kind extends Dealer | Request>(socket: Kind, address: string): Kind {
  socket.connect(address);
  onTestFinished(() => socket.close());
  return socket;
}

export function reporter(): { readonly reports: string[]; readonly onError: (error: calls.PeerError) => void } {
  const reports: string[] = [];
  return { reports, onError: ({ code }) => void reports.push(code) };
}

async function streamPlace(
  protocol: Protocol | undefined,
  create: (accept: (socket: Socket) => void) => Server,
  open: (address: NetConnectOpts) => Socket,
  given?: NetConnectOpts,
): Promise<AnyPlace> {
  const address = given ?? { host, port: await freePort() };
  return {
    async serve(handlers, options, definition = protocol ?? clientCalls) {
      const servers: calls.CallServer[] = [];
      const listener = create((socket) =>
        servers.push(calls.serveStream(definition, socket, handlers, { ...impatient, ...options })),
      );
      await once(listener.listen(address), "listening");
      return closedAtEnd({
        async close() {
          listener.close();
          await Promise.all(servers.map((server) => server.close()));
        },
      });
    },
    dial: (options, definition = protocol ?? clientCalls) =>
      closedAtEnd(calls.connectStream(definition, () => open(address), options)),
  };
}

async function transportPlace(
  protocol: Protocol | undefined,
  scheme: string,
  listening: Transport,
  connecting = listening,
): Promise<AnyPlace> {
  const address = `${scheme}://${host}:${await freePort()}`;
  return {
    serve: transportServer(protocol ?? clientCalls, listening, address),
    dial: (options, definition = protocol ?? clientCalls) =>
      closedAtEnd(calls.connectTransport(definition, connecting, address, options)),
  };
}

function transportServer(protocol: Protocol, transport: Transport, address: string): AnyPlace["serve"] {
  return async (handlers, options, definition = protocol) =>
    closedAtEnd(await calls.serveTransport(definition, transport, address, handlers, { ...impatient, ...options }));
}

function dealerClient(protocol: Protocol, address: string): AnyPlace["dial"] {
  return (options, definition = protocol) =>
    closedAtEnd(calls.connectZeromq(definition, attach(new Dealer(), address), options));
}

function closedAtEnd<End extends { close(): Promise<void> }>(end: End): End {
  // A test that expects a rejection has seen it already.
  onTestFinished(() => end.close().catch(() => {}));
  return end;
}

const host = "127.0.0.1";
/** Many tests leave a handler hanging. A test of the default passes `undefined`. */
const impatient = { closeTimeoutMs: 1000 };

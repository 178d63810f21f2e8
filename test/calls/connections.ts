import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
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
import { type ClientClient, type ClientHandlers, type ClientTypes, clientCalls } from "./generated/shelf/calls.ts";

export type ServerOptions = calls.CallServerOptions & calls.RefusalOptions<ClientTypes>;
export type ClientOptions = calls.CallClientOptions<ClientTypes>;

/** A place where servers listen, one after the other. Servers and clients close at the end of the test. */
export interface Place {
  serve(handlers: ClientHandlers, options?: ServerOptions): Promise<{ close(): Promise<void> }>;
  dial(options?: ClientOptions, definition?: typeof clientCalls): ClientClient;
}

/** A kind of connection, with the reason for each ability that it lacks. */
export interface Kind {
  place(): Promise<Place>;
  readonly lacks: { readonly [ability in Ability]?: string };
}

export type Ability = "serverPause" | "clientPause" | "evidence" | "disconnect" | "answerLimit";

const hidden = "libzmq hides its connections";
const unbounded = "libzmq reads on by itself";
const lacksOfLibzmq = {
  serverPause: unbounded,
  clientPause: unbounded,
  evidence: hidden,
  disconnect: hidden,
  answerLimit: "it sends any size",
};

type KindName = "tcp" | "tls" | "memory" | "zmtp" | "ws" | "webSocket" | "zeromq" | "dealer" | "router";

export const kinds: Record<KindName, Kind> = {
  tcp: { place: () => streamPlace(createServer, (port) => connect(port, host)), lacks: { answerLimit: "none is set" } },
  tls: {
    place() {
      const certificates = new Certificates();
      const { keyFile, certFile } = certificates.sign("server");
      return streamPlace(
        (accept) => tls.createServer({ key: pemOf(keyFile), cert: pemOf(certFile) }, accept),
        (port) => tls.connect({ host, port, ca: pemOf(certificates.ca.certFile) }),
      );
    },
    lacks: { answerLimit: "none is set" },
  },
  memory: {
    place: () => transportPlace("memory", createMemoryTransport()),
    lacks: { serverPause: "it has no socket", clientPause: "it has no socket" },
  },
  zmtp: { place: () => transportPlace("tcp", zmtp), lacks: {} },
  ws: { place: () => transportPlace("ws", webSocketServer()), lacks: {} },
  webSocket: {
    place: () => transportPlace("ws", webSocketServer(), webSocket()),
    lacks: "WebSocket" in globalThis ? { clientPause: "the standard class has no pause" } : {},
  },
  zeromq: {
    place: () => transportPlace("tcp", zeromq),
    lacks: lacksOfLibzmq,
  },
  dealer: {
    async place() {
      const address = `tcp://${host}:${await freePort()}`;
      return {
        serve: transportServer(createZmtpTransport({ acceptDealers: true }), address),
        dial: dealerClient(address),
      };
    },
    lacks: { clientPause: unbounded, evidence: hidden, disconnect: hidden },
  },
  router: {
    async place() {
      const address = `tcp://${host}:${await freePort()}`;
      return { serve: (handlers, options) => serveRouter(address, handlers, options), dial: dealerClient(address) };
    },
    lacks: lacksOfLibzmq,
  },
};

export async function serveRouter(
  address: string,
  handlers: ClientHandlers,
  options: ServerOptions = {},
): Promise<calls.CallServer> {
  const router = new Router({ sendHighWaterMark: 4, receiveTimeout: 1 });
  await router.bind(address);
  return closedAtEnd(calls.serveZeromq(clientCalls, router, handlers, options));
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
  create: (accept: (socket: Socket) => void) => Server,
  open: (port: number) => Socket,
): Promise<Place> {
  const port = await freePort();
  return {
    async serve(handlers, options) {
      const servers: calls.CallServer[] = [];
      const listener = create((socket) => servers.push(calls.serveStream(clientCalls, socket, handlers, options)));
      await once(listener.listen(port, host), "listening");
      return closedAtEnd({
        async close() {
          listener.close();
          await Promise.all(servers.map((server) => server.close()));
        },
      });
    },
    dial: (options, definition = clientCalls) =>
      closedAtEnd(calls.connectStream(definition, () => open(port), options)),
  };
}

async function transportPlace(scheme: string, listening: Transport, connecting = listening): Promise<Place> {
  const address = `${scheme}://${host}:${await freePort()}`;
  return {
    serve: transportServer(listening, address),
    dial: (options, definition = clientCalls) =>
      closedAtEnd(calls.connectTransport(definition, connecting, address, options)),
  };
}

function transportServer(transport: Transport, address: string): Place["serve"] {
  return async (handlers, options) =>
    closedAtEnd(await calls.serveTransport(clientCalls, transport, address, handlers, options));
}

function dealerClient(address: string): Place["dial"] {
  return (options, definition = clientCalls) =>
    closedAtEnd(calls.connectZeromq(definition, attach(new Dealer(), address), options));
}

function closedAtEnd<End extends { close(): Promise<void> }>(end: End): End {
  // A test that expects a rejection has seen it already.
  onTestFinished(() => end.close().catch(() => {}));
  return end;
}

const host = "127.0.0.1";

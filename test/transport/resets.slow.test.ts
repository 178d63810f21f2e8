import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, expect, test } from "vitest";
import { WebSocket } from "ws";
import type { Transport } from "../../runtime/transport/transport.ts";
import { webSocket } from "../../runtime/transport/websocket/client.ts";
import { webSocketServer } from "../../runtime/transport/websocket/server.ts";
import { createZmtpTransport } from "../../runtime/transport/zmtp/index.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import type { ServerEnd } from "../support/ends.ts";
import { mechanisms, Stage } from "../support/interop.ts";

/**
 * Resets connections at each stage of each handshake. An error without a listener would end a server's process, and here
 * fails the run.
 */
const stage = new Stage();
afterEach(() => stage.clear());

interface Subject {
  readonly server: ServerEnd;
  /** Where a client connects. */
  readonly address: string;
}

class Trusting extends WebSocket {
  constructor(address: string | URL, protocols: string[]) {
    super(address, protocols, { rejectUnauthorized: false });
  }
}

/** A check of the token that takes some turns, so that a reset can come meanwhile. */
async function user({ token }: { readonly token: string }): Promise<string | undefined> {
  for (let turn = 0; turn < 3; turn++) await nextTurn();
  return token === "good" ? "ann" : undefined;
}

async function listen(transport: Transport, address: string): Promise<Subject> {
  const server = await stage.listen(transport, { address, echoes: true });
  return { server, address: server.listener.address };
}

const webServers: Readonly<Record<string, () => Promise<Subject>>> = {
  "ws://": () => listen(webSocketServer({ user }), "ws://127.0.0.1:0/hawser"),
  "wss://"() {
    const { certFile, keyFile } = new Certificates().sign("server");
    const tls = { cert: pemOf(certFile), key: pemOf(keyFile) };
    return listen(webSocketServer({ user, tls }), "wss://127.0.0.1:0/hawser");
  },
  "a program's HTTP server"() {
    const server = createHttpServer();
    stage.defer(async () => server.close());
    return listen(webSocketServer({ user, server }), "ws://127.0.0.1:0/hawser");
  },
  async "a program that routes upgrades"() {
    const transport = webSocketServer({ user, noServer: true });
    const http = createHttpServer().on("upgrade", transport.handleUpgrade);
    await once(http.listen(0, "127.0.0.1"), "listening");
    stage.defer(async () => http.close());
    return listen(transport, `ws://127.0.0.1:${(http.address() as AddressInfo).port}/hawser`);
  },
};

test.each(Object.entries(webServers))("%s outlives resets of admitted and refused clients", async (_name, start) => {
  const { server, address } = await start();
  class Foreign extends Trusting {
    constructor(url: string | URL) {
      super(url, ["chat"]);
    }
  }
  const good = webSocket({ token: "good", WebSocket: Trusting });
  await resetAtEachStage(good, address);
  await resetAtEachStage(good, `${address}/elsewhere`);
  await resetAtEachStage(webSocket({ token: "bad", WebSocket: Trusting }), address);
  await resetAtEachStage(webSocket({ token: "x".repeat(17_000), WebSocket: Trusting }), address);
  await resetAtEachStage(webSocket({ WebSocket: Foreign }), address);
  await expectUnharmed(server, good, address);
});

test.each(mechanisms)("zmtp with %s outlives resets", async (_name, options) => {
  const { server, address } = await listen(createZmtpTransport(options.server), "tcp://127.0.0.1:0");
  for (const [, { client }] of mechanisms) await resetAtEachStage(createZmtpTransport(client), address);
  await expectUnharmed(server, createZmtpTransport(options.client), address);
});

async function expectUnharmed(server: ServerEnd, transport: Transport, address: string): Promise<void> {
  await expect.poll(() => server.listener.load?.()).toMatchObject({ connections: 0, handshaking: 0 });
  expect([server.lost.count, server.failed.count]).toEqual([server.connected.count, 0]);
  expect(await stage.connect(transport, address).echo("after")).toBe("after");
}

/** Resets before, within and after each write of a client, at once and some turns later. */
async function resetAtEachStage(transport: Transport, address: string): Promise<void> {
  for (let write = 0, isReached = true; isReached; write++) {
    for (const share of [0, 0.5, 1]) {
      for (const turns of [0, 1, 3]) isReached = await resetAt(transport, address, { write, share, turns });
    }
  }
}

/** Resolves with false if the client has had its echo or has lost its connection before that write. */
async function resetAt(
  transport: Transport,
  address: string,
  { write, share, turns }: { readonly write: number; readonly share: number; readonly turns: number },
): Promise<boolean> {
  const url = new URL(address);
  let isReached = false;
  const relay = createServer((near) => {
    const far = connect({ port: Number(new URL(address).port), host: "127.0.0.1", noDelay: true });
    far.on("error", () => {}).on("close", () => near.end());
    far.pipe(near);
    near.on("error", () => {}).on("close", () => far.destroy());
    let count = 0;
    near.on("data", (bytes: Buffer) => {
      if (count < write) far.write(bytes);
      if (count++ !== write) return;
      isReached = true;
      far.write(bytes.subarray(0, bytes.length * share), async () => {
        for (let turn = 0; turn < turns; turn++) await nextTurn();
        if (!far.destroyed && !far.writableEnded) far.resetAndDestroy();
      });
    });
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  url.port = String((relay.address() as AddressInfo).port);
  const client = stage.connect(transport, url.href);
  await Promise.race([client.echo("hello"), client.lost.next()]);
  const hasReached = isReached;
  await client.connection.close();
  relay.close();
  return hasReached;
}

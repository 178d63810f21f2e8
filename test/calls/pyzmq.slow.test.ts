import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { connectZeromq, serveTransport } from "hawser/calls";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { describe, expect, onTestFinished, test } from "vitest";
import { Dealer } from "zeromq";
import { freePort } from "../support/child-server.ts";
import { isPythonMissing, pythonWith } from "../support/python.ts";
import { attach, reporter, serveRouter } from "./connections.ts";
import { type ClientHandlers, clientCalls } from "./generated/shelf/calls.ts";
import { decodeServerMessage, encodeClientMessage } from "./generated/shelf/codec.ts";
import type { ClientMessage } from "./generated/shelf/messages.ts";
import { shelf } from "./shelf.ts";

const peer = join(import.meta.dirname, "zeromq_peer.py");

/** Returns the address at which the peer listens. */
async function startPeer(...args: readonly string[]): Promise<string> {
  const env = await pythonWith("pyzmq");
  const child = spawn("python3", [peer, ...args], { env, stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => void child.kill());
  return String((await once(child.stdout, "data"))[0]).trim();
}

async function callFrom(role: string, address: string, requests: readonly ClientMessage[]): Promise<unknown[]> {
  const frames = requests.map((request) => Buffer.from(encodeClientMessage(request, 2)).toString("hex"));
  const env = await pythonWith("pyzmq");
  const { stdout } = await promisify(execFile)("python3", [peer, role, address, ...frames], { env });
  return stdout
    .trim()
    .split("\n")
    .map((line) => decodeServerMessage(Buffer.from(line, "hex")).message);
}

async function listen(kind: string, handlers: ClientHandlers = shelf) {
  const { reports, onError } = reporter();
  const address = `tcp://127.0.0.1:${await freePort()}`;
  if (kind === "zmtp") {
    const transport = createZmtpTransport({ acceptDealers: true });
    onTestFinished((await serveTransport(clientCalls, transport, address, handlers, { onError })).close);
  } else {
    await serveRouter(address, handlers, { onError });
  }
  return { reports, address: kind === "a proxy" ? await startPeer("proxy", address) : address };
}

describe.skipIf(isPythonMissing())("stock pyzmq (needs python3)", () => {
  const dealers = ["probing-dealer", "probing-delimited-dealer"];
  const clients = ["req", "correlating-req", ...dealers];

  test.each([
    ...["a Router", "a proxy"].flatMap((kind) => clients.map((role) => [role, kind] as const)),
    ...dealers.map((role) => [role, "zmtp"] as const),
  ])("a %s gets its answers from %s", async (role, kind) => {
    const { address, reports } = await listen(kind);
    const keys = ["a", "b", "c"];
    const answers = await callFrom(
      role,
      address,
      keys.map((key) => ({ type: "Peek", key })),
    );
    expect([answers, reports]).toEqual([keys.map((key) => ({ type: "Peeked", key })), []]);
  });

  test("a client calls a REP server", async () => {
    await using client = connectZeromq(clientCalls, attach(new Dealer(), await startPeer("rep")), { delimiter: true });
    const keys = [..."abcdefg"];
    expect(await Promise.all(keys.map((key) => client.get({ key })))).toMatchObject(keys.map((key) => ({ key })));
  });

  test("two clients behind a proxy each get their own answers and pushes", async () => {
    const { address } = await listen("a proxy");
    const converse = async (key: string) => {
      const seen: unknown[] = [];
      const client = connectZeromq(clientCalls, attach(new Dealer(), address), {
        onMessage: (push) => seen.push(push),
      });
      await client.send({ type: "Note", key });
      for await (const answer of client.dump({ key, count: 1 })) seen.push(answer);
      expect(seen).toEqual([
        { type: "Changed", key },
        { type: "Line", index: 0, key: "0" },
        { type: "Dumped", index: 1, key },
      ]);
      await expect(client.close()).rejects.toThrow("this connection gives no evidence");
    };
    await Promise.all(["a", "b"].map(converse));
  });

  test("zmtp handles all 60 MB that a DEALER sends to slow handlers before a call", async () => {
    let handled = 0;
    const Put = () => sleep(250, handled++);
    const { address, reports } = await listen("zmtp", {
      ...shelf,
      Put,
      sum: () => ({ type: "Total", total: handled }),
    });
    const answers = await callFrom("flood", address, [
      { type: "Put", key: "", data: new Uint8Array(20_000) },
      { type: "Sum", serial: 1 },
    ]);
    expect([answers, reports]).toMatchObject([[{ total: 3000 }], []]);
  });
});

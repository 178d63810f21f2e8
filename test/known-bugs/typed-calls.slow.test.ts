import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { connectStream, connectZeromq, serveZeromq } from "hawser/calls";
import { expect, onTestFinished } from "vitest";
import { Dealer, Router, Proxy as ZeromqProxy } from "zeromq";
import { type Call, ClientCore } from "../../runtime/calls/core/client-core.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project, type Untyped } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

const schema = `protocol: shelf
frame: { header: { length: length<u32>, kind: tag<u8> } }
messages:
  client:
    Note: { tag: 1 }
    Echo: { tag: 2, fields: { number: u8 } }
    Dump: { tag: 3 }
    Take: { tag: 4, fields: { id: u32 } }
  server:
    Echoed: { tag: 1, fields: { number: u8 } }
    Line: { tag: 2, fields: { data: bytes<u32> } }
    End: { tag: 3 }
    Taken: { tag: 4, fields: { id: u32 } }
flows:
  take: { ask: Take, answer: [Taken], match: id }
  echo: { ask: Echo, answer: [Echoed] }
  dump: { ask: Dump, answer: [Line, End], last: [End] }
`;

async function generate(): Promise<Untyped> {
  const { schema: path, folder } = new Project(schema);
  const emit = ["--emit", "typescript,calls", "--import-extension", ".ts"];
  const { exitCode, printed } = await runHawser(["generate", path, "--out", folder, ...emit]);
  expect(exitCode, printed).toBe(0);
  return { ...(await import(join(folder, "calls.ts"))), ...(await import(join(folder, "codec.ts"))) };
}

/** The two ends of a TCP connection. */
async function socketPair(): Promise<{ readonly near: Socket; readonly far: Socket }> {
  const listener = createServer().listen(0, "127.0.0.1");
  await once(listener, "listening");
  const near = connect((listener.address() as AddressInfo).port, "127.0.0.1");
  const [far] = await once(listener, "connection");
  listener.close();
  onTestFinished(() => void [near.destroy(), far.destroy()]);
  return { near, far };
}

knownBug("crossing-close", "the server ends its side without reading", async () => {
  const [{ clientCalls }, { near, far }] = [await generate(), await socketPair()];
  const client: Untyped = connectStream(clientCalls, near, { closeTimeoutMs: 1e6 });
  await client.send({ type: "Note" });
  near.once("finish", () => far.end());
  const error = await client.close().catch((thrown: unknown) => thrown);
  return () => expect(error).toBeInstanceOf(Error);
});

knownBug("surplus-answer", "the server repeats its first answer", async () => {
  const [{ clientCalls, encodeServerMessage }, { near, far }] = [await generate(), await socketPair()];
  const client: Untyped = connectStream(clientCalls, near, { onError() {} });
  far.on("data", () => far.write(encodeServerMessage({ type: "Echoed", number: 1 }, 1)));
  await client.echo({ number: 1 });
  const answer = await client.echo({ number: 2 }).catch(() => undefined);
  return () => expect(answer?.number).not.toBe(1);
});

/** Runs libzmq's proxy in front of a server, and returns the proxy's address. */
async function proxyOf(address: string): Promise<string> {
  const proxy = new ZeromqProxy(new Router({ sendHighWaterMark: 1 }), new Dealer());
  await proxy.frontEnd.bind("tcp://127.0.0.1:*");
  proxy.backEnd.connect(address);
  const ownAddress = proxy.frontEnd.lastEndpoint ?? "";
  const running = proxy.run();
  onTestFinished(async () => {
    proxy.terminate();
    await running;
  });
  return ownAddress;
}

knownBug("dropped-answers", "a proxy is at its high-water mark", async () => {
  const LINE_COUNT = 1_000;
  async function* dump() {
    for (let count = 0; count < LINE_COUNT; count++) yield { type: "Line", data: new Uint8Array(10_000) };
    // The proxy's queue empties meanwhile. If it dropped the last answer too, the loop would time out.
    await sleep(2_000);
    yield { type: "End" };
  }
  const [{ clientCalls }, router, dealer] = [await generate(), new Router(), new Dealer()];
  await router.bind("tcp://127.0.0.1:*");
  dealer.connect(await proxyOf(router.lastEndpoint ?? ""));
  await using _server = serveZeromq(clientCalls, router, { dump, take() {}, echo() {} } as Untyped);
  await using client: Untyped = connectZeromq(clientCalls, dealer);
  const answers: unknown[] = await Readable.from(client.dump({}))
    .toArray()
    .catch(() => []);
  return () => expect([LINE_COUNT + 1, 0]).toContainEqual(answers.length);
});

/** A client that hears nothing. `releases` has the number of unconfirmed messages at each end of a connection. */
async function unansweredClient() {
  const { clientCalls } = await generate();
  const releases: number[] = [];
  const limits = { inFlightMax: 256, waitingMax: 256, lateAnswerMs: Number.POSITIVE_INFINITY, lostAfterMs: 30_000 };
  const core = new ClientCore(
    clientCalls,
    { ...limits, version: 1, reconnects: true, hidesConnections: false },
    {
      canWrite: () => true,
      write() {},
      wasEstablished: () => true,
      setReading: () => true,
      unclaimed: () => true,
      wake() {},
      report() {},
      release: (_, unconfirmed) => releases.push(unconfirmed),
    },
  );
  const failures: string[] = [];
  function start(type: string, now: number): Call {
    const flow = clientCalls.flows.findLast(({ ask }: Untyped) => ask === type);
    const reject = ({ code }: Untyped) => void failures.push(code);
    const call = { flow, message: { type, number: 1 }, timeoutMs: 30_000, resolve() {}, reject };
    core.start(call, now);
    return call;
  }
  return { core, start, releases, failures };
}

/** Sends a message, and then a call in each minute. */
async function releasesAfterCallsOf(type: string): Promise<readonly number[]> {
  const { core, start, releases } = await unansweredClient();
  for (const [minute, each] of ["Note", type, type, type].entries()) {
    start(each, minute * 60_000);
    core.deadline(minute * 60_000 + 30_000);
  }
  return releases;
}

knownBug("stalled-sends", "calls without an id time out at a busy server", async () => {
  const releases = await releasesAfterCallsOf("Echo");
  return () => expect(releases).not.toContain(1);
});

knownBug("dead-connection", "calls with ids time out on a dead connection", async () => {
  const releases = await releasesAfterCallsOf("Take");
  return () => expect(releases).not.toEqual([]);
});

knownBug("dead-connection", "calls end by their signals on a dead connection", async () => {
  const { core, start, releases } = await unansweredClient();
  for (let now = 0; now < 300_000; now += 5_000) {
    core.abort([start("Take", now)], "too slow", now + 5_000);
    core.deadline(now + 5_000);
  }
  return () => expect(releases).not.toEqual([]);
});

knownBug("hung-calls", "a call is under way when three others have hung", async () => {
  const { core, start, failures } = await unansweredClient();
  start("Take", 0);
  core.deadline(30_000);
  start("Take", 30_000);
  start("Take", 45_000);
  core.deadline(60_000);
  start("Echo", 74_999);
  core.deadline(75_000);
  return () => expect(failures).not.toContain("ERR_DISCONNECTED");
});

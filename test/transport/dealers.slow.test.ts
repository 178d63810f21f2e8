import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { connect } from "hawser/client";
import { type ClientMessage, decodeServerMessage, encodeClientMessage } from "hawser/protocol";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createZmtpTransport, type ZmtpOptions } from "hawser/transport/zmtp";
import { describe, expect, onTestFinished, test } from "vitest";
import { Dealer, Request } from "zeromq";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import type { Listener } from "../../runtime/transport/transport.ts";
import { clientKeys, serverKeys } from "../support/curve-ends.ts";
import { newDirectory } from "../support/directories.ts";
import { portIn } from "../support/interop.ts";
import { compileJava, isJavaMissing, javaCommand, mavenJars, outputOf } from "../support/java.ts";
import { TcpProxy } from "../support/proxy.ts";
import { isPythonMissing, pythonWith } from "../support/python.ts";

const curve = { keys: serverKeys, clientKeys: [clientKeys.publicKey] };
const keyOptions = (keys = clientKeys) => ({
  curveServerKey: serverKeys.publicKey,
  curvePublicKey: keys.publicKey,
  curveSecretKey: keys.secretKey,
});

async function echoing(options: ZmtpOptions = {}) {
  const events: string[] = [];
  const listener: Listener = await createZmtpTransport({ acceptDealers: true, ...options }).listen(
    "tcp://127.0.0.1:0",
    {
      connected: (_, { publicKey = "anyone" }) => events.push(`connected ${publicKey}`),
      received: (routingId, frame) => listener.send(routingId, frame),
      refused: (_, reason) => events.push(reason),
      broke: (_, reason) => events.push(reason),
      lost: () => {},
      failed: (error) => events.push(error.message),
    },
  );
  onTestFinished(() => listener.close());
  return { listener, address: listener.address, events };
}

function attach<Socket extends Dealer | Request>(socket: Socket, address: string): Socket {
  socket.linger = 0;
  socket.connect(address);
  onTestFinished(() => socket.close());
  return socket;
}

describe.each([
  { form: "bare", hasKeys: false },
  { form: "bare", hasKeys: true },
  { form: "delimited", hasKeys: false },
  { form: "delimited", hasKeys: true },
])("$form messages, keys: $hasKeys", ({ form, hasKeys }) => {
  const envelope = form === "delimited" ? [Buffer.alloc(0)] : [];
  const security = hasKeys ? { curve } : {};
  const newDealer = () => new Dealer(hasKeys ? keyOptions() : {});

  async function expectEchoes(run: (args: readonly string[]) => Promise<string>): Promise<void> {
    const { address, events } = await echoing({ ...security, handshakeTimeoutMs: 60_000 });
    const output = await run([address, form, ...(hasKeys ? Object.values(keyOptions()) : [])]).catch(String);
    expect(events).toEqual([`connected ${hasKeys ? clientKeys.publicKey : "anyone"}`]);
    expect(output).toBe(form === "bare" ? "1\n300\n100000\n" : "0\n1\n0\n300\n0\n100000\n");
  }

  test.skipIf(isPythonMissing())("pyzmq gets its answers (needs python3)", async () => {
    const env = await pythonWith("pyzmq");
    const script = join(import.meta.dirname, "dealer.py");
    await expectEchoes(async (args) => (await promisify(execFile)("python3", [script, ...args], { env })).stdout);
  });

  test.skipIf(isJavaMissing())("JeroMQ gets its answers (needs javac and mvn)", async () => {
    const classes = newDirectory();
    const jars = await mavenJars("org.zeromq:jeromq:0.6.0");
    await compileJava([join(import.meta.dirname, "EchoedDealer.java")], classes, jars);
    await expectEchoes((args) => outputOf(javaCommand([classes, ...jars], "EchoedDealer", ...args)));
  });

  test("a backlog of many sizes arrives intact", async () => {
    const { listener, address } = await echoing(security);
    const dealer = attach(newDealer(), address);
    await dealer.send([...envelope, "first"]);
    await dealer.receive();
    const frames = Array.from({ length: 2000 }, (_, index) => Buffer.alloc((index * 997) % 9000, index));
    for (const frame of frames) listener.send(1, frame);
    const hex = (parts: readonly Buffer[]) => parts.map((part) => part.toString("hex"));
    for (const frame of frames) expect(hex(await dealer.receive())).toEqual(hex([...envelope, frame]));
  });

  test.each([
    { parts: ["a", "b"], reason: /several parts/ },
    { parts: [Buffer.alloc(2000)], reason: /a frame of 20\d\d bytes, at most/ },
  ])("a connection ends with $reason", async ({ parts, reason }) => {
    const { address, events } = await echoing({ ...security, frameBytesMax: 1000 });
    await attach(newDealer(), address).send([...envelope, ...parts]);
    await expect.poll(() => events[1]).toMatch(reason);
  });
});

test.each([
  { socket: () => new Dealer(), options: { acceptDealers: false }, reason: "a CLIENT, not to DEALER" },
  { socket: () => new Request(), options: {}, reason: "a CLIENT or a DEALER, not to REQ" },
  { socket: () => new Dealer(keyOptions(generateKeyPair())), options: { curve }, reason: "is not on the list" },
  { socket: () => new Dealer(), options: { curve }, reason: /security mechanism|before the handshake was done/ },
])("a peer is refused: $reason", async ({ socket, options, reason }) => {
  const { address, events } = await echoing(options);
  attach(socket(), address);
  await expect.poll(() => events[0]).toMatch(reason);
});

test("two dealers with one routing id each get their own answers", async () => {
  const { address } = await echoing();
  const dealers = ["a", "b"].map((text) => ({ text, socket: attach(new Dealer({ routingId: "same" }), address) }));
  for (const { text, socket } of [...dealers, ...dealers]) {
    await socket.send(text);
    expect(String(await socket.receive())).toBe(text);
  }
});

test("a dealer that does not read is no longer read from", async () => {
  const { listener, address } = await echoing({ queueBytesMax: 4e6 });
  const dealer = attach(new Dealer({ receiveHighWaterMark: 1 }), address);
  for (let count = 0; count < 600; count++) await dealer.send(Buffer.alloc(1e5));
  await expect.poll(() => listener.load?.().throttled).toBe(1);
});

test("after a silent reconnection a server applies nothing until the dealer continues its session", async () => {
  let applied = 0;
  const count = () => Uint8Array.of(applied);
  const stateMachine = {
    apply: () => Uint8Array.of(++applied),
    query: count,
    snapshot: () => [],
    restore: async () => {},
  };
  const options = {
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    stateMachine,
    curve,
    acceptDealers: true,
    onReport() {},
  };
  await expect(startServer({ ...options, engine: memoryEngine(), transport: "zeromq" })).rejects.toThrow(
    'needs the transport "zmtp"',
  );
  await using server = await startServer({ ...options, engine: memoryEngine() });
  await using link = await TcpProxy.start(portIn(server.address));
  const dealer = new Dealer(keyOptions());
  let handshakes = 0;
  dealer.events.on("handshake", () => handshakes++);
  attach(dealer, link.address);
  const ask = async (message: ClientMessage) => {
    await dealer.send(encodeClientMessage(message, 1));
    return decodeServerMessage(Buffer.concat(await dealer.receive())).message;
  };
  const created = await ask({ type: "CreateSession", capabilities: { test: "1" }, nonce: 1n });
  if (created.type !== "SessionCreated") throw new Error(`the answer is ${created.type}`);
  link.cut();
  await expect.poll(() => handshakes).toBe(2);

  const command = {
    type: "ClientRequest",
    requestId: 1,
    lowestPendingRequestId: 1,
    payload: count(),
    createdAt: 0,
  } as const;
  expect((await ask(command)).type).toBe("SessionClosed");
  expect(applied).toBe(0);
  expect((await ask({ type: "ContinueSession", sessionId: created.sessionId, nonce: 2n })).type).toBe(
    "SessionContinued",
  );
  expect((await ask(command)).type).toBe("ClientResponse");
  await using client = await connect({
    members: { a: server.address },
    curve: { keys: clientKeys, serverKey: serverKeys.publicKey },
  });
  expect([...(await client.query(count()))]).toEqual([1]);
});

test("a server logs why it drops a dealer", async () => {
  const lines: object[] = [];
  const log = (fields: object) => void lines.push(fields);
  const nothing = () => new Uint8Array();
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: { apply: nothing, query: nothing, snapshot: () => [], restore: async () => {} },
    acceptDealers: true,
    logger: { debug() {}, info: log, warn: log, error: log },
  });
  await attach(new Dealer(), server.address).send(["a", "b", "c"]);
  const line = { event: "connectionDropped", reason: expect.stringContaining("part") };
  await expect.poll(() => lines).toContainEqual(expect.objectContaining(line));
});

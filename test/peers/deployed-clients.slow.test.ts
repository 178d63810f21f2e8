import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createZeromqTransport } from "hawser/transport/zeromq";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { expect, onTestFinished, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { ChildServer, freePort } from "../support/child-server.ts";
import { sharedDirectory } from "../support/directories.ts";
import { Journal, readJournal } from "../support/journal.ts";
import { ConnectedClient } from "./connected-client.ts";

/** Deployed clients of version 1 continue their sessions through all changes of the server. */
const folder = sharedDirectory();

/** Deployed clients have no limits. */
const deployedLimits = { frameBytesMax: 2 ** 31, queueBytesMax: 2 ** 31 };
const transports = { zmtp: createZmtpTransport, zeromq: createZeromqTransport };
const cases = (["scala", "typescript"] as const).flatMap((kind) =>
  (["zmtp", "zeromq"] as const).flatMap((transport) =>
    (["SIGTERM", "SIGKILL"] as const).map((signal) => ({ kind, transport, signal })),
  ),
);

test.each(cases)("a client in $kind over $transport outlives $signal", async (world) => {
  const { kind, transport, signal } = world;
  const directory = join(folder, `${kind}-${transport}-${signal}`);
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const server = new ChildServer(new URL("../service/journal.child.ts", import.meta.url), [address, directory, "50"]);
  await server.start();
  onTestFinished(() => void server.end("SIGKILL"));
  const client = new ConnectedClient(kind, transports[transport](), { "node-1": address }, 500);
  onTestFinished(() => client.close());

  const lines: string[] = [];
  const submit = (name: string) => {
    lines.push(name);
    return client.submit(Buffer.from(name));
  };
  for (let count = 0; count < 5; count++) await submit(`before-${count}`);
  const meanwhile = Array.from({ length: 10 }, (_, count) => submit(`meanwhile-${count}`));
  await server.end(signal);
  const away = submit("away");
  // The client in TypeScript would give up 5 s after this message.
  expect(client.farewells).toEqual([]);
  await server.start();
  await Promise.all([...meanwhile, away]);
  for (let count = 0; count < 5; count++) await submit(`after-${count}`);

  expect(client.ended).toBeUndefined();
  const reader = await connect({ members: { "node-1": address } });
  const journal = await readJournal(async (text) => Buffer.from(await reader.query(Buffer.from(text))).toString());
  await reader.close();
  expect(journal.toSorted()).toEqual(lines.toSorted());
});

const MiB = 2 ** 20;
/** Lengths above the limit for payloads, above the limit for frames, and a length that deployed servers accept. */
const tooLong = [limits.payloadBytesMax + 1, limits.frameBytesMax + 1, 8 * MiB];

test.each(["zmtp", "zeromq"] as const)(
  "commands over the limits of %s end alone for a client in TypeScript, and end one in Scala",
  async (transport) => {
    const create = transports[transport];
    await using server = await startServer({
      memberId: "node-1",
      address: "tcp://127.0.0.1:0",
      engine: memoryEngine(),
      stateMachine: new Journal(),
      transport: create(),
    });
    const client = new ConnectedClient("typescript", create(deployedLimits), { "node-1": server.address });
    onTestFinished(() => client.close());
    const long = tooLong.map((byteLength) => client.submit(new Uint8Array(byteLength)));
    const short = client.submit(Buffer.from("short"));
    expect(await Promise.all(long)).toEqual(tooLong.map(() => "no result"));
    expect(await short).toBe("1");
    expect([client.dials, client.ended]).toEqual([1, undefined]);
    const scala = new ConnectedClient("scala", create(deployedLimits), { "node-1": server.address });
    onTestFinished(() => scala.close());
    await expect(scala.submit(new Uint8Array(limits.payloadBytesMax + 1))).rejects.toThrow("ResponseEvicted");
  },
);

test("a client that sends nothing but what is too long holds up nobody, and costs no memory", async () => {
  const server = new ChildServer(new URL("./memory-server.child.ts", import.meta.url), []);
  const address = await server.start();
  onTestFinished(() => void server.end("SIGKILL"));
  const bystander = await connect({ members: { "node-1": address } });
  const held = async () => Number(Buffer.from(await bystander.query(Buffer.from("memory"))).toString());
  const before = await held();
  const client = new ConnectedClient("typescript", createZmtpTransport(deployedLimits), { "node-1": address });
  onTestFinished(() => client.close());
  const payload = new Uint8Array(64 * MiB);
  const flood = Promise.all(Array.from({ length: 3 }, () => client.submit(payload)));
  let isOver = false;
  void flood.then(() => {
    isOver = true;
  });
  let most = 0;
  while (!isOver) {
    most = Math.max(most, await held());
    // Garbage collection takes time of the server.
    await delay(50);
  }
  expect(await flood).toEqual(["no result", "no result", "no result"]);
  expect(client.dials).toBe(1);
  expect(most - before).toBeLessThan(payload.byteLength);
  await bystander.close();
});

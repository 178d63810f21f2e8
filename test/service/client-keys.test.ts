import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect } from "hawser/client";
import { ClientKeys, type KeyPair, readPublicKeys } from "hawser/keys";
import { type Server, type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { afterEach, expect, test } from "vitest";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { Happenings } from "../support/ends.ts";
import { Notebook } from "../support/notebook.ts";

/** Tests clients' keys that are added and removed while a server runs. */
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

const serverKeys = generateKeyPair();
const alice = generateKeyPair();
const bob = generateKeyPair();

interface Practice {
  readonly server: Server;
  /** Reports of refused connections. */
  readonly refusals: Happenings<ServerReport>;
}

async function serve(clientKeys: ReadonlySet<string>): Promise<Practice> {
  const refusals = new Happenings<ServerReport>();
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    curve: { keys: serverKeys, clientKeys },
    onReport: (report) => {
      if (report.type === "connectionRefused") refusals.add(report);
    },
  });
  cleanups.push(() => server.stop());
  return { server, refusals };
}

async function open({ server }: Practice, keys: KeyPair): Promise<Client> {
  const client = await connect({
    members: { a: server.address },
    curve: { keys, serverKey: serverKeys.publicKey },
  });
  cleanups.push(() => client.close());
  return client;
}

async function submit(client: Client, text: string): Promise<string> {
  return Buffer.from(await client.submit(Buffer.from(text))).toString();
}

test("a key that is taken away loses its connections and cannot come again, and the others stay", async () => {
  const clientKeys = new ClientKeys([alice.publicKey, bob.publicKey]);
  const practice = await serve(clientKeys);
  const [thief, other] = [await open(practice, alice), await open(practice, bob)];
  expect(await submit(thief, "add a")).toBe("1");
  clientKeys.delete(alice.publicKey);
  expect(await practice.refusals.next()).toMatchObject({ client: { publicKey: alice.publicKey } });
  expect(practice.server.sessions().map(({ connected }) => connected)).toEqual([false, true]);
  expect(await submit(other, "add b")).toBe("2");
});

test("a directory that is read again lets the new key in, ends the old one, and keeps the session of others", async () => {
  const directory = mkdtempSync(join(tmpdir(), "hawser-clients-"));
  cleanups.push(() => rmSync(directory, { recursive: true }));
  writeKeyFiles(alice, { directory, name: "alice", force: false });
  writeKeyFiles(bob, { directory, name: "bob", force: false });
  const clientKeys = new ClientKeys(readPublicKeys(directory));
  const practice = await serve(clientKeys);
  await open(practice, alice);
  const other = await open(practice, bob);
  const successor = generateKeyPair();
  writeKeyFiles(successor, { directory, name: "alice", force: true });
  clientKeys.replaceWith(readPublicKeys(directory));
  expect(await practice.refusals.next()).toMatchObject({ client: { publicKey: alice.publicKey } });
  expect(await submit(await open(practice, successor), "add a")).toBe("1");
  expect(await submit(other, "add b")).toBe("2");
});

test("a plain set lets whoever is connected stay", async () => {
  const clientKeys = new Set([alice.publicKey]);
  const practice = await serve(clientKeys);
  const client = await open(practice, alice);
  clientKeys.delete(alice.publicKey);
  expect(await submit(client, "add a")).toBe("1");
  client.disconnect();
  client.connect().catch(() => {});
  expect(await practice.refusals.next()).toMatchObject({ client: { publicKey: alice.publicKey } });
});

test("a list of keys takes nothing else, and stays whole when it is offered that", () => {
  const clientKeys = new ClientKeys([alice.publicKey]);
  const removed: string[] = [];
  const unwatch = clientKeys.watch((publicKeys) => removed.push(...publicKeys));
  expect(() => clientKeys.add("alice")).toThrow("the public key has 5 characters");
  expect(() => clientKeys.replaceWith([bob.publicKey, "alice"])).toThrow("the public key has 5 characters");
  expect([[...clientKeys], removed]).toEqual([[alice.publicKey], []]);
  clientKeys.replaceWith([alice.publicKey, bob.publicKey]);
  expect(removed).toEqual([]);
  clientKeys.clear();
  expect(removed).toEqual([alice.publicKey, bob.publicKey]);
  unwatch();
  clientKeys.add(alice.publicKey).delete(alice.publicKey);
  expect(removed).toHaveLength(2);
});

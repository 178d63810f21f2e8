import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { type Client, type ConnectOptions, connect } from "hawser/client";
import { type ConsensusEngine, type Server, startServer } from "hawser/server";
import { expect } from "vitest";
import { usedIdDetail } from "../../runtime/protocol/shared/used-id.ts";
import { newDirectory } from "../support/directories.ts";
import { startEtcd } from "../support/real-etcd.ts";
import { restoreEtcd, type StoredKey } from "./programs/etcd-dump.ts";
import { curveOfClient, curveOfServer } from "./programs/key-files.ts";
import { bytesOf, Ledger, textOf } from "./programs/ledger.ts";
import { type StoreContent, type StoredClient, shortened, storedSessions } from "./programs/store-content.ts";
import { RawClient } from "./raw-client.ts";

/** Files that the released code has written: see README.md. */
export const fixtures: string = join(import.meta.dirname, "fixtures");

/** The recorded content of a store in the fixtures. */
export function contentOf<Content = StoreContent>(store: string): Content {
  return JSON.parse(readFileSync(join(fixtures, store, "content.json"), "utf8"));
}

/** Unpacks a data directory of the fixtures, which is removed after the test. */
export function unpack(store: string): string {
  const directory = newDirectory();
  for (const name of readdirSync(join(fixtures, store)).filter((name) => name.endsWith(".gz"))) {
    writeFileSync(join(directory, name.slice(0, -3)), gunzipSync(readFileSync(join(fixtures, store, name))));
  }
  return directory;
}

/** Starts an etcd with the keys of a fixture, and returns its endpoint. */
export async function etcdWith(store: string): Promise<string> {
  const keys: readonly StoredKey[] = JSON.parse(readFileSync(join(fixtures, store, "store.json"), "utf8"));
  const [endpoint = ""] = (await startEtcd(1)).endpoints;
  await restoreEtcd(endpoint, keys);
  return endpoint;
}

/**
 * Opens a store of the released code like a service after an upgrade. Checks that everything is present: the state, the
 * sessions, kept answers, pending server requests, and unfinished work. `keys` is the directory of key files, if the
 * service had any.
 */
export async function expectEverything(engine: ConsensusEngine, content: StoreContent, keys?: string): Promise<void> {
  const ledger = new Ledger();
  await using server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: ledger,
    snapshotEntries: 2, // Makes this code write a snapshot over the existing one.
    curve: curveOfServer(keys),
  });
  expect(ledger.notes.map(shortened), "the application's state").toEqual(content.notes);
  expect(storedSessions(server), "the sessions").toEqual(content.sessions);
  for (const client of content.clients)
    await expectKeptAnswers(server, client, content.notes, curveOfClient(keys, client.name));

  const [anna, bob] = await Promise.all(
    content.clients.map((stored) => goOn(server, stored, curveOfClient(keys, stored.name))),
  );
  if (anna === undefined || bob === undefined) throw new Error("the fixture has no clients");
  await using _anna = anna;
  await using _bob = bob;
  expect([anna.sessionId, bob.sessionId], "the sessions of the tokens").toEqual(
    content.clients.map(({ sessionId }) => sessionId),
  );
  expect(await take(anna, 7), "what Anna had not acknowledged").toEqual([
    ...["job 2 door", "job 4 roof", "one", "two", "three"],
    ...["after the snapshot", "job 6 gate"],
  ]);
  expect(await take(bob, 1), "what was sent to Bob while he was away").toEqual(["hello"]);
  await using printer = await connect({
    members: { a: server.address },
    capabilities: { print: 1 },
    curve: curveOfClient(keys, "carl"),
  });
  expect(await take(printer, 1), "work that nobody could do").toEqual(["job 5 page"]);
  await anna.submit(bytesOf("done 4"));
  await expect(bob.submit(bytesOf("note more")).then(textOf)).resolves.toBe(String(content.notes.length + 1));
}

async function expectKeptAnswers(
  { address }: Server,
  { name, sessionId, answers }: StoredClient,
  notes: readonly string[],
  curve: ConnectOptions["curve"],
): Promise<void> {
  const client = await RawClient.continue(address, sessionId, curve);
  for (const answer of answers) {
    const { requestId, result } = answer;
    const submit = (command: string) => client.submit(requestId, answers[0]?.requestId ?? 1, command);
    // A cluster that has forgotten the number would apply another command. An old snapshot has no fingerprint to refuse it by.
    expect([answer, { requestId, refusal: usedIdDetail }]).toContainEqual(await submit("note nothing"));
    const command = result === undefined ? "steal" : `note ${notes[Number(result) - 1]}`;
    expect(await submit(command), `the answer to command ${requestId} of ${name}`).toEqual(answer);
  }
  await client.close();
}

function goOn({ address }: Server, { token }: StoredClient, curve: ConnectOptions["curve"]): Promise<Client> {
  return connect({
    members: { a: address },
    curve,
    session: new Uint8Array(Buffer.from(token, "hex")),
    saveSession: () => {},
  });
}

async function take(client: Client, count: number): Promise<readonly string[]> {
  const texts: string[] = [];
  for await (const { payload } of client.serverRequests) {
    texts.push(textOf(payload));
    if (texts.length === count) break;
  }
  return texts;
}

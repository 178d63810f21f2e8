import { setTimeout as sleep } from "node:timers/promises";
import { type Client, connect } from "hawser/client";
import { expect, test } from "vitest";
import { ChildServer, freePort } from "../support/child-server.ts";
import { sharedDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { readJournal } from "../support/journal.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { until } from "../support/until.ts";

/**
 * Tests the guarantee of the LMDB engine with real sockets and a real disk. A server that is killed at random moments
 * under load loses no acknowledged command, applies none twice, and keeps every session.
 */
const KILLS = tries(5);
const CLIENTS = 5;
const IN_FLIGHT = 12;
/** A small number, so that many kills hit a snapshot. */
const SNAPSHOT_ENTRIES = 40;

const directory = sharedDirectory();

test(`${KILLS} kills under load from ${CLIENTS} clients`, async () => {
  const seed = anySeed();
  console.log(`crash test: HAWSER_SEED=${seed}`);
  const random = seededRandom(seed);
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const server = new ChildServer(new URL("./journal.child.ts", import.meta.url), [
    address,
    directory,
    String(SNAPSHOT_ENTRIES),
  ]);
  await server.start();
  // If processes start slowly, the server is down most of the time, and clients reconnect with growing pauses.
  const options = { members: { "node-1": address }, requestTimeoutMs: 600_000 };
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => connect(options)));
  const sessionIds = clients.map((client) => client.sessionId);

  const acknowledged = new Map<string, number>();
  let isOver = false;
  const workers = clients.flatMap((client, clientNumber) =>
    Array.from({ length: IN_FLIGHT }, async (_, workerNumber) => {
      for (let count = 0; !isOver; count++) {
        const line = `${clientNumber}.${workerNumber}.${count}`;
        acknowledged.set(line, Number(await submit(client, line)));
      }
    }),
  );
  let acknowledgedBefore = 0;
  for (let kill = 0; kill < KILLS; kill++) {
    await sleep(30 + random() * 300);
    await server.end("SIGKILL");
    await server.start();
    await until(() => acknowledged.size > acknowledgedBefore);
    acknowledgedBefore = acknowledged.size;
  }
  isOver = true;
  await Promise.all(workers);

  expect(clients.map((client) => client.sessionId)).toEqual(sessionIds);
  const [reader] = clients;
  if (reader === undefined) throw new Error("there is no client");
  const journal = await readJournal((text) => query(reader, text));
  expect(new Set(journal).size).toBe(journal.length);
  expect(journal.length).toBe(acknowledged.size);
  for (const [line, position] of acknowledged) expect(journal[position - 1]).toBe(line);
  console.log(`crash test: ${journal.length} commands acknowledged across ${KILLS} kills`);

  for (const client of clients) await client.close();
  expect(await server.end("SIGTERM")).toBe(0);
  expect(server.errors).toBe("");
});

async function submit(client: Client, text: string): Promise<string> {
  return Buffer.from(await client.submit(Buffer.from(text))).toString();
}

async function query(client: Client, text: string): Promise<string> {
  return Buffer.from(await client.query(Buffer.from(text))).toString();
}

import { readdirSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { getHeapStatistics } from "node:v8";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { collectGarbage } from "../support/collect-garbage.ts";
import { ClientEnd, ServerEnd } from "../support/ends.ts";
import { createTransport, mechanisms } from "../support/interop.ts";

/**
 * Connects, exchanges a frame and closes, COUNT times, beside a client that stays. With keys it also makes a refused
 * connection each time. Then prints the remaining resources.
 */
const [clientName = "", serverName = "", mechanism = "", warmUps = "", count = ""] = process.argv.slice(2);
const [, ends] = mechanisms.find(([name]) => name === mechanism) ?? [];
if (ends === undefined) throw new Error(`there is no mechanism ${mechanism}`);

const server = await ServerEnd.listen(createTransport(serverName, ends.server), "tcp://127.0.0.1:0", { echoes: true });
const transport = createTransport(clientName, ends.client);
const { curve } = ends.client;
const stranger = curve && createTransport(clientName, { curve: { ...curve, keys: generateKeyPair() } });
const neighbour = new ClientEnd(transport, server.listener.address);
await neighbour.echo("hello");
await server.connected.next();
const before = { handles: await handles(), descriptors: descriptors() };

await reconnect(Number(warmUps));
const bytesBefore = await memory();
await reconnect(Number(count));
const bytesAfter = await memory();
// The other end of the last connection closes by itself.
for (const endsAt = performance.now() + 5_000; performance.now() < endsAt && descriptors() > before.descriptors;) {
  await nextTurn();
}
const after = { handles: await handles(), descriptors: descriptors() };
const lost = { neighbour: neighbour.lost.count, clients: server.lost.count };
console.log(`left ${JSON.stringify({ before, after, bytesBefore, bytesAfter, lost })}`);
await neighbour.connection.close();
await server.listener.close();

async function reconnect(times: number): Promise<void> {
  for (let time = 0; time < times; time++) await Promise.all([visit(), chat(String(time))]);
}

async function visit(): Promise<void> {
  const client = new ClientEnd(transport, server.listener.address);
  await client.echo("hello");
  await client.connection.close();
  await server.connected.next();
  await server.lost.next();
  if (stranger === undefined) return;
  const refused = new ClientEnd(stranger, server.listener.address);
  await refused.lost.next();
  await refused.connection.close();
  await server.refused.next();
}

async function chat(text: string): Promise<void> {
  if ((await neighbour.echo(text)) !== text) throw new Error("an answer was somebody else's");
}

/** Waits briefly for work that is only queued, because it is no handle that stays. */
async function handles(): Promise<readonly string[]> {
  for (let turn = 0; turn < 100 && process.getActiveResourcesInfo().includes("Immediate"); turn++) {
    await new Promise((resolve) => setTimeout(resolve, 1));
    // The timer that has just rung counts as a handle until its turn is over.
    await nextTurn();
  }
  return process.getActiveResourcesInfo().sort();
}

function descriptors(): number {
  return readdirSync("/proc/self/fd").length;
}

async function memory(): Promise<{ readonly used: number; readonly resident: number }> {
  // A collection can make further objects free for the next one.
  for (let time = 0; time < 3; time++) {
    collectGarbage();
    await nextTurn();
  }
  const { heapUsed, external, rss } = process.memoryUsage();
  // The engine enlarges its heap by many MiB at a time without any leak, and `used` covers what is in the heap.
  return { used: heapUsed + external, resident: rss - getHeapStatistics().total_physical_size };
}

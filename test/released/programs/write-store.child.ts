/**
 * Fills a store with every kind of content, and records this content as clients saw it:
 *
 *     write-store.child.ts stopped DIRECTORY KEYS
 *     write-store.child.ts killed|write-ahead|etcd|member-snapshots DIRECTORY
 *
 * `stopped` is the LMDB store of a stopped server with the key files in the directory KEYS. `killed` is the store of a
 * process that SIGKILL ended in the middle of a snapshot. `write-ahead` is that of a process that SIGKILL ended after its
 * last answer. `etcd` is the keys and values of a store in etcd. `member-snapshots` is the same for two members that keep
 * the snapshots on their disks, with the directory of one of them.
 * `test/released/README.md` explains how to run it.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ConnectOptions } from "hawser/client";
import { type ConsensusEngine, type Server, startServer } from "hawser/server";
import { etcdEngine } from "hawser/server/etcd";
import { lmdbEngine } from "hawser/server/lmdb";
import { startEtcdCluster } from "../../../examples/cluster/etcd-process.ts";
import { dumpEtcd, isLogCut } from "./etcd-dump.ts";
import { curveOfClient, curveOfServer } from "./key-files.ts";
import { Ledger } from "./ledger.ts";
import { Person } from "./person.ts";
import { serve } from "./serving.ts";
import { type StoreContent, shortened, storedSessions } from "./store-content.ts";

const SNAPSHOT_ENTRIES = 30;
const HOUR_MS = 3_600_000;
const [kind = "", directory = "", keys] = process.argv.slice(2);
mkdirSync(directory, { recursive: true });

if (kind === "etcd" || kind === "member-snapshots") {
  const cluster = await startEtcdCluster(1);
  const [endpoint = ""] = cluster.endpoints;
  try {
    if (kind === "etcd") await writeStore(etcdEngine({ endpoints: [endpoint], memberId: "a" }));
    else await writeWithMemberSnapshots(endpoint);
    writeFileSync(join(directory, "store.json"), `${JSON.stringify(await dumpEtcd(endpoint), undefined, 1)}\n`);
  } finally {
    await cluster.end();
  }
} else {
  await writeStore(lmdbEngine({ directory }));
}
process.exit(); // Otherwise the clients would search for their server for ever.

/** Entries of the log are deleted only when two members have a snapshot of them, so a second member follows for a while. */
async function writeWithMemberSnapshots(endpoint: string): Promise<void> {
  const other = mkdtempSync(join(tmpdir(), "hawser-member-"));
  const snapshots = { directory, address: "http://127.0.0.1:0", inEtcd: false };
  await writeStore(etcdEngine({ endpoints: [endpoint], memberId: "a", snapshots }), async (anna) => {
    const service = { endpoints: [endpoint], memberId: "b", snapshotEntries: SNAPSHOT_ENTRIES };
    await using _follower = await serve({ ...service, snapshots: { ...snapshots, directory: other } });
    while (!(await isLogCut(endpoint))) await anna.submit("note more");
  });
  rmSync(other, { recursive: true });
}

async function writeStore(engine: ConsensusEngine, afterSnapshot?: (anna: Person) => Promise<void>): Promise<void> {
  const ledger = new Ledger();
  const snapshots = watchSnapshots(engine);
  const server = await startServer({
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine,
    stateMachine: ledger,
    snapshotEntries: SNAPSHOT_ENTRIES,
    curve: curveOfServer(keys),
  });
  const people = await liveThrough(server, () => snapshots.stored, afterSnapshot);
  const content = (): StoreContent => ({
    notes: ledger.notes.map(shortened),
    sessions: storedSessions(server),
    clients: people.map((person) => person.stored),
  });
  const writeContent = () =>
    writeFileSync(join(directory, "content.json"), `${JSON.stringify(content(), undefined, 1)}\n`);
  if (kind === "killed") {
    snapshots.onSecondChunk = () => {
      writeContent();
      process.kill(process.pid, "SIGKILL");
    };
    for (let count = 1; ; count++) await people[0]?.submit(count < 3 ? `note ${"long ".repeat(40_000)}` : "note short");
  }
  writeContent();
  if (kind === "write-ahead") process.kill(process.pid, "SIGKILL");
  await server.stop();
}

/** Creates everything that clients can leave behind: some before the first snapshot, some after it. */
async function liveThrough(
  server: Server,
  snapshotStored: () => Promise<void> | undefined,
  afterSnapshot: ((anna: Person) => Promise<void>) | undefined,
): Promise<readonly Person[]> {
  const arrive = (name: string, options: Partial<ConnectOptions>): Promise<Person> =>
    Person.connect(name, {
      members: { a: server.address },
      curve: curveOfClient(keys, name),
      ...options,
    });
  const anna = await arrive("anna", { capabilities: { paint: 1 }, sessionTimeoutMs: HOUR_MS });
  const bob = await arrive("bob", { protocolVersionMax: 1 });
  const carl = await arrive("carl", { capabilities: { paint: 1 } });
  for (const what of ["wall", "door", "fence", "roof"]) await anna.submit(`job paint ${what}`);
  await bob.submit("job print page");
  await anna.submit("done 1");
  await carl.close(); // Anna gets his work.
  await bob.together(["note from Bob", "note from Bob, too"]);
  for (const word of ["one", "two", "three"]) await anna.submit(`tell ${anna.client.sessionId} ${word}`);
  await bob.client.disconnect();
  await anna.submit(`tell ${bob.client.sessionId} hello`);
  await anna.take(2);
  for (let count = 1; snapshotStored() === undefined; count++) await anna.submit(`note ${count}`);
  await snapshotStored();
  await afterSnapshot?.(anna);
  await anna.submit(`tell ${anna.client.sessionId} after the snapshot`);
  await anna.submit("job paint gate");
  await anna.together(["note at once", "steal", "note as well"]);
  return [anna, bob];
}

/** Reports when a snapshot is stored, and when the first chunk of the next one is stored. */
function watchSnapshots(engine: ConsensusEngine): { stored: Promise<void> | undefined; onSecondChunk: () => void } {
  const watched: ReturnType<typeof watchSnapshots> = { stored: undefined, onSecondChunk: () => {} };
  const save = engine.saveSnapshot.bind(engine);
  async function* interrupted(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    let count = 0;
    for await (const chunk of chunks) {
      if (++count === 2) watched.onSecondChunk();
      yield chunk;
    }
  }
  engine.saveSnapshot = (index, chunks) => {
    const stored = save(index, interrupted(chunks));
    watched.stored ??= stored;
    return stored;
  };
  return watched;
}

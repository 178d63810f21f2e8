import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  existsSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { describe, expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { limits } from "../../runtime/limits.ts";
import { type CheckedSnapshotOptions, checkEtcdEngineOptions } from "../../runtime/storage/engine/etcd/options.ts";
import { isHoldersFault } from "../../runtime/storage/engine/etcd/snapshots/snapshot-errors.ts";
import { SnapshotExchange } from "../../runtime/storage/engine/etcd/snapshots/snapshot-exchange.ts";
import { type FileObserver, SnapshotFiles } from "../../runtime/storage/engine/etcd/snapshots/snapshot-files.ts";
import { fetchSnapshot, probeSnapshot } from "../../runtime/storage/engine/etcd/snapshots/snapshot-requests.ts";
import type { SnapshotCopy } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import { Certificates } from "../support/certificates.ts";
import { newDirectory } from "../support/directories.ts";
import { type DiskCall, disturbDisk } from "../support/disk-faults.ts";
import { watchHashedLengths } from "../support/hashed-lengths.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { TcpProxy } from "../support/proxy.ts";
import { rejectionOf } from "./recorder.ts";

// Tests a member's files of snapshots, and how they get to another member.

const storeId = "6f1c2a0e-3f5b-4d0c-8a53-0c5d3a1f9b77";
const never = new AbortController().signal;

test("chunks come back with their boundaries, also after the directory was opened again", async () => {
  const directory = newDirectory();
  const files = await openFiles(directory);
  const chunks = someChunks(9);
  const file = await files.write(storeId, 7, each(chunks));
  expect(await digestsOf(files.chunks(file))).toEqual(await digestsOf(each(chunks)));
  await files.close();
  const again = await openFiles(directory);
  expect(again.all).toEqual([file]);
  expect(await again.check(file.digest, true)).toBe(true);
  expect(await digestsOf(again.chunks(file))).toEqual(await digestsOf(each(chunks)));
});

test("the event loop hashes no part of a snapshot that it writes, checks or fetches", async () => {
  const [files, other] = [await openFiles(), await openFiles()];
  const hashedLengths = watchHashedLengths();
  const file = await files.write(storeId, 7, each(someChunks(9)));
  expect(await files.check(file.digest, true)).toBe(true);
  expect(await fetchSnapshot((await holding(files, file)).copy, other, never)).toEqual(file);
  // What remains are manifests.
  expect(Math.max(...hashedLengths())).toBeLessThan(1_000);
});

test("an empty state is a snapshot, too", async () => {
  const files = await openFiles();
  const file = await files.write(storeId, 7, each([]));
  expect(await files.check(file.digest, true)).toBe(true);
  expect(await digestsOf(files.chunks(file))).toEqual([]);
  const { copy } = await holding(files, file);
  const other = await openFiles();
  expect(await fetchSnapshot(copy, other, never)).toEqual(file);
});

test("a snapshot whose source fails leaves nothing behind", async () => {
  const directory = newDirectory();
  const files = await openFiles(directory);
  async function* broken(): AsyncGenerator<Uint8Array> {
    yield* someChunks(3);
    throw new Error("the state is on fire");
  }
  expect((await rejectionOf(files.write(storeId, 7, broken()))).message).toBe("the state is on fire");
  expect(namesIn(directory)).toEqual([]);
});

test("what a killed process has left is deleted", async () => {
  const directory = newDirectory();
  for (const name of ["x.unfinished", "y.parts"]) writeFileSync(join(directory, name), "x");
  await openFiles(directory);
  expect(namesIn(directory)).toEqual([]);
});

test("the files of another store stay, and those before the promised one make room", async () => {
  const files = await openFiles();
  const other = await files.write("99999999-3f5b-4d0c-8a53-0c5d3a1f9b77", 5, each(someChunks(1)));
  const first = await files.write(storeId, 1, each(someChunks(1)));
  const second = await files.write(storeId, 2, each(someChunks(1)));
  await files.keep(storeId, [second.digest, first.digest]);
  expect(files.all).toEqual([other, first, second]);
  const third = await files.write(storeId, 3, each(someChunks(1)));
  expect(files.all).toEqual([other, second, third]);
  await files.keep(storeId, [third.digest]);
  expect(files.all).toEqual([other, third]);
});

test("over TLS, a member gets the whole snapshot from the member whose certificate etcd names", async () => {
  const [right, wrong] = [newIdentity(), newIdentity()];
  const files = await openFiles();
  const file = await files.write(storeId, 7, each(someChunks(9)));
  const { copy } = await holding(files, file, right);
  const other = await openFiles();
  expect(await fetchSnapshot(copy, other, never)).toEqual(file);
  expect(await digestsOf(other.chunks(file))).toEqual(await digestsOf(files.chunks(file)));

  const impostor = await holding(files, file, wrong);
  const place = { ...copy.place, address: impostor.copy.place.address };
  const error = await rejectionOf(fetchSnapshot({ ...copy, place }, await openFiles(), never));
  expect(error.message).toContain("another certificate than the one that etcd names");
});

test("only members that know the secret get anything", async () => {
  const files = await openFiles();
  const file = await files.write(storeId, 7, each(someChunks(1)));
  const { copy } = await holding(files, file);
  const place = { ...copy.place, secret: new Uint8Array(32) };
  const error = await rejectionOf(fetchSnapshot({ ...copy, place }, await openFiles(), never));
  expect(error.message).toContain("status 401: the member has restarted");
  for (const path of ["/", `/${file.digest}/parts`, "/../../etc/passwd"]) {
    expect((await fetch(`${copy.place.address}${path}`)).status).toBe(401);
  }
});

test("a broken transfer continues where it stopped, from another holder as well", async () => {
  const files = await openFiles();
  const file = await files.write(storeId, 7, each(someChunks(40)));
  const { copy } = await holding(files, file);
  const link = await TcpProxy.start(Number(new URL(copy.place.address).port));
  onTestFinished(() => link.close());
  const directory = newDirectory();
  const other = await openFiles(directory);
  const address = `http://127.0.0.1:${link.port}`;
  const broken = rejectionOf(fetchSnapshot({ ...copy, place: { ...copy.place, address } }, other, never));
  const fetched = () => readdirSync(directory).some((name) => name.endsWith(".fetched"));
  await expect.poll(fetched, { interval: 1 }).toBe(true);
  link.set("refuse");
  await broken;
  expect(other.all).toEqual([]);
  expect(await fetchSnapshot(copy, other, never)).toEqual(file);
  expect(await other.check(file.digest, true)).toBe(true);
});

// Node's `pipeline` throws for a closed response, and then neither closes its source nor listens to its errors.
test.skipIf(!existsSync("/proc/self/fd"))(
  "a holder closes the file if the member has left before the answer",
  async () => {
    const files = await openFiles();
    const file = await files.write(storeId, 7, each(someChunks(9)));
    const { copy, exchange } = await holding(files, file);
    const lend = files.lend.bind(files);
    let answered: Promise<unknown> | undefined;
    files.lend = (digest, use) => {
      const lent = exchange
        .close()
        .then(() => delay(20))
        .then(() => lend(digest, use));
      answered = rejectionOf(lent);
      return lent;
    };
    await rejectionOf(fetchSnapshot(copy, await openFiles(), never));
    expect(await answered).toBeInstanceOf(Error);
    // A stream opens its file in a later turn.
    await delay(50);
    expect(openPaths()).not.toContain(files.partsPath(file.digest));
  },
);

describe("a disk that fails", () => {
  /** The parts and the manifest are opened, written and flushed; then the directory is opened and flushed. */
  const faults = [1, 2, 3].flatMap((nth): [DiskCall, number, string][] => [
    ["open", nth, "EMFILE"],
    ["write", nth, "ENOSPC"],
    ["flush", nth, "EIO"],
  ]);

  test.each(faults)("nothing stays of a snapshot if %s number %i fails with %s", async (failing, nth, code) => {
    const source = await openFiles();
    const chunks = someChunks(6);
    const file = await source.write(storeId, 7, each(chunks));
    const { copy } = await holding(source, file);
    const directory = newDirectory();
    const files = await openFiles(directory);
    let count = 0;
    disturbDisk(directory, (call) => (call === failing && ++count === nth ? code : undefined));
    for (const attempt of [() => files.write(storeId, 7, each(chunks)), () => fetchSnapshot(copy, files, never)]) {
      count = 0;
      const error = await rejectionOf(attempt());
      expect([error.code, isHoldersFault(error)]).toEqual([code, false]);
      expect([files.all, namesIn(directory)]).toEqual([[], []]);
    }
    expect(await fetchSnapshot(copy, files, never)).toEqual(file);
  });

  test("a snapshot stays if the same one is written again and that fails", async () => {
    const directory = newDirectory();
    const files = await openFiles(directory);
    const file = await files.write(storeId, 7, each(someChunks(2)));
    let isFailing = true;
    disturbDisk(directory, (call, path) => (isFailing && call === "flush" && path === directory ? "EIO" : undefined));
    await rejectionOf(files.write(storeId, 7, each(someChunks(2))));
    isFailing = false;
    expect(await files.check(file.digest, true)).toBe(true);
  });

  test.each(["EMFILE", "EACCES", "EIO"])("%s is named, and is no damage", async (code) => {
    const directory = newDirectory();
    const found: unknown[] = [];
    const files = await openFiles(directory, { lost: () => found.push("lost"), unreadable: () => found.push(code) });
    const file = await files.write(storeId, 7, each(someChunks(2)));
    const { copy } = await holding(files, file);
    let isFailing = true;
    disturbDisk(directory, () => (isFailing ? code : undefined));
    expect((await rejectionOf(probeSnapshot(copy, true, never))).message).toContain(`status 503, ${code}`);
    isFailing = false;
    await probeSnapshot(copy, true, never);
    expect(found).toEqual([code]);
  });

  test("files that were copied into the directory are flushed before they count", async () => {
    const directory = newDirectory();
    const first = await openFiles(directory);
    const file = await first.write(storeId, 7, each(someChunks(2)));
    await first.close();
    const flushed: string[] = [];
    disturbDisk(directory, (call, path) => void (call === "flush" && flushed.push(path)));
    const files = await openFiles(directory);
    expect(await files.check(file.digest, false)).toBe(true);
    expect(flushed).toEqual([files.partsPath(file.digest), files.manifestPath(file.digest), directory]);
  });

  test.each<[string, (path: string) => void]>([
    ["deleted", (path) => rmSync(path)],
    ["cut short", (path) => truncateSync(path, 5)],
    ["replaced", (path) => replace(path, readFileSync(path).reverse())],
  ])("a holder finds a file that was %s at the first question, and deletes the rest", async (_name, harm) => {
    for (const pathOf of ["partsPath", "manifestPath"] as const) {
      const directory = newDirectory();
      const lost: unknown[] = [];
      const files = await openFiles(directory, { lost: (_digest, damaged) => lost.push(damaged), unreadable() {} });
      const file = await files.write(storeId, 7, each(someChunks(2)));
      const { copy } = await holding(files, file);
      // An equal copy, such as a tool for synchronizing makes, is as good as the file.
      replace(files[pathOf](file.digest), readFileSync(files[pathOf](file.digest)));
      await probeSnapshot(copy, false, never);
      harm(files[pathOf](file.digest));
      expect((await rejectionOf(probeSnapshot(copy, false, never))).message).toContain("status 404");
      expect([lost, namesIn(directory)]).toEqual([[file], []]);
    }
  });

  test("an abandoned transfer, and a snapshot with a damaged manifest, go with the next promise", async () => {
    const directory = newDirectory();
    const digest = "ab".repeat(32);
    for (const ending of ["fetched", "manifest", "parts"]) writeFileSync(join(directory, `${digest}.${ending}`), "x");
    const files = await openFiles(directory);
    const file = await files.write(storeId, 7, each(someChunks(1)));
    await files.keep(storeId, [file.digest]);
    expect(namesIn(directory)).toEqual([`${file.digest}.manifest`, `${file.digest}.parts`]);
  });
});

describe.each(["http", "https"])("the listener for snapshots, by %s", (scheme) => {
  const identity = () => (scheme === "https" ? newIdentity() : undefined);

  test("a reset at any stage ends one transfer on both sides, and nothing else", async () => {
    const files = await openFiles();
    const file = await files.write(storeId, 7, each(someChunks(1)));
    const { copy } = await holding(files, file, identity());
    const link = await TcpProxy.start(Number(new URL(copy.place.address).port));
    onTestFinished(() => link.close());
    const overLink = { ...copy, place: { ...copy.place, address: `${scheme}://127.0.0.1:${link.port}` } };
    const other = await openFiles();
    // The stages are the pieces in which both sides send: those of TLS, then request, head and body, twice.
    for (const share of [0, 0.5, 1]) {
      let stage = 0;
      for (let isReset = true; isReset; stage++) {
        let pieces = 0;
        isReset = false;
        link.passes = (bytes, from, { client, target }) => {
          if (pieces++ !== stage) return bytes;
          isReset = true;
          (from === "client" ? target : client).write(bytes.subarray(0, Math.floor(share * bytes.length)));
          for (const socket of [client, target]) socket.resetAndDestroy();
          return Buffer.alloc(0);
        };
        const outcome = await fetchSnapshot(overLink, other, never).catch((error: unknown) => error);
        if (outcome instanceof Error) expect([isReset, isHoldersFault(outcome)]).toEqual([true, true]);
        else expect(outcome).toEqual(file);
      }
      expect(stage).toBeGreaterThan(scheme === "https" ? 8 : 4);
    }
  });

  test("requests that it does not expect, each followed by a reset, do not end it", async () => {
    const files = await openFiles();
    const file = await files.write(storeId, 7, each(someChunks(1)));
    const { copy } = await holding(files, file, identity());
    for (const text of [
      "",
      "nonsense\r\n\r\n",
      "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n",
      "CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n",
      "POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\nx",
      `GET /${"x".repeat(20_000)} HTTP/1.1\r\n\r\n`,
    ]) {
      const socket = connect(Number(new URL(copy.place.address).port), "127.0.0.1").on("error", () => {});
      await once(socket, "connect");
      await new Promise((resolve) => socket.write(text, resolve));
      socket.resetAndDestroy();
    }
    await probeSnapshot(copy, true, never);
  });

  test("a connection that says nothing does not delay its end", async () => {
    const { etcdFetchSilenceMaxMs } = limits;
    onTestFinished(() => void Object.assign(limits, { etcdFetchSilenceMaxMs }));
    Object.assign(limits, { etcdFetchSilenceMaxMs: 3_600_000 });
    const files = await openFiles();
    const { copy, exchange } = await holding(files, await files.write(storeId, 7, each([])), identity());
    const socket = connect(Number(new URL(copy.place.address).port), "127.0.0.1").on("error", () => {});
    await once(socket, "connect");
    // Connections are accepted in order, so the listener has the silent one after this.
    await probeSnapshot(copy, false, never);
    await exchange.close();
  });
});

test("an address belongs to one worker of node:cluster", async () => {
  const [port] = await freePorts(1);
  const program = join(import.meta.dirname, "etcd-workers.child.ts");
  const args = [...sourceFlags, program, newDirectory(), `http://127.0.0.1:${port}`];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  expect(stdout).toMatch(/^listens\nsnapshots.address is .*EADDRINUSE/);
});

test("a member behind a mapped port gives its snapshot with a certificate of its own, beside an etcd without TLS", async () => {
  const files = await openFiles();
  const file = await files.write(storeId, 7, each(someChunks(3)));
  const [port = 0] = await freePorts(1);
  await using mapping = await TcpProxy.start(port);
  const address = `https://127.0.0.1:${mapping.port}`;
  const given = { directory: "d", address, listen: `https://127.0.0.1:${port}`, tls: newIdentity() };
  const { snapshots } = checkEtcdEngineOptions({
    endpoints: ["http://127.0.0.1:2379"],
    memberId: "a",
    snapshots: given,
  });
  const exchange = await SnapshotExchange.listen(snapshots as CheckedSnapshotOptions, files);
  onTestFinished(() => exchange.close());
  expect(exchange.place.address).toBe(address);
  const copy = { type: "copy", ...file, formerIndex: 0, isLost: false, place: exchange.place } as const;
  expect(await fetchSnapshot(copy, await openFiles(), never)).toEqual(file);
});

/** Lets other members fetch a file. */
async function holding(
  files: SnapshotFiles,
  file: SnapshotFiles["all"][number],
  identity?: { readonly cert: Buffer; readonly key: Buffer },
): Promise<{ readonly copy: SnapshotCopy; readonly exchange: SnapshotExchange }> {
  const address = `${identity === undefined ? "http" : "https"}://127.0.0.1:0`;
  const exchange = await SnapshotExchange.listen(
    { directory: "", address, listen: address, inEtcd: false, identity },
    files,
  );
  onTestFinished(() => exchange.close());
  return { copy: { type: "copy", ...file, formerIndex: 0, isLost: false, place: exchange.place }, exchange };
}

function newIdentity(): { readonly cert: Buffer; readonly key: Buffer } {
  const { certFile, keyFile } = new Certificates().sign("member", "DNS:elsewhere");
  return { cert: readFileSync(certFile), key: readFileSync(keyFile) };
}

function replace(path: string, content: Uint8Array): void {
  writeFileSync(`${path}~`, content);
  renameSync(`${path}~`, path);
}

function openPaths(): readonly string[] {
  const links = readdirSync("/proc/self/fd").map((descriptor) => `/proc/self/fd/${descriptor}`);
  return links.filter((link) => existsSync(link)).map((link) => readlinkSync(link));
}

function namesIn(directory: string): readonly string[] {
  return readdirSync(directory).filter((name) => !name.endsWith(".sock"));
}

async function openFiles(directory: string = newDirectory(), observer?: FileObserver): Promise<SnapshotFiles> {
  const files = await SnapshotFiles.open(directory, observer);
  onTestFinished(() => files.close());
  return files;
}

/** Chunks of different lengths, so that parts end at different places. */
function someChunks(count: number): readonly Uint8Array[] {
  return Array.from({ length: count }, (_, number) => new Uint8Array(100_000 + 77_777 * (number % 5)).fill(number));
}

async function* each(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}

/** A digest of each chunk, because a comparison of long arrays takes a test library a minute. */
async function digestsOf(chunks: AsyncIterable<Uint8Array>): Promise<readonly string[]> {
  const digests: string[] = [];
  for await (const chunk of chunks) digests.push(createHash("sha256").update(chunk).digest("hex"));
  return digests;
}

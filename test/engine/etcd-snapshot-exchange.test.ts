import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fetchSnapshot, SnapshotExchange } from "../../runtime/server/etcd/snapshots/snapshot-exchange.ts";
import { SnapshotFiles } from "../../runtime/server/etcd/snapshots/snapshot-files.ts";
import type { SnapshotCopy } from "../../runtime/server/etcd/store/copy-records.ts";
import { Certificates } from "../support/certificates.ts";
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
  expect(await again.isWhole(file)).toBe(true);
  expect(await digestsOf(again.chunks(file))).toEqual(await digestsOf(each(chunks)));
});

test("an empty state is a snapshot, too", async () => {
  const files = await openFiles();
  const file = await files.write(storeId, 7, each([]));
  expect(await files.isWhole(file)).toBe(true);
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
  expect(readdirSync(directory).filter((name) => !name.endsWith(".sock"))).toEqual([]);
});

test("what a killed process has left is deleted", async () => {
  const directory = newDirectory();
  for (const name of ["x.unfinished", "y.parts"]) writeFileSync(join(directory, name), "x");
  await openFiles(directory);
  expect(readdirSync(directory).filter((name) => !name.endsWith(".sock"))).toEqual([]);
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
  const certificates = new Certificates();
  const [right, wrong] = ["right", "wrong"].map((name) => {
    const { certFile, keyFile } = certificates.sign(name, "DNS:elsewhere");
    return { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  });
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
  expect(error.message).toContain("status 401");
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
  expect(await other.isWhole(file)).toBe(true);
});

/** Lets other members fetch a file. */
async function holding(
  files: SnapshotFiles,
  file: SnapshotFiles["all"][number],
  identity?: { readonly cert: Buffer; readonly key: Buffer },
): Promise<{ readonly copy: SnapshotCopy }> {
  const address = `${identity === undefined ? "http" : "https"}://127.0.0.1:0`;
  const exchange = await SnapshotExchange.listen({ directory: "", address, inEtcd: false, identity }, files);
  onTestFinished(() => exchange.close());
  return { copy: { type: "copy", ...file, formerIndex: 0, isLost: false, place: exchange.place } };
}

function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "hawser-exchange-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

async function openFiles(directory: string = newDirectory()): Promise<SnapshotFiles> {
  const files = await SnapshotFiles.open(directory);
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

import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { encodeChunk } from "../../runtime/protocol/replicated/entry-format.ts";
import type { DiskEvent } from "../../runtime/storage/engine/etcd/core/etcd-events.ts";
import { copyCheckpoint } from "../../runtime/storage/engine/etcd/snapshots/checkpoint-copies.ts";
import { framedChunks, unframedChunks } from "../../runtime/storage/engine/etcd/snapshots/chunk-stream.ts";
import { OwnSnapshots } from "../../runtime/storage/engine/etcd/snapshots/own-snapshots.ts";
import { DamagedSnapshotError, TransferError } from "../../runtime/storage/engine/etcd/snapshots/snapshot-errors.ts";
import { probeSnapshot } from "../../runtime/storage/engine/etcd/snapshots/snapshot-requests.ts";
import type { SnapshotCopy } from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import { newDirectory } from "../support/directories.ts";
import { writeCheckpoint } from "./plain-checkpoints.ts";

const FILES = { "000001.sst": "one", "000002.sst": "two", CURRENT: "first" };
const STORE_ID = "6f1c2a0e-3f5b-4d0c-8a53-0c5d3a1f9b77";
const signal = new AbortController().signal;

describe("a copy of a checkpoint", () => {
  /** Returns the requests. The transfer of the file `broken` ends after one byte. */
  async function copy(target: string, contents: Record<string, string>, broken?: string) {
    const source = newDirectory();
    const ref = await writeCheckpoint(source, 1, contents);
    const requests: string[] = [];
    async function* read(name: string, offset: number) {
      requests.push(`${name} from ${offset}`);
      yield readFileSync(join(source, ref.name, name)).subarray(offset, name === broken ? 1 : undefined);
      if (name === broken) throw new TransferError("cut");
    }
    const manifest = readFileSync(join(source, ref.name, "manifest"));
    await copyCheckpoint(target, { ref, manifest, read, complain: () => expect.unreachable() }, () => {});
    for (const [name, content] of Object.entries(contents))
      expect(readFileSync(join(target, ref.name, name), "utf8")).toBe(content);
    return requests;
  }

  test("transfers only the files that are missing or damaged here", async () => {
    const target = newDirectory();
    const { name } = await writeCheckpoint(target, 1, FILES);
    writeFileSync(join(target, name, "000002.sst"), "twO");
    expect(await copy(target, { ...FILES, "000003.sst": "three" })).toEqual(["000002.sst from 0", "000003.sst from 0"]);
  });

  test("continues within a file, also for a later checkpoint", async () => {
    const target = newDirectory();
    await expect(copy(target, FILES, "000002.sst")).rejects.toThrow("cut");
    expect(await copy(target, { ...FILES, CURRENT: "second" })).toEqual(["000002.sst from 1", "CURRENT from 0"]);
    expect(readdirSync(target)).toHaveLength(1);
  });

  test("does not blame the holder for a beginning that was damaged here", async () => {
    const target = newDirectory();
    await expect(copy(target, FILES, "000001.sst")).rejects.toThrow("cut");
    for (const name of readdirSync(join(target, "fetched"))) writeFileSync(join(target, "fetched", name), "\0");
    expect((await copy(target, FILES)).slice(0, 2)).toEqual(["000001.sst from 1", "000001.sst from 0"]);
  });
});

describe("a member", () => {
  async function openMember(directory = newDirectory()) {
    const events: (DiskEvent | { readonly type: "broken" })[] = [];
    const address = "http://127.0.0.1:0";
    const own = await OwnSnapshots.open(
      { directory, address, listen: address, identity: undefined, inEtcd: false },
      {
        signal,
        stateStorage: "disk",
        step: (event) => events.push(event),
        otherCopies: async () => [],
        async resign() {},
        damaged() {},
        problem() {},
        progress() {},
      },
    );
    onTestFinished(() => own.close());
    return {
      own,
      directory,
      /** Stores a snapshot, and keeps no other. */
      async promise(index: number) {
        const ref = await writeCheckpoint(join(directory, "state"), index, FILES);
        const chunk = encodeChunk([{ type: "Start", appliedIndex: index }, ref], 4);
        const file = await own.write(STORE_ID, index, Readable.from([chunk]), { needsEntry: false });
        await own.keep(STORE_ID, [file.digest]);
        const copy: SnapshotCopy = { type: "copy", ...file, isLost: false, formerIndex: 0, place: own.known.place };
        return { copy, path: join(directory, "state", ref.name) };
      },
      async fetch(copy: SnapshotCopy) {
        await own.fetch({ type: "fetch", holder: "a", copy, promised: undefined });
        return events.at(-1);
      },
    };
  }

  test("keeps an old checkpoint for a fetch, but neither for a probe nor for ever", async () => {
    const { etcdCheckpointLeaseMs } = limits;
    onTestFinished(() => void Object.assign(limits, { etcdCheckpointLeaseMs }));
    const holder = await openMember();
    const fetchOnce = async (copy: SnapshotCopy) =>
      expect(await (await openMember()).fetch(copy)).toMatchObject({ type: "fetched" });
    const fetched = await holder.promise(1);
    await fetchOnce(fetched.copy);
    const probed = await holder.promise(2);
    await probeSnapshot(probed.copy, true, signal);
    await holder.promise(3);
    expect(existsSync(probed.path)).toBe(false);
    Object.assign(limits, { etcdCheckpointLeaseMs: 100 });
    await fetchOnce(fetched.copy);
    await expect.poll(() => holder.promise(4).then(() => existsSync(fetched.path))).toBe(false);
  });

  test("does not confirm a snapshot whose checkpoint has a short file", async () => {
    const { copy, path } = await (await openMember()).promise(1);
    writeFileSync(join(path, "000001.sst"), "");
    await expect(probeSnapshot(copy, false, signal)).rejects.toThrow("gone or damaged");
  });

  test("learns of a damaged file from a fetch, and keeps the checkpoint as a last resort", async () => {
    const holder = await openMember();
    const { copy, path } = await holder.promise(1);
    writeFileSync(join(path, "000002.sst"), "twO");
    const fetcher = await openMember();
    expect(await fetcher.fetch(copy)).toMatchObject({ type: "fetchFailed", isOwnDisk: false });
    expect(fetcher.own.known.files).toEqual([]);
    expect(holder.own.repair.damage).toBe(`${join(path, "000002.sst")} is damaged`);
    await expect(probeSnapshot(copy, false, signal)).rejects.toThrow("gone or damaged");
    await holder.own.close();
    expect((await openMember(holder.directory)).own.known).toMatchObject({ files: [], lastResorts: [{ index: 1 }] });
  });

  test.each(["check", "read"] as const)(
    "remembers its source, and avoids it only after a failed read: %s",
    async (foundBy) => {
      const fetcher = await openMember();
      await fetcher.fetch((await (await openMember()).promise(1)).copy);
      fetcher.own.damaged("a file is damaged", foundBy);
      await fetcher.own.close();
      expect((await openMember(fetcher.directory)).own.known.source?.()).toMatchObject({
        memberId: "a",
        isAvoided: foundBy === "read",
      });
    },
  );
});

test("streamed chunks come back however they are split, and any flipped bit or early end is noticed", async () => {
  const read = (...pieces: Uint8Array[]) => Readable.from(unframedChunks(Readable.from(pieces))).toArray();
  const property = fc.property(fc.array(fc.uint8Array({ minLength: 1 })), fc.nat(), async (chunks, number) => {
    const bytes = Buffer.concat(await Readable.from(framedChunks(Readable.from(chunks))).toArray());
    const at = number % bytes.length;
    expect(await read(bytes.subarray(0, at), bytes.subarray(at))).toEqual(chunks.map((chunk) => Buffer.from(chunk)));
    await expect(read(bytes.subarray(0, at))).rejects.toThrow(DamagedSnapshotError);
    bytes[at]! ^= 1 << (number % 8);
    await expect(read(bytes)).rejects.toThrow(DamagedSnapshotError);
  });
  await fc.assert(property);
});

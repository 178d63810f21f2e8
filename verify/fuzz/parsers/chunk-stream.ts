import assert from "node:assert/strict";
import * as stream from "../../../runtime/storage/engine/etcd/snapshots/chunk-stream.ts";
import type { Parser } from "../parser-targets.ts";

const framed = (chunks: readonly Uint8Array[]) =>
  Buffer.concat(chunks.flatMap((chunk) => [stream.headOf(chunk), chunk]));

const chunks: Parser<typeof stream> = {
  name: "snapshot.chunks",
  module: "runtime/storage/engine/etcd/snapshots/chunk-stream.ts",
  seeds: [framed(["first", "second", ""].map((text) => Buffer.from(text)))],
  run({ ChunkReader }, input) {
    const accepted = framed([...new ChunkReader().read(input)]);
    assert.ok(accepted.equals(input.subarray(0, accepted.length)));
  },
  isRefusal: (error) => error instanceof Error && error.name === "DamagedSnapshotError",
};

export const parsers: readonly Parser[] = [chunks];

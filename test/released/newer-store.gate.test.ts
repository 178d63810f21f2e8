import { readFileSync } from "node:fs";
import { join } from "node:path";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { open } from "lmdb";
import { expect, test } from "vitest";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { decodeEntry, encodeEntry } from "../../runtime/storage/engine/stored-records.ts";
import { unpack } from "./open-store.ts";
import { Ledger } from "./programs/ledger.ts";

/** There is no newer format yet, so the test changes the version in the first record of the store. */
test("a data directory of a newer hawser is refused, says so, and stays as it is", async () => {
  const directory = unpack("fcb8afe/lmdb-killed");
  const options = { encoding: "binary", cache: false } as const;
  const root = open({ path: directory, noSubdir: false, ...options });
  const member = root.openDB<Buffer, string>({ name: "member", ...options, useVersions: true });
  const claim = member.getEntry("claim");
  await member.put("claim", Buffer.from([3, ...(claim?.value.subarray(1) ?? [])]), claim?.version ?? 0);
  await root.close();
  const before = readFileSync(join(directory, "data.mdb"));

  const engine = lmdbEngine({ directory });
  const refused = startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: new Ledger() });
  await expect(refused).rejects.toMatchObject({
    code: "ERR_STORE_VERSION",
    message: expect.stringContaining("has format 3, this hawser reads up to 2; use a newer hawser"),
  });
  expect(readFileSync(join(directory, "data.mdb")).equals(before)).toBe(true);
});

test("an entry of a newer hawser is refused, where the records around it are not", async () => {
  const directory = unpack("fcb8afe/lmdb-killed");
  const options = { encoding: "binary", cache: false } as const;
  const root = open({ path: directory, noSubdir: false, ...options });
  const log = root.openDB<Buffer, number>({ name: "log", ...options });
  const [index = 0] = log.getKeys({ reverse: true, limit: 1 });
  const entry = decodeEntry(log.get(index) ?? Buffer.alloc(0), index);
  await log.put(
    index,
    Buffer.from(encodeEntry({ ...entry, payload: Buffer.from([newestLogFormat + 1, ...entry.payload.subarray(1)]) })),
  );
  await root.close();

  const engine = lmdbEngine({ directory });
  const refused = startServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: new Ledger() });
  await expect(refused).rejects.toMatchObject({
    code: "ERR_STORE_VERSION",
    message: expect.stringContaining(`entry ${index} of the log was written by a newer hawser`),
  });
});

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { copyKeys } from "./keys.ts";
import { contentOf, expectEverything, unpack } from "./open-store.ts";
import { serve } from "./programs/serving.ts";

/** Data directories of the released code can be opened completely, as docs/reference/compatibility.md promises. */
test.each([
  ["fcb8afe/lmdb-stopped", "of a server that was stopped, with keys"],
  ["fcb8afe/lmdb-killed", "of a process that was killed in the middle of a snapshot"],
  ["e0564ad/lmdb-stopped", "of a server that was stopped, with keys"],
  ["e0564ad/lmdb-killed", "of a process that was killed in the middle of a snapshot"],
  ["e0564ad/lmdb-write-ahead", "of a process that was killed after its last answer"],
  ["8c7fee1/lmdb-stopped", "of a server that was stopped, with keys"],
  ["8c7fee1/lmdb-killed", "of a process that was killed in the middle of a snapshot"],
])("%s: the data directory %s", async (store) => {
  const keys = store.endsWith("stopped") ? copyKeys() : undefined;
  const directory = unpack(store);
  const content = contentOf(store);
  await expectEverything(lmdbEngine({ directory }), content, keys);
  expect(content.notes.length).toBeGreaterThan(10);
});

test.each(["fcb8afe/lmdb-killed", "e0564ad/lmdb-write-ahead"])(
  "%s has everything after it has got format 6",
  async (store) => {
    const directory = unpack(store);
    const server = await serve({ directory });
    await expect.poll(() => server.status().logFormat).toBe(6);
    await server.stop();
    await expectEverything(lmdbEngine({ directory }), contentOf(store));
  },
);

test("the last command of e0564ad/lmdb-write-ahead is only in a write-ahead file", () => {
  const directory = unpack("e0564ad/lmdb-write-ahead");
  const holders = readdirSync(directory).filter((name) => readFileSync(join(directory, name)).includes("note as well"));
  expect(holders).toEqual([expect.stringMatching(/\.ahead$/)]);
});

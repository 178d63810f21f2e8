import { execFile } from "node:child_process";
import { appendFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { batchesOf } from "../../cli/state/import-file.ts";
import { build, clubOf, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { operatorToken } from "../support/operator-stage.ts";
import { serveThings } from "../support/served-things.ts";

const built = await build(schemaOf(1));

function importInto(url: string, path: string) {
  const main = join(import.meta.dirname, "../../cli/main.ts");
  const args = ["--max-old-space-size=256", ...sourceFlags, main, "rows", url, "users", "--put", path];
  const env = { ...process.env, HAWSER_OPERATOR_TOKEN: operatorToken };
  const running = promisify(execFile)(process.execPath, args, { env });
  onTestFinished(() => void running.child.kill());
  return running;
}

// The rows are short and the table has no index, because the server's work is most of this test's time.
test("a million rows of CSV import under a heap of 256 MB, with progress", { timeout: 600_000 }, async () => {
  const { url, server } = await serveThings(clubOf(built));
  const path = join(newDirectory(), "users.csv");
  writeFileSync(path, "id,mail\n");
  for (let first = 0; first < 1_000_000; first += 10_000)
    appendFileSync(path, Array.from({ length: 10_000 }, (_, at) => `${first + at},m${first + at}\n`).join(""));
  const { stdout, stderr } = await importInto(url, path);
  expect(stdout).toBe("1000000 rows read, 1000000 changed\n");
  expect(stderr).toMatch(/^\d+ (?:read, \d+ checked|done, \d+ changed)$/m);
  expect([...(server.inspect()?.rows("users", { from: [999_999] }) ?? [])]).toEqual([{ id: 999_999, mail: "m999999" }]);
});

test("a file past the limit is refused before it is read, and a pipe when it gets there", async () => {
  const path = join(newDirectory(), "large.csv");
  writeFileSync(path, "");
  truncateSync(path, 540_000_000);
  let chunkCount = 0;
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) yield ++chunkCount === 1 ? Buffer.from("id\n") : new Uint8Array(500 * 2 ** 20);
  }
  const read = async (path: string) => {
    const shape = { row: { kind: "record", fields: [] }, shapes: {}, isShortForm: false } as const;
    const file = { name: "the file", chunks: endless(), close() {} };
    const options = { table: "users", path, encoding: undefined, csv: {}, times: {} };
    for await (const _ of batchesOf(file, options, { shape, version: 1, warn() {}, note() {}, report() {} }));
  };
  await expect(read(path)).rejects.toThrow("the file has 540000000 bytes, the limit for CSV is 524288000");
  expect(chunkCount).toBe(0);
  await expect(read("/dev/null")).rejects.toThrow("has at least 524288003 bytes");
});

import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { connect } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { bytesOf, textOf } from "./workshop.ts";

const FLAG = "--external-memory-accounted-in-global-limit";
/** V8 otherwise chooses the allowance for garbage by how long its collections take, so the counts would depend on the machine's load. */
const FIXED_GROWTH = "--heap-growing-percent=300";

async function fullCollectionsWith(flags: readonly string[], query = "long", cacheCount = 0): Promise<number> {
  const program = [join(import.meta.dirname, "long-answers.child.ts"), "--data", newDirectory()];
  const child = spawn(process.execPath, [...sourceFlags, FIXED_GROWTH, ...flags, ...program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  const [address] = await once(child.stdout, "data");
  await using client = await connect({ members: { a: `${address}`.trim() } });
  const flagHash = async () => textOf(await client.query(bytesOf("flags")));
  const before = await flagHash();
  for (let count = 0; count < cacheCount; count++) await client.query(bytesOf("cache"));
  // The server clears its own flag when it next looks at its buffers.
  if (cacheCount > 0 && !flags.includes(FLAG)) await expect.poll(flagHash, { timeout: 30_000 }).not.toBe(before);
  await client.query(bytesOf("collections"));
  for (let round = 0; round < 100; round++)
    await Promise.all(Array.from({ length: 32 }, () => client.query(bytesOf(query))));
  return (await client.query(bytesOf("collections")))[0] as number;
}

test("long answers do not make a server collect its whole state again and again", async () => {
  expect(await fullCollectionsWith(["--no-external-memory-accounted-in-global-limit"])).toBeGreaterThan(5);
  expect(await fullCollectionsWith([])).toBeLessThanOrEqual(2);
});

test("nor do live buffers that take more than the heap's limit", async () => {
  const smallHeap = "--max-old-space-size=400";
  expect(await fullCollectionsWith([smallHeap, FLAG], "garbage", 10)).toBeGreaterThan(5);
  expect(await fullCollectionsWith([smallHeap], "garbage", 10)).toBeLessThanOrEqual(2);
});

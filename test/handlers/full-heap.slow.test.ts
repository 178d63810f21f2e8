import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";

test.each([
  [128, 0],
  [256, 0],
  [256, 0.85],
])(
  "in a heap of %i MiB that is filled to at least %f, a query fails alone if it holds too many rows",
  async (heapMiB, share) => {
    const directory = newDirectory();
    const flags = [...sourceFlags, `--max-old-space-size=${heapMiB}`, "--max-semi-space-size=16"];
    const program = join(import.meta.dirname, "full-heap.child.ts");
    const { stdout } = await promisify(execFile)(process.execPath, [...flags, program, directory, String(share)], {
      timeout: 170_000,
    });
    const refusal = expect.stringContaining("queries.Ask reads more rows than the heap can hold");
    expect(JSON.parse(stdout)).toEqual({
      range: refusal,
      get: refusal,
      spread: refusal,
      iterate: "true",
      fitting: "true",
      small: "5000",
    });
  },
  180_000,
);

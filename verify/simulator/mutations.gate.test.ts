import { expect, test } from "vitest";
import { withMutation } from "./mutated-copy.ts";

test("a copy of the sources with a bug runs", async () => {
  const runWorld = await withMutation({
    name: "m",
    doc: "",
    file: "shared/limits.ts",
    original: "const KiB = 1024;",
    mutated: "const KiB = 2 ** 10;",
  });
  expect((await runWorld(1)).violation).toBeUndefined();
});

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { requireInstalled } from "../../runtime/shared/shell/optional-package.ts";
import { root } from "../support/run-program.ts";

test("the tests load the version of the binding that users install", () => {
  const name = "@harperfast/rocksdb-js";
  const { peerDependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  expect(requireInstalled(name)).toHaveProperty(["versions", "rocksdb-js"], peerDependencies[name]);
});

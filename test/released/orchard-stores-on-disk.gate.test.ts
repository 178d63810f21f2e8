import { test } from "vitest";
import { expectKeysOfTeam, expectOrchard } from "./orchard-tests.ts";

test.each([
  ["disk-stopped", "disk"],
  ["disk-killed", "disk"],
  ["disk-killed", "memory"],
  ["killed", "disk"],
] as const)("orchard-%s, opened with the storage %s", expectOrchard);

test("the keys of orchard-disk-stopped refuse another team", () => expectKeysOfTeam("disk-stopped", "disk"));

import { describe } from "vitest";
import { ferryTests } from "./ferry-tests.ts";

describe.each([
  ["disk-stopped", "disk"],
  ["disk-killed", "disk"],
  ["disk-killed", "memory"],
  ["killed", "disk"],
  ["archive", "disk"],
] as const)("ferry-%s, opened with the storage %s", ferryTests);

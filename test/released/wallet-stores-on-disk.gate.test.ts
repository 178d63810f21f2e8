import { describe } from "vitest";
import { walletTests } from "./wallet-tests.ts";

describe.each([
  ["disk-stopped", "disk"],
  ["disk-killed", "disk"],
  ["disk-killed", "memory"],
  ["killed", "disk"],
  ["backup", "disk"],
  ["archive", "disk"],
] as const)("wallet-%s, opened with the storage %s", walletTests);

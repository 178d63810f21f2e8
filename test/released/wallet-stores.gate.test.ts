import { join } from "node:path";
import { afterEach, describe, expect, test, vi } from "vitest";
import { runHawser } from "../support/run-hawser.ts";
import { kindsIn, prepareStore, printed } from "./service-stores.ts";
import { walletTests } from "./wallet-tests.ts";

afterEach(() => {
  vi.useRealTimers();
});

describe.each(["stopped", "killed", "backup", "archive"])("wallet-%s", (kind) => walletTests(kind, "memory"));

test.each(["stopped", "backup"])("the snapshot of wallet-%s has the records of format 4", async (kind) => {
  const { directory } = await prepareStore(`0.4.0/wallet-${kind}`);
  const kinds = kindsIn(await printed("log", directory, "--snapshot", "--json"));
  expect(kinds).toEqual(expect.arrayContaining(["PausedJobs", "SkippedCall", "reason"]));
});

test("the log of wallet-killed has the records of format 4", async () => {
  const { directory } = await prepareStore("0.4.0/wallet-killed");
  const kinds = kindsIn(await printed("log", directory, "--json"));
  expect(kinds).toEqual(expect.arrayContaining(["PauseJobs", "ResumeJobs", "ClearSkipped", "isInBatches"]));
});

test("the history and the lock of wallet have nothing to release", async () => {
  const schema = join(import.meta.dirname, "programs/wallet/schema.yaml");
  expect(await runHawser(["check", schema, "--released"])).toMatchObject({ exitCode: 0, stderr: "" });
});

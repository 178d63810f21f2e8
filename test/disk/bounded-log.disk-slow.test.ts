import { expect, test } from "vitest";
import { checkpointsIn, newDirectory, startLedger } from "./ledger.ts";

test("the log after a checkpoint stays short, also while a backup waits for its reader", async () => {
  const directory = newDirectory();
  const { server, add } = await startLedger(directory, { limits: { checkpointChanges: 1_000 } });
  await add(700, undefined, "x".repeat(100_000));
  const backup = server.backup()[Symbol.asyncIterator]();
  await backup.next();
  for (let round = 0; round < 30; round++) await add(500);
  const newest = () => Math.max(...checkpointsIn(directory).map((path) => Number(path.split("-").at(-2))));
  await expect.poll(async () => (await add(1)) && server.appliedIndex - newest()).toBeLessThan(10);
  await backup.return?.();
});

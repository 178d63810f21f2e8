import type { ConsensusEngine } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { beforeEach, expect, test } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { skippingEmptyEntries } from "../support/altered-engine.ts";
import { at, files, freshStage, restore, restored, start } from "./stage.ts";

beforeEach(freshStage);

test.each([
  ["empty entries", (engine: ConsensusEngine) => engine],
  ["gaps", skippingEmptyEntries],
])("the archive of a log with %s is intact, and restores each entry at its index", async (_name, alter) => {
  const cluster = new LocalCluster(["a"]);
  const engine = alter(cluster.engine("a"));
  const first = await start("unused", { engine });
  await first.ship("a");
  await addEmptyEntries(engine, 2);
  const { index } = await first.ship("b");
  await first.stop();
  expect(first.reports.filter(({ type }) => type === "backupWarning" || type === "backupFailed")).toEqual([]);
  // The answers contain their indexes, so the restored server would diverge if an entry had moved.
  expect(await restored()).toBe("a,b");
  const second = await start("unused", { engine: alter(cluster.engine("a")) });
  await second.ship("c");
  await second.stop();
  expect(await restore(at("archive"), "--verify")).toMatchObject({ code: 0 });
  expect(await restored("--at", `${index - 1}`)).toBe("a");
  expect(await restored("--at", `${index}`)).toBe("a,b");
  expect(await restored()).toBe("a,b,c");
});

test("a very long gap is reported, and a new snapshot follows it", async () => {
  const engine = memoryEngine();
  const { ship, stop, reports } = await start("unused", { engine });
  await ship("a");
  await addEmptyEntries(engine, 10_001);
  await ship("b");
  await stop();
  expect(reports).toContainEqual({ type: "backupFailed", problem: expect.stringContaining("a gap of 10001 indexes") });
  expect(files().filter((path) => path.includes("/snapshot-"))).toHaveLength(2);
  expect(await restored()).toBe("a,b");
});

async function addEmptyEntries(engine: ConsensusEngine, count: number): Promise<void> {
  await Promise.all(Array.from({ length: count }, () => engine.propose(new Uint8Array())));
}

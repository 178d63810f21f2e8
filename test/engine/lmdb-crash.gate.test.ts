import { open } from "lmdb";
import { describe, expect, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { tries } from "../support/effort.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";
import { makeDirectory, startEngine } from "./data-directory.ts";

// Kills processes under load. A payload counts as acknowledged when the child prints it after `propose` has resolved.

const rounds = tries(4);

describe("kill -9 under load", () => {
  test.each([
    ["without snapshots", ""],
    ["with snapshots all the time", "snapshots"],
  ])(`${rounds} rounds %s: every acknowledged proposal is there, once, at its index`, async (_how, snapshots) => {
    const directory = await makeDirectory();
    const acknowledged = new Map<number, string>();
    const random = seededRandom(anySeed());
    let length = 0;
    for (let round = 0; round < rounds; round++) {
      const child = new Child("engine/load.child.ts", [directory, `round${round}`, snapshots]);
      // The child does not wait for this process, so the kill meets it at some point after that entry.
      await child.said(`ack ${length + 1 + Math.floor(random() * 150)} `);
      await child.kill();
      remember(child.lines, acknowledged);
      const payloads = await readBack(directory, round);
      length = payloads.length;
      for (const [index, payload] of acknowledged) {
        // The state machine keeps all payloads in the order of their index, which starts at 1.
        if (payloads[index - 1] !== payload)
          expect(payloads[index - 1], `round ${round}, entry ${index}`).toBe(payload);
      }
      expect(new Set(payloads).size, `round ${round}: no payload twice`).toBe(payloads.length);
    }
    expect(acknowledged.size).toBeGreaterThanOrEqual(rounds);
  });

  test.each([1, 7])("after chunk %i of a snapshot leaves the former one, the log, and no litter", async (chunk) => {
    const directory = await makeDirectory();
    const child = new Child("engine/load.child.ts", [directory, "round", "snapshots", `${chunk}`]);
    await child.said("halts");
    await child.kill();
    const [former, halted] = child.lines
      .flatMap((line) => /^saving (\d+)$/.exec(line)?.slice(1).map(Number) ?? [])
      .slice(-2);
    expect(await snapshotsWithChunks(directory)).toEqual([former, halted]);
    const acknowledged = new Map<number, string>();
    remember(child.lines, acknowledged);
    const payloads = await readBack(directory, 0);
    expect([...acknowledged.keys()].map((index) => payloads[index - 1])).toEqual([...acknowledged.values()]);
    expect(await snapshotsWithChunks(directory)).toEqual([former]);
  });
});

describe("a clean restart after a crash", () => {
  test("is not blocked by what the dead process left", async () => {
    const directory = await makeDirectory();
    for (let term = 1; term <= 2; term++) {
      const child = new Child("engine/hold.child.ts", [directory]);
      await child.said(`leads ${term}`);
      await child.kill();
    }
    expect((await startEngine(directory)).engine.leadership).toEqual({ role: "leader", term: 3 });
  });
});

function remember(lines: readonly string[], acknowledged: Map<number, string>): void {
  for (const line of lines) {
    const [, index, payload] = /^ack (\d+) (.*)$/.exec(line) ?? [];
    if (index !== undefined && payload !== undefined) acknowledged.set(Number(index), payload);
  }
}

/** The indexes of the snapshots whose chunks are in the store. */
async function snapshotsWithChunks(directory: string): Promise<number[]> {
  const root = open({ path: directory, noSubdir: false, overlappingSync: false, maxDbs: 4 });
  const chunks = root.openDB<Buffer, [number, number]>({ name: "chunks", encoding: "binary" });
  const indexes = new Set([...chunks.getKeys()].map(([index]) => index));
  await root.close();
  return [...indexes];
}

/** Starts an engine on the killed engine's directory, and checks that its log has no gap. */
async function readBack(directory: string, round: number): Promise<readonly string[]> {
  const { engine, application } = await startEngine(directory);
  await engine.stop();
  const { entries, events, payloads } = application;
  const snapshotIndex = Number(/^snapshot (\d+)$/.exec(events[0] ?? "")?.[1] ?? 0);
  expect(payloads.length, `round ${round}: the snapshot has all entries up to it`).toBe(snapshotIndex + entries.length);
  expect(
    entries.every(({ index }, position) => index === snapshotIndex + 1 + position),
    `round ${round}: no gap`,
  ).toBe(true);
  expect(application.fatalErrors).toEqual([]);
  return payloads;
}

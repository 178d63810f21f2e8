import { join } from "node:path";
import { expect, test } from "vitest";
import { planRestore, type RestorePlan, type Wanted } from "../../runtime/operations/archive/history/restore-plan.ts";
import type { Chain, LogFile } from "../../runtime/operations/archive/names.ts";
import { breaksIn } from "../../runtime/operations/archive/old-formats/restore-entries.ts";
import { readTree } from "../../runtime/operations/archive/read-tree.ts";
import { withIntactFiles } from "../../runtime/operations/archive/restore-run.ts";
import { ArchiveModel, type Entry, lineOf } from "../support/archive-model.ts";
import { tries } from "../support/effort.ts";
import { describeWithReleasedSources, release020, release030, release040 } from "../support/released-code.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

for (const release of [release020, release030, release040])
  describeWithReleasedSources(release, `the archives of ${release.name}`, (sources) =>
    archiveTests(sources, release === release040 ? "with origins" : undefined),
  );

/** Defines the tests that a release's planner of restores and today's agree on random archives. */
function archiveTests(sources: () => string, planner?: "with origins"): void {
  async function stateOf(model: ArchiveModel, plan: () => Promise<RestorePlan | undefined>) {
    const found = await plan().catch((error) => ("code" in error ? undefined : Promise.reject(error)));
    const entry = found && (await model.read(model.archive(undefined), found));
    return entry && `entry ${entry.index} of epoch ${entry.epoch}`;
  }

  async function releasedState(model: ArchiveModel, wanted: Wanted) {
    const archive = model.archive(undefined);
    if (planner === "with origins") {
      const released = await import(join(sources(), "runtime/server/archive/restore-run.ts"));
      return stateOf(model, () =>
        released.withIntactFiles(
          archive,
          wanted,
          () => {},
          async (plan: RestorePlan) => plan,
        ),
      );
    }
    const released = await import(join(sources(), "runtime/server/archive/restore-plan.ts"));
    const listing = {
      chains: () => archive.chains(),
      filesOf: (chain: Chain) => archive.filesOf(chain),
      breakBefore: async (log: LogFile) => ((await breaksIn(archive, [log])).size > 0 ? "a restore" : undefined),
    };
    return stateOf(model, () => released.planRestore(listing, wanted));
  }

  const todaysState = (model: ArchiveModel, wanted: Wanted) =>
    stateOf(model, () =>
      withIntactFiles(
        model.archive(undefined),
        wanted,
        () => {},
        async (plan) => plan,
      ),
    );

  function truthAt({ entries, service, uploads }: ArchiveModel, wanted: Wanted): string {
    const { index, atUnixMs } = wanted;
    const isWanted = (own: Entry) =>
      index === undefined ? uploads.some((upload) => upload.entries.includes(own)) : own.index === index;
    const entry =
      atUnixMs === undefined
        ? lineOf(service.last).findLast(isWanted)
        : entries.findLast((any) => any.atUnixMs <= atUnixMs);
    return `entry ${entry?.index} of epoch ${entry?.epoch}`;
  }

  function wishesFor(model: ArchiveModel): readonly Wanted[] {
    return [{}, { index: model.pick(model.entries).index }, { atUnixMs: model.pick(model.entries).atUnixMs + 1 }];
  }

  test("it restores chains that reuse a snapshot as today's code does, or refuses", async () => {
    const random = seededRandom(anySeed());
    let answerCount = 0;
    for (let round = 0; round < tries(30); round++) {
      const model = new ArchiveModel(random, { oneStore: true });
      for (let step = 0; step < 12; step++) {
        await model.step();
        for (const wanted of wishesFor(model)) {
          const [released, today] = [await releasedState(model, wanted), await todaysState(model, wanted)];
          if (released === undefined) continue;
          expect(released, model.describe(wanted)).toBe(today ?? truthAt(model, wanted));
          if (model.service.opening?.reused) answerCount += 1;
        }
      }
    }
    expect(answerCount).toBeGreaterThan(0);
  });

  test("what it restores correctly from chains without origins, today's code restores too", async () => {
    const random = seededRandom(anySeed());
    for (let round = 0; round < tries(30); round++) {
      const model = new ArchiveModel(random, { noReuse: true, rivals: true });
      for (let step = 0; step < 12; step++) {
        await model.step();
        const recorded = await readTree(model.archive(undefined));
        const origins = [...model.files].filter(([path]) => path.endsWith("/origin"));
        for (const [path] of origins) model.files.delete(path);
        for (const wanted of wishesFor(model)) {
          const right = await stateOf(model, async () => planRestore(recorded, wanted));
          const released = await releasedState(model, wanted);
          const isDue = right !== undefined && released === right;
          // Only an origin may have shown that the service was idle after its last entry, and 0.2.0 did not ask.
          const isPast = ({ atUnixMs }: Entry) => atUnixMs < (wanted.atUnixMs ?? 0);
          const acceptsEnd = isDue && model.uploads.every(({ entries }) => entries.every(isPast));
          const guessed = await todaysState(model, { ...wanted, acceptsEnd });
          const allowed = isDue ? [right] : [right, truthAt(model, wanted), released, undefined];
          expect(allowed, model.describe(wanted)).toContain(guessed);
        }
        for (const [path, bytes] of origins) model.files.set(path, bytes);
      }
    }
  });
}

/** Writers of one file at a provider without conditional writes, in random orders of their requests. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createByProposals, type ProposalPlace } from "../../runtime/operations/archive/s3-proposals.ts";
import { tries } from "../support/effort.ts";

const PATH = "owner/000002";

/** `step` precedes each access. A listing is not atomic: it has only the files that exist at its start and at its end. */
function placeOf(files: Map<string, Uint8Array>, step: () => Promise<void>): ProposalPlace {
  return {
    read: (path) => step().then(() => files.get(path)),
    write: (path, bytes) => step().then(() => void files.set(path, bytes)),
    async files(folder, prefix = "") {
      await step();
      const paths = [...files.keys()].filter((path) => path.startsWith(`${folder}/${prefix}`));
      await step();
      return paths.filter((path) => files.has(path)).map((path) => path.slice(folder.length + 1));
    },
    async remove(folder, names) {
      for (const name of names) await step().then(() => files.delete(`${folder}/${name}`));
    },
  };
}

test("all writers store the same bytes, and one that has stopped keeps nobody from finishing", async () => {
  const stepsBeforeStop = fc.array(fc.option(fc.nat(12), { freq: 2 }), { minLength: 2, maxLength: 4 });
  const property = fc.asyncProperty(fc.scheduler(), stepsBeforeStop, async (scheduler, writers) => {
    const files = new Map<string, Uint8Array>();
    const stored = new Set<number | undefined>();
    const write = async (number: number, step: () => Promise<void>) => {
      const place = placeOf(files, step);
      await createByProposals(place, PATH, Uint8Array.of(number), (chosen) => {
        stored.add(chosen[0]);
        return place.write(PATH, chosen);
      });
      expect(files.has(PATH)).toBe(true);
    };
    const stop = new Error("stopped");
    const running = writers.map((stepsMax, number) => {
      let stepCount = 0;
      const step = () => (stepCount++ === stepsMax ? Promise.reject(stop) : scheduler.schedule(Promise.resolve()));
      return write(number, step).catch((error) => (error === stop ? undefined : Promise.reject(error)));
    });
    await scheduler.waitFor(Promise.all(running));
    await write(writers.length, () => Promise.resolve());
    expect(stored.size).toBe(1);
    expect([...files.keys()]).toEqual([PATH]);
  });
  await fc.assert(property, { numRuns: tries(1_000) });
});

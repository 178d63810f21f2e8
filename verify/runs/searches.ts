import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Step } from "./steps.ts";

interface Search {
  /** About how long it takes on one processor. It does not begin if less time is left. */
  readonly seconds: number;
  step(seed: number): Step;
}

/** Gives the programs of a search in turn. */
export class Searches {
  readonly #queue: Search[] = [
    { seconds: 20, step: (seed) => `npm run verify -- simulate --seed ${seed} --seeds 200` },
    { seconds: 20, step: (seed) => `npm run verify -- simulate-etcd --seed ${seed} --seeds 200` },
    { seconds: 30, step: (seed) => `HAWSER_SEED=${seed} HAWSER_EFFORT=20 npx vitest run verify/calls` },
    { seconds: 200, step: (seed) => `npm run verify -- fuzz --seed ${seed} --inputs 1000` },
    { seconds: 100, step: (seed) => `npm run verify -- schemas --seed ${seed} --count 150` },
    { seconds: 180, step: (seed) => `npm run verify -- schemas --seed ${seed} --count 30 --languages all` },
    { seconds: 90, step: (seed) => `npm run verify -- fuzz-c --seed ${seed}` },
    { seconds: 120, step: (seed) => `HAWSER_SEED=${seed} npm run verify -- conformance --only codecs` },
    { seconds: 240, step: (seed) => `HAWSER_SEED=${seed} HAWSER_EFFORT=2 npx vitest run ${randomTests().join(" ")}` },
    { seconds: 400, step: (seed) => `HAWSER_SEED=${seed} npx vitest run verify/conformance/json-streams` },
    { seconds: 90, step: (seed) => `HAWSER_SEED=${seed} npx vitest run random-schemas/bit-neighbours` },
    { seconds: 200, step: (seed) => `npm run verify -- releases --seed ${seed} --seeds 6` },
    { seconds: 120, step: (seed) => `npm run verify -- releases --seed ${seed} --seeds 3 --disk` },
    { seconds: 200, step: (seed) => `npm run verify -- recovery --seed ${seed} --seeds 3` },
    { seconds: 80, step: (seed) => `npm run verify -- nemesis --seed ${seed} --engine lmdb --seconds 45` },
    { seconds: 180, step: (seed) => `npm run verify -- nemesis --seed ${seed} --engine etcd --seconds 120` },
    {
      seconds: 120,
      step: (seed) => `npm run verify -- nemesis --seed ${seed} --engine lmdb --state disk --seconds 90`,
    },
    {
      seconds: 240,
      step: (seed) => `npm run verify -- nemesis --seed ${seed} --engine etcd --state disk --seconds 180`,
    },
    {
      seconds: 240,
      step: (seed) => `npm run verify -- nemesis --seed ${seed} --engine etcd --state mixed --seconds 180`,
    },
    // A shorter soak says nothing about memory.
    { seconds: 3_720, step: (seed) => `npm run verify -- nemesis --seed ${seed} --soak` },
  ];

  /** The program that has waited longest among those that fit into the time, or `undefined` if none fits. */
  next(secondsLeft: number, seed: number): Step | undefined {
    const search = this.#queue.find(({ seconds }) => seconds <= secondsLeft);
    if (search === undefined) return undefined;
    this.#queue.push(...this.#queue.splice(this.#queue.indexOf(search), 1));
    return search.step(seed);
  }
}

/** The files of tests that follow `HAWSER_SEED`. */
function randomTests(): readonly string[] {
  const root = join(import.meta.dirname, "../..");
  return testFilesIn(root, "test")
    .filter((file) => /\banySeed\(|"fast-check"/.test(readFileSync(join(root, file), "utf8")))
    .sort();
}

/** Does not enter the scratch folders of tests, which can vanish at any moment. */
function testFilesIn(root: string, folder: string): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isDirectory()) return entry.name.startsWith("tmp-") ? [] : testFilesIn(root, path);
    return path.endsWith(".test.ts") ? [path] : [];
  });
}

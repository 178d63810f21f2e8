import { describe, expect, test } from "vitest";
import { Example } from "./example.ts";
import type { Check, Feature } from "./feature.ts";
import { features } from "./features/index.ts";
import { plantedBugs } from "./other-code.ts";

/** The negative controls of the nemesis: each check fails for a history that breaks it, and for no other. */
function failing(feature: Feature, corrupted?: Check<unknown>): readonly string[] {
  const [example, seen] = [new Example(), feature.nothingSeen()];
  feature.example(example, seen);
  corrupted?.corrupt(seen, example.history);
  const failed = Object.entries(feature.checks).filter(
    ([, check]) => [...check.find(seen, example.history)].length > 0,
  );
  return failed.map(([name]) => name);
}

describe.each(features.map((feature) => [Object.keys(feature.checks)[0], feature] as const))(
  "beside %j",
  (_, feature) => {
    test("the example passes", () => expect(failing(feature)).toEqual([]));
    test.each(Object.entries(feature.checks))("the control of %j fails it alone", (name, check) => {
      expect(failing(feature, check)).toEqual([name]);
    });
  },
);

test.each(Object.entries(plantedBugs))("%s names a check", (_, bug) => {
  expect(features.flatMap(({ checks }) => Object.keys(checks))).toContain(bug.check);
});

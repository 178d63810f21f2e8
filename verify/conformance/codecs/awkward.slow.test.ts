import { expect, test } from "vitest";
import { tries } from "../../../test/support/effort.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { seededRandom } from "../../../test/support/seeded-random.ts";
import { awkwardSchemas, patternSchema } from "./awkward-schemas.ts";
import { runCodecs } from "./run-codecs.ts";

test("whatever the names, docs, defaults and patterns are, the codecs build and agree", {
  timeout: 1_200_000,
}, async () => {
  const seed = anySeed();
  const random = seededRandom(seed);
  const schemas = [...awkwardSchemas(random, tries(3)), patternSchema(random, tries(100))];
  for (const { name, failures, isSkipped } of await runCodecs(() => true, schemas, seed)) {
    expect.soft(failures.slice(0, 20), `${name}, HAWSER_SEED=${seed}`).toEqual([]);
    if (process.env["CI"] !== undefined) expect(isSkipped, `${name} is missing`).toBe(false);
  }
});

import { expect, test } from "vitest";
import { rightBytes } from "../../../test/support/right-bytes.ts";
import { anySeed } from "../../../test/support/seed.ts";
import { completed } from "../../../test/support/short-schema.ts";
import { compiledFaults, isPortable } from "./compiled.ts";
import { examine } from "./examine.ts";
import { Examined } from "./examined.ts";
import { storedSchemas } from "./stored-schemas.ts";

test(`the schemas that once had wrong bytes keep all laws, in all languages (HAWSER_SEED=${anySeed()})`, {
  timeout: 1_800_000,
}, async () => {
  const found = Object.values(rightBytes).map(({ schema }, index) => examine(completed(schema, `p${index}`)));
  expect(found.filter((one) => !(one instanceof Examined))).toEqual([]);
  expect(await compiledFaults(found as Examined[], ["all"], anySeed())).toEqual([]);
});

test(`the stored schemas agree in all languages, if these can have them (HAWSER_SEED=${anySeed()})`, async () => {
  const portable = Array.from(storedSchemas().values(), (schema) => Examined.of(schema)!).filter(isPortable);
  expect(portable.length).toBeGreaterThan(0);
  expect(await compiledFaults(portable, ["all"], anySeed())).toEqual([]);
});

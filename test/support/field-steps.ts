import { readFileSync } from "node:fs";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { baseOf, sequencesOf } from "../../codegen/model/measure.ts";
import type { Step } from "../../codegen/model/model.ts";
import { choiceOf } from "../../codegen/plan/frame-parts.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

/** The type of each field, as `Message.field`, so that a new field needs no entry here. Lists and structs are written in YAML. */
export const fieldSteps: ReadonlyMap<string, Step> = new Map(
  ["messages", "work-extension"].flatMap((schema) => [...fieldStepsOf(schema)]),
);

function* fieldStepsOf(schema: string): Generator<readonly [string, Step]> {
  const loaded = loadSchema(readFileSync(new URL(`../../schema/${schema}.yaml`, import.meta.url), "utf8"), schema);
  if (!loaded.ok) throw new Error(`schema/${schema}.yaml has errors`);
  const { all } = lowerSchema(loaded.document);
  for (const message of all.families.flatMap(({ frame }) => sequencesOf(choiceOf(frame)!))) {
    for (const { name, step } of message.parts)
      yield [`${message.type?.name}.${name}`, baseOf(step.kind === "optional" ? step.step : step, all)];
  }
}

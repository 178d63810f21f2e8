import { anyRefusal, type Case, inexpressible } from "../../codegen/drivers/driver.ts";
import { customFunctions } from "../../codegen/emit/custom-functions.ts";
import { familyOf } from "../../codegen/interpret/read-frame.ts";
import { type ValueRecord, valueOfJson } from "../../codegen/interpret/value.ts";
import type { Model } from "../../codegen/model/model.ts";
import { isVersioned } from "../../codegen/plan/frame-parts.ts";
import type { FamilyCodecs } from "../frames/family-codecs.ts";
import { shortenedInside } from "./differences.ts";
import { type Test, type TestResult, type VectorTest, vectorTests } from "./vector-tests.ts";

/** Runs a case on generated code. Returns its problem, or `undefined` if it passes. */
export type CaseCheck = (one: Case, ask: (request: string) => Promise<string>) => Promise<string | undefined>;

/**
 * The tests of generated code. The types of custom functions are not in the schema, so a driver cannot build them all.
 * Their messages must then become the same bytes again, and `warn` is called once.
 */
export function generatedTests(codecs: FamilyCodecs, check: CaseCheck, warn: (line: string) => void): readonly Test[] {
  const { model } = codecs;
  const tests = vectorTests(codecs);
  const hasOwnTypes = customFunctions(model).values.length > 0;
  const warned = new Set<string>();
  const run = async (test: VectorTest, ask: Parameters<CaseCheck>[1]): Promise<TestResult> => {
    const one = caseOf(model, test);
    const problem = await check(one, ask);
    if (problem !== inexpressible) return resultOf(problem);
    const name = `${one.family.name}.${one.message?.["type"]}`;
    if (test.kind === "refuse-encode") {
      // A value that the types rule out never reaches the encoder. The example shows whether the value is the reason.
      const example = tests.find(({ id }) => id === `v${test.vector.version}/decode/${name}`);
      const isUnknown = hasOwnTypes && example && (await check(caseOf(model, example), ask)) === inexpressible;
      return isUnknown ? { skip: "hawser cannot build the values of the custom functions" } : resultOf(undefined);
    }
    if (!hasOwnTypes) return resultOf("the types of the language cannot hold the message");
    if (!warned.has(name)) warn(`warning: hawser cannot build the custom values of ${name}, so it compares only bytes`);
    warned.add(name);
    return resultOf(await check({ ...one, message: undefined, encodeOnly: false }, ask));
  };
  return tests.map((test) => {
    const { id, kind, vector } = test;
    const input = kind === "decode" || kind === "refuse" ? String(vector.hex) : JSON.stringify(vector.message);
    return { id, note: vector.note, input, run: (ask) => run(test, ask) };
  });
}

function caseOf(model: Model, { kind, vector }: VectorTest): Case {
  const common = {
    family: familyOf(model.all, vector.family),
    version: isVersioned(model) ? vector.version : undefined,
  };
  if (kind === "refuse") return { ...common, frame: Buffer.from(vector.hex, "hex"), refusal: vector };
  const message = valueOfJson(vector.message) as ValueRecord;
  if (kind === "refuse-encode") return { ...common, message, refusal: anyRefusal };
  const frame = Buffer.from(vector.hex ?? "", "hex");
  return { ...common, frame, message, decodeOnly: kind === "decode", encodeOnly: kind === "encode" };
}

function resultOf(problem: string | undefined): TestResult {
  return { differences: problem === undefined ? [] : [shortenedInside(problem)] };
}

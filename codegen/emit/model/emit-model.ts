import { jsonLines } from "../../json-lines.ts";
import type { Model } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";

/** Emits the model as JSON, from which others can make outputs of their own. schema/model-schema.json describes it. */
export function emitModel(model: Model, { sourceName }: GenerateOptions): readonly GeneratedFile[] {
  const file = { $comment: generatedHeader(sourceName), ...modelJson(model) };
  return [{ name: `${model.protocol}.model.json`, text: `${jsonLines(file, lineLengthMax)}\n` }];
}

/** The model as data that JSON has. `modelOf` reads it again. */
export function modelJson(model: Model): object {
  return JSON.parse(JSON.stringify(model, jsonValue));
}

/**
 * Bounds are always strings, and so are other integers beyond 2^53 and floats that JSON lacks. Readers can tell from
 * the key which strings are numbers.
 */
function jsonValue(key: string, value: unknown): unknown {
  if (typeof value === "bigint") return key === "null" && isSafe(value) ? Number(value) : String(value);
  if (typeof value !== "number") return value;
  if (Object.is(value, -0)) return "-0";
  return Number.isFinite(value) ? value : String(value);
}

function isSafe(value: bigint): boolean {
  return Number.isSafeInteger(Number(value));
}

const lineLengthMax = 120;

import { needsFunctions } from "../emit/vectors/example-frame.ts";
import { type GoldenVector, goldenVectorsOf } from "../emit/vectors/golden-vectors.ts";
import { vectorSource } from "../emit/vectors/vector-source.ts";
import { hexOf, jsonOfValue, type Value } from "../interpret/value.ts";
import type { Family, Model } from "../model/model.ts";
import { isVersioned } from "../plan/frame-parts.ts";
import { phrase, terms } from "../schema/vocabulary.ts";
import { type Failure, reasonOf } from "./failures.ts";

/** The exports of a generated `codec.ts`. */
type Codec = Readonly<Record<string, unknown>>;

/** For each message, the first vector that the codec reads wrongly, or else the first that it writes wrongly. */
export function vectorFailures(model: Model, codec: Codec): readonly Failure[] {
  const found = new Map<string, Failure>();
  for (const version of model.versions) {
    const source = vectorSource(model, version, {});
    const families = new Map(version.families.map((family) => [family.name, family]));
    const known = new WeakMap<GoldenVector, readonly Problem[]>();
    const problemsAt = (vector: GoldenVector) => {
      const problems = known.get(vector) ?? problemsOf(vector, model, families.get(vector.family) as Family, codec);
      known.set(vector, problems);
      return problems;
    };
    const vectorsOf = goldenVectorsOf(source, (vector) => problemsAt(vector).length === 0);
    for (const family of version.families) {
      for (const message of source.families.get(family.name) ?? []) {
        const { name, parts } = message;
        if (model.functions !== undefined && needsFunctions({ kind: "sequence", parts }, version)) continue;
        const key = `${family.name}.${name}`;
        const where = model.versions.length === 1 ? name : phrase`${name} of ${terms.version} ${version.number}`;
        const note = ([rule, problem]: Problem) => {
          if (found.has(key) && (found.get(key)?.rule === "G001" || rule === "G002")) return;
          found.set(key, {
            rule,
            place: { family: family.name, message: name },
            problem: phrase`${where}: ${problem}`,
          });
        };
        try {
          for (const one of vectorsOf(message).flatMap(problemsAt)) note(one);
        } catch (error) {
          note(["G002", `no vectors can be generated: ${reasonOf(error)}`]);
        }
      }
    }
  }
  return [...found.values()];
}

type Problem = readonly [Failure["rule"], string];

function problemsOf(vector: GoldenVector, model: Model, { typeName }: Family, codec: Codec): readonly Problem[] {
  const decode = codec[`decode${typeName}`] as (frame: Uint8Array) => Value;
  const encode = codec[`encode${typeName}`] as (message: Value, version: number) => Uint8Array;
  const shown = (text: string) => (text.length > 60 ? `${text.slice(0, 60)}…` : text);
  const frame = shown(vector.hex);
  let message: Value;
  try {
    const read = decode(Buffer.from(vector.hex, "hex"));
    message = isVersioned(model) ? (read as { readonly message: Value }).message : read;
  } catch (error) {
    return [["G001", `the decoder refuses the valid frame ${frame}: ${reasonOf(error)}`]];
  }
  const json = jsonOfValue(message);
  if (!contains(json, vector.message))
    return [["G001", `the decoder reads ${frame} as another value: ${shown(JSON.stringify(json))}`]];
  if (vector.decodeOnly) return [];
  try {
    const written = hexOf(encode(message, vector.version));
    return written === vector.hex ? [] : [["G002", `the encoder writes ${shown(written)} in place of ${frame}`]];
  } catch (error) {
    return [["G002", `the encoder refuses the message of the valid frame ${frame}: ${reasonOf(error)}`]];
  }
}

/**
 * Whether a decoded value contains the expected one. It may have more, because decoders add the defaults of the fields that
 * a version lacks.
 */
function contains(read: unknown, expected: unknown): boolean {
  if (typeof read !== "object" || typeof expected !== "object" || read === null || expected === null)
    return read === expected;
  if (Array.isArray(expected) && (!Array.isArray(read) || read.length !== expected.length)) return false;
  return Object.entries(expected).every(([key, value]) => contains(Reflect.get(read, key), value));
}

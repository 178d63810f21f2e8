import { isDeepStrictEqual } from "node:util";
import { withDefaults } from "../../codegen/drivers/with-defaults.ts";
import type { GoldenVector } from "../../codegen/emit/vectors/golden-vectors.ts";
import type { RefusedVector } from "../../codegen/emit/vectors/refused-vectors.ts";
import type { UnencodableVector } from "../../codegen/emit/vectors/unencodable-vectors.ts";
import { hexOf, type Value, valueOfJson } from "../../codegen/interpret/value.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { type FamilyCodec, type FamilyCodecs, typeOf } from "../frames/family-codecs.ts";
import { type Answer, parseAnswer } from "./answers.ts";
import { frameDifferences, isJsonObject, jsonDifferences, jsonText, shortened } from "./differences.ts";
import { type EditedExample, withValue } from "./edited-examples.ts";
import { type Test, type VectorTest, vectorTests } from "./vector-tests.ts";

/** One request to an adapter. */
export interface TestCase extends Test {
  readonly request: string;
  /** Describes what is wrong with an answer. The test passes if the result is empty. */
  differences(answer: CodecAnswer): readonly string[];
}

type CodecAnswer = Exclude<Answer, { kind: "skip" }>;

/** What a request carries, and how its answer is judged. */
type Task = Pick<TestCase, "input" | "differences">;

/** The tests for an adapter. */
export function testCases(codecs: FamilyCodecs, exactErrors: boolean): readonly TestCase[] {
  return vectorTests(codecs).flatMap((test) => {
    const task = taskOf(test, codecs, exactErrors);
    return task === undefined ? [] : [testCase(test, task)];
  });
}

function taskOf({ kind, vector }: VectorTest, codecs: FamilyCodecs, exactErrors: boolean): Task | undefined {
  if (kind === "refuse") return refuseTask(vector, exactErrors);
  if ("edit" in vector) return editedTask(vector, codecs);
  if (kind === "refuse-encode") return refuseEncodeTask(vector, codecs);
  const codec = codecs.named(vector.family);
  const { message } = codec.decode(Buffer.from(vector.hex, "hex"));
  return (kind === "decode" ? decodeTask : encodeTask)(vector, codec, message);
}

function decodeTask(vector: GoldenVector, codec: FamilyCodec, message: unknown): Task {
  const differences = (answer: CodecAnswer) => {
    if (answer.kind !== "message") return [`expected a message, got ${answerText(answer)}`];
    const differencesIn = (version: number | undefined) => {
      // Reading and writing removes differences of spelling, such as null for an absent field.
      const normalized = unlessRefused(() => codec.writeJson(codec.readJson(answer.message, version), version));
      const actual = normalized === undefined ? answer.message : JSON.parse(normalized);
      return jsonDifferences(actual, JSON.parse(codec.writeJson(message, version)), typeOf(message));
    };
    const inVersion = differencesIn(vector.version);
    if (inVersion.length === 0) return [];
    // A codec for several versions usually has one type for a message, with the fields of all of them.
    const inAllVersions = differencesIn(undefined);
    return inAllVersions.length < inVersion.length ? inAllVersions : inVersion;
  };
  return { input: vector.hex, differences };
}

function encodeTask(vector: GoldenVector, codec: FamilyCodec, message: unknown): Task {
  const differences = (answer: CodecAnswer) => {
    if (answer.kind !== "hex") return [`expected a frame, got ${answerText(answer)}`];
    if (answer.hex === vector.hex || differsOnlyInMapOrder(answer.hex, vector, codec)) return [];
    return frameDifferences(answer.hex, vector.hex);
  };
  return { input: codec.writeJson(message, vector.version), differences };
}

function refuseTask({ hex, code, path, offset }: RefusedVector, exactErrors: boolean): Task {
  const differences = (answer: CodecAnswer) => {
    if (answer.kind !== "error") return [`expected an error at ${path}, got ${answerText(answer)}`];
    return exactErrors ? jsonDifferences(answer.details, { code, path, offset }, "error") : [];
  };
  return { input: hex, differences };
}

/** Returns `undefined` for a message that has no JSON, such as one with a `u53` of 2^53. */
function refuseEncodeTask({ family, version, message }: UnencodableVector, codecs: FamilyCodecs): Task | undefined {
  const value = withAllFields(valueOfJson(message), family, version, codecs);
  const input = unlessRefused(() => codecs.named(family).writeJson(value, version));
  return input === undefined ? undefined : { input, differences: refusalDifferences };
}

function refusalDifferences(answer: CodecAnswer): readonly string[] {
  return answer.kind === "error" ? [] : [`expected an error, got ${answerText(answer)}`];
}

/** The JSON of a version would lose the edit, so the edited value is taken from the JSON of all versions. */
function editedTask(vector: EditedExample, codecs: FamilyCodecs): Task | undefined {
  const { family, hex, edit } = vector;
  const codec = codecs.named(family);
  const example = withAllFields(edit.example, family, edit.version, codecs);
  const input = unlessRefused(() => {
    const all = edit.value === undefined ? "{}" : codec.writeJson(withValue(example, edit.path, edit.value), undefined);
    const value = edit.path.reduce((outer, key) => outer?.[key], JSON.parse(all));
    const text = codec.writeJson(example, edit.version);
    // JSON.stringify would lose the sign of -0.
    return text.includes("-0.0") ? undefined : JSON.stringify(withValue(JSON.parse(text), edit.path, value));
  });
  if (input === undefined) return undefined;
  if (hex === undefined) return { input, differences: refusalDifferences };
  const { message } = codec.decode(Buffer.from(hex, "hex"));
  return { ...encodeTask({ ...vector, hex }, codec, message), input };
}

function withAllFields(message: Value, family: string, version: number, { model }: FamilyCodecs): unknown {
  return withDefaults(model, model.versions.find(({ number }) => number === version) ?? model.all, family, message);
}

function testCase({ id, kind, vector }: VectorTest, { input, differences }: Task): TestCase {
  const { family, version, note } = vector;
  const isEncoding = kind === "encode" || kind === "refuse-encode";
  // The message stays a text, because JSON.stringify would lose the sign of -0.
  const task = isEncoding ? `"action":"encode","message":${input}` : `"action":"decode","hex":"${input}"`;
  const request = asAscii(`{"id":${JSON.stringify(id)},"family":"${family}","version":${version},${task}}`);
  const run: Test["run"] = async (ask) => {
    const answer = parseAnswer(await ask(request), id);
    return answer.kind === "skip" ? { skip: answer.reason } : { differences: differences(answer) };
  };
  return { id, note, input, request, differences, run };
}

/** An adapter can then read its input in any locale. */
function asAscii(json: string): string {
  return json.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** An encoder may write the entries of a map in any order. */
function differsOnlyInMapOrder(hex: string, vector: GoldenVector, codec: FamilyCodec): boolean {
  const actual = unlessRefused(() => codec.decode(Buffer.from(hex, "hex")));
  const expected = codec.decode(Buffer.from(vector.hex, "hex"));
  if (actual === undefined || !isDeepStrictEqual(actual, expected)) return false;
  // JavaScript sorts integer keys, so our encoder cannot repeat the adapter's order.
  if (hasIntegerKey(vector.message)) return hex.length === vector.hex.length;
  // This finds bytes that decoders accept but encoders must not write, such as an overlong varint.
  return hex === unlessRefused(() => hexOf(codec.encode(actual.message, vector.version)));
}

function hasIntegerKey(json: unknown): boolean {
  if (Array.isArray(json)) return json.some(hasIntegerKey);
  return isJsonObject(json) && Object.entries(json).some(([key, value]) => /^\d+$/.test(key) || hasIntegerKey(value));
}

function answerText(answer: CodecAnswer): string {
  if (answer.kind === "error") return `the error ${jsonText(answer.text)}`;
  return answer.kind === "hex" ? `the frame ${shortened(answer.hex)}` : jsonText(answer.message);
}

function unlessRefused<Result>(run: () => Result): Result | undefined {
  try {
    return run();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

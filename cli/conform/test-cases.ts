import { isDeepStrictEqual } from "node:util";
import { type GoldenVector, goldenVectors } from "../../codegen/emit/vectors/golden-vectors.ts";
import { type RefusedVector, refusedVectors } from "../../codegen/emit/vectors/refused-vectors.ts";
import { hexOf } from "../../codegen/interpret/value.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { type FamilyCodec, type FamilyCodecs, typeOf } from "../frames/family-codecs.ts";
import type { Answer } from "./answers.ts";
import { frameDifferences, isJsonObject, jsonDifferences, jsonText, shortened } from "./differences.ts";

/** One request to an adapter. */
export interface TestCase {
  /** `v1/decode/client.Query.payload/empty` */
  readonly id: string;
  readonly note: string;
  /** The frame or the message that the request carries. */
  readonly input: string;
  readonly request: string;
  /** Describes what is wrong with an answer. The test passes if the result is empty. */
  differences(answer: CodecAnswer): readonly string[];
}

type CodecAnswer = Exclude<Answer, { kind: "skip" }>;

/** The tests for all vectors of a schema. Each direction has its own test, so that two bugs cannot cancel out. */
export function testCases(codecs: FamilyCodecs, exactErrors: boolean): readonly TestCase[] {
  const { model, functions } = codecs;
  return model.versions.flatMap((version) => [
    ...goldenVectors(model, version, functions).flatMap((vector) => {
      const codec = codecs.named(vector.family);
      const { message } = codec.decode(Buffer.from(vector.hex, "hex"));
      const decode = decodeTest(vector, codec, message);
      return vector.decodeOnly ? [decode] : [decode, encodeTest(vector, codec, message)];
    }),
    ...refusedVectors(model, version, functions).map((vector) => refuseTest(vector, exactErrors)),
  ]);
}

function decodeTest(vector: GoldenVector, codec: FamilyCodec, message: unknown): TestCase {
  return testCase("decode", vector, vector.hex, (answer) => {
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
  });
}

function encodeTest(vector: GoldenVector, codec: FamilyCodec, message: unknown): TestCase {
  return testCase("encode", vector, codec.writeJson(message, vector.version), (answer) => {
    if (answer.kind !== "hex") return [`expected a frame, got ${answerText(answer)}`];
    if (answer.hex === vector.hex || differsOnlyInMapOrder(answer.hex, vector, codec)) return [];
    return frameDifferences(answer.hex, vector.hex);
  });
}

function refuseTest(vector: RefusedVector, exactErrors: boolean): TestCase {
  const { code, path, offset } = vector;
  return testCase("refuse", vector, vector.hex, (answer) => {
    if (answer.kind !== "error") return [`expected an error at ${path}, got ${answerText(answer)}`];
    return exactErrors ? jsonDifferences(answer.details, { code, path, offset }, "error") : [];
  });
}

function testCase(
  kind: "decode" | "encode" | "refuse",
  vector: GoldenVector | RefusedVector,
  input: string,
  differences: TestCase["differences"],
): TestCase {
  const { family, version, note } = vector;
  const id = `v${version}/${kind}/${vector.id}`;
  // The message stays a text, because JSON.stringify would lose the sign of -0.
  const task = kind === "encode" ? `"action":"encode","message":${input}` : `"action":"decode","hex":"${input}"`;
  const request = `{"id":${JSON.stringify(id)},"family":"${family}","version":${version},${task}}`;
  return { id, note, input, request: asAscii(request), differences };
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

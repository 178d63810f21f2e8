import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Project } from "ts-morph";
import { describe, expect, test } from "vitest";
import { withDefaults } from "../../codegen/drivers/with-defaults.ts";
import { loadFunctions } from "../../codegen/interpret/load-functions.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import type { ValueRecord } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { tries } from "../support/effort.ts";
import { RandomMessages } from "../support/random-message.ts";
import { anySeed } from "../support/seed.ts";
import { seededRandom } from "../support/seeded-random.ts";

/** Small schemas which together have everything that other protocols need. */
const schemas = join(import.meta.dirname, "emit/steps");
const names = [
  "checksums",
  "choices",
  "composed",
  "ends",
  "headers",
  "numbers",
  "open",
  "scales",
  "shared-bytes",
  "signals",
  "strict",
] as const;
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

const seed = anySeed();

function documentOf(name: string) {
  const loaded = loadSchema(readFileSync(join(schemas, `${name}.yaml`), "utf8"), join(schemas, `${name}.yaml`));
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return loaded.document;
}

async function codecOf(name: (typeof names)[number], family: string): Promise<BuiltCodec> {
  const codec = (await buildCodec(documentOf(name), folder, schemas)).get(family);
  if (codec === undefined) throw new Error(`${name} has no family ${family}`);
  return codec;
}

/** What a function returns, or the error that it throws. */
function outcome(call: () => unknown): unknown {
  try {
    return call();
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const { code, path, offset, message } = error;
    return { code, path, offset, message };
  }
}

test("a number of whole bytes that begins within a byte follows the order of the bits", async () => {
  const codec = await codecOf("shared-bytes", "any");
  const message = { type: "Mixed", low: 5, level: 0xab, high: 9, first: 3, wide: 0x1234, last: 12, whole: 0x1234 };
  // 5 | 0xab << 3 | 9 << 11, and 3 | 0x1234 << 4 | 12 << 20.
  const frame = Buffer.from("015d4d4323c11234", "hex");
  expect(Buffer.from(codec.encode(message, 1)).toString("hex")).toBe(frame.toString("hex"));
  const [version] = lowerSchema(documentOf("shared-bytes")).versions;
  expect(Buffer.from(writeFrame(version!, "any", message).bytes).toString("hex")).toBe(frame.toString("hex"));
  const { value, parts } = readFrame(frame, lowerSchema(documentOf("shared-bytes")), "any");
  expect(value).toEqual(message);
  expect(parts.map(({ isLowFirst = false }) => isLowFirst)).toEqual([false, true, true, true, true, true, true, false]);
});

test.each(names)(`%s: the codec does what the interpreter does (HAWSER_SEED=${seed})`, async (name) => {
  const document = documentOf(name);
  const model = lowerSchema(document);
  const [version] = model.versions;
  if (version === undefined) throw new Error(`${name} has no version`);
  const file = join(schemas, `${name}.yaml`);
  const functions = document.functions === undefined ? {} : await loadFunctions(file, document.functions);
  const random = seededRandom(seed);
  const messages = new RandomMessages(random, version);
  for (const [family, codec] of await buildCodec(document, folder, schemas)) {
    for (let count = 0; count < tries(100); count++) {
      const message = messages.message(family);
      const frame = outcome(() => codec.encode(message, 1));
      // Random sizes can be greater than their numbers say.
      if (!(frame instanceof Uint8Array)) continue;
      const { bytes } = writeFrame(version, family, message as ValueRecord, functions);
      expect(Buffer.from(frame).toString("hex")).toBe(Buffer.from(bytes).toString("hex"));
      expect(codec.decode(frame)).toEqual(message);
      if (codec.frameLength !== undefined) expect(codec.frameLength(Buffer.concat([frame, frame]))).toBe(frame.length);
      const damaged = damage(frame, random);
      const { value, problem, version: found } = readFrame(damaged, model, family, functions);
      const { code, path, offset, message: text } = problem ?? {};
      const expected =
        problem === undefined ? withDefaults(model, found!, family, value!) : { code, path, offset, message: text };
      const subject = Buffer.from(damaged).toString("hex");
      expect({ subject, found: outcome(() => codec.decode(damaged)) }).toEqual({ subject, found: expected });
    }
  }
});

test("a value behind a single bit begins in the byte of that bit", async () => {
  const file = "../../../../verify/conformance/schemas/bits";
  const codec = (await buildCodec(documentOf(file), folder, schemas)).get("both");
  const message = { type: "Perhaps", before: 7, another: true };
  // The magic, the version, the tag and `before` take seven bytes.
  for (const refused of [{ small: 256 }, { text: "x".repeat(65_536) }])
    expect(outcome(() => codec?.encode({ ...message, ...refused }, 1))).toMatchObject({ offset: 7 });
});

/** Cuts a frame off, or changes a byte. */
function damage(frame: Uint8Array, random: () => number): Uint8Array {
  const at = Math.floor(random() * frame.length);
  if (random() < 0.4) return frame.slice(0, at);
  return frame.with(at, random() < 0.3 ? 0 : Math.floor(random() * 256));
}

test("what is generated compiles under this project's own rules", async () => {
  for (const name of names) await buildCodec(documentOf(name), folder, schemas);
  const tsConfigFilePath = join(import.meta.dirname, "../../tsconfig.json");
  const project = new Project({ tsConfigFilePath, skipAddingFilesFromTsConfig: true });
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  const problems = files.flatMap((file) => project.addSourceFileAtPath(join(folder, file)).getPreEmitDiagnostics());
  expect(project.formatDiagnosticsWithColorAndContext(problems)).toBe("");
  expect(files.length).toBeGreaterThanOrEqual(names.length * 2);
});

const head = { urgent: true, level: "High" };
const bits = { type: "Bits", ...head, a: 5, b: -1, c: 0xabc, d: true, long: 2 ** 35 + 1, longer: 1n, colour: "Red" };
const spread = { type: "Spread", ...head, a: 1, b: 1n, c: 1, d: 1n, e: 1, text: "", words: [], scores: {} };
const options = { type: "Options", options: Uint8Array.of(1, 2, 3, 4), items: [{ type: "Age", age: 40 }] };
const stops = { type: "Stops", name: "a", names: ["b"], raw: Uint8Array.of(1), rest: Uint8Array.of(9) };
const sized = { type: "Sized", note: { text: "hi" }, pair: { names: ["a"], ages: [1] }, points: [], x: 1, y: 2 };
const ask = {
  ...{ type: "Ask", id: 1, kind: 2, state: "Bad", hasName: true, mode: 0 },
  ...{ first: "a", last: "b", reason: "c", value: "d" },
};

describe("bytes", () => {
  test.each([
    // 0000 1 111, then a length of 0.
    ["numbers", "client", { type: "Empty", ...head }, "0f00"],
    ["numbers", "client", bits, "3f12bfabcb800000001000000000000001ff0000"],
    // The sum, five words for four bytes, and a case with its size.
    ["ends", "client", options, "01ff000210004f", "01020304" + "0200" + "04" + "28" + "7e"],
    ["choices", "question", ask, "0001" + "02" + "01" + "89" + "0161" + "0162" + "0163" + "0164"],
    ["choices", "answer", { type: "Answer", id: 0x0102, words: ["ab"] }, "0102" + "01" + "026261" + "6261"],
  ] as const)("%s, %s", async (name, family, message, start, end = "") => {
    const frame = Buffer.from((await codecOf(name, family)).encode(message, 1)).toString("hex");
    expect([frame.slice(0, start.length), frame.slice(frame.length - end.length)]).toEqual([start, end]);
  });
});

describe("values that are refused", () => {
  const cases = {
    numbers: [
      [{ ...bits, a: 8 }, "OUT_OF_RANGE", 2, "Bits.a is 8, the largest is 7"],
      [{ ...bits, b: 16 }, "OUT_OF_RANGE", 2, "Bits.b is 16, the largest is 15"],
      [{ ...bits, c: 0 }, "OUT_OF_RANGE", 3, "Bits.c is 0, the smallest is 1"],
      [{ ...bits, d: 1 }, "INVALID_VALUE", 4, "Bits.d is 1, expected true or false"],
      [{ ...bits, long: 2 ** 36 }, "OUT_OF_RANGE", 5, "Bits.long is 68719476736, the largest is 68719476735"],
      [{ ...bits, longer: 1 }, "INVALID_VALUE", 9, "Bits.longer is 1, expected a bigint"],
      [{ ...bits, colour: "Green" }, "INVALID_VALUE", 17, 'Bits.colour is "Green", expected a value of Colour'],
      [{ ...spread, e: 2 ** 32 }, "OUT_OF_RANGE", 6, "Spread.e is 4294967296, the largest is 4294967295"],
    ],
    ends: [
      [
        { ...options, options: Uint8Array.of(1) },
        "OUT_OF_RANGE",
        11,
        "Options.options has a length of 1 bytes, which is no multiple of 4 less 4",
      ],
      [
        { ...options, options: new Uint8Array(1020) },
        "TOO_LARGE",
        11,
        "Options.options has 1020 bytes, its prefix can say at most 1016",
      ],
      [
        { ...stops, name: "a\0b" },
        "INVALID_VALUE",
        11,
        'Stops.name is "a\\u0000b", expected a value without the byte 0, which ends it',
      ],
      [
        { ...stops, raw: Uint8Array.of(0) },
        "INVALID_VALUE",
        16,
        "Stops.raw is bytes (1), expected a value without the byte 0, which ends it",
      ],
      [
        { ...sized, pair: { names: ["a"], ages: [1, 2] } },
        "INVALID_VALUE",
        23,
        "Sized.pair.ages needs 2 as count, others need 1",
      ],
    ],
    choices: [
      [{ ...ask, kind: 3 }, "INVALID_VALUE", 2, "frame.kind is 3, expected a tag of Ask"],
      [{ ...ask, last: undefined }, "INVALID_VALUE", 7, "Ask.last is missing, expected a value, as hasName says"],
      [{ ...ask, limit: 5 }, "INVALID_VALUE", 9, "Ask.limit is 5, expected no value, as mode says"],
      [{ ...ask, mode: 1 }, "INVALID_VALUE", 9, "Ask.limit is missing, expected a value, as mode says"],
      [{ ...ask, fine: 1 }, "INVALID_VALUE", 11, "Ask.fine is 1, expected no value, as state says"],
      [{ ...ask, value: 1 }, "INVALID_VALUE", 11, "Ask.value is 1, expected a string"],
      [
        { type: "Stop", id: 1, state: "Good", hasName: false, mode: 0, word: "x".repeat(256) },
        "INVALID_VALUE",
        5,
        "Stop.word has more than 255 characters",
      ],
    ],
  } as const;

  test.each(Object.keys(cases) as (keyof typeof cases)[])("%s", async (name) => {
    const codec = await codecOf(name, name === "choices" ? "question" : "client");
    for (const [message, code, offset, text] of cases[name]) {
      expect(outcome(() => codec.encode(message, 1))).toMatchObject({
        code: `ERR_WIRE_${code}`,
        offset,
        message: text,
      });
    }
  });
});

test("frameLength waits for the length, and refuses an impossible one", async () => {
  const numbers = await codecOf("numbers", "client");
  expect(numbers.frameLength?.(Uint8Array.of(0x0f))).toBeUndefined();
  expect(numbers.frameLength?.(Uint8Array.of(0x0f, 0x80))).toBeUndefined();
  expect(numbers.frameLength?.(Uint8Array.of(0x0f, 0x80, 0x01))).toBe(3 + 128);
  const tooLong = Uint8Array.of(0x0f, 0xff, 0xff, 0xff, 0xff, 0xff);
  expect(outcome(() => numbers.frameLength?.(tooLong))).toMatchObject({ code: "ERR_WIRE_OUT_OF_RANGE" });
  const ends = await codecOf("ends", "client");
  expect(outcome(() => ends.frameLength?.(Uint8Array.of(1, 0xff, 0, 0, 1, 0)))).toMatchObject({
    message: "frame.size has a length of -1 bytes, the smallest is 0",
    offset: 4,
  });
});

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { planDecoder } from "../../codegen/plan/plan-decoder.ts";
import { planEncoderProgram } from "../../codegen/plan/plan-encoder-program.ts";
import { planSizes } from "../../codegen/plan/plan-sizes.ts";
import { shapesOf } from "../../codegen/plan/shapes.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { documentOf } from "../support/document-of.ts";

/** What the plan decides, as the TypeScript codec prints it. The interpreter must read each frame alike. */
const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

/** The codec of the family `any`. Its functions return the text of an error. */
async function codecOf(text: string, functions: OwnFunctions = {}) {
  const document = documentOf(text);
  const model = lowerSchema(document);
  const codec = (await buildCodec(document, folder)).get("any")!;
  const outcome = (call: () => unknown) => {
    try {
      return call();
    } catch (error) {
      if (error instanceof WireError)
        return `${error.code.slice("ERR_WIRE_".length)} ${error.offset}: ${error.message}`;
      throw error;
    }
  };
  const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(" ", ""), "hex"));
  return {
    encode: (message: object) => outcome(() => Buffer.from(codec.encode(message, 1)).toString("hex")),
    frameLength: (hex: string) => outcome(() => codec.frameLength?.(bytesOf(hex))),
    decode: (hex: string) => {
      const found = outcome(() => codec.decode(bytesOf(hex)));
      const { value, problem } = readFrame(bytesOf(hex), model, "any", functions);
      expect(
        problem ? `${problem.code.slice("ERR_WIRE_".length)} ${problem.offset}: ${problem.message}` : value,
      ).toEqual(found);
      return found;
    },
  };
}

const strictText = readFileSync(join(import.meta.dirname, "emit/steps/strict.yaml"), "utf8");
const strict = await codecOf(strictText);

test("a plan is plain data", () => {
  const model = lowerSchema(documentOf(strictText));
  for (const plan of [planDecoder(model), planEncoderProgram(model, shapesOf(model.all)), planSizes(model)])
    expect(structuredClone(plan)).toStrictEqual(plan);
});

describe("a decoder checks all that it reads", () => {
  test.each([
    ["00 03 01 02 6869 78", "INVALID_VALUE 3: Reading.unitLength is 2, expected 0, because it counts nothing"],
    ["02 02 6869", "INVALID_VALUE 0: frame.keyLength is 2, expected 0, because it counts nothing"],
    ["00 82 6869", "INVALID_VALUE 1: frame.hasNote is true, expected false, because it announces nothing"],
    ["00 05 07 00", "INVALID_VALUE 2: Rows.width is 7, expected 2, because it counts nothing"],
    ["00 06 01 01 03 0007", "INVALID_VALUE 4: Cells.cells[0].size is 3, expected 0, because it counts nothing"],
    ["00 06 01 09 00 0102", "UNKNOWN_DISCRIMINATOR 5: Cells.cells[0].value has no type if form is 9"],
    ["00 08 818000 01 01 00", "OUT_OF_RANGE 2: Varints.brief is 1, which takes more than 2 bytes"],
    ["00 08 01 ff00 01 00", "OUT_OF_RANGE 3: Varints.least is -64, which is not in its shortest form"],
    ["00 08 01 8100 01 00", "OUT_OF_RANGE 3: Varints.least is -1, which is not in its shortest form"],
    ["00 08 01 01 fe00fd 00", "OUT_OF_RANGE 4: Varints.compact is 253, which is not in its shortest form"],
    ["00 08 01 01 ff0000ffff 00", "OUT_OF_RANGE 4: Varints.compact is 65535, which is not in its shortest form"],
    ["00 08 01 01 01 808000", "OUT_OF_RANGE 5: Varints.text is 0, which takes more than 2 bytes"],
  ])("%s is refused", (hex, error) => {
    expect(strict.decode(hex)).toBe(error);
  });

  test.each([
    ["00 03 01 00 78", { type: "Reading", status: 1, data: Uint8Array.of(0x78) }],
    ["00 03 00 02 6869", { type: "Reading", status: 0, unit: "hi", data: new Uint8Array() }],
    ["00 05 02 00", { type: "Rows", rows: [] }],
    ["00 04 03 00 010203", { type: "Table", rows: [], footer: Uint8Array.of(1, 2, 3) }],
    ["00 06 01 02 01 61", { type: "Cells", cells: [{ form: 2, value: "a" }] }],
    ["00 07 6100ffcc 61006200", { type: "Names", name: "a", parts: "a\0b" }],
    ["00 07 61626364 00000000", { type: "Names", name: "abcd", parts: "" }],
    ["00 08 01 808001 01 00", { type: "Varints", brief: 1, least: 8192n, compact: 1, text: "" }],
    ["00 08 8100 00 fe00fe 00", { type: "Varints", brief: 1, least: 0n, compact: 254, text: "" }],
  ])("%s is read", (hex, message) => {
    expect(strict.decode(hex)).toEqual(message);
  });

  test("an unused length can say that it counts no bytes", async () => {
    const options = 'options: { type: "bytes<words*4+20>", example: abcd, doc: Options. }';
    const messages = [`With: { tag: 1, doc: One., fields: { ${options} } }`, "Without: { tag: 2, doc: Two. }"];
    const head = "head: { words: { type: u8, doc: The size. }, kind: { type: tag<u8>, doc: The tag. } }";
    const { decode } = await codecOf(schema("", head, messages));
    expect([decode("0002"), decode("0502")]).toEqual([{ type: "Without" }, { type: "Without" }]);
    expect(decode("0602")).toBe("INVALID_VALUE 0: frame.words is 6, expected 0, because it counts nothing");
  });

  test("frameLength refuses a varint that a decoder refuses", async () => {
    const { frameLength } = await codecOf(
      schema("", "head: { size: { type: length<v32>, bytesMax: 2, overlong: reject, doc: Size. } }", [
        "Only: { doc: One. }",
      ]),
    );
    expect(frameLength("8001")).toBe(130);
    expect(frameLength("808001")).toBe("OUT_OF_RANGE 0: frame.size is 16384, which takes more than 2 bytes");
    expect(frameLength("8100")).toBe("OUT_OF_RANGE 0: frame.size is 1, which is not in its shortest form");
  });

  test("no list loops on elements without bytes", async () => {
    const file = join(folder, "nothing.js");
    const nothing =
      "{ read: (_, start) => ({ value: 0, end: start }), sizeMax: () => 0, write: (_, __, start) => start }";
    writeFileSync(file, `export const nothing = ${nothing};`);
    const list = (name: string, tag: number, length: string) =>
      `${name}: { tag: ${tag}, doc: A list., fields: { items: { type: "list<${length}, function<nothing>>", example: [], doc: All. } } }`;
    const messages = [list("Rest", 1, "rest"), list("Counted", 2, "u32"), list("Ended", 3, "zero")];
    writeFileSync(join(folder, "nothing.ts"), 'export * from "./nothing.js";');
    const codec = await codecOf(schema("functions: ./nothing.ts", "tag: u8", messages), await import(file));
    const error = (at: number, name: string) =>
      `OUT_OF_RANGE ${at}: ${name}.items[0] has a length of 0 bytes, the smallest is 1`;
    expect(codec.decode("01 ff")).toBe(error(1, "Rest"));
    expect(codec.decode("02 ffffffff")).toBe(error(5, "Counted"));
    expect(codec.decode("03 ff")).toBe(error(1, "Ended"));
    expect(codec.encode({ type: "Rest", items: [0] })).toBe(error(1, "Rest"));
  });
});

describe("an encoder refuses what its decoder would not read back", () => {
  const ending = { type: "Ending", data: new Uint8Array() };
  const varints = { type: "Varints", brief: 1, least: 1n, compact: 1, text: "" };
  test.each([
    [{ type: "Table", rows: [7], footer: Uint8Array.of(1, 2, 3) }, "Table.footer needs 3 as width, others need 2"],
    [{ type: "Cells", cells: [{ form: 9, value: 1 }] }, "Cells.cells[0].value is 1, expected no value, as form says"],
    [{ type: "Names", name: "a\0b", parts: "" }, "expected a value without the byte 0, which ends it"],
    [{ ...varints, brief: 16_384 }, "Varints.brief is 16384, the largest is 16383"],
    [{ ...varints, text: "x".repeat(16_384) }, "Varints.text has 16384 bytes, its prefix can say at most 16383"],
    [{ ...ending, text: "" }, 'Ending.text is "", expected no value, as size says'],
    [{ ...ending, one: 1, data: Uint8Array.of(2) }, "expected an empty value, because other is absent"],
    [{ ...ending, other: 2 }, "Ending.other is 2, expected no value, as one says"],
  ])("%#", (message, error) => {
    expect(strict.encode(message)).toContain(error);
  });

  test("a case as an unknown one, while an enum takes the number of a name", async () => {
    const types = `types:
  Colour: { enum: u8, unknown: keep, doc: A colour., values: { Red: { tag: 1, doc: Red. } } }
  Option: { union: u8, size: u8, unknown: keep, doc: An option., cases: { None: { tag: 1, doc: None. } } }`;
    const { encode } = await codecOf(
      schema(types, "", ["Only: { doc: One., fields: { colour: Colour, option: Option } }"]),
    );
    const unknown = (tag: number) => ({ unknown: tag, bytes: Uint8Array.of(7) });
    expect(encode({ type: "Only", colour: unknown(2), option: unknown(2) })).toBe("02020107");
    expect(encode({ type: "Only", colour: unknown(1), option: unknown(2) })).toBe("01020107");
    expect(encode({ type: "Only", colour: "Red", option: unknown(1) })).toContain("is 1, which has a name");
  });
});

describe("constructs that meet", () => {
  test("an enum decides on a type before a trailer", async () => {
    const types =
      "types: { Kind: { enum: u8, doc: A size., values: { Short: { tag: 1, doc: One. }, Long: { tag: 2, doc: Two. } } } }";
    const fields = "kind: Kind, n: { type: u8, by: kind, cases: { Long: u16 }, example: 7, doc: A number. }";
    const frame = "tag: u8, trailer: { end: { type: u8, value: 255, doc: The end. } }";
    const codec = await codecOf(schema(types, frame, [`Only: { tag: 1, doc: One., fields: { ${fields} } }`]));
    const message = { type: "Only", kind: "Long", n: 7 };
    expect(codec.encode(message)).toBe("01020007ff");
    expect(codec.decode("01020007ff")).toEqual(message);
  });

  test("a message with several tags of one character has the character", async () => {
    const frame = 'head: { kind: { type: "tag<string[1]>", doc: The tag. } }';
    const codec = await codecOf(schema("", frame, ["Only: { tag: [A, B], doc: One. }"]));
    expect(codec.decode("41")).toEqual({ type: "Only", kind: "A" });
  });

  test("types can have the names of the codec's own functions", async () => {
    const struct = (name: string) =>
      `${name}: { doc: A struct., struct: { n: { type: u8, example: 1, doc: A number. } } }`;
    const types = `types: { ${struct("Version")}, ${struct("AnyFrame")} }`;
    const only = "Only: { tag: 1, doc: One., fields: { a: Version, b: AnyFrame } }";
    const codec = await codecOf(schema(types, "version: u8, tag: u8", [only]));
    const message = { type: "Only", a: { n: 7 }, b: { n: 8 } };
    expect(codec.encode(message)).toBe("01010708");
    expect(codec.decode("01010708")).toEqual(message);
  });

  test("a varint is checked before the bytes after it", async () => {
    const fields = "n: { type: v32, range: ..9, example: 1, doc: One. }, last: { type: u16, example: 1, doc: Two. }";
    const { decode } = await codecOf(schema("", "", [`Only: { doc: One., fields: { ${fields} } }`]));
    expect(decode("0c00")).toBe("OUT_OF_RANGE 0: Only.n is 12, the largest is 9");
  });

  test("the interpreter writes null within a length and in a map", () => {
    const fields = `one: { type: "sized<u8, null<-1, i8>>", example: 1, doc: One. },
      all: { type: "map<u8, string<u8>, null<-1, string<i8>>>", example: { a: b }, doc: All. }`;
    const [version] = lowerSchema(documentOf(schema("", "", [`Only: { doc: One., fields: { ${fields} } }`]))).versions;
    const { bytes } = writeFrame(version!, "any", { type: "Only", one: null, all: { a: null } });
    expect(Buffer.from(bytes).toString("hex")).toBe("01ff010161ff");
  });

  test("a nested message can be null", async () => {
    const outer = 'Outer: { tag: 1, doc: One., fields: { t: { type: "null<0, message<u16>>", doc: A message. } } }';
    const codec = await codecOf(schema("", "tag: u8", [outer, "Ping: { tag: 2, doc: Nothing. }"]));
    for (const [t, hex] of [
      [null, "010000"],
      [{ type: "Ping" }, "01000102"],
    ] as const) {
      expect(codec.encode({ type: "Outer", t })).toBe(hex);
      expect(codec.decode(hex)).toEqual({ type: "Outer", t });
    }
  });
});

function schema(root: string, frame: string, messages: readonly string[]): string {
  const family = messages.map((message) => `    ${message}`).join("\n");
  return `protocol: plan\ndoc: For a test.\n${root}\nframe: { ${frame} }\nmessages:\n  any:\n${family}\n`;
}

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { decodeText, encodeText } from "../../codegen/model/encodings.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { type BuiltCodec, buildCodec } from "../support/build-codec.ts";
import { sharedDirectory } from "../support/directories.ts";
import { awkwardBytes, awkwardTexts, encodingNames, encodingsSchema } from "../support/encoded-texts.ts";

const folder = sharedDirectory(join(import.meta.dirname, "emit/tmp-"));

async function codecOf(path: string, family: string): Promise<BuiltCodec> {
  const file = join(import.meta.dirname, path);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return (await buildCodec(loaded.document, folder)).get(family) as BuiltCodec;
}

const open = await codecOf("emit/steps/open.yaml", "client");
const composed = await codecOf("emit/steps/composed.yaml", "client");
const growing = await codecOf("../../verify/conformance/schemas/growing.yaml", "any");

const hexOf = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(" ", ""), "hex"));

/** What a function returns, or the code, offset and text of its WireError. */
function outcome<Result>(call: () => Result): Result | string {
  try {
    return call();
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return `${error.code} ${error.offset} ${error.message}`;
  }
}

describe("a message that the family does not list", () => {
  test("keeps its header and comes back as the same bytes", () => {
    const frame = "07 fd 09 0003 1234 7e";
    const message = { type: "Unlisted", id: 7, kind: -3, keyLength: 9, bytes: bytesOf("1234") };
    expect(open.decode(bytesOf(frame))).toEqual(message);
    expect(open.encode(message, 1)).toEqual(bytesOf(frame));
  });

  test("inside another message cannot have the tag of one that holds messages", () => {
    const items = [{ type: "Other", tag: 9, bytes: bytesOf("00") }];
    expect(growing.decode(bytesOf("0104 01 0002 09 00"))).toEqual({ type: "Batch", items });
    expect(outcome(() => growing.decode(bytesOf("0104 01 0002 04 00")))).toMatch(
      /^ERR_WIRE_UNKNOWN_DISCRIMINATOR 5 Batch.items\[0\].tag is 4/,
    );
  });

  test("cannot have a tag that its version lists", () => {
    const message = { type: "Other", tag: 3, bytes: bytesOf("") };
    expect(hexOf(growing.encode(message, 1))).toBe("0103");
    expect(outcome(() => growing.encode(message, 2))).toBe(
      "ERR_WIRE_INVALID_VALUE 1 frame.tag is 3, expected a tag that no other message has",
    );
  });
});

describe("a type that contains itself", () => {
  const leaf = { type: "Leaf" };
  const tree = (depth: number): object =>
    depth === 1 ? leaf : { type: "Branch", children: [tree(depth - 1)], spare: undefined };
  const path = `Tree.root${".children[0]".repeat(100)}`;

  test("is written and read up to its depth, and refused at the same byte on both sides", () => {
    const frame = bytesOf(`0102 ${"0101".repeat(99)} 00`);
    expect(growing.encode({ type: "Tree", root: tree(100) }, 1)).toEqual(frame);
    expect(growing.decode(frame)).toEqual({ type: "Tree", root: tree(100) });
    const refusal = `ERR_WIRE_TOO_DEEP 202 ${path} is nested more than 100 deep`;
    expect(outcome(() => growing.encode({ type: "Tree", root: tree(101) }, 1))).toBe(refusal);
    expect(outcome(() => growing.decode(bytesOf(`0102 ${"0101".repeat(100_000)} 00`)))).toBe(refusal);
  });

  test("siblings do not add up", () => {
    const message = { type: "Tree", root: { type: "Branch", children: Array(3).fill(tree(99)), spare: undefined } };
    expect(growing.decode(growing.encode(message, 1))).toEqual(message);
  });

  test("a cyclic value is refused without a look at all of its paths, and the next message is whole", () => {
    let visits = 0;
    const node = {
      type: "Branch",
      get children(): readonly object[] {
        if (++visits > 1_000) throw new Error("the encoder does not stop");
        return [node, node, node];
      },
    };
    expect(outcome(() => growing.encode({ type: "Tree", root: node }, 1))).toContain(`202 ${path} is nested`);
    // This one is larger than the memory that encoders keep ready, so it must be measured.
    const wide = { type: "Branch", children: Array(255).fill({ type: "Branch", children: Array(255).fill(tree(2)) }) };
    const frame = growing.encode({ type: "Tree", root: wide }, 1);
    expect(frame.length).toBe(4 + 255 * (2 + 255 * 3));
    expect(Buffer.compare(frame.subarray(-6), bytesOf("010100 010100"))).toBe(0);
  });
});

describe("outer fields", () => {
  const row = { id: 1, cells: [2, 3], quality: 4, scale: 5, own: 6 };
  const table = {
    type: "Table",
    revision: 2,
    columns: 2,
    hasLabels: false,
    unit: "Metres",
    widths: [8, 9],
    rows: [row],
  };

  test("decide on the fields of the structs in a list", () => {
    expect(hexOf(composed.encode(table, 1))).toBe("0201000c" + "020001" + "0809" + "01" + "010203040506");
  });

  test.each([
    [{ rows: [{ ...row, cells: [2] }] }, "11 Table.rows[0].cells has 1 entries, but columns says 2"],
    [{ widths: [] }, "7 Table.widths has 0 entries, but columns says 2"],
    [{ revision: 1 }, "13 Table.rows[0].quality is 4, expected no value, as revision says"],
  ])("refuse what contradicts them: %j", (change, text) => {
    expect(outcome(() => composed.encode({ ...table, ...change }, 1))).toBe(`ERR_WIRE_INVALID_VALUE ${text}`);
  });

  test("can have values that only a later version of their enum has", () => {
    const message = { type: "Cells", mode: "Long", cells: [{ number: 5, mark: 6 }] };
    expect(hexOf(growing.encode(message, 2))).toBe("020102010506");
  });
});

test("kept padding comes back, and cannot be longer than its room", () => {
  const frame = bytesOf("02 05 0005 0161 ff00 09");
  const message = { type: "Padded", revision: 2, name: "a", pad: bytesOf("ff"), after: 9 };
  expect(composed.decode(frame)).toEqual(message);
  expect(composed.encode(message, 1)).toEqual(frame);
  expect(outcome(() => composed.encode({ ...message, name: "abc" }, 1))).toBe(
    "ERR_WIRE_OUT_OF_RANGE 8 Padded.pad has a length of 1 bytes, the largest is 0",
  );
});

describe("a value without its trailing zeros", () => {
  const zeros = { roll: 0, pitch: 0, name: "" };
  const message = { type: "Trimmed", revision: 2, samples: [zeros, { ...zeros, pitch: 2 }], ...zeros, after: 0xff };

  test("is cut within a number, keeps bytesMin bytes, and takes nothing of what follows", () => {
    const frame = bytesOf("02 06 0009 02 00 03000002 01 00 ff");
    expect(composed.encode(message, 1)).toEqual(frame);
    expect(composed.decode(frame)).toEqual(message);
  });

  test("is also read with its zeros, but not with more", () => {
    const frame = (size: number) => Uint8Array.of(2, 6, 0, size + 3, 0, size, ...Array(size).fill(0), 0xff);
    expect(composed.decode(frame(10))).toEqual({ ...message, samples: [] });
    expect(outcome(() => composed.decode(frame(11)))).toMatch(/^ERR_WIRE_TRAILING_BYTES 16 /);
  });

  test("names the byte of the frame in its errors", () => {
    expect(outcome(() => composed.decode(bytesOf("02 06 0008 00 05 0000ffffff ff")))).toBe(
      "ERR_WIRE_OUT_OF_RANGE 8 Trimmed.pitch is 16777215, the largest is 100000",
    );
  });
});

const texts = (await buildCodec(encodingsSchema(), folder)).get("any") as BuiltCodec;

test.each(encodingNames.map((name, tag) => [name, tag] as const))("%s is what the model says", (encoding, tag) => {
  const type = `Text${tag}`;
  for (const bytes of awkwardBytes) {
    const [frame, text] = [Uint8Array.of(tag, ...bytes), decodeText(bytes, encoding)];
    const refusal = `ERR_WIRE_INVALID_TEXT 1 ${type}.text is not valid ${encoding}`;
    expect(outcome(() => texts.decode(frame))).toEqual(text === undefined ? refusal : { type, text });
    if (text !== undefined) expect(hexOf(texts.encode({ type, text }, 1))).toBe(hexOf(frame));
  }
  for (const text of [...awkwardTexts, "\ud83d", "a\ude00"]) {
    const bytes = encodeText(text, encoding);
    const expected = bytes === undefined ? /^ERR_WIRE_INVALID_VALUE 1 / : new RegExp(`^${hexOf(bytes)}$`);
    expect(outcome(() => hexOf(texts.encode({ type, text }, 1).subarray(1)))).toMatch(expected);
  }
});

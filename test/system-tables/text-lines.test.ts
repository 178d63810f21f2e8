import * as fc from "fast-check";
import { expect, test } from "vitest";
import { LineSplitter, type TextLine } from "../../cli/state/text-lines.ts";

// Tests how an import reads its file.

function split(bytes: Uint8Array, chunkBytes: number, lengthMax = 1_000): readonly TextLine[] {
  const splitter = new LineSplitter(lengthMax);
  const lines: TextLine[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    lines.push(...splitter.push(bytes.subarray(at, at + chunkBytes)));
  return [...lines, ...splitter.end()];
}

test("each encoding, end of line and size of chunks gives the same lines with the same numbers", async () => {
  const line = fc.oneof(
    fc.constant(""),
    fc.string({ unit: fc.constantFrom(..."a \n\0é\u0a0d\u2028\ufeff😀") }).map((a) => JSON.stringify({ a })),
  );
  const encoding = fc.constantFrom(
    (text: string) => Buffer.from(text),
    (text: string) => Buffer.from(text, "utf16le"),
    (text: string) => Buffer.from(text, "utf16le").swap16(),
  );
  const [mark, end] = [fc.constantFrom("", "\uFEFF"), fc.constantFrom("\n", "\r\n", "\r")];
  await fc.assert(
    fc.property(
      fc.array(line),
      encoding,
      mark,
      end,
      fc.integer({ min: 1, max: 40 }),
      (texts, encode, bom, eol, size) => {
        const expected = texts.map((text, at) => ({ number: at + 1, text })).filter(({ text }) => text !== "");
        expect(split(encode(bom + texts.join(eol)), size)).toEqual(expected);
      },
    ),
  );
});

test.each([
  [Buffer.from('{}\n{"a":"\xe9"}', "latin1"), "neither UTF-8 nor UTF-16"],
  [Buffer.from('{}\n"\ud800"', "utf16le"), "neither UTF-8 nor UTF-16"],
  [Buffer.from("{}\n{}", "utf16le").subarray(0, -1), "ends within a character"],
  [Buffer.from(`{}\n${"a".repeat(21)}`), "longer than 20"],
])("a bad line is refused with its number: %#", (bytes, problem) => {
  expect(() => split(bytes, 3, 20)).toThrow(
    expect.objectContaining({ number: 2, message: expect.stringContaining(problem) }),
  );
});

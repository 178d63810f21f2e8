import { Readable } from "node:stream";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decoded, type LineError, linesOf, type TextLine } from "../../cli/state/text-lines.ts";

// Tests how an import reads its file.

/** Throws the first problem. */
async function split(bytes: Uint8Array, chunkBytes: number, lengthMax = 1_000): Promise<readonly TextLine[]> {
  const chunks: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes));
  const report = (problem: LineError) => {
    throw problem;
  };
  const lines: TextLine[] = [];
  for await (const batch of linesOf(decoded(Readable.from(chunks), undefined, report), lengthMax)) lines.push(...batch);
  return lines.flatMap(({ number, text }) => (text.trim() === "" ? [] : { number, text: text.trim() }));
}

test("each encoding, end of line and size of chunks gives the same lines with the same numbers", async () => {
  const line = fc.oneof(
    fc.constant(""),
    fc.string({ unit: fc.constantFrom(..."a \n\0é\u0a0d\u2028\ufeff😀") }).map((a) => JSON.stringify({ a })),
  );
  const encoding = fc.constantFrom(
    (text: string) => Buffer.from(text),
    (text: string) => Buffer.from(`\ufeff${text}`),
    (text: string) => Buffer.from(`\ufeff${text}`, "utf16le"),
    (text: string) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  );
  const end = fc.constantFrom("\n", "\r\n", "\r");
  await fc.assert(
    fc.asyncProperty(
      fc.array(line),
      encoding,
      end,
      fc.integer({ min: 1, max: 40 }),
      async (texts, encode, eol, size) => {
        const expected = texts.map((text, at) => ({ number: at + 1, text })).filter(({ text }) => text !== "");
        expect(await split(encode(texts.join(eol)), size)).toEqual(expected);
      },
    ),
  );
});

test.each([
  [Buffer.from('{}\r\n{"a":"\xe9"}', "latin1"), "not utf-8"],
  [Buffer.from('\ufeff{}\n"\ud800"', "utf16le"), "not utf-16le"],
  [Buffer.from("\ufeff{}\n{}", "utf16le").subarray(0, -1), "not utf-16le"],
  [Buffer.from(`{}\n${"a".repeat(21)}`), "longer than 20"],
])("a bad line is refused with its number: %#", async (bytes, problem) => {
  for (const chunkBytes of [3, 100])
    await expect(split(bytes, chunkBytes, 20)).rejects.toMatchObject({
      number: 2,
      message: expect.stringContaining(problem),
    });
});

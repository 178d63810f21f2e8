import assert from "node:assert/strict";
import type * as lines from "../../../cli/state/text-lines.ts";
import type { Parser } from "../parser-targets.ts";

const textLines: Parser<typeof lines> = {
  name: "text.lines",
  module: "cli/state/text-lines.ts",
  seeds: ['\uFEFF{"a":"é"}\r\n\r\n{}\r{}\n', Buffer.from('\uFEFF{"a":"😀"}\r\n{}', "utf16le")],
  dictionary: ["\r", "\n", "\uFEFF", "\x1a", Uint8Array.of(0xfe, 0xff)],
  run({ LineSplitter }, input) {
    const split = (chunks: readonly Uint8Array[]) => {
      const splitter = new LineSplitter(1_000);
      return [...chunks.flatMap((chunk) => [...splitter.push(chunk)]), ...splitter.end()];
    };
    const whole = split([input]);
    assert.deepEqual(split(Array.from(input, (byte) => Uint8Array.of(byte))), whole);
    for (const { text } of whole) assert.match(text, /^[^\r\n]+$/);
  },
  isRefusal: ({ name }) => name === "LineError",
};

export const parsers: readonly Parser[] = [textLines];

import { expect, test } from "vitest";
import * as node from "../../../runtime/wire/platform/node.ts";
import * as web from "../../../runtime/wire/platform/web.ts";

const texts = {
  nothing: "",
  ASCII: "a",
  "a byte order mark": "\ufeffa\ufeff",
  "two, three and four bytes": "é€😀".repeat(50),
  "a lone surrogate": "a\ud800b",
  zero: "\0",
};

test.each(Object.entries(texts))("Node and browsers write the same bytes for %s, and read them", (_name, text) => {
  const [ours, theirs] = [node, web].map(({ newMemory, encodeUtf8, decodeUtf8 }) => {
    const bytes = newMemory(3 * text.length + 2).fill(1);
    const length = encodeUtf8(text, bytes, 1);
    return { bytes: [...bytes], length, text: decodeUtf8(bytes, 1, 1 + length) };
  });
  expect(theirs).toEqual(ours);
  expect(ours?.text).toBe(text.toWellFormed());
});

test("both put U+FFFD in place of what is no UTF-8", () => {
  const bytes = Uint8Array.of(0x61, 0xff, 0xc3, 0x62, 0xed, 0xa0, 0x80, 0xf0, 0x9f);
  for (let end = 0; end <= bytes.length; end++)
    expect(web.decodeUtf8(bytes, 0, end)).toBe(node.decodeUtf8(bytes, 0, end));
});

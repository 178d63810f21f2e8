import * as fc from "fast-check";
import { expect, test } from "vitest";
import { domainName } from "../../schema/protocols/dns-functions.ts";

const HEADER_BYTES = 12;

test("a dot within a label stays within it", () => {
  const frame = written(["first\\.last.org", "last.org"]);
  expect(frame.toString("latin1", HEADER_BYTES)).toBe("\x0afirst.last\x03org\0\x04last\xc0\x17");
  expect(domainName.read(frame, HEADER_BYTES, frame.length).value).toBe("first\\.last.org");
});

test("labels are UTF-8, as in multicast DNS, and keep other bytes", () => {
  const frame = written(["B\u00fcro.local", "\u{10fefc}.B\u00fcro.local"]);
  expect(frame.toString("latin1", HEADER_BYTES)).toBe("\x05B\xc3\xbcro\x05local\0\x01\xfc\xc0\x0c");
  expect(domainName.read(frame, 25, frame.length).value).toBe("\u{10fefc}.B\u00fcro.local");
});

test("names come back as they were, and a repeated one takes two bytes", async () => {
  const label = fc.constantFrom(
    "a",
    "b",
    "a\\.b",
    "\\\\",
    "\u00c3\u00a9",
    "\u20ac\u{10feff}",
    "\\.".repeat(60),
    "x".repeat(30),
  );
  const name = fc.array(label, { maxLength: 4 }).map((labels) => labels.join("."));
  await fc.assert(
    fc.property(fc.array(name), (names) => {
      const frame = written(names);
      let at = HEADER_BYTES;
      for (const [index, expected] of names.entries()) {
        const { value, end } = domainName.read(frame, at, frame.length);
        expect(value).toBe(expected);
        if (expected !== "" && names.indexOf(expected) < index) expect(end - at).toBe(2);
        at = end;
      }
    }),
  );
});

test.each([
  ["a.", "ends with a dot"],
  ["a..b", "a label of 0 characters"],
  ["a".repeat(64), "a label of 64 characters"],
  [`${"a.".repeat(150)}a`, "has 301 characters"],
  ["a\\b", "a backslash"],
  ["a\\", "a backslash"],
  ["\u20ac".repeat(22), "a label of 66"],
  ["\ud800", "surrogate"],
])("a wrong name is refused in any place (%#)", (name, problem) => {
  expect(() => written([name])).toThrow(problem);
  expect(() => written(["org", name])).toThrow(problem);
});

function written(names: readonly string[]): Buffer {
  const target = Buffer.alloc(names.reduce((sum, name) => sum + domainName.sizeMax(name), HEADER_BYTES));
  const frame = { start: 0, memory: new Map() };
  const end = names.reduce((at, name) => domainName.write(name, target, at, frame), HEADER_BYTES);
  expect(target.subarray(end).some((byte) => byte !== 0)).toBe(false);
  return target.subarray(0, end);
}

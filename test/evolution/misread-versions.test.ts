import { expect, test } from "vitest";
import { lockText, parseLock, withVersion } from "../../codegen/evolution/lock.ts";
import { load } from "../../verify/conformance/random-schemas/examined.ts";
import { rightBytes } from "../support/right-bytes.ts";
import { completed } from "../support/short-schema.ts";

/** A lock, and its text with another format and a digest that an earlier release may have computed. */
function lockOf(name: string) {
  const loaded = load(completed(rightBytes[name]!.schema));
  if (!loaded.ok) throw new Error(`${name} is no schema`);
  const lock = withVersion(undefined, loaded.document, 1, []);
  const other = { ...lock.versions["1"]!, wire: `sha256:${"0".repeat(64)}` };
  const read = (format: 1 | 2) =>
    parseLock(JSON.stringify({ ...lock, lock: format, versions: { 1: other } }), lock.protocol);
  return { lock, read };
}

test.each(["digits in a text decide", "commas and spaces in a text decide", "the trailer begins inside a byte"])(
  "a lock of an earlier release opens with corrected digests if %s",
  (name) => {
    const { lock, read } = lockOf(name);
    expect(parseLock(lockText(read(1)), lock.protocol)).toEqual(lock);
    expect(read(1).versions).toEqual(lock.versions);
    expect(() => read(2)).toThrow("it was edited");
  },
);

test("the digests of other locks in format 1 are verified", () => {
  const { read } = lockOf("four bits choose the other signals of a frame of CAN");
  expect(() => read(1)).toThrow("it was edited");
});

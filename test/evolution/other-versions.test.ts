import { expect, test } from "vitest";
import { compareSchemas } from "../../codegen/evolution/compare-schemas.ts";
import { type Lock, lockBaseline, lockText, parseLock, withVersion } from "../../codegen/evolution/lock.ts";
import { resolveProjection } from "../../codegen/evolution/projected-version.ts";
import { projectVersion } from "../../codegen/evolution/projection.ts";
import { digestsOf } from "../../codegen/evolution/views.ts";
import { load } from "../../verify/conformance/random-schemas/examined.ts";
import { completed } from "../support/short-schema.ts";

/** Version 2 is frozen, and lacks B and C. */
function schema(field: string, tag = 7, unknown = "keep") {
  const members = `A: { tag: 1 }, C: { tag: 9, since: 3 }, B: { tag: ${tag}, since: 3`;
  const written = completed(`{ frame: { version: u8, tag: u8 },
    types: { E: { enum: u8, unknown: ${unknown}, values: { ${members} } } }, Alias: { type: E }, S: { struct: { e: Alias } },
      U: { union: u8, size: u8, unknown: keep, cases: { ${members}, fields: { n: u8 } } } } },
    messages: { M: { tag: 1, fields: { e: E, s: S, u: U, x: { ${field} } } } } }`);
  const version = (status: string) => ({ status, packing: "byte", doc: "d" });
  const loaded = load({ ...written, versions: { 1: version("frozen"), 2: version("frozen"), 3: version("draft") } });
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  return loaded;
}

type Schema = ReturnType<typeof schema>;
const lockOf = ({ document }: Schema) => withVersion(undefined, document, 2, []);
const rules = (lock: Lock, now: Schema) =>
  compareSchemas(lockBaseline(parseLock(lockText(lock), "short")), now).map(({ rule }) => rule);

const uses = [
  ["type: u8, when: e=B", "C001"],
  ['type: u8, when: "s.e != A, B"', "C001"],
  ["type: u8, by: e, cases: { B: bool }", "C001"],
  ["type: E, since: 2, default: B", "C042"],
  ["type: E, removed: 2, default: B", "C042"],
  ['type: "list<u8, S>", since: 2, default: [{ e: B }]', "C042"],
  ["type: U, since: 2, default: { type: B, n: 1 }", "C042"],
] as const;

test.each(uses)("the lock has the tag of the later name in %s", (field, rule) => {
  const lock = lockOf(schema(field));
  expect(rules(lock, schema(field))).toEqual([]);
  expect(rules(lock, schema(field, 6))).toEqual([rule]);
});

test.each(uses)("a lock without that tag stays valid with %s", (field) => {
  const now = schema(field);
  const [lock, projection] = [lockOf(now), projectVersion(now.document, 2, { hasOtherTags: false })];
  const version = { ...lock.versions[2]!, ...digestsOf(resolveProjection(projection)), projection };
  const old: Lock = { ...lock, versions: { 2: version } };
  expect(rules(old, now)).toEqual([]);
  expect(rules(old, schema(field, 7, "reject"))).toContain("C002");
});

test.each([
  ["type: u8, when: e=7", "type: u8, when: e=B", []],
  ["type: u8, when: e=7", "type: u8, when: e=C", ["C001"]],
  ["type: E, since: 2, default: B", "type: E, since: 2, default: C", ["C042"]],
  ["type: U, since: 2, default: { type: B, n: 1 }", "type: U, since: 2, default: { type: B, n: 2 }", ["C042"]],
])("%s becomes %s", (before, after, expected) => {
  expect(rules(lockOf(schema(before)), schema(after))).toEqual(expected);
});

test.each([
  ["type: u8, when: e=A", "keep"],
  ["type: u8, when: e=B", "reject"],
])("a later tag may change with %s and unknown: %s", (field, unknown) => {
  const lock = lockOf(schema(field, 7, unknown));
  expect(rules(lock, schema(field, 6, unknown))).toEqual([]);
});

test("a constant needs a value that its versions have", () => {
  expect(() => schema("type: Alias, value: B")).toThrow('version 1 has the constant "x", but not the value E.B');
  expect(() => schema("type: Alias, value: B, since: 3")).not.toThrow();
});

test.each([
  ["little", "e: E", "e: U", true],
  ["little", "s: S", "n: u8", true],
  ["little", "e: U", "f: U", false],
  ["big", "e: E", "e: U", false],
])("with the byte order %s, changing %s to %s after a flag changes bytes: %s", (order, before, after, changesBytes) => {
  const packed = (field: string) => {
    const written = completed(`{ frame: { version: u8, tag: u8, byteOrder: ${order} },
      types: { E: { enum: u8, values: { A: { tag: 1 } } }, U: { union: u8, cases: { A: { tag: 1 } } }, S: { struct: { n: u8 } } },
      messages: { M: { tag: 1, fields: { a: bool, v: u16, b: u7, ${field} } }, N: { tag: 2, fields: { e: E, u: U, s: S } } } }`);
    const version = { status: "frozen", packing: "bit", doc: "d" };
    return load({ ...written, versions: { 1: version, 2: version } }) as Schema;
  };
  expect(rules(lockOf(packed(before)), packed(after)).includes("C001")).toBe(changesBytes);
});

import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { compareSchemas } from "../../codegen/evolution/compare-schemas.ts";
import { lockBaseline, lockText, parseLock, withVersion } from "../../codegen/evolution/lock.ts";
import { loadSchema } from "../../codegen/schema/load.ts";

const read = (name: string) => readFileSync(new URL(`old-lock/${name}`, import.meta.url), "utf8");
/** 0.5.0 has written the lock, in format 1. */
const [SCHEMA, LOCK] = [read("club.yaml"), read("club.lock.json")];
const WITHOUT_KEYS = SCHEMA.replace(/^(systemTables|strict|editions): .*\n/gm, "");

function load(text: string) {
  const loaded = loadSchema(text, "club.yaml");
  if (!loaded.ok) throw new Error(loaded.diagnostics[0]?.message);
  return loaded;
}

const rulesFor = (text: string) =>
  compareSchemas(lockBaseline(parseLock(LOCK, "club")), load(text)).map(({ rule }) => rule);

test("a lock that records editions accepts its schema, with and without their keys", () => {
  expect(LOCK).toContain('"edition": 2');
  expect([rulesFor(SCHEMA), rulesFor(WITHOUT_KEYS)]).toEqual([[], []]);
});

test("it still refuses a change of the bytes", () => {
  expect(rulesFor(WITHOUT_KEYS.replace("type: u8", "type: u16"))).toEqual(["C001"]);
});

test("it is written in format 4, like a new lock", () => {
  const text = lockText(parseLock(LOCK, "club"));
  expect(JSON.parse(text).lock).toBe(4);
  expect(text).toBe(lockText(withVersion(undefined, load(WITHOUT_KEYS).document, 1, [])));
});

test("its digests are verified before it is converted", () => {
  expect(() => parseLock(LOCK.replace('"strictSince": 1', '"strictSince": 2'), "club")).toThrow("it was edited");
});

test("the changes of format 3 become records", () => {
  const text = JSON.stringify({ ...JSON.parse(LOCK), lock: 3, changes: { 2: ["dropped field Join.age"] } });
  const { records } = parseLock(lockText(parseLock(text, "club")), "club");
  expect(records).toEqual({ 2: { changes: [{ kind: "dropped field", name: "Join.age" }] } });
});

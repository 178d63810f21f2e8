import { expect, test } from "vitest";
import { RecentMap } from "../../runtime/protocol/collections/recent-map.ts";

test("stays within its limit, and keeps a key that is in use", () => {
  const map = new RecentMap<string, number>(1_000, (key) => key.length);
  const keys = Array.from({ length: 1_000 }, (_, index) => String(index).padStart(10, "0"));
  map.set("in use", -1);
  for (const [index, key] of keys.entries()) {
    map.set(key, index);
    expect(map.get("in use")).toBe(-1);
  }
  expect(keys.slice(0, -100).filter((key) => map.get(key) !== undefined)).toEqual([]);
  expect(map.get("0000000999")).toBe(999);
});

test("keys that are set again or deleted push no other out", () => {
  const map = new RecentMap<string, number>(6);
  map.set("kept", 1);
  for (let count = 0; count < 100; count++) {
    map.set("again", count);
    map.set(`${count}`, count);
    map.delete(`${count}`);
  }
  expect(["kept", "again", "99"].map((key) => map.get(key))).toEqual([1, 99, undefined]);
});

test("a deleted key is gone from the older half too", () => {
  const map = new RecentMap<string, number>(2);
  map.set("a", 1);
  map.set("b", 2);
  map.delete("a");
  expect(map.get("a")).toBeUndefined();
});

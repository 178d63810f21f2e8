import { expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import { runWorld } from "./run-world.ts";

test("a few worlds keep every promise", async () => {
  for (let seed = 1; seed <= 40; seed++) expect((await runWorld(seed)).violation, `seed ${seed}`).toBeUndefined();
});

test("a seed gives one world, traced or not, whatever ran before it", async () => {
  const lines: string[] = [];
  const first = await runWorld(7, (line) => lines.push(line));
  await runWorld(8);
  const again: string[] = [];
  expect(await runWorld(7, (line) => again.push(line))).toEqual(first);
  expect(again).toEqual(lines);
  expect(await runWorld(7)).toEqual(first);
  expect(lines.some((line) => line.includes("SessionCreated"))).toBe(true);
});

test("the lower bounds of a world are gone after it", async () => {
  const before = { ...limits };
  for (let seed = 1; seed <= 5; seed++) await runWorld(seed);
  expect(limits).toEqual(before);
});

import { randomUUID } from "node:crypto";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { buildOnce } from "./build-once.ts";
import { Child } from "./child-process.ts";
import { root } from "./run-program.ts";

test("a process waits for the build of another, and later calls reuse it", async () => {
  const { key, build } = prepare();
  const child = await startBuilding(key);
  const waiting = buildOnce(key, build);
  child.process.stdin?.end();
  expect(readdirSync(await waiting)).toEqual(["by-child"]);
  expect(await buildOnce(key, build)).toBe(await waiting);
  expect(build).not.toHaveBeenCalled();
});

test("one of the waiters replaces a build that was killed", async () => {
  const { key, build } = prepare();
  const child = await startBuilding(key);
  const waiting = [buildOnce(key, build), buildOnce(key, build)];
  await child.kill();
  for (const folder of await Promise.all(waiting)) expect(readdirSync(folder)).toEqual(["by-test"]);
  expect(build).toHaveBeenCalledOnce();
});

test("a build that fails is not kept", async () => {
  const { key, build } = prepare();
  await expect(buildOnce(key, () => Promise.reject(new Error("no compiler")))).rejects.toThrow("no compiler");
  expect(readdirSync(await buildOnce(key, build))).toEqual(["by-test"]);
});

function prepare() {
  const key = `test-${randomUUID()}`;
  onTestFinished(() => rmSync(join(root, "node_modules/.cache/hawser", key), { recursive: true }));
  return { key, build: vi.fn((folder: string) => writeFileSync(join(folder, "by-test"), "")) };
}

async function startBuilding(key: string): Promise<Child> {
  const child = new Child("support/build-once.child.ts", [key]);
  onTestFinished(() => child.kill());
  await child.said("building");
  return child;
}

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { loaderFlags } from "../../support/node-flags.ts";
import { workloads } from "./workloads.ts";

const noneWrong = Object.fromEntries(Object.keys(workloads).map((name) => [name, 0]));

async function run(...args: string[]) {
  const env = { ...process.env, NODE_OPTIONS: "--max-old-space-size=1024" };
  const program = join(import.meta.dirname, "server.child.ts");
  return JSON.parse((await promisify(execFile)(process.execPath, [...loaderFlags, program, ...args], { env })).stdout);
}

test("a handler that is measured, named and warned of keeps its results, and the logger waits for its end", async () => {
  const { wrong, linesInHandlers, events } = await run();
  expect({ wrong, linesInHandlers }).toEqual({ wrong: noneWrong, linesInHandlers: 0 });
  expect(events).toEqual(expect.arrayContaining(["handlerStuck", "handlerLeftover"]));
});

test("thousands of interruptions change no result", async () => {
  const { wrong, interruptions } = await run("often");
  expect(wrong).toEqual(noneWrong);
  expect(interruptions).toBeGreaterThan(3_000);
});

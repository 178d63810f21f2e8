import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { inOrigin } from "../../runtime/shared/shell/origins.ts";
import { sourceFlags } from "../support/node-flags.ts";

const OWN = "the program's own";
const LEFT = ["immediate", "microtask", "promise", "secondPromise", "stream", "tick", "timer"];

test.each([
  ["throw", "nothing", "promise", 1, []],
  ["throw", "nothing", "timer", 1, []],
  ["strict", "nothing", "promise", 1, []],
  ["warn", "nothing", "promise", 0, []],
  ["throw", "replacedEmit", "microtask", 1, []],
  ["throw", "listeners", "promise", 0, ["unhandledRejection"]],
  ["throw", "listeners", "tick", 0, ["uncaughtExceptionMonitor", "uncaughtException"]],
])(
  "with --unhandled-rejections=%s and %s, an origin alone gets its errors, and the program's own %s fails as usual",
  (mode, setup, ownFailure, exitCode, events) => {
    const args = [`--unhandled-rejections=${mode}`, ...sourceFlags, join(import.meta.dirname, "origins.child.ts")];
    const { status, stdout, stderr } = spawnSync(process.execPath, [...args, setup, ownFailure], { encoding: "utf8" });
    const lines = stdout.trimEnd().split("\n");
    expect(lines.slice(0, LEFT.length).sort()).toEqual(LEFT.map((name) => `left: ${name}`));
    expect(lines.slice(LEFT.length)).toEqual(events.map((event) => `${event}: ${OWN}`));
    expect({ status, isPrinted: stderr.includes(OWN) }).toEqual({ status: exitCode, isPrinted: events.length === 0 });
  },
);

test("a promise belongs to the code that has made it, whoever rejects it", async () => {
  const { promise: failure, resolve: failed } = Promise.withResolvers<unknown>();
  inOrigin({ failed }, () => Promise.withResolvers()).reject("the connection is lost");
  expect(await failure).toBe("the connection is lost");
});

test("an error that cannot be read is reported as a text", async () => {
  const { promise: failure, resolve } = Promise.withResolvers<unknown>();
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  inOrigin({ failed: (error) => resolve(String(error)) }, () => void Promise.reject(proxy));
  expect(await failure).toBe("something without a text");
});

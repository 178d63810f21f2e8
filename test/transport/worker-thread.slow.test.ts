import { afterEach, describe, expect, test } from "vitest";
import { Stage } from "../support/interop.ts";

const stage = new Stage();
afterEach(() => stage.clear());

describe.each(["client", "server"])("a worker thread with a %s on zeromq", (side) => {
  test.each([
    ["exit", ["exit 7"]],
    ["throw", ["a bug", "exit 1"]],
    ["reject", ["a bug", "exit 1"]],
    ["close", ["exit 1"]],
  ])("warns once, and the process survives its %s", async (ending, lines) => {
    const child = stage.start("transport/worker-thread.child.ts", "zeromq", side, ending);
    expect(await child.ended(), child.errors).toEqual({ code: 0, signal: null });
    expect(child.lines).toEqual(lines);
    expect(child.errors.match(/HawserWarning: .*/g)).toEqual([expect.stringContaining("before worker.terminate()")]);
  });
});

test.each([
  ["begins to listen", ["turns", "1", "2", "3"]],
  ["receives a long run of frames", ["frames", "512", "513"]],
])("a worker thread may exit while zeromq %s", async (_activity, args) => {
  const child = stage.start("transport/busy-thread.child.ts", ...args);
  expect(await child.ended(), child.errors).toEqual({ code: 0, signal: null });
});

test("a worker thread on zmtp can be terminated with open sockets, and does not warn", async () => {
  const child = stage.start("transport/worker-thread.child.ts", "zmtp", "client", "terminate");
  expect(await child.ended()).toEqual({ code: 0, signal: null });
  expect([child.lines, child.errors]).toEqual([["exit 1"], ""]);
});

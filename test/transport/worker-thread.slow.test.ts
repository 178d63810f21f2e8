import { afterEach, expect, test } from "vitest";
import { Stage } from "../support/interop.ts";

const stage = new Stage();
afterEach(() => stage.clear());

test.each(["client", "server"])(
  "zeromq is refused for a %s in a worker thread, and the process survives",
  async (side) => {
    const child = stage.start("transport/worker-thread.child.ts", "zeromq", side);
    expect(await child.ended(), child.errors).toEqual({ code: 0, signal: null });
    expect(child.lines).toEqual([expect.stringContaining('in a worker thread: use the transport "zmtp"'), "exit 1"]);
  },
);

test("a worker thread on zmtp can be terminated with open sockets", async () => {
  const child = stage.start("transport/worker-thread.child.ts", "zmtp", "client");
  expect(await child.ended()).toEqual({ code: 0, signal: null });
  expect([child.lines, child.errors]).toEqual([["exit 1"], ""]);
});

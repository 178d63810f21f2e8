import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { describeWithReleasedSources, release050 } from "../support/released-code.ts";
import { root } from "../support/run-program.ts";

describeWithReleasedSources(release050, "the typed calls of 0.5.0", (sources) => {
  function start(code: "its" | "today's", ...args: readonly string[]): Child {
    const [programs, tree] = code === "its" ? [sources(), sources()] : [import.meta.dirname, root];
    const calls = join(tree, "test/calls/generated/shelf/calls.ts");
    const child = new Child(join(programs, "programs/call-peer.child.ts"), [calls, ...args]);
    onTestFinished(() => child.kill());
    return child;
  }

  test.each([
    ["its", "today's"],
    ["today's", "its"],
  ] as const)("%s client of typed calls talks with %s server, over each connection", async (caller, callee) => {
    const server = start(callee);
    const client = start(caller, await server.said("{"));
    const got = {
      keys: ["a", "b", "Missing", "c", "d", "e", "f"],
      loadedBytes: 20_000_000,
      pushes: [{ type: "Changed", key: "noted" }],
      errors: [],
    };
    // Nothing shows a Dealer that its message has arrived, and today's close says so.
    const router = caller === "its" ? got : { ...got, errors: ["ERR_PEER_LOST"] };
    expect(JSON.parse(await client.said("{"))).toEqual({ tcp: got, zmtp: got, webSocket: got, router });
    expect(server.errors).toBe("");
  });
});

import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

test.each(["zmtp", "zeromq"])(
  "over %s: whatever happened, nothing is left of a server and its clients, and the process ends by itself",
  (transport) => {
    const script = fileURLToPath(new URL("./server-cleanup.child.ts", import.meta.url));
    const child = spawnSync(process.execPath, [...sourceFlags, script, transport], {
      encoding: "utf8",
      timeout: 600_000,
    });
    expect(child.stderr).toBe("");
    const cases: { name: string; left: string[] }[] = child.stdout
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
    expect(cases.filter(({ left }) => left.length > 0)).toEqual([]);
    expect(cases.map(({ name }) => name)).toHaveLength(6);
    expect(child.status).toBe(0);
  },
);

test("a process exits cleanly although its state machine has kept a long query from zeromq", () => {
  const program = `
    import { connect } from "hawser/client";
    import { startServer } from "hawser/server";
    import { memoryEngine } from "hawser/server/memory";
    import { zeromq } from "hawser/transport/zeromq";
    const keep = (bytes) => (globalThis.kept = bytes);
    const stateMachine = { apply: keep, query: keep, snapshot: () => [], async restore() {} };
    const member = { memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), transport: zeromq };
    await using server = await startServer({ ...member, stateMachine });
    await using client = await connect({ members: { a: server.address } });
    await client.query(new Uint8Array(1_000));`;
  const child = spawnSync(process.execPath, [...sourceFlags, "--input-type=module", "-e", program], {
    encoding: "utf8",
  });
  expect(child).toMatchObject({ stderr: "", status: 0 });
});

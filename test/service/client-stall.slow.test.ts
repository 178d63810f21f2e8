import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate as turn } from "node:timers/promises";
import { connect } from "hawser/client";
import { expect, test } from "vitest";
import { ChildServer } from "../support/child-server.ts";

test.each(["zmtp", "zeromq"] as const)(
  "over %s: an answer that came while the process stood still wins over the timeout",
  async (transport) => {
    const directory = mkdtempSync(join(tmpdir(), "hawser-standstill-"));
    const file = join(directory, "answered");
    const server = new ChildServer(new URL("./stall.child.ts", import.meta.url), [file]);
    const client = await connect({ members: { a: await server.start() }, transport });
    try {
      for (let round = 1; round <= 5; round++) {
        const timeoutMs = 50 * round;
        const answer = client.submit(Buffer.from("add x"), { timeoutMs });
        const calledAt = performance.now();
        // The command is sent at the end of this turn.
        await turn();
        while (!existsSync(file) || performance.now() < calledAt + 2 * timeoutMs);
        rmSync(file);
        expect(Buffer.from(await answer).toString()).toBe(String(round));
      }
    } finally {
      await client.close();
      await server.end("SIGTERM");
      rmSync(directory, { recursive: true });
    }
  },
);

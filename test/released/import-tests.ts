import { join } from "node:path";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { onTestFinished, test } from "vitest";
import { Child } from "../support/child-process.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { courier } from "./programs/courier/courier.ts";
import { clientCodec } from "./programs/courier/generated/codec.ts";

/** Defines the tests of the two ways back to 0.2.0 after an import into its store and a crash. */
export function importTests(sources: () => string): void {
  async function startReleased(directory: string, members?: Record<string, string>): Promise<Child> {
    const script = join(sources(), "programs/courier/serve-courier.child.ts");
    const child = new Child(script, [JSON.stringify({ version: 1, directory, members })]);
    onTestFinished(() => child.kill());
    await child.said("serving");
    return child;
  }

  test.each([
    { way: "with --last-id 0", options: ["--last-id", "0"], needsShutdown: false },
    { way: "once today's code has started and stopped", options: [], needsShutdown: true },
  ])("it opens its store after today's import and a kill, $way", async ({ options, needsShutdown }) => {
    const folder = newDirectory();
    const directory = join(folder, "data");
    const members = { a: `tcp://127.0.0.1:${await freePort()}` };
    const first = await startReleased(directory, members);
    // A store gets its format with its first entry.
    const client = await connect({ members, codec: clientCodec(1) });
    await client.submit({ type: "Send", name: "a" });
    await client.close();
    await first.kill();
    const today = new Child(join(import.meta.dirname, "import.child.ts"), [directory, ...options]);
    onTestFinished(() => today.kill());
    await today.said("1 row read, 1 changed");
    await today.kill();
    if (needsShutdown) {
      const place = { memberId: "a", address: "tcp://127.0.0.1:0", engine: lmdbEngine({ directory }) };
      const server = await startServer({
        ...place,
        stateMachine: courier(1, true),
        claims: () => ({ depot: "north" }),
        onReport() {},
      });
      await server.stop();
    }
    await startReleased(directory);
  });
}

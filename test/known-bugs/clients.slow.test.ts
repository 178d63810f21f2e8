import { setTimeout as delay } from "node:timers/promises";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect } from "vitest";
import { Notebook } from "../support/notebook.ts";
import { knownBug } from "./known-bug.ts";

knownBug("late-save", "the token is deleted after close()", async () => {
  const [address, transport] = ["memory://server", createMemoryTransport()];
  await using _server = await startServer({
    memberId: "a",
    address,
    transport,
    engine: memoryEngine(),
    stateMachine: new Notebook(),
  });
  let stored: Uint8Array | undefined;
  let finishSave: (() => void) | undefined;
  const client = await connect({
    members: { a: address },
    transport,
    async saveSession(token) {
      if (stored !== undefined) await new Promise<void>((resolve) => (finishSave = resolve));
      stored = token;
    },
  });
  while (finishSave === undefined) await client.submit(Buffer.from("add one"));
  const deleted = client.close().then(() => (stored = undefined));
  // A `close` that waited for the save would not resolve before it.
  await Promise.race([deleted, delay(10_000, undefined, { ref: false })]);
  finishSave();
  await deleted;
  await delay(0);
  const outcome = await connect({ members: { a: address }, transport, session: stored, saveSession() {} }).then(
    (next) => next.close().then(() => "connected"),
    (error) => error.code,
  );
  return () => expect(outcome).toBe("connected");
});

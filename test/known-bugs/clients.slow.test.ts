import { setTimeout as delay } from "node:timers/promises";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect } from "vitest";
import { open, serve, submit } from "../service/scenarios/stage.ts";
import { Child } from "../support/child-process.ts";
import { Notebook } from "../support/notebook.ts";
import { knownBug } from "./known-bug.ts";

knownBug("terminated-thread", "its client has an open socket", async () => {
  const args = ["zeromq", "client", "terminate"];
  const child = new Child("transport/worker-thread.child.ts", args, 'ulimit -c 0; exec "$@"');
  const { signal } = await child.ended();
  return () => expect(signal).toBeNull();
});

knownBug("late-save", "the token is deleted after close()", async () => {
  const [address, transport] = ["memory://server", createMemoryTransport()];
  await serve({ address, transport, stateMachine: new Notebook() });
  let stored: Uint8Array | undefined;
  let finishSave: (() => void) | undefined;
  const client = await open(address, {
    transport,
    async saveSession(token) {
      if (stored !== undefined) await new Promise<void>((resolve) => (finishSave = resolve));
      stored = token;
    },
  });
  while (finishSave === undefined) await submit(client, "add one");
  const deleted = client.close().then(() => (stored = undefined));
  // A `close` that waited for the save would not resolve before it.
  await Promise.race([deleted, delay(10_000, undefined, { ref: false })]);
  finishSave();
  await deleted;
  await delay(0);
  const outcome = await open(address, { transport, session: stored, saveSession() {} }).then(
    () => "connected",
    (error) => error.code,
  );
  return () => expect(outcome).toBe("connected");
});

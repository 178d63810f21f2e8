import { expect } from "vitest";
import { Child } from "../support/child-process.ts";
import { knownBug } from "./known-bug.ts";

knownBug("terminated-thread", "its client has an open socket", async () => {
  const args = ["zeromq", "client", "terminate"];
  const child = new Child("transport/worker-thread.child.ts", args, 'ulimit -c 0; exec "$@"');
  const { signal } = await child.ended();
  return () => expect(signal).toBeNull();
});

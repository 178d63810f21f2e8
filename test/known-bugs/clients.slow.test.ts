import { expect } from "vitest";
import { Child } from "../support/child-process.ts";
import { knownBug } from "./known-bug.ts";

for (const listener of ["onCommitted", "subscribe"]) {
  knownBug("throwing-listener", listener, async () => {
    const child = new Child("known-bugs/listener.child.ts", [listener]);
    const { code } = await child.ended();
    expect(child.errors).toContain("a bug in the listener");
    return () => expect(code).toBe(0);
  });
}

knownBug("terminated-thread", "its client has an open socket", async () => {
  const args = ["zeromq", "client", "terminate"];
  const child = new Child("transport/worker-thread.child.ts", args, 'ulimit -c 0; exec "$@"');
  const { signal } = await child.ended();
  return () => expect(signal).toBeNull();
});

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { parseDocument } from "yaml";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { Child } from "../support/child-process.ts";
import { copyWorkingTree } from "../support/copy-clone.ts";
import { newDirectory } from "../support/directories.ts";
import { runProgram } from "../support/run-program.ts";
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

knownBug("endless-reconnects", "a new version adds a field to the acknowledgement", async () => {
  const clone = newDirectory();
  copyWorkingTree(clone);
  const edit = (path: string, change: (text: string) => string) =>
    writeFileSync(join(clone, path), change(readFileSync(join(clone, path), "utf8")));
  edit("schema/messages.yaml", (text) => {
    const [schema, since] = [parseDocument(text, { intAsBigInt: true }), newestVersion + 1];
    schema.setIn(["versions", since], { status: "draft" });
    schema.setIn(["messages", "client", "ServerRequestAck", "fields", "hint"], { type: "u32?", since });
    return schema.toString({ lineWidth: 0 });
  });
  edit("runtime/protocol/client/server-request-inbox.ts", (text) =>
    text.replaceAll('"ServerRequestAck",', "$& hint: 7,"),
  );
  expect(runProgram("cli/project/generate.ts", [], clone)).toMatchObject({ status: 0 });
  const { status, stdout, stderr } = runProgram("test/known-bugs/acknowledgement.child.ts", [], clone);
  expect(status, stderr).toBe(0);
  return () => expect(Number(stdout)).toBeLessThan(5);
});

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";

test("promises that a handler leaves behind are logged, live and in a replay; the program's own still end it", () => {
  const { status, stdout, stderr } = runChild();
  expect(stderr).toContain("Error: the program's own");
  expect(status).toBe(1);

  const lines = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  for (const run of ["live", "replay"]) {
    const leftover = { run, event: "handlerLeftover", handler: "commands.Run" };
    const at = expect.stringContaining("leftovers.child.ts:");
    const rejection = (message: string) => ({ ...leftover, error: expect.objectContaining({ message }) });
    const expected = [
      { run, text: "answered" },
      { ...leftover, at, message: expect.stringContaining("commands.Run calls fetch()") },
      { ...rejection("at once"), at },
      { ...rejection("after a fetch"), at },
      rejection("no error"),
      rejection("in a subclass"),
    ];
    for (const line of expected) expect(lines).toContainEqual(expect.objectContaining(line));
  }
});

function runChild() {
  const directory = newDirectory();
  const program = join(import.meta.dirname, "leftovers.child.ts");
  const flags = ["--unhandled-rejections=strict", ...sourceFlags];
  return spawnSync(process.execPath, [...flags, program, directory], { encoding: "utf8" });
}

import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";

test("work that a handler leaves behind is logged, live and in a replay; the program's own still ends it", () => {
  const { status, stdout, stderr } = runChild(newDirectory());
  expect(stderr).toContain("Error: the program's own");
  expect(status).toBe(1);

  const lines = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
  for (const run of ["live", "replay"]) {
    const leftover = { run, event: "handlerLeftover", handler: "commands.Run" };
    const at = expect.stringContaining("leftovers.child.ts:");
    const failure = (message: unknown) => ({ ...leftover, error: expect.objectContaining({ message }) });
    const expected = [
      { run, text: "answered", items: 0, paths: run === "live" ? ["/live"] : ["/live", "/replay"] },
      { ...failure("at once"), at },
      { ...failure("after a fetch"), at },
      failure("no error"),
      failure("in a subclass"),
      failure(expect.stringContaining("only")),
    ];
    for (const line of expected) expect(lines).toContainEqual(expect.objectContaining(line));
    const fetches = lines.filter((line) => line.run === run && line.message?.includes("commands.Run calls fetch()"));
    expect(fetches).toMatchObject([
      { ...leftover, at },
      { ...leftover, at },
    ]);
  }
  expect(stdout).toContain("a second promise");
  expect(stdout).not.toContain('"caught"');
});

test("in the test kit, such work fails the run and names its handler", () => {
  const { status, stderr } = runChild();
  expect({ status, stderr }).toEqual({
    status: 1,
    stderr: expect.stringContaining("StateMachineFault: commands.Run "),
  });
});

function runChild(...args: readonly string[]) {
  const program = join(import.meta.dirname, "leftovers.child.ts");
  const flags = ["--unhandled-rejections=strict", ...sourceFlags];
  return spawnSync(process.execPath, [...flags, program, ...args], { encoding: "utf8" });
}

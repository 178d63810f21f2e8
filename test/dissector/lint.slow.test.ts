import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { describeWith } from "../support/wireshark/required-program.ts";

describeWith(
  "luacheck",
  "--version",
  "lua-check",
)("the dissector's sources", () => {
  test("pass luacheck", () => {
    const cwd = join(import.meta.dirname, "../../codegen/emit/dissector/lua");
    const { stdout, status } = spawnSync("luacheck", ["--no-color", "--quiet", "."], { cwd, encoding: "utf8" });
    expect(status, stdout).toBe(0);
  });
});

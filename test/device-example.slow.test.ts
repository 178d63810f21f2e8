import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root, runProgram } from "./support/run-program.ts";

const folder = join(root, "examples/device");

test("the host reads the device's whole log, although bytes are lost, flipped and added both ways", () => {
  const { status, stdout, stderr } = runProgram(join(folder, "demo.ts"), [], root);
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  const [, title, temperatures, toDevice, toHost, repeated] = stdout.split("\n");
  expect(title).toBe('The log of "cellar" has 500 temperatures, in °C:');
  expect(temperatures?.split(" ").map(Number)).toEqual(Array.from({ length: 500 }, (_, at) => (3 * at - 250) / 100));
  for (const line of [toDevice, toHost])
    expect(line).toMatch(/lost: [1-9].*flipped: [1-9].*stray: [1-9].*skipped [1-9]/);
  expect(repeated).toMatch(/repeated [1-9]/);
});

test("the firmware compiles without a warning", () => {
  const flags = ["-std=c23", "-Wall", "-Wextra", "-Wconversion", "-Wpedantic", "-fsyntax-only"];
  const cc = spawnSync("cc", [...flags, "firmware.c", "board-pty.c"], { cwd: folder, encoding: "utf8" });
  expect(cc).toMatchObject({ status: 0, stderr: "" });
});

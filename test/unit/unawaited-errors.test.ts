import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

const program = `
import { tolerateUnawaited } from "./runtime/shell/unawaited-errors.ts";
if (process.argv.includes("once")) process.once("unhandledRejection", () => console.error("another"));
const known = new Error("known");
tolerateUnawaited(known, () => console.log("reported"));
setTimeout(() => {
  if (!process.argv.includes("once")) Promise.reject(known);
  Promise.reject(new Error("another"));
  setTimeout(() => console.log("alive"));
});
`;

test.each([
  ["throw", "none", 1, "reported\n"],
  ["warn", "none", 0, "reported\nalive\n"],
  ["throw", "once", 0, "alive\n"],
])(
  "with --unhandled-rejections=%s and the listener %s, any other rejection is treated as usual",
  (mode, listener, status, stdout) => {
    const flags = [
      `--unhandled-rejections=${mode}`,
      ...sourceFlags,
      "--input-type=module",
      "--eval",
      program,
      listener,
    ];
    const result = spawnSync(process.execPath, flags, { encoding: "utf8" });
    expect(result).toMatchObject({ status, stdout, stderr: expect.stringContaining("another") });
  },
);

import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";

const program = `
import { tolerateUnawaited } from "./runtime/shell/unawaited-errors.ts";
const known = new Error("known");
tolerateUnawaited(known, () => console.log("reported"));
setTimeout(() => {
  Promise.reject(known);
  Promise.reject(new Error("another"));
  setTimeout(() => console.log("alive"));
});
`;

test.each([
  ["throw", 1, "reported\n"],
  ["warn", 0, "reported\nalive\n"],
])("with --unhandled-rejections=%s, any other rejection gets what the flag says", (mode, status, stdout) => {
  const flags = [`--unhandled-rejections=${mode}`, ...sourceFlags, "--input-type=module", "--eval", program];
  const result = spawnSync(process.execPath, flags, { encoding: "utf8" });
  expect(result).toMatchObject({ status, stdout, stderr: expect.stringContaining("another") });
});

import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags, withBindingOf } from "../support/node-flags.ts";
import { root } from "../support/run-program.ts";

// A binary that asks for a version of the future fails here as the real one does on an old system.
test.runIf(process.platform === "linux").each([
  ["GLIBC_2.34", "GLIBC_9.34"],
  ["GLIBCXX_3.4.30", "GLIBCXX_9.4.30"],
])("a system without %s gets the cause and the requirement", (needed, missing) => {
  const project = newDirectory();
  const copy = join(project, "node_modules/@harperfast");
  cpSync(join(root, "node_modules/@harperfast"), copy, { recursive: true });
  const file = join(copy, `rocksdb-js-linux-${process.arch}-glibc/rocksdb-js.node`);
  const binary = readFileSync(file);
  expect(binary.includes(needed)).toBe(true);
  binary.write(missing, binary.indexOf(needed));
  writeFileSync(file, binary);
  const program = 'import("./runtime/storage/state/files/rocks-binding.ts").then(({ loadBinding }) => loadBinding())';
  const env = { ...process.env, ...withBindingOf(project), NODE_PATH: join(root, "node_modules") };
  const { stderr } = spawnSync("node", [...sourceFlags, "-e", program], { cwd: root, env, encoding: "utf8" });
  expect(stderr).toMatch(new RegExp(`this system cannot load: .*version \`${missing}' not found.* needs glibc 2.34`));
  expect(stderr).not.toContain("npm install");
});

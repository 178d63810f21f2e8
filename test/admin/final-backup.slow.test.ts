import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream, readdirSync, readFileSync, readlinkSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { verifyBackup } from "hawser/server";
import { expect, test } from "vitest";
import { serve } from "../support/admin-stage.ts";
import { desk } from "../support/desk.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { root } from "../support/run-program.ts";

/** Runs a line of the shell, in which `backup` is `hawser backup URL --final` for a state of 1 MiB. */
async function run(line: string) {
  const { at } = operator();
  const stateMachine = desk({ version: 1, snapshot: () => [new Uint8Array(2 ** 20)] });
  const { server, admin } = await serve({ operatorToken }, { stateMachine, onReport() {} });
  const command = [process.execPath, ...sourceFlags, join(root, "cli/main.ts"), "backup", admin.address, "--final"];
  const script = `command=("$@"); backup() { "\${command[@]}" "$@"; }; set -o pipefail; ${line}`;
  const env = { ...process.env, HAWSER_OPERATOR_TOKEN: operatorToken, OUT: at("b") };
  const child = spawn("bash", ["-c", script, "bash", ...command], { env, cwd: root });
  const [printed, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
  return { at, code, printed, isRetired: server.status().isRetired === true };
}

// The limit on the length of files stands for a disk that fills up. It counts in KiB.
test.each([
  ["a file has no room", 'ulimit -f 512; backup --out "$OUT"', "EFBIG"],
  ["standard output is a file without room", 'ulimit -f 512; backup --out - > "$OUT"', "EFBIG"],
  ["the reader of a pipe has ended", "backup --out - | true", "EPIPE"],
  ["standard output is discarded", "backup --out - > /dev/null", "would be lost"],
])("the service goes on if %s", async (_name, line, problem) => {
  const { at, ...outcome } = await run(line);
  expect(outcome).toEqual({ code: 2, printed: expect.stringContaining(problem), isRetired: false });
  for (const name of readdirSync(at("")).filter((name) => name !== "token")) expect(statSync(at(name)).size).toBe(0);
});

test.each([
  ["a file with room for one backup", 'ulimit -f 1536; backup --out "$OUT"', ""],
  ["standard output", 'ulimit -f 1536; backup --out - > "$OUT"', ""],
  ["the end of a file", 'echo before > "$OUT"; backup --out - >> "$OUT"', "before\n"],
  ["the missing target of a link", 'ln -s b "$OUT.link"; backup --out "$OUT.link" && test -L "$OUT.link"', ""],
  ["a pipe", 'backup --out - | cat > "$OUT"', ""],
])("%s gets the final backup, and nothing of the trial", async (_name, line, before) => {
  const { at, ...outcome } = await run(line);
  expect(outcome).toMatchObject({ code: 0, isRetired: true });
  expect(readFileSync(at("b"), "latin1").slice(0, before.length)).toBe(before);
  expect(await verifyBackup(createReadStream(at("b"), { start: before.length }))).toMatchObject({ isFinal: true });
});

test.each([
  ["into a missing directory", "unmounted/b", "ENOENT"],
  ["to itself", "link", "ELOOP"],
])("the service goes on, and a link %s stays", async (_name, target, problem) => {
  const { at, backup } = operator();
  const { server, admin } = await serve({ operatorToken });
  symlinkSync(target, at("link"));
  const outcome = await backup(admin.address, "--final", "--out", at("link"));
  expect(outcome).toEqual({ code: 2, printed: expect.stringContaining(problem) });
  expect([readlinkSync(at("link")), server.status().isRetired === true]).toEqual([target, false]);
});

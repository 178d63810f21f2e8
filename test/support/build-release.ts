import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildOnce } from "./build-once.ts";
import { sourceFlags } from "./node-flags.ts";
import { root } from "./run-program.ts";

/** Returns a cached folder with the commit's `sources`, including what its `generator` writes. */
export function buildRelease(commit: string, generator: string | undefined): Promise<string> {
  return buildOnce(`released/${commit}-${digestOfTools()}`, (result) => {
    // The cache is below node_modules, where Node treats TypeScript differently.
    const folder = mkdtempSync(join(tmpdir(), "hawser-released-build-"));
    try {
      symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
      const sources = join(folder, "sources");
      mkdirSync(sources);
      const archive = execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 30 });
      execFileSync("tar", ["-x", "-C", sources], { input: archive });
      if (generator !== undefined) execFileSync(process.execPath, [...sourceFlags, generator], { cwd: sources });
      cpSync(sources, join(result, "sources"), { recursive: true, verbatimSymlinks: true });
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
}

/** A commit never changes, but these steps and the dependencies that they use may. */
function digestOfTools(): string {
  const hash = createHash("sha256");
  for (const file of [import.meta.filename, join(root, "package-lock.json")]) hash.update(readFileSync(file));
  return hash.digest("hex").slice(0, 8);
}

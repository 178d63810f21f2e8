import { execFile } from "node:child_process";
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

/** Installs packages, each as `name@version`, into a new temporary folder. The caller removes the folder. */
export async function installPackages(packages: readonly string[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "hawser-packages-"));
  writeFileSync(join(folder, "package.json"), "{}");
  const quietly = ["--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline"];
  await promisify(execFile)("npm", ["install", ...quietly, ...packages], { cwd: folder });
  return folder;
}

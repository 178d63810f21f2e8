import { cpSync, mkdirSync, mkdtempSync, renameSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Makes the project of `hawser init` in a temporary folder, with links in place of its packages. The caller removes it. */
export function newProject(): string {
  const folder = mkdtempSync(join(tmpdir(), "hawser-project-"));
  const at = (name: string) => join(folder, name);
  cpSync(join(root, "templates/typescript"), folder, { recursive: true });
  renameSync(at("package.json.template"), at("package.json"));
  mkdirSync(at("node_modules"));
  symlinkSync(root, at("node_modules/hawser"));
  for (const name of ["typescript", "@types"])
    symlinkSync(join(root, "node_modules", name), at(`node_modules/${name}`));
  return folder;
}

const root = join(import.meta.dirname, "..");
/** The compiled command `hawser`. */
export const HAWSER: string = join(root, "dist/cli/main.js");

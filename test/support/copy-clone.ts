import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { root } from "./run-program.ts";

/**
 * Copies this checkout, of the tests only their schemas, for commands that build it. A build here would disturb other tests.
 * The copy gets this checkout's build too, so it builds again only if that is stale.
 */
export function copyClone(clone: string): void {
  const sources = listFiles("--cached", "--others").filter((file) => !/^test\/.*(?<!\.yaml)$/.test(file));
  copyPaths([...sources, ...generatedPaths(), "dist"], clone);
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
}

/** Copies this checkout with its tests and generated files, as a repository whose index has the present state. */
export function copyWorkingTree(copy: string): void {
  copyPaths([...listFiles("--cached", "--others"), ...generatedPaths()], copy);
  // The copy has its own cache for the compiler, which may run in this checkout meanwhile.
  mkdirSync(join(copy, "node_modules/.cache"), { recursive: true });
  const packages = readdirSync(join(root, "node_modules")).filter((name) => !/^\.(cache|vite)/.test(name));
  for (const name of [...packages, ".cache/hawser"])
    symlinkSync(join(root, "node_modules", name), join(copy, "node_modules", name));
  execFileSync("git", ["init", "--quiet"], { cwd: copy });
  execFileSync("git", ["add", "--all"], { cwd: copy });
}

function copyPaths(paths: readonly string[], folder: string): void {
  for (const path of paths) {
    if (existsSync(join(root, path))) cpSync(join(root, path), join(folder, path), { recursive: true });
  }
}

function generatedPaths(): readonly string[] {
  const ignored = listFiles("--others", "--ignored", "--directory");
  return ignored.filter((path) => /(^|\/)generated\//.test(path) && !path.includes("/tmp-"));
}

function listFiles(...kinds: readonly string[]): readonly string[] {
  return execFileSync("git", ["ls-files", "-z", "--exclude-standard", ...kinds], { cwd: root })
    .toString()
    .split("\0")
    .slice(0, -1);
}

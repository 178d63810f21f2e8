import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { root } from "./run-program.ts";

/** Copies this checkout, of the tests only their schemas, for commands that build it. A build here would disturb other tests. */
export function copyClone(clone: string): void {
  for (const file of listFiles("--cached", "--others")) {
    if (/^test\/.*(?<!\.yaml)$/.test(file) || !existsSync(join(root, file))) continue;
    mkdirSync(dirname(join(clone, file)), { recursive: true });
    cpSync(join(root, file), join(clone, file));
  }
  symlinkSync(join(root, "node_modules"), join(clone, "node_modules"));
}

/** Copies this checkout with its tests and generated files, as a repository whose index has the present state. */
export function copyWorkingTree(copy: string): void {
  const ignored = listFiles("--others", "--ignored", "--directory");
  const generated = ignored.filter((path) => /(^|\/)generated\//.test(path) && !path.includes("/tmp-"));
  for (const path of [...listFiles("--cached", "--others"), ...generated]) {
    if (existsSync(join(root, path))) cpSync(join(root, path), join(copy, path), { recursive: true });
  }
  // The copy has its own cache for the compiler, which may run in this checkout meanwhile.
  mkdirSync(join(copy, "node_modules/.cache"), { recursive: true });
  const packages = readdirSync(join(root, "node_modules")).filter((name) => !/^\.(cache|vite)/.test(name));
  for (const name of [...packages, ".cache/hawser"])
    symlinkSync(join(root, "node_modules", name), join(copy, "node_modules", name));
  execFileSync("git", ["init", "--quiet"], { cwd: copy });
  execFileSync("git", ["add", "--all"], { cwd: copy });
}

function listFiles(...kinds: readonly string[]): readonly string[] {
  return execFileSync("git", ["ls-files", "-z", "--exclude-standard", ...kinds], { cwd: root })
    .toString()
    .split("\0")
    .slice(0, -1);
}

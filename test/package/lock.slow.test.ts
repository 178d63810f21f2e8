import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

interface Locked {
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

/**
 * `npm ci` refuses a lock file without optional packages. A registry that does not serve packages for other platforms
 * causes such a lock file, which would only work on this machine.
 */
test.each(["package-lock.json", "site/package-lock.json", "bench/package-lock.json"])(
  "%s names the packages of every platform",
  (file) => {
    const { packages }: { readonly packages: Readonly<Record<string, Locked>> } = JSON.parse(
      readFileSync(join(import.meta.dirname, "../..", file), "utf8"),
    );
    const missing = Object.entries(packages).flatMap(([path, { optionalDependencies = {} }]) =>
      Object.keys(optionalDependencies).filter(
        (name) => !(`node_modules/${name}` in packages) && !(`${path}/node_modules/${name}` in packages),
      ),
    );
    expect(missing).toEqual([]);
  },
);

test.each([
  ["package-lock.json", ""],
  ["bench/package-lock.json", ".."],
])("%s has the package's version and dependencies", (file, path) => {
  const read = (name: string) => JSON.parse(readFileSync(join(import.meta.dirname, "../..", name), "utf8"));
  const { version, dependencies, devDependencies } = read("package.json");
  expect(read(file).packages[path]).toMatchObject({ version, dependencies, devDependencies });
});

test("the manual names the packed file of this version", () => {
  const root = join(import.meta.dirname, "../..");
  const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  const named = execFileSync("git", ["grep", "-ohE", "hawser-[0-9.]+tgz", "--", "*.md"], {
    cwd: root,
    encoding: "utf8",
  });
  expect(new Set(named.trim().split("\n"))).toEqual(new Set([`hawser-${version}.tgz`]));
});

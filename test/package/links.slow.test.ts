import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";

/**
 * The npm package also contains the documents, with examples and schemas, but without sources and tests. So documents
 * may only link to packed files, and must name other files by their path.
 */
const root = join(import.meta.dirname, "../..");
const [packed]: readonly [{ readonly files: readonly { readonly path: string }[] }] = JSON.parse(
  execFileSync("npm", ["pack", "--dry-run", "--ignore-scripts", "--json"], { cwd: root, encoding: "utf8" }),
);
const files = packed.files.map(({ path }) => path);

describe.each(files.filter((file) => file.endsWith(".md")))("%s", (page) => {
  const text = readFileSync(join(root, page), "utf8");

  test("links to what the package holds", () => {
    // A call of a generic function in Go looks like a link.
    const prose = text.replaceAll(/^```.*?^```/gms, "");
    const targets = [...prose.matchAll(/\]\(([^)#:\s]+)(?:#[^)]*)?\)/g)].map(([, target = ""]) => target);
    expect(targets.filter((target) => !isPacked(join(dirname(page), target)))).toEqual([]);
  });

  test("names tests that the repository has", () => {
    const named = [...text.matchAll(/`(test\/[\w/.-]+)`/g)].map(([, path = ""]) => path);
    expect(named.filter((path) => !existsSync(join(root, path)))).toEqual([]);
  });

  // The name hawser is not in the registry. Outside a project with hawser, `npx hawser` would download somebody else's
  // package. Readers of a tutorial or a README may have no project yet.
  if (page.startsWith("docs/tutorials/") || page.endsWith("README.md")) {
    test("says how hawser is installed, if it says to type npx hawser", () => {
      expect(text.includes("install.md") || !/^npx hawser /m.test(text)).toBe(true);
    });
  }
});

function isPacked(path: string): boolean {
  return files.some((file) => file === path || file.startsWith(`${path.replace(/\/$/, "")}/`));
}

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";

/** Checks documents: their programs compile, and their links lead to existing places. */
const root = join(import.meta.dirname, "..");
const documents = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"], { cwd: root })
  .toString()
  .trim()
  .split("\n")
  .filter((file) => existsSync(join(root, file)) && !/(^|\/)generated\//.test(file));

/** A tutorial works in a project of its own, and test/tutorials follows it there. */
function isTutorial(file: string): boolean {
  return file.startsWith("docs/tutorials/");
}

function read(file: string): string {
  return readFileSync(join(root, file), "utf8");
}

test("programs in documents compile under this project's own rules", () => {
  const folder = mkdtempSync(join(import.meta.dirname, "tmp-programs-"));
  try {
    let count = 0;
    // The programs of the README and the tutorials need generated code: their own tests compile and run them.
    for (const document of documents.filter((file) => file !== "README.md" && !isTutorial(file))) {
      for (const [index, [, program = ""]] of [...read(document).matchAll(/```ts\n([\s\S]*?)```/g)].entries()) {
        writeFileSync(join(folder, `${document.replaceAll("/", "-")}-${index + 1}.ts`), program);
        count += 1;
      }
    }
    expect(count).toBeGreaterThan(10);
    writeFileSync(
      join(folder, "tsconfig.json"),
      JSON.stringify({
        extends: "../../tsconfig.json",
        compilerOptions: { isolatedDeclarations: false, declaration: false, incremental: false },
        include: ["."],
        exclude: [],
      }),
    );
    const tsc = spawnSync(process.execPath, [join(root, "node_modules/typescript/bin/tsc"), "-p", folder]);
    expect(tsc.stdout.toString() + tsc.stderr.toString()).toBe("");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

describe("links lead to files and their headings", () => {
  test.each(documents)("%s", (document) => {
    const targets = [...withoutPrograms(read(document)).matchAll(/\]\(([^)#:]*)(?:#([^)]*))?\)/g)];
    const dead = targets.filter(([, path = "", heading]) => {
      const file = path === "" ? document : join(dirname(document), path);
      if (!existsSync(join(root, file))) return true;
      return heading !== undefined && file.endsWith(".md") && !headings(file).includes(heading);
    });
    expect(dead.map(([link]) => link)).toEqual([]);
  });
});

/** The possible targets of a link after `#`: headings in GitHub's form, and explicit anchors. */
function headings(file: string): readonly string[] {
  const text = withoutPrograms(read(file));
  const written = [...text.matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N}_\- ]/gu, "")
      .replaceAll(" ", "-"),
  );
  return [...written, ...[...text.matchAll(/<a id="([^"]+)">/g)].map(([, id = ""]) => id)];
}

function withoutPrograms(text: string): string {
  return text.replace(/^```[\s\S]*?^```/gm, "");
}

test("commands in pages are scripts of the package", () => {
  const { scripts }: { readonly scripts: Readonly<Record<string, string>> } = JSON.parse(read("package.json"));
  const named = documents
    .filter((file) => !isTutorial(file))
    .flatMap((file) => [...read(file).matchAll(/npm run ([a-z][a-z:-]*)/g)].map(([, name = ""]) => name));
  expect(named.filter((name) => !(name in scripts))).toEqual([]);
});

test("pages name tests that are there", () => {
  const text = documents.map(read).join("\n");
  const tests = [...text.matchAll(/`(test\/[\w/.-]+\.ts)`/g)].map(([, file = ""]) => file);
  const transcripts = [...text.matchAll(/`((?:client|server)\/[\w-]+\.txt)`/g)].map(
    ([, file = ""]) => `test/transcript/${file}`,
  );
  expect(tests.length).toBeGreaterThan(5);
  expect([...tests, ...transcripts].filter((file) => !existsSync(join(root, file)))).toEqual([]);
});

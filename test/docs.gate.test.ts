import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { runHawser } from "./support/run-hawser.ts";
import { typeErrorsIn } from "./support/type-errors.ts";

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

test("programs in documents and examples in comments compile under this project's own rules", async () => {
  const folder = mkdtempSync(join(import.meta.dirname, "tmp-programs-"));
  try {
    // The guides call the service of `hawser init`.
    const generate = ["generate", join(root, "templates/typescript/schema.yaml"), "--out", join(folder, "generated")];
    expect(await runHawser([...generate, "--import-extension", ".ts"])).toMatchObject({ exitCode: 0 });
    // The programs of the README and the tutorials need generated code: their own tests compile and run them.
    const programs = documents
      .filter((file) => file !== "README.md" && !isTutorial(file))
      .flatMap((file) => programsIn(read(file)).map((program) => [file, program] as const));
    expect(programs.length).toBeGreaterThan(10);
    for (const [index, [file, program]] of programs.entries()) {
      writeFileSync(join(folder, `${file.replaceAll("/", "-")}-${index + 1}.ts`), program);
    }
    for (const [index, program] of (await examplesAsPrograms()).entries()) {
      writeFileSync(join(folder, `examples-${index + 1}.ts`), program);
    }
    expect(typeErrorsIn(folder, { isolatedDeclarations: false, declaration: false, noUnusedLocals: false })).toBe("");
  } finally {
    rmSync(folder, { recursive: true });
  }
});

function programsIn(text: string): readonly string[] {
  return [...text.matchAll(/```ts\n([\s\S]*?)```/g)].map(([, program = ""]) => program);
}

/** Fails if a function of a main entry point has no example. */
async function examplesAsPrograms(): Promise<readonly string[]> {
  const files = execFileSync("git", ["grep", "-l", "@example", "runtime"], { cwd: root }).toString().trim().split("\n");
  const sources = files.map(read).join("\n");
  const comments = new Map(
    [...sources.matchAll(/\/\*\*((?:(?!\*\/)[\s\S])*@example(?:(?!\*\/)[\s\S])*)\*\/\n[a-z ]*?(\w+)[<(]/g)].map(
      ([, comment = "", name = ""]) => [name, comment.replace(/^ *\* ?/gm, "")],
    ),
  );
  const imports = [];
  for (const entry of ["", "/testing", "/http", "/server", "/server/lmdb", "/server/etcd", "/server/memory"]) {
    const names = Object.entries(await import(`hawser${entry}`))
      .filter(([name, value]) => typeof value === "function" && /^[a-z]/.test(name))
      .map(([name]) => name);
    expect(names.filter((name) => !comments.has(name))).toEqual([]);
    imports.push(`import { ${names.join(", ")} } from "hawser${entry}";`);
  }
  const examples = [...comments.values()].flatMap(programsIn);
  const isWhole = (example: string) => example.startsWith("import ");
  const fragments = examples.filter((example) => !isWhole(example)).map((example) => `{\n${example}}`);
  return [[...imports, KNOWN_TO_EXAMPLES, ...fragments].join("\n"), ...examples.filter(isWhole)];
}

const KNOWN_TO_EXAMPLES = `
import { createReadStream } from "node:fs";
import type { Client, Handlers } from "hawser";
import type { CommandContext, Server, StateMachine } from "hawser/server";
import { clientCodec, serverCodec } from "./generated/codec.ts";
import { api } from "./generated/http.ts";
import type { Service } from "./generated/server.ts";
import { definition, type Types } from "./generated/service.ts";
declare const client: Client<ReturnType<typeof clientCodec>>, members: Record<string, string>, server: Server;
declare const warehouse: () => Service, handlers: Handlers<Types>, stateMachine: StateMachine, Seats: new () => StateMachine, context: CommandContext;
`;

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

// test/telemetry/runbook.test.ts checks the links that alerts and problems put together from their names.
test("each page and heading that code, a schema or a template names exists", () => {
  const folders = ["cli", "codegen", "examples", "runtime", "schema", "scripts", "templates", "generated/protocol"];
  const pattern = String.raw`(docs/[a-z0-9/-]+|CHANGELOG)\.md(#[A-Za-z0-9_-]+)?`;
  const found = execFileSync("git", ["grep", "--only-matching", "-E", pattern, ...folders], { cwd: root });
  const mentions = found.toString().trim().split("\n");
  expect(mentions.length).toBeGreaterThan(40);
  const dead = mentions.filter((mention) => {
    const [page = "", heading] = mention.slice(mention.indexOf(":") + 1).split("#");
    return !existsSync(join(root, page)) || (heading !== undefined && !headings(page).includes(heading));
  });
  expect(dead).toEqual([]);
});

test("the manual and the changelog stay short, and the contents list every page", () => {
  const wordsIn = (files: readonly string[]) => files.map(read).join("\n").match(/\S+/g)?.length;
  const pages = documents.filter((file) => file.startsWith("docs/"));
  expect(pages.length).toBeLessThanOrEqual(65);
  expect(wordsIn(pages)).toBeLessThanOrEqual(75_000);
  expect(wordsIn(["CHANGELOG.md"])).toBeLessThanOrEqual(5_000);
  const contents = read("docs/README.md");
  expect(pages.filter((page) => !contents.includes(`](${page.slice("docs/".length)})`))).toEqual(["docs/README.md"]);
});

test.each([
  "explanations/guarantees.md",
  "install.md#upgrade",
  "operating/cluster.md",
  "operating/connection-problems.md",
  "operating/erasing.md",
  "operating/kubernetes.md",
  "operating/one-machine.md",
  "operating/releases.md",
  "operating/problems.md",
  "operating/security.md#keys",
  "operating/state.md",
  "reference/compatibility.md",
  "reference/errors.md",
  "reference/old-peers.md#services-without-system-tables",
  "reference/schema.md",
  "reference/short-form.md",
  "services/access.md",
  "services/clients.md",
  "services/editing.md",
  "services/exporting.md",
  "services/handlers.md",
  "services/http.md",
  "services/old-clients.md",
  "services/react.md",
  "services/tables.md",
  "services/testing.md",
])("docs/%s stays, because released messages, types or projects link to it", (link) => {
  const [page, heading] = link.split("#");
  expect(headings(`docs/${page}`)).toContainEqual(heading ?? expect.any(String));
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

test("commands in pages are scripts of the package, or of a project of hawser init", () => {
  const scripts = ["package.json", "templates/typescript/package.json.template"].flatMap((file) =>
    Object.keys(JSON.parse(read(file)).scripts),
  );
  const named = documents
    .filter((file) => !isTutorial(file))
    .flatMap((file) => [...read(file).matchAll(/npm run ([a-z][a-z:-]*)/g)].map(([, name = ""]) => name));
  expect(named.filter((name) => !scripts.includes(name))).toEqual([]);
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

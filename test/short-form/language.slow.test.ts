/** What the tools say about a short file. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { loadSchema } from "../../codegen/schema/load.ts";
import { longType, shortType } from "../../codegen/schema/short/translation.ts";
import { metaSchema } from "../support/meta-schema.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project } from "../support/short-project.ts";
import { tracker } from "./tracker.ts";

const ping = "commands: { Ping: {} }";
const withField = (field: string) => `service: s\ncommands:\n  Put: { args: { a: ${field} } }`;

describe("a problem points at the short file, in its words", () => {
  test.each([
    [withField("strng"), "3:21 H001 there is no type strng | did you mean string?"],
    [withField("Date"), "3:21 H001 there is no type Date | did you mean time?"],
    [
      withField("list<Isue>"),
      "3:21 H001 there is no type Isue | write string, int, number, boolean, time, id, bytes, or a name from types",
    ],
    [withField('"int[]"'), '3:21 H001 "int[]" is not a type | did you mean list<int>?'],
    [withField("int[]"), "3:21 S001 YAML has no place for [] inside braces | write list<int>"],
    [withField("[int]"), '3:21 S010 "a" must be a text or a mapping, not a list | write list<int>'],
    [
      withField("{ type: int, default: 1 }"),
      '3:34 S011 unknown key "default" | for old rows and calls write fallback. For a value that callers may leave out, add ? to the type',
    ],
    [
      withField("{ type: int, since: 2 }"),
      '3:34 S011 unknown key "since" | hawser derives that itself. Write only what the service has today',
    ],
    [
      withField("{ type: string, pattern: a+ }"),
      "3:18 H001 a has pattern, so it needs an example | add example: with a value that it accepts",
    ],
    [withField("{ type: string, range: 1..2 }"), /^3:37 R001 .*\bstring\b(?!<)/],
    [withField("{ type: int, range: 5..1 }"), /^3:41 R002 /],
    ["service: s\nmutations: {}", '2:1 S011 unknown key "mutations" | write commands'],
    ["service: s\ntimers: { a: id }", "1:1 H001 the service has no calls | add commands or queries"],
    [
      `service: s\ntables: { a: { fields: { b: int } } }\n${ping}`,
      "2:11 H001 the table a has no key | add the field id: id, or name the key, as in key: name",
    ],
    [`service: s\ntables: { a: { fields: { b: int }, key: c } }\n${ping}`, /^2:36 D002 .*"c"/],
    [`service: s\ntables: { a: { fields: { id: number } } }\n${ping}`, /^2:\d+ D003 .*\bnumber\b/],
    [
      "service: s\ntables: { a: { fields: { id: id } } }\nqueries: { Get: { returns: ARow } }",
      "3:12 H001 ARow is the type of a row or a field, so it cannot be an answer too | let the answer have a field of this type: { value: ARow }",
    ],
    [
      "service: s\nqueries: { Get: { returns: int } }",
      "2:28 H001 an answer needs named fields, and int is only a type | write { value: int }",
    ],
    ["service: s\ncommands: { A: { args: { n?: string } } }", /put the \? after its type, as in n: string\?$/],
    [
      "service: s\ncommands: { A: { refuses: { why: string } } }",
      "2:27 H001 a refusal needs a name | write Name: { … }",
    ],
    [
      "service: s\ncommands:\n  A: { returns: { X: { a: int } } }\n  B: { returns: X }",
      "4:8 H001 X has other fields on line 3 | to share it, declare it once under types: X: { fields: { … } }",
    ],
    [
      "service: s\ncommands: { A: {} }\nqueries: { A: {} }",
      "3:12 H001 A is among the commands too | choose another name",
    ],
    [
      `service: s\nmigrations: { fill: a }\n${ping}`,
      "2:15 H004 nothing is released, so no rows need a migration | remove it",
    ],
  ])("%s", (text, expected) => {
    const loaded = loadSchema(text, "s.yaml");
    const said = loaded.ok
      ? []
      : loaded.diagnostics.map((one) => `${one.line}:${one.column} ${one.rule} ${one.message} | ${one.hint}`);
    expect(said).toEqual([typeof expected === "string" ? expected : expect.stringMatching(expected)]);
  });
});

test.each([
  ["list<map<string?>>", "list<v32, map<v32, string<v32>, string<v32>?>>"],
  ["list<u8, bytes>?", "list<u8, bytes<v32>>?"],
  ["bytes[32]", "bytes[32]"],
  ["map<u8, string<u8>, id>", "map<u8, string<u8>, u53>"],
])("%s is %s", (short, long) => {
  expect([longType(short), shortType(long)]).toEqual([long, short]);
});

test("no edit of a released file makes the loader throw", async () => {
  const project = await Project.released(tracker);
  const words = project.read().split(/(?<=[\s,{[])/);
  const edit = fc.tuple(fc.nat(words.length - 1), fc.constantFrom("", "null ", "was: id, ", "constructor: ", ...words));
  await fc.assert(
    fc.property(fc.array(edit, { minLength: 1, maxLength: 3 }), (edits) => {
      const text = edits.reduce((all, [at, word]) => all.with(at, word), words).join("");
      const loaded = loadSchema(text, project.schema);
      for (const { file } of loaded.ok ? [] : loaded.diagnostics) expect(file).toBe(project.schema);
    }),
  );
});

test("the JSON Schema for editors takes both forms, and refuses the keys of one in the other", () => {
  const validate = new Ajv2020({ strict: true, allowUnionTypes: true }).compile(metaSchema());
  const long = parse(readFileSync(join(import.meta.dirname, "../../examples/counter/counter.yaml"), "utf8"));
  const texts = [parse(tracker), long, { ...parse(tracker), frame: long.frame }, { ...long, commands: {} }];
  expect(texts.map((one) => validate(one))).toEqual([true, true, false, false]);
});

test("comments with ## are docs, and files with other line ends give the same long form", async () => {
  const project = new Project(tracker);
  const { stdout } = await project.run("expand");
  expect(stdout).toContain("doc: A team's issues.");
  expect(stdout).toMatch(/title: .*doc: One line for lists\./);
  expect(stdout).not.toContain("private");
  project.write(`\ufeff${tracker.replaceAll("\n", "\r\n")}`);
  expect((await project.run("expand")).stdout).toBe(stdout);
  await project.release();
  expect(project.read()).toMatch(/^\ufeffservice: tracker.*\r\nrelease: 1\r\n/m);
});

test("the expanded form generates the same code", async () => {
  const project = await Project.released(tracker);
  await project.edit("title: Title", "name: { type: Title, was: title }").release();
  const short = await project.generate();
  project.write((await project.run("expand")).stdout);
  expect(await project.run("generate", "--out", short, "--import-extension", ".ts", "--check")).toMatchObject({
    exitCode: 0,
  });
});

test("every output can be generated", async () => {
  const project = await Project.released(tracker);
  await project.edit("Closed]", "Done: { was: Closed }]", "      note: string?\n", "").release();
  const { exitCode, stderr } = await project.run(
    "generate",
    "--out",
    project.path("all"),
    "--emit",
    "all,react,rust,java,c",
  );
  expect([exitCode, stderr]).toEqual([0, ""]);
  expect(project.read("all/openapi.v1.json")).toContain('"Closed"');
  expect(project.read("all/openapi.v2.json")).not.toContain('"Closed"');
});

test("fmt keeps the order and the docs, and lint leaves out what the author has not written", async () => {
  const project = new Project(tracker.replace("Put: { args", "Put:   {args"));
  const before = (await project.run("expand")).stdout;
  expect((await project.run("fmt")).exitCode).toBe(0);
  expect(project.read()).toBe(tracker);
  expect((await project.run("expand")).stdout).toBe(before);
  expect(await project.run("lint")).toMatchObject({ exitCode: 0, printed: "" });
  const { stderr } = await project.edit("note: string?", "timeout: int").run("lint");
  expect(stderr).toMatch(/^schema.yaml:\d+:7 warning L012 .*\n.*\n.*timeout: int/);
});

describe("imports", () => {
  const shared =
    "service: shared\ntypes:\n  Zip: { type: string, length: 5..5 } ## Five digits.\n  Address: { fields: { zip: Zip } }\n";
  const importer = "service: s\nimports: { ./shared.yaml: [Address] }\ncommands: { Put: { args: { to: Address } } }\n";

  test("the types of a short file get the importer's history", async () => {
    const project = new Project(importer);
    project.write(shared, "shared.yaml");
    expect((await runHawser(["check", project.path("shared.yaml")])).exitCode).toBe(0);
    await project.release();
    expect(project.read("schema.history.yaml")).toContain("Five digits.");
    project.write(shared.replace("zip: Zip", "zip: Zip, city: string"), "shared.yaml");
    expect((await project.run("check")).stderr).toMatch(/^shared.yaml:4:\d+ H002 question: Address.city is new/);
    project.write(shared.replace("zip: Zip", "zip: Zip, city: string?"), "shared.yaml");
    expect(await project.release()).toContain("+ Address.city: string?");
  });

  test("the types of a long file keep their bytes, and the lock guards them", async () => {
    const bits =
      "doc: Bits.\ntypes:\n  Address: { doc: Two halves., struct: { z: Half, a: Half } }\n  Half: { type: u4, example: 1, doc: A half. }\n";
    const project = new Project(importer);
    project.write(bits, "shared.yaml");
    await project.release();
    expect(project.read("schema.history.yaml")).toMatch(/z: Half\n +a: Half/);
    project.write(bits.replace("u4", "u8"), "shared.yaml");
    expect(await project.run("release")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(/^shared.yaml:\d+:\d+ C001/),
    });
  });

  test("an imported alias may replace a plain type with the same bytes", async () => {
    const project = await Project.released("service: s\ncommands: { Put: { args: { to: u16 } } }\n");
    project.write("doc: Ports.\ntypes: { Port: { type: u16, example: 1, doc: A port. } }\n", "shared.yaml");
    project.edit(
      "to: u16",
      "to: { type: Port, sameAs: u16 }",
      "commands:",
      "imports: { ./shared.yaml: [Port] }\ncommands:",
    );
    expect(await project.run("check")).toMatchObject({ exitCode: 0 });
  });

  test("a long file imports the types of a short one", async () => {
    const project = new Project(
      "protocol: p\ndoc: P.\nframe: { tag: u8 }\nimports: { ./shared.yaml: [Address] }\nmessages: { m: { Go: { tag: 1, doc: Go., fields: { to: Address } } } }\n",
    );
    project.write(shared, "shared.yaml");
    expect(await project.run("check")).toMatchObject({ exitCode: 0, printed: "" });
  });
});

describe("in a team", () => {
  const gitIn =
    (project: Project) =>
    (...args: string[]) =>
      execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@example.org", ...args], {
        cwd: project.folder,
        stdio: "pipe",
      });
  const tagOf = (long: string, call: string) => new RegExp(`${call}:\\n +tag: (\\d+)`).exec(long)?.[1];

  async function branched() {
    const project = await Project.released(tracker);
    const git = gitIn(project);
    git("init", "-q", "-b", "main");
    git("add", ".");
    git("commit", "-qm", "first");
    git("branch", "other");
    return { project, git };
  }

  test("two branches that each add a call merge, and both calls keep their tags", async () => {
    const { project, git } = await branched();
    const first = (await project.edit("commands:\n", "commands:\n  Archive: {}\n").run("expand")).stdout;
    git("commit", "-qam", "archive");
    git("switch", "-q", "other");
    const second = (await project.edit("\nqueries:", "  Assign: {}\n\nqueries:").run("expand")).stdout;
    git("commit", "-qam", "assign");
    git("merge", "-q", "main");
    const { stdout: diff } = await runHawser(["diff", "git:main", project.schema]);
    expect(diff).toBe("## Changes of tracker\n\n- `+ command Assign`\n");
    await project.release();
    const merged = project.read("schema.history.yaml");
    expect([tagOf(merged, "Archive"), tagOf(merged, "Assign")]).toEqual([
      tagOf(first, "Archive"),
      tagOf(second, "Assign"),
    ]);
    expect(tagOf(merged, "Assign")).toMatch(/^\d+$/);
  });

  test("two branches that each make a release are told what to do, and that works", async () => {
    const { project, git } = await branched();
    await project.edit("commands:\n", "commands:\n  Archive: {}\n").release();
    git("commit", "-qam", "archive");
    git("switch", "-q", "other");
    await project.edit("\nqueries:", "  Assign: {}\n\nqueries:").release();
    git("commit", "-qam", "assign");
    expect(() => git("merge", "-q", "main")).toThrow("merge");
    expect((await project.run("check")).stderr).toContain(
      "has a merge conflict, because two branches have made a release",
    );
    git("checkout", "main", "schema.history.yaml", "schema.lock.json");
    expect(await project.release()).toMatch(/^Release 3 of tracker\n {2}\+ command Assign\nCommit/);
  });
});

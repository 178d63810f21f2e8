/** `hawser release`, `adopt` and `recover`. */
import { copyFileSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { describe, expect, test } from "vitest";
import { release } from "../../cli/short-form/release.ts";
import { plain } from "../../codegen/paint.ts";
import { runHawser } from "../support/run-hawser.ts";
import { Project } from "../support/short-project.ts";
import { handlers, tracker } from "./tracker.ts";

const files = (project: Project) =>
  ["schema.yaml", "schema.history.yaml", "schema.lock.json"].map((name) => project.read(name));

test("says what changes, and releases a loss only when it is accepted", async () => {
  const project = await Project.released(tracker);
  project.edit(
    "      note: string?\n",
    "      dueAt: { type: time?, was: null }\n",
    "points: u8",
    "points: int",
    "Closed]",
    "Closed, Blocked: { fallback: Open }]",
  );
  project.edit("  Remind:", "  Nudge:", "{ id: id } }\n\nqueries", "{ id: id }, was: Remind }\n\nqueries");
  const before = files(project);
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 1 });
  const { exitCode, printed } = await project.run("release");
  expect([exitCode, files(project)]).toEqual([1, before]);
  expect(printed).toMatchInlineSnapshot(`
    "Release 2 of tracker
      ~ command Remind is now Nudge
          Old clients keep the old name, also over HTTP.
      ~ answer RemindResult is now NudgeResult
          Old clients keep the old name, also in JSON.
      + Issue.dueAt: time?
          Old rows of issues have nothing there.
          Old calls of Put have nothing there.
          The old clients of List do not see it.
          An old client that sends a row back ERASES the value, unless the handler looks at callVersion.
      ~ Issue.points was u8 and is int
          Stored values stay as they are.
          Calls of old clients of List FAIL if their answer has a value beyond the old limit.
      - Issue.note
          Its values in issues are DELETED.
          Old clients of List FAIL for each answer with a place for it, even if that has no value.
          Old calls of Put FAIL if they send it.
          If a field replaces it, give that one from and via. If nobody needs it, write dropped: { Issue.note: null }.
      + Status.Blocked
          The old clients of List see Open in its place.
          An old client that sends a row back ERASES the value, unless the handler looks at callVersion.
          Jobs of Mail that have such a value wait for a worker of this release.
          Indexes sort it after all older values.
      ~ this release needs a stop: it cannot run beside release 1
          Only one of the two refuses the calls that need Issue.note.
          Stop all members cleanly, deploy, and start them.
    Nothing is released. If you accept the effects that are in capitals, add --yes.
    "
  `);
  await project.release();
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, printed: "" });
  expect(await project.release()).toContain("is unchanged since release 2");
  expect(await project.release("--bump")).toContain("Release 3 of tracker");
});

test("fallbacks may stay in the file when the releases that needed them are retired", async () => {
  const project = await Project.released(
    "service: s\ntypes: { S: { enum: [A] } }\ncommands: { Set: { args: { s: S } } }\n",
  );
  await project.edit("[A]", "[A, B: { fallback: A }]", "s: S", "s: S, n: { type: int, fallback: 1 }").release();
  expect(await project.edit("release: 2", "release: 2\noldest: 2").release()).toContain("- the releases before 2");
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, printed: "" });
});

test("a higher oldest is an unreleased change, although it needs no new number", async () => {
  const project = await Project.released(tracker);
  await project.release("--bump");
  project.edit("release: 2", "release: 2\noldest: 2");
  const printed = expect.stringContaining("- the releases before 2");
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 1, printed });
  await project.release();
  expect(await project.run("check", "--released")).toMatchObject({ exitCode: 0, printed: "" });
});

test("asks before a new role takes precedence over the older roles of a token", async () => {
  const project = await Project.released(
    tracker.replace("\ntypes:", "caller: { role: Role }\ntypes:\n  Role: { enum: [Admin] }"),
  );
  expect(await project.edit("[Admin]", "[Banned, Admin]").run("release")).toMatchObject({
    exitCode: 1,
    printed: expect.stringContaining("it wins over Admin"),
  });
});

test("another order, and the end of was and fallback, change nothing", async () => {
  const project = await Project.released(tracker);
  await project
    .edit("note: string?", "text: { type: string?, was: note }\n      size: { type: int, fallback: 1 }")
    .release();
  const [, history] = files(project);
  project.edit(
    "{ type: string?, was: note }",
    "string?",
    "{ type: int, fallback: 1 }",
    "int",
    "[Open, Doing, Closed]",
    "[Closed, Open, Doing]",
  );
  project.edit("      points: u8\n", "", "      id: id", "      points: u8\n      id: id");
  expect(await project.release()).toContain("is unchanged since release 2");
  expect(project.read("schema.history.yaml")).toBe(history);
});

describe("asks, and writes the answer into the file", () => {
  test.each([
    [["note: string?", "text: string?"], ["1"], "text: { type: string?, was: note }"],
    [["note: string?", "text: string"], ["3", '"none"'], 'text: { type: string, was: null, fallback: "none" }'],
    [["points: u8", "size: string"], ["1"], "size: { type: string, from: points, via: pointsToSize }"],
    [["Closed]", "Closed, Blocked]"], ["2"], "Blocked: { fallback: Doing }]"],
    [["Doing, ", ""], ["1"], "[Open: { replaces: Doing }, Closed]"],
    [["Doing, Closed", "Active, Closed"], ["1"], "Active: { was: Doing }"],
    [["  issues:\n", "  tickets:\n"], ["1"], "  tickets:\n    was: issues\n    row: Issue"],
    [["reminder: id", "nudge: id"], ["1"], "nudge: { key: id, was: reminder }"],
    [["  Remind: {", "  Nudge: {"], ["1"], "Nudge: { args: { id: id }, was: Remind }"],
    [["  Remind: { args: { id: id } }", "  Ping:"], ["2"], "  Ping: { was: null }\n"],
  ])("%j", async (edit, answers, written) => {
    const project = (await Project.released(tracker)).edit(...edit);
    expect(await project.run("release", "--yes")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("H002 question"),
    });
    const [typed, printed] = [[...answers], [] as string[]];
    const output = {
      print: (line: string) => printed.push(line),
      printError: (line: string) => printed.push(line),
      paint: plain,
      paintError: plain,
    };
    const exitCode = await release({ schema: project.schema }, output, async (prompt) =>
      prompt.startsWith("Release?") ? "y" : typed.shift(),
    );
    expect([exitCode, typed], printed.join("\n")).toEqual([0, []]);
    expect(project.read()).toContain(written);
    expect(project.read()).toContain("id: id # private\n      ## One line for lists.");
  });
});

describe("refuses any other change, with the way to make it", () => {
  test.each([
    [
      ["points: u8", "points: string"],
      /schema.yaml:17:7 H004 .*released as u8, and cannot become string.*give the field a new name/s,
    ],
    [["note: string?", "note: string"], /H004 .*released as optional.*add via/s],
    [["length: 1..20", "length: 1..10"], /schema.yaml:6:3 V012 .*takes 1..10/s],
    [
      ["note: string?", "note: { type: string?, length: ..9 }"],
      /H004 .*released without a length.*give the field a new name/s,
    ],
    [["    indexes:", "    key: title\n    indexes:"], /H004 .*released with the key id.*add a table with a new name/s],
    [["reminder: id", "reminder: string"], /schema.yaml:21:\d+ H004 .*released as id/],
    [["refuses: Locked", "returns: [PutResult, Locked]"], /H004 .*Locked has moved between returns and refuses/],
    [
      ["{ id: id } }", "{ id: id }, returns: Done }"],
      /H002 .*know only RemindResult.*declare it under types with was: RemindResult/s,
    ],
    [["{ enum: [Open, Doing, Closed] }", "string"], /H004 .*Status was released as another kind/],
    [["service: tracker", "service: other"], /H003 .*is the history of the service tracker/],
    [["release: 1", "release: 1\noldest: 2"], /H004 .*stores cannot have run release 2 yet/],
  ])("%j", async (edit, problem) => {
    const project = (await Project.released(tracker)).edit(...edit);
    expect(await project.run("release", "--yes")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringMatching(problem),
    });
  });

  test.each([
    [["ReadOnly", "Viewer: { was: ReadOnly }"], /H004 .*the value of a claim cannot be renamed.*keep ReadOnly/s],
    [["roles: list<Role>", "rights: { type: list<Role>, was: roles }"], /V011 .*tokens contain the name of a claim/],
  ])("tokens keep their meaning: %j", async (edit, problem) => {
    const project = await Project.released(`service: s
caller: { realm: Realm }
types: { Realm: { fields: { roles: list<Role> } }, Role: { enum: [ReadOnly, Editor] } }
commands: { Ping: {} }
`);
    expect((await project.edit(...edit).run("release", "--yes")).stderr).toMatch(problem);
  });

  test("a name that old clients know comes back only after they are retired", async () => {
    const project = await Project.released(tracker);
    await project.edit("      points: u8\n", "", "note: string?", "text: { type: string?, was: note }").release();
    project.edit("text: { type: string?, was: note }", "text: string?\n      note: int?\n      points: string?");
    const { stderr } = await project.run("check");
    expect(stderr).toMatch(/note was the name of text before release 2.*points was removed in release 2.*oldest: 2/s);
    expect(await project.edit("release: 2", "release: 2\noldest: 2").release()).toContain("- the releases before 2");
  });

  test("a was that has stayed in the file, or stands twice", async () => {
    const project = await Project.released(tracker);
    const twice = "a: { type: string?, was: note }\n      b: { type: string?, was: note }";
    expect((await project.edit("note: string?", twice).run("check")).stderr).toContain("a and b both have was: note");
    await project.edit("      b: { type: string?, was: note }\n", "").release();
    project.edit("\ntypes:", "oldest: 2\ntypes:", "points: u8", "points: u8\n      note: string?");
    expect((await project.run("release", "--yes")).stderr).toContain("a was note, but note is still here");
  });

  test("a value in a key stays", async () => {
    const project = await Project.released(tracker.replace("    indexes:", "    key: [status, id]\n    indexes:"));
    const { stderr } = await project.edit("Open, Doing", "Open: { replaces: Doing }").run("check");
    expect(stderr).toContain("Status.Doing cannot be removed, because a key or a unique index of issues has it");
  });
});

test("a map of a named type needs no example, also when that type changes", async () => {
  const project = await Project.released(tracker.replace("points: u8", "a: map<Status>\n      b: list<map<Title>>?"));
  expect(await project.edit("Open, Doing", "Doing: { replaces: Open }").release()).toContain("- Status.Open");
});

test("a release that was never deployed can be taken back", async () => {
  const project = await Project.released(tracker);
  await project.edit("points: u8", "points: int").release();
  const deployed = `${await project.generate()}/catalog.ts`;
  await project.edit("\ntypes:", "oldest: 2\ntypes:", "points: int", "points: int\n      a: int?").release();
  expect((await project.edit("oldest: 2\n", "oldest: 1\n").run("check")).stderr).toContain("--discard-later");
  project.edit("release: 3", '"release" : 3', "service:", "'service':");
  expect((await project.run("recover", deployed)).stderr).toContain("add --discard-later");
  expect(await project.run("recover", deployed, "--discard-later")).toMatchObject({ exitCode: 0 });
  expect(await project.release()).toContain("Release 3 of tracker\n  + Issue.a");
});

describe("a lost file is noticed and recovered", () => {
  async function second() {
    const project = await Project.released(tracker);
    await project
      .edit("Closed]", "Closed, Blocked: { fallback: Open }]", "  Remind: {", "  Nudge: { was: Remind,")
      .release();
    return project;
  }

  test("the lock, from the history", async () => {
    const project = await second();
    const before = files(project);
    rmSync(project.path("schema.lock.json"));
    for (const command of ["check", "release"])
      expect(await project.run(command)).toMatchObject({
        exitCode: 1,
        stderr: expect.stringContaining("hawser recover"),
      });
    expect((await project.run("recover")).exitCode).toBe(0);
    expect(files(project)).toEqual(before);
  });

  test.each(["build", "store"])("both, from a %s", async (kind) => {
    const project = await second();
    const before = files(project);
    const build = await project.build();
    const { Remind: Nudge, Put } = handlers.commands;
    const engine = lmdbEngine({ directory: project.path("data") });
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine,
      stateMachine: build.service({ ...handlers, commands: { Put, Nudge } }),
    });
    await (await build.connect(server.address)).$close();
    await server.stop();
    for (const name of ["schema.history.yaml", "schema.lock.json"]) rmSync(project.path(name));
    expect((await project.run("generate", "--out", project.path("none"))).stderr).toMatch(
      /H003 history: cannot read.*hawser recover/s,
    );
    expect(
      (await project.run("recover", kind === "build" ? join(build.folder, "catalog.ts") : project.path("data")))
        .exitCode,
    ).toBe(0);
    // The docs come back from the short file.
    expect(await project.release()).toContain("keeps its number");
    expect(files(project)).toEqual(before);
  });

  test("a history without its line, or one that was edited", async () => {
    const project = await second();
    const [text = "", history = ""] = files(project);
    project.write(text.replace("release: 2\n", ""));
    expect((await project.run("check")).stderr).toContain(
      "this file follows no release, but schema.history.yaml ends with release 2",
    );
    project.write(text);
    project.write(history.replace("enum: u16", "enum: u8"), "schema.history.yaml");
    expect(await project.run("check")).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("C001") });
    expect(await project.run("recover")).toMatchObject({ exitCode: 1, stderr: expect.stringContaining("C001") });
    project.write(history.slice(0, 600), "schema.history.yaml");
    expect((await project.run("check")).stderr).toContain("schema.history.yaml is damaged: line");
  });
});

describe("adopt", () => {
  const root = join(import.meta.dirname, "../..");

  test.each([
    "test/dev/long-form/schema.yaml",
    "verify/simulator/system/office.yaml",
    "bench/system/club.yaml",
    "test/released/programs/courier/courier.yaml",
  ])("changes no byte of %s", async (path) => {
    const project = new Project(readFileSync(join(root, path), "utf8"));
    const vectorsIn = async (name: string) => {
      await project.run("generate", "--out", project.path(name), "--emit", "vectors");
      return readdirSync(project.path(`${name}/vectors`))
        .flatMap((file) => project.read(`${name}/vectors/${file}`).match(/"hex": ?"[^"]*"/g) ?? [])
        .toSorted();
    };
    const before = await vectorsIn("long");
    expect(before.length).toBeGreaterThan(5);
    expect(await project.run("adopt")).toMatchObject({ exitCode: 0 });
    expect(project.read()).not.toMatch(/\b(tag|since|flows|frame):/);
    expect(await vectorsIn("short")).toEqual(before);
    expect(await project.release()).toContain("is unchanged since release");
    expect(await project.edit("commands:\n", "commands:\n  Ping: {}\n").release()).toContain("+ command Ping");
  });

  test("refuses the default of a claim that all served versions have, because its fallback would have ended", async () => {
    const project = new Project(readFileSync(join(root, "test/dev/long-form/schema.yaml"), "utf8"));
    project.edit("struct: { role: Role }", "struct: { role: { type: Role, since: 2, default: Customer } }");
    project.edit("1: { status: draft", "1: { status: retired, packing: byte, doc: Old. }\n  2: { status: draft");
    expect(await project.run("adopt")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("the claim Claims.role has a default"),
    });
    expect(await project.edit(", since: 2, default: Customer", "").run("adopt")).toMatchObject({ exitCode: 0 });
  });

  test("keeps the lock of a frozen schema, and leaves alone what the short form cannot say", async () => {
    const project = new Project("");
    copyFileSync(join(root, "test/dev/long-form/schema.yaml"), project.schema);
    await runHawser(["freeze", "1", project.schema, "--write"]);
    const [lock, long] = [project.read("schema.lock.json"), project.read()];
    project.write(long.replace("example: apples,", "example: apples, check: encode,"));
    rmSync(project.path("schema.lock.json"));
    expect(await project.run("adopt")).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("Item has check"),
    });
    expect(existsSync(project.path("schema.history.yaml"))).toBe(false);
    project.write(long);
    project.write(lock, "schema.lock.json");
    expect((await project.run("adopt")).exitCode).toBe(0);
    expect(project.read("schema.lock.json")).toBe(lock);
    expect(project.read()).toMatch(/## Set items aside for a minute.\n +Reserve:/);
  });
});

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeEach, expect, test } from "vitest";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import { lintSchema } from "../../codegen/schema/lint/lint-schema.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { loadStoredSchema, storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { type Outcome, runHawser } from "../support/run-hawser.ts";

/** A service that writes each answer once, and uses it for commands, queries and jobs. */
const once = `protocol: doors
doc: Opens doors.
versions:
  1: { status: frozen, packing: byte, doc: First. }
frame: { version: u8, tag: u8 }
types:
  Id: { type: u8, example: 1, doc: A number. }
messages:
  command:
    Open: { tag: 1, doc: Lets somebody in. }
  result:
    Done: { tag: 1, doc: It has happened. }
    Locked: { tag: 2, doc: It takes a key., fields: { key: Id } }
    Forbidden: { tag: 3, doc: Not yours., fields: { owner: Id } }
  query:
    Look: { tag: 1, doc: Asks for the state. }
  queryResult:
    Seen: { tag: 1, doc: Somebody is there. }
  work:
    Oil: { tag: 1, doc: Stops the noise. }
flows:
  open: { ask: Open, answer: [Done], refusal: [Locked, Forbidden] }
  look: { ask: Look, answer: [Seen], refusal: [Forbidden] }
  oil: { ask: Oil, answer: [Done] }
`;

const folder = mkdtempSync(join(tmpdir(), "hawser-shared-"));
const [file, lockFile] = [join(folder, "doors.yaml"), join(folder, "doors.lock.json")];
afterAll(() => rmSync(folder, { recursive: true }));

const second = once.replace("frame:", "  2: { status: draft, packing: byte, doc: Second. }\nframe:");
const silent = { exitCode: 0, printed: "" };
const inQueryResult = (text: string, message: string) => text.replace("  work:", `    ${message}\n  work:`);

function run(text: string, ...command: readonly string[]): Promise<Outcome> {
  // Without this key `check` warns of every service.
  writeFileSync(file, text);
  return runHawser([...command, file]);
}

function load(text: string) {
  const loaded = loadSchema(text, "doors.yaml");
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}

beforeEach(async () => {
  rmSync(lockFile, { force: true });
  expect(await run(once, "freeze", "1")).toMatchObject({ exitCode: 0, stderr: "" });
});

test("an answer that is written once has the bytes of one that is written in each family, and no lint", async () => {
  const locked = () => JSON.parse(readFileSync(lockFile, "utf8")).versions[1];
  const { wire, accept, examples } = locked();
  const twice = inQueryResult(once, "Forbidden: { tag: 3, doc: Not yours., fields: { owner: Id } }").replace(
    "flows:",
    "  workResult:\n    Done: { tag: 1, doc: It has happened. }\nflows:",
  );
  rmSync(lockFile);
  await run(twice, "freeze", "1");
  expect(locked()).toMatchObject({ wire, accept, examples });
  expect(lintSchema(once, "doors.yaml").diagnostics).toEqual([]);
});

test("the original keeps the name of its type, also in the schema that a store keeps", () => {
  const stored = loadStoredSchema(storedSchemaText(load(once)));
  if (!stored.ok) throw new Error(renderDiagnostics(stored.diagnostics));
  for (const document of [load(once), stored.document]) {
    const names = JSON.stringify(lowerSchema(document).all.families).match(/(?<="typeName":")\w*(Done|Forbidden)/g);
    expect(names).toEqual(["Done", "Forbidden", "QueryResultForbidden", "WorkResultDone"]);
  }
});

test("a mistake in it is reported once, where it is written", async () => {
  const { stderr } = await run(once.replace("owner: Id", "owner: Idd"), "check");
  expect(stderr).toMatch(/doors\.yaml:14:60 .*Idd.*has 1 error/s);
});

test("a tag that the other family uses is refused, with one that is free in both", async () => {
  const { stderr } = await run(once.replace("Seen: { tag: 1", "Seen: { tag: 3"), "check");
  expect(stderr).toMatch(
    /:14:23 U001 .* already used by Seen \(line 18\).*share Forbidden with family queryResult: 4 is free/s,
  );
});

test("the lock guards it in each family", async () => {
  const { stderr } = await run(once.replace("{ owner: Id }", "{ owner: Id, door: Id }"), "check");
  expect(stderr).toMatch(/:14:\d+ C0.* result\.Forbidden/);
  expect(stderr).toMatch(/:14:\d+ C0.* queryResult\.Forbidden/);
  expect(
    await run(second.replace("{ owner: Id }", "{ owner: Id, door: { type: Id?, since: 2 } }"), "check"),
  ).toMatchObject({
    ...silent,
    printed: expect.stringContaining("query Look\n    FAILS if Forbidden.door has a value"),
  });
});

test("a new query can use an old refusal, with the fields that the query's first version has", async () => {
  const fields = `fields: { key: { type: Id, removed: 2, default: 7 }, floor: { type: Id, since: 2, default: 7 } }`;
  const grown = second
    .replace("fields: { key: Id }", `${fields}, examples: { High: { floor: 9 } }`)
    .replace("  queryResult:", "    Knock: { tag: 2, since: 2, doc: Tries it. }\n  queryResult:")
    .concat("  knock: { ask: Knock, answer: [Seen], refusal: [Locked] }\n");
  expect(load(grown).messages["queryResult"]?.["Locked"]).toEqual({
    tag: 2,
    since: 2,
    doc: "It takes a key.",
    fields: { floor: { type: "Id" } },
    examples: { High: { floor: 9 } },
    from: "result",
  });
  expect(await run(grown, "check")).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining("warning") });
});

test("a frozen query gets an old refusal by the way that the advice names", async () => {
  const refusing = second.replace("refusal: [Forbidden]", "refusal: [Forbidden, Locked]");
  expect(await run(refusing, "check")).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(/C013 .*queryResult\.Locked.*declare it there with from, and write since: 2/s),
  });
  const declared = inQueryResult(refusing, "Locked: { tag: 7, since: 2, from: result, doc: It takes a key. }");
  expect(load(declared).messages["queryResult"]?.["Locked"]).toMatchObject({ tag: 7, fields: { key: "Id" } });
  expect(await run(declared, "check")).toMatchObject({
    ...silent,
    printed: expect.stringContaining("FAILS if the handler answers Locked"),
  });
});

test.each([
  ["from: reslt", "no family reslt has the fields of Locked", "write from: result"],
  ["from: queryResult", "no family queryResult has the fields of Locked", "write from: result"],
  ["from: constructor", "no family constructor has the fields of Locked", "write from: result"],
  ["from: result, fields: { key: Id }", "Locked has its fields from result", "remove from, or fields"],
  ["from: result, since: 1", "result.Locked has since: 2", "leave since out"],
])("%s is refused", (keys, message, hint) => {
  const late = second.replace("Locked: { tag: 2,", "Locked: { tag: 2, since: 2,");
  expect(loadSchema(inQueryResult(late, `Locked: { tag: 7, ${keys}, doc: Shut. }`), "doors.yaml")).toMatchObject({
    diagnostics: [{ rule: "F007", line: 20, message, hint }],
  });
});

test("a message that ends before its original lacks the later fields", () => {
  const grown = second.replace("{ key: Id }", "{ key: Id, floor: { type: Id, since: 2, default: 7 } }");
  const { messages } = load(inQueryResult(grown, "Locked: { tag: 7, removed: 2, from: result, doc: Shut. }"));
  expect(messages["queryResult"]?.["Locked"]?.fields).toEqual({ key: "Id" });
});

test("a schema with nothing that only a service has keeps the messages that it was released with", () => {
  const plain = once.replace(/\], refusal: \[/g, ", ");
  expect(Object.entries(load(plain).messages).map(([family, members]) => `${family} ${Object.keys(members)}`)).toEqual([
    "command Open",
    "result Done,Locked,Forbidden",
    "query Look",
    "queryResult Seen",
    "work Oil",
  ]);
});

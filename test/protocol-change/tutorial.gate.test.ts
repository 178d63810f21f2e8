/** The tutorial's steps on a copy of this checkout, with the compiler in place of the slow `npm run check`. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { newestLogFormat } from "../../runtime/protocol/replicated/log-formats.ts";
import { digestsOf } from "../../scripts/build-record.ts";
import { projectTasks } from "../../scripts/tasks.ts";
import { copyWorkingTree } from "../support/copy-clone.ts";
import { loaderFlags, sourceFlags } from "../support/node-flags.ts";
import { typeErrorsOf } from "../support/type-errors.ts";
import { addLogFormat, followTutorial, runIn } from "./follow-tutorial.ts";

const folder = mkdtempSync(join(tmpdir(), "hawser-change-"));
// The product's types take half the time of all. all-checks.slow.test.ts runs the real commands.
const TSC = "npx tsc -p tsconfig.build.json --noCheck false --noEmit --checkers 1 --incremental";
// tsx would compile all sources of the copy again.
const EXAMPLE = ["node", ...loaderFlags].join(" ");
const node = (...args: string[]) => runIn(folder, process.execPath, ...sourceFlags, ...args);

beforeAll(() => {
  copyWorkingTree(folder);
  addLogFormat(folder);
});
afterAll(() => rmSync(folder, { recursive: true }));

// The later tests use the changed copy.
test("only the schemas and the files with real behaviour change", async () => {
  await followTutorial(folder, {
    "npx tsc": TSC,
    "npm run --silent example": EXAMPLE,
    "npm run api:report": "true",
    "npm run check": TSC,
  });
  expect(runIn(folder, "git", "diff", "--name-only", "--", ":!generated").printed.trim().split("\n")).toEqual([
    "runtime/client/client.ts",
    "runtime/protocol/server/session-requests.ts",
    "schema/log.yaml",
    "schema/messages.yaml",
  ]);
});

test("a page's bundle gets the new answer, with the small codec", async () => {
  const { metafile } = await build({
    absWorkingDir: folder,
    entryPoints: ["runtime/browser.ts"],
    outfile: "page.js",
    bundle: true,
    format: "esm",
    target: "es2022",
    platform: "browser",
    conditions: ["hawser-source"],
    metafile: true,
  });
  expect(Object.keys(metafile.inputs)).toContain("generated/protocol/web-codec.ts");
  expect(Object.keys(metafile.inputs)).not.toContain("generated/protocol/codec.ts");
  expect(node("test/protocol-change/page.child.ts", join(folder, "page.js"))).toEqual({ status: 0, printed: "1\n" });
});

test("stores use the new format of the log unless they are told to keep the former one", () => {
  const { status, printed } = node("test/protocol-change/formats.child.ts", join(folder, "data"));
  expect(status, printed).toBe(0);
  const next = newestLogFormat + 1;
  expect(JSON.parse(printed)).toEqual({
    limited: newestLogFormat,
    restarted: next,
    restored: next,
    created: next,
  });
});

test("the compiler refuses to send a new message without its version", () => {
  edit("runtime/protocol/server/session-requests.ts", (text) => text.replace(/sendSince\(\d+, /, "send("));
  edit("runtime/protocol/client/client-session.ts", (text) =>
    text.replace('{ type: "CloseSession", reason: "ClientShutdown" }', '{ type: "GetInfo", infoId: 1 }'),
  );
  const isEdited = (file: string) => /\/(session-requests|client-session)\.ts$/.test(file);
  const printed = typeErrorsOf(join(folder, "tsconfig.json"), isEdited);
  expect(printed).toMatch(/session-requests\.ts.*"Info"/);
  expect(printed).toMatch(/client-session\.ts.*"GetInfo"/);
});

test("the compiler names the client's core for a message that answers no plain flow", () => {
  edit("generated/protocol/flows.ts", (text) => text.replace(/("name":"info".*),"ids":\[.*\]/, "$1"));
  const printed = typeErrorsOf(join(folder, "tsconfig.json"), (file) => file.endsWith("/client-session.ts"));
  expect(printed).toMatch(/client-session\.ts.*'Info'/);
});

test("an error in the last schema keeps npm run codegen from writing the files of an earlier one", () => {
  const outputs = projectTasks.map(({ out }) => join(folder, out));
  const before = digestsOf(outputs);
  edit("schema/page-cursor.yaml", (text) => text.replaceAll(/doc: "?(?=[A-Z])/g, "$&New. "));
  const undo = edit(projectTasks.at(-1)!.schema, (text) => `${text}\nunknownKey: 1\n`);
  expect(node("scripts/generate.ts")).toEqual({ status: 1, printed: expect.stringContaining("unknownKey") });
  expect(digestsOf(outputs)).toEqual(before);

  undo();
  rmSync(join(folder, "generated/backup/codec.ts"));
  const { printed } = node("scripts/generate.ts");
  expect(printed).toContain("updated generated/page-cursor/");
  expect(printed).toContain("created generated/backup/codec.ts");
});

test("npm run codegen refuses a new field without since", () => {
  edit("schema/messages.yaml", (text) => text.replace(/appliedIndex: \{.*/, "appliedIndex: Timestamp?"));
  expect(node("scripts/generate.ts")).toEqual({ status: 1, printed: expect.stringContaining("C001") });
});

// These tests come last, because they leave other generated code behind.
test("a new reason with olderAs closes a session at a server that lacks it", () => {
  const value = `      Restarting: { tag: 99, since: ${newestVersion + 1}, olderAs: ClientShutdown, doc: "It comes back." }`;
  edit("schema/messages.yaml", (text) => text.replace(/(\n {2}CloseReason:\n(?:.+\n)+? {4}values:\n)/, `$1${value}\n`));
  edit("runtime/protocol/client/client-session.ts", (text) =>
    text.replace('reason: "ClientShutdown"', 'reason: "Restarting"'),
  );
  const generated = node("scripts/generate.ts");
  expect(generated.status, generated.printed).toBe(0);
  expect(node("test/protocol-change/older-reason.child.ts")).toEqual({ status: 0, printed: "true 1\n" });
});

test("messages whose new fields would make their batch too long are sent alone", () => {
  const field = `echo: { type: bytes<u32>?, since: ${newestVersion + 1}, ignorable: true, doc: "An echo." }`;
  edit("schema/messages.yaml", (text) =>
    text.replace(/(\n {4}(?:Query|QueryResponse):\n(?:.+\n)+)/g, `$1        ${field}\n`),
  );
  const withEcho = "$& echo: new Uint8Array(20_000),";
  edit("runtime/protocol/client/pending-calls.ts", (text) => text.replace('{ type: "Query",', withEcho));
  edit("runtime/protocol/server/session-requests.ts", (text) => text.replace('type: "QueryResponse",', withEcho));
  const generated = node("scripts/generate.ts");
  expect(generated.status, generated.printed).toBe(0);
  expect(node("test/protocol-change/long-fields.child.ts")).toEqual({ status: 0, printed: "200 answers\n" });
});

test("a field that the peer's version lacks fails its message, and ends neither side", () => {
  const field = `hint: { type: u32?, since: ${newestVersion + 1}, example: 1, doc: "A hint." }`;
  edit("schema/messages.yaml", (text) =>
    text
      .replace(/(appliedIndex: \{.*)ignorable: true/, "$1ignorable: false")
      .replace(/(\n {4}Query:\n(?:.+\n)+)/, `$1        ${field}\n`),
  );
  edit("runtime/protocol/client/pending-calls.ts", (text) => text.replace('{ type: "Query",', "$& hint: 7,"));
  const generated = node("scripts/generate.ts");
  expect(generated.status, generated.printed).toBe(0);
  const { status, printed } = node("--no-warnings", "test/protocol-change/lacking.child.ts");
  expect(status, printed).toBe(0);
  const warning =
    "KeepAliveResponse was not sent to a client of version 4: ERR_WIRE_NOT_IN_VERSION at KeepAliveResponse.appliedIndex";
  expect(JSON.parse(printed)).toEqual([
    "1",
    "ERR_UNSUPPORTED, not-applied: Query.hint is 7, version 4 has no place for it",
    "2",
    warning,
    "3",
  ]);
  expect(readFileSync("docs/tutorials/changing-the-protocol.md", "utf8").replaceAll("\n", " ")).toContain(warning);
});

function edit(path: string, change: (text: string) => string): () => void {
  const file = join(folder, path);
  const text = readFileSync(file, "utf8");
  const undo = () => writeFileSync(file, text);
  writeFileSync(file, change(text));
  onTestFinished(undo);
  return undo;
}

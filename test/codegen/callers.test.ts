import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { describe, expect, test } from "vitest";
import { generate } from "../../codegen/generate.ts";
import type { ValueRecord } from "../../codegen/interpret/value.ts";
import { writeFrame } from "../../codegen/interpret/write-frame.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { mostBits } from "../../codegen/model/most-bits.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { formatSchema } from "../../codegen/schema/format/format-schema.ts";
import { claimsBytesMax } from "../../codegen/schema/lint/claim-lints.ts";
import { lintSchema } from "../../codegen/schema/lint/lint-schema.ts";
import { type LoadResult, loadSchema } from "../../codegen/schema/load.ts";
import { loadStoredSchema, storedSchemaText } from "../../codegen/schema/stored-schema.ts";
import { callerBytesMax, callerText } from "../../runtime/protocol/shared/caller-context.ts";
import { buildService } from "../support/build-service.ts";
import { sharedDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

// Tests the keys `caller` and `statuses`. The folders invalid, lint and ../evolution/changes have their diagnostics.

const folder = sharedDirectory();

const KEYS = "caller: Claims\nstatuses: { Full: 422 }\n";
const CLAIMS =
  'types:\n  Claims: { doc: "What a token says.", struct: { rank: { type: u8, example: 1, doc: "Higher is mightier." } } }\n';
const club = `protocol: club
doc: Has members.
versions:
  1: { status: draft, packing: byte, doc: "The first release." }
frame: { version: u8, tag: u8 }
${KEYS}${CLAIMS}messages:
  command:
    Join: { tag: 1, doc: "Become a member." }
  result:
    Joined: { tag: 1, doc: "It is done." }
    Full: { tag: 2, doc: "No room is left." }
flows:
  join: { ask: Join, answer: [Joined], refusal: [Full] }
`;

function documentOf(loaded: LoadResult): SchemaDocument {
  if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
  return loaded.document;
}

function saved(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const load = (text: string) => documentOf(loadSchema(text, join(folder, "schema.yaml")));
const withClaim = (claim: string, types = "") =>
  club.replace(/struct: .*\n/, `struct: { one: { ${claim}, doc: "A claim." } } }\n${types}`);

function outputOf(text: string, output: "manual" | "model", name: string): string {
  const files = generate(load(text), {
    wireImport: "",
    importExtension: ".ts",
    sourceName: "club.yaml",
    emit: [output],
  });
  return files.find((file) => file.name === name)?.text ?? "";
}

test.each([
  ["version: u8, tag: u8", "010107"],
  ['magic: cl, tag: "string<u8>"', "636c013107"],
])("claims are a frame of the schema's own kind: %s", (frame, hex) => {
  const tagged = frame.includes("string") ? club.replace(/tag: (\d)/g, "tag: t$1") : club;
  const [version] = lowerSchema(load(tagged.replace("version: u8, tag: u8", frame))).versions;
  const { bytes } = writeFrame(version!, "callerClaims", { type: "ClaimsOfCaller", claims: { rank: 7 } });
  expect(Buffer.from(bytes).toString("hex")).toBe(hex);
});

test("the schema that a store keeps has both keys, and can be loaded", () => {
  const document = load(club);
  const stored = documentOf(loadStoredSchema(storedSchemaText(document)));
  expect(stored).toMatchObject({ caller: "Claims", statuses: { Full: 422 } });
  expect(Object.keys(stored.messages)).toEqual(Object.keys(document.messages));
});

test("the catalog has the JSON of the claims", async () => {
  const { definition } = await buildService(club);
  expect(JSON.parse(definition.catalog?.json ?? "")).toMatchObject({ Claims: { fields: [{ name: "rank" }] } });
});

test("a schema without caller keeps a family of its own with the name callerClaims", () => {
  const own = 'messages:\n  callerClaims: { Mine: { tag: 1, doc: "The author\'s.", fields: { claims: Claims } } }\n';
  const document = load(club.replace(KEYS, "").replace("messages:\n", own));
  const stored = documentOf(loadStoredSchema(storedSchemaText(document)));
  expect(Object.keys(stored.messages["callerClaims"] ?? {})).toEqual(["Mine"]);
});

test("the formatter keeps both keys, and the lints have nothing to say", () => {
  const formatted = formatSchema(club, "club.yaml");
  expect(formatted.ok && load(formatted.text)).toEqual(load(club));
  expect(lintSchema(club, "club.yaml").diagnostics).toEqual([]);
});

test("the model has both keys, as model-schema.json describes them", () => {
  const model = JSON.parse(outputOf(club, "model", "club.model.json"));
  expect(model).toMatchObject({ caller: { type: "Claims", since: 1 }, statuses: { Full: 422 } });
  const shape = JSON.parse(readFileSync(join(root, "schema/model-schema.json"), "utf8"));
  const { caller, statuses } = shape.properties;
  const ajv = new Ajv2020({ validateSchema: false });
  const part = { type: "object", properties: { caller, statuses }, $defs: { version: shape.$defs.version } };
  expect(ajv.validate(part, model), ajv.errorsText()).toBe(true);
});

test("the manual names the claims, the version in which they begin, and the statuses", () => {
  const later = club.replace("frame:", '  2: { status: draft, packing: byte, doc: "Closed." }\nframe:');
  const manual = outputOf(later.replace("Claims: { doc", "Claims: { since: 2, doc"), "manual", "REFERENCE.md");
  expect(manual.replaceAll("\n", " ")).toMatch(/Each caller in version 2 has the claims \[`Claims`\]/);
  expect(manual).toContain("`Full` (HTTP status 422)");
  expect(outputOf(club.replace(KEYS + CLAIMS, ""), "manual", "REFERENCE.md")).not.toMatch(/Callers|HTTP/);
});

describe("the size of claims", () => {
  const zeros = (length: number) => Array.from({ length }, () => 0);
  const pick =
    '  Pick: { doc: "One of two.", union: u8, cases: { None: { tag: 1, doc: "No." }, Some: { tag: 2, doc: "Yes.", fields: { n: { type: u32, example: 1, doc: "A number." } } } } }\n';

  test.each([
    ["type: string<u16>?, length: ..20, example: a", "a".repeat(20), ""],
    ['type: "list<u8, u32>", count: ..3, example: [1]', zeros(3), ""],
    ["type: v32, example: 1", 2 ** 32 - 1, ""],
    ["type: uuid, example: 3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a5b", "3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a5b", ""],
    ["type: Pick", { type: "Some", n: 1 }, pick],
    [
      'type: "map<u8, Key, bool>", count: ..1, example: { a: true }',
      { ab: true },
      '  Key: { type: string<u8>, length: ..2, example: a, doc: "A key." }\n',
    ],
  ])("with %s is at most that of the longest value", (claim, one, types) => {
    const version = lowerSchema(load(withClaim(claim, types))).versions[0]!;
    const { frame } = version.families.find(({ name }) => name === "callerClaims")!;
    const { bytes } = writeFrame(version, "callerClaims", { type: "ClaimsOfCaller", claims: { one } as ValueRecord });
    expect(mostBits(frame, version)).toBe(8 * bytes.length);
  });

  test("has no bound if a type contains itself", () => {
    const tree = '  Tree: { depth: 3, doc: "Nested groups.", struct: { inner: Tree? } }\n';
    expect(lintSchema(withClaim("type: Tree", tree), "club.yaml").diagnostics).toMatchObject([
      { rule: "L025", message: expect.stringContaining("any number of bytes") },
    ]);
  });

  test("that the lint accepts is the greatest that fits into the log beside a UUID", () => {
    const lengthWith = (bytes: number) =>
      callerText(`user ${"0".repeat(36)}`, Buffer.alloc(bytes).toString("base64url")).length;
    expect(lengthWith(claimsBytesMax)).toBeLessThanOrEqual(callerBytesMax);
    expect(lengthWith(claimsBytesMax + 1)).toBeGreaterThan(callerBytesMax);
  });

  test("gets a warning from hawser check when it passes that limit", async () => {
    const check = (length: number) =>
      runHawser(["check", saved("long.yaml", withClaim(`type: string<u8>, length: ..${length}, example: a`))]);
    expect(await check(153)).toMatchObject({ exitCode: 0, stderr: "" });
    expect(await check(154)).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("can take 157 bytes") });
  });
});

test("hawser check warns of a claim of 64 bits", async () => {
  const check = (type: string) => runHawser(["check", saved("wide.yaml", withClaim(`type: ${type}, example: 1`))]);
  expect(await check("u53")).toMatchObject({ exitCode: 0, stderr: "" });
  expect(await check("u64")).toMatchObject({ exitCode: 0, stderr: expect.stringContaining("warning L027") });
});

describe("an import", () => {
  const importing = (list: string, more = "") => {
    saved("club.yaml", club);
    return `protocol: guild\ndoc: Imports.\nframe: { tag: u8 }\nimports: { ./club.yaml: [${list}] }\n${more}`;
  };

  test("brings the statuses of its refusals under their new names, and not its caller", () => {
    const { statuses, caller, messages } = load(importing("command, result, result.Full as Crowded"));
    expect([statuses, caller, Object.keys(messages)]).toEqual([{ Crowded: 422 }, undefined, ["command", "result"]]);
  });

  test("leaves a status to the schema, and brings none for messages that are no calls here", () => {
    expect(load(importing("command, result", "statuses: { Full: 410 }")).statuses).toEqual({ Full: 410 });
    expect(load(importing("command as request, result as response")).statuses).toBeUndefined();
  });

  test("can have the struct of the claims, but no family in their place", () => {
    const own = importing("command, result, Claims as Member", "caller: Member");
    expect(lowerSchema(load(own)).caller).toEqual({ type: "Member", since: 1 });
    const loaded = loadSchema(own.replace("result,", "result as callerClaims,"), join(folder, "schema.yaml"));
    expect(loaded.ok ? [] : loaded.diagnostics.map(({ rule }) => rule)).toContain("D009");
  });
});

describe("the lock of an open service", () => {
  const open = club.replace(KEYS + CLAIMS, "").replace("draft", "frozen");
  const closed = club.replace("statuses: { Full: 422 }\n", "").replace("draft", "frozen");

  async function locked(name: string): Promise<() => string> {
    expect(await runHawser(["freeze", "1", saved(`${name}.yaml`, open)])).toMatchObject({ exitCode: 0 });
    return () => readFileSync(join(folder, `${name}.lock.json`), "utf8");
  }

  test("keeps its version as it is when a new version takes caller up, and then protects that one", async () => {
    const lock = await locked("later");
    const before = JSON.parse(lock()).versions[1];
    const second = (text: string) =>
      saved("later.yaml", text.replace("frame:", '  2: { status: frozen, packing: byte, doc: "Closed." }\nframe:'));
    const path = second(closed.replace("Claims: { doc", "Claims: { since: 2, doc"));
    expect(await runHawser(["freeze", "2", path])).toMatchObject({ exitCode: 0, stderr: "" });
    expect(JSON.parse(lock())).toMatchObject({ lock: 4, versions: { 2: { projection: { hasCaller: true } } } });
    expect(JSON.parse(lock()).versions[1]).toEqual(before);
    expect(await runHawser(["check", second(open)])).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining("C075 caller: version 2: caller is deleted"),
    });
  });

  test("takes caller up in its frozen version, or gives it up, only if somebody allows that", async () => {
    await locked("same");
    for (const text of [closed, open]) {
      const path = saved("same.yaml", text);
      expect(await runHawser(["check", path])).toMatchObject({ exitCode: 1 });
      expect(await runHawser(["check", path, "--allow", "C075", "--because", "stopped"])).toMatchObject({
        exitCode: 0,
      });
      expect(await runHawser(["check", path])).toMatchObject({ exitCode: 0, stderr: "" });
    }
  });
});

/** Diagnostics about a short file use the terms of the short form, and the author's names as they are written. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { schemaBaseline } from "../../codegen/evolution/baseline.ts";
import { compareSchemas } from "../../codegen/evolution/compare-schemas.ts";
import { findingDiagnostics } from "../../codegen/evolution/finding-diagnostics.ts";
import { forShortForm } from "../../codegen/evolution/short-form-findings.ts";
import type { Diagnostic } from "../../codegen/schema/diagnostics.ts";
import { lintSchema } from "../../codegen/schema/lint/lint-schema.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { asReleased } from "../../codegen/schema/short/history.ts";
import { tries } from "../support/effort.ts";
import { Project } from "../support/short-project.ts";
import { editedService, validService } from "./mistakes.ts";

describe.each(["version", "versions", "struct", "bool", "default", "olderAs", "f64"])("the name %s stays", (name) => {
  test("in the hint of a rule", () => {
    const text = `service: s\ntables: { a: { fields: { ${name}: int }, key: missing } }\ncommands: { Ping: {} }`;
    expect(lintSchema(text, "s.yaml").diagnostics).toMatchObject([{ rule: "D002", hint: `its fields are ${name}` }]);
  });

  test("in a change of a release", async () => {
    const withType = (type: string) => `service: s\ncommands: { Put: { args: { ${name}: ${type} } } }\n`;
    const project = await Project.released(withType("boolean"));
    const { diagnostics } = changesBetween(withType("string"), project.read(), project.schema);
    expect(diagnostics).toMatchObject([{ message: `release 1: Put.${name} was string and is boolean` }]);
  });
});

test("a finding keeps its message in the long form, by which locks recognize an allowed change", async () => {
  const withUnit = (unit: string) => `service: s\ncommands: { Put: { args: { a: { type: int, unit: ${unit} } } } }\n`;
  const project = await Project.released(withUnit("s"));
  expect(changesBetween(withUnit("ms"), project.read(), project.schema)).toMatchObject({
    findings: [{ message: "command.Put.a had unit: ms and has unit: s" }],
    diagnostics: [{ message: "release 1: Put.a had unit: ms and has unit: s" }],
  });
});

test("a long file and the short file that it imports each get their own terms", () => {
  const project = new Project(
    "doc: D.\nimports: { ./short.yaml: [B] }\ntypes: { A: { type: bool, range: 1..2, doc: A. } }",
  );
  project.write("service: s\ntypes: { B: { type: boolean, range: 1..2 } }", "short.yaml");
  expect(lintSchema(project.read(), project.schema).diagnostics).toMatchObject([
    { message: expect.stringMatching(/not for bool$/) },
    { message: expect.stringMatching(/not for boolean$/) },
  ]);
});

test("no term of the long form appears in a diagnostic about a short file", async () => {
  const project = await Project.released(validService);
  await fc.assert(
    fc.property(editedService, (text) => {
      const unreleased = lintSchema(text, "s.yaml");
      expectShortTerms(unreleased.diagnostics);
      expectShortTerms(lintSchema(`${text}release: 1\n`, project.schema).diagnostics);
      if (unreleased.isValid) expectShortTerms(changesBetween(text, project.read(), project.schema).diagnostics);
    }),
    { numRuns: tries(50) },
  );
});

function expectShortTerms(diagnostics: readonly Diagnostic[]): void {
  for (const { rule, message, hint } of diagnostics) {
    const text = `${rule} ${message} | ${hint}`;
    expect(text).not.toMatch(/\b(versions?(?! control)|default|olderAs|struct|bool|[iu]53|f64|v32)\b/);
    expect(text).not.toMatch(/\b(the message|a message of|(command|query|work|result|\w+Result)\.[A-Z])/);
    // A phrase turns into this text in a template without the tag.
    expect(text).not.toContain("[object Object]");
  }
}

/** Compares a released file with a rival first release. */
function changesBetween(rival: string, text: string, file: string) {
  const before = loadSchema(rival, "s.yaml");
  const after = loadSchema(text, file);
  if (!before.ok || !after.ok) throw new Error("both schemas must be valid");
  const findings = forShortForm(compareSchemas(schemaBaseline(asReleased(before.document)), after));
  return { findings, diagnostics: findingDiagnostics(findings, { text, file, source: after.source }) };
}

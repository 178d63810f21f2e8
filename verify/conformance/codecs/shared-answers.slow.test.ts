import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { service } from "hawser/service";
import { testMachine } from "hawser/testing";
import { Project } from "ts-morph";
import { expect, test } from "vitest";
import { generate } from "../../../codegen/generate.ts";
import { renderDiagnostics } from "../../../codegen/schema/diagnostics.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { billingSchema } from "../../../test/support/billing-schema.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { root } from "./schemas.ts";

/** Every output of a service whose families have answers of the same name, and which writes the refusal `Closed` only once. */
const folder = sharedDirectory(join(import.meta.dirname, "tmp-"));

const schema = billingSchema
  .replace("  query:", "    Closed: { tag: 5, doc: It is gone., fields: { account: Id } }\n  query:")
  .replaceAll("refusal: [Forbidden]", "refusal: [Forbidden, Closed]");
const loaded = loadSchema(schema, "billing.yaml");
if (!loaded.ok) throw new Error(renderDiagnostics(loaded.diagnostics));
const files = generate(loaded.document, {
  emit: ["typescript", "python", "go", "openapi", "manual"],
  wireImport: "hawser/wire",
  importExtension: ".ts",
  sourceName: "billing.yaml",
});
for (const { name, text } of files) {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), text);
}
const textOf = (ending: string) => files.find(({ name }) => name.endsWith(ending))?.text ?? "";
const has = (program: string, option: string) =>
  process.env["CI"] !== undefined || spawnSync(program, [option]).status === 0;

test("TypeScript compiles, and each call gets the answer of its own family, also in JSON", async () => {
  const project = new Project({ tsConfigFilePath: join(root, "tsconfig.json"), skipAddingFilesFromTsConfig: true });
  const problems = project.addSourceFilesAtPaths(join(folder, "*.ts")).flatMap((file) => file.getPreEmitDiagnostics());
  expect(project.formatDiagnosticsWithColorAndContext(problems)).toBe("");
  const { api } = await import(join(folder, "http.ts"));
  const { clientCodec } = await import(join(folder, "codec.ts"));
  const machine = testMachine(
    () =>
      service(api.definition, {
        commands: { Open: () => ({ type: "Forbidden" }) },
        queries: {
          Balance: (query) => ({ ...query, type: Reflect.get(query, "account") === 7 ? "Forbidden" : "Closed" }),
        },
        timers: { renew: () => {} },
        work: { Charge: { done: () => {}, failed: () => {} } },
      }),
    { codec: clientCodec(1) },
  );
  const session = await machine.session();
  const open = api.json.command.fromJson('{"type":"Open","id":1,"plan":"Small"}');
  const balance = api.json.query.fromJson('{"type":"Balance","account":7}');
  expect(api.json.result.toJson(await session.submit(open))).toBe('{"type":"Forbidden"}');
  expect(api.json.queryResult.toJson(await session.query(balance))).toBe('{"type":"Forbidden","account":7}');
  const closed = await session.query({ ...balance, account: 8 });
  for (const json of [api.json.result, api.json.queryResult])
    expect(json.toJson(closed)).toBe('{"type":"Closed","account":8}');
});

test.runIf(has("python3", "--version"))("Python", () => {
  const program = `import billing
from billing import service
client = service.Client(lambda request: bytes([1, 2] if request.kind == "command" else [1, 3, 7]))
print(client.submit(billing.Open(1, billing.Plan.SMALL)), client.query(billing.QueryBalance(7)))
client = service.Client(lambda request: bytes([1, 5, 8]))
print(client.submit(billing.Open(1, billing.Plan.SMALL)), client.query(billing.QueryBalance(8)))
class Worker:
    def charge(self, job): return billing.WorkResultDone()
print(service.do_work(Worker(), bytes([1, 1])).hex())`;
  expect(execFileSync("python3", ["-B", "-c", program], { cwd: folder, encoding: "utf8" })).toBe(
    "ResultForbidden() QueryResultForbidden(account=7)\nClosed(account=8) QueryResultClosed(account=8)\n0104\n",
  );
});

test.runIf(has("go", "version"))("Go", () => {
  writeFileSync(join(folder, "go.mod"), "module example.com/shared\n\ngo 1.27\n");
  writeFileSync(
    join(folder, "main.go"),
    `package main
import ("fmt"; "example.com/shared/billing")
func main() {
	refusal, _ := billing.DecodeOpenAnswer([]byte{1, 2})
	other, _ := billing.DecodeQueryBalanceAnswer([]byte{1, 3, 7})
	original, _ := billing.DecodeOpenAnswer([]byte{1, 5, 8})
	shared, _ := billing.DecodeQueryBalanceAnswer([]byte{1, 5, 8})
	fmt.Printf("%T %T %T %T", refusal, other, original, shared)
}`,
  );
  expect(execFileSync("go", ["run", "."], { cwd: folder, encoding: "utf8" })).toBe(
    "*billing.ResultForbidden *billing.QueryResultForbidden *billing.Closed *billing.QueryResultClosed",
  );
});

test("OpenAPI refers to the refusal of each call", () => {
  const { schemas } = JSON.parse(textOf("openapi.json")).components;
  const refusalsOf = (name: string) => schemas[schemas[name].properties.refusal.$ref.split("/").at(-1)].anyOf;
  expect(JSON.stringify(refusalsOf("OpenRefusal"))).toContain("/ResultForbidden");
  expect(JSON.stringify(refusalsOf("QueryBalanceRefusal"))).toContain("/QueryResultForbidden");
  expect(JSON.stringify(refusalsOf("OpenRefusal"))).toContain("/Closed");
  expect(JSON.stringify(refusalsOf("QueryBalanceRefusal"))).toContain("/QueryResultClosed");
});

test("the manual names each flow only at its own messages", () => {
  const lines = textOf("REFERENCE.md").match(/Flow \[.*/g);
  expect(lines).toMatchInlineSnapshot(`
    [
      "Flow [open](#flow-open): answered by [\`result.Done\`](#message-result-Done) or [\`result.Forbidden\`](#message-result-Forbidden) or [\`result.Closed\`](#message-result-Closed).",
      "Flow [open](#flow-open): answers [\`Open\`](#message-command-Open).",
      "Flow [open](#flow-open): answers [\`Open\`](#message-command-Open).",
      "Flow [open](#flow-open): answers [\`Open\`](#message-command-Open).",
      "Flow [balance](#flow-balance): answered by [\`queryResult.Balance\`](#message-queryResult-Balance) or [\`queryResult.Forbidden\`](#message-queryResult-Forbidden) or [\`queryResult.Closed\`](#message-queryResult-Closed).",
      "Flow [balance](#flow-balance): answers [\`query.Balance\`](#message-query-Balance).",
      "Flow [balance](#flow-balance): answers [\`query.Balance\`](#message-query-Balance).",
      "Flow [balance](#flow-balance): answers [\`query.Balance\`](#message-query-Balance).",
      "Flow [charge](#flow-charge): answered by [\`workResult.Done\`](#message-workResult-Done).",
      "Flow [charge](#flow-charge): answers [\`Charge\`](#message-work-Charge).",
    ]
  `);
});

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, delimiter, join } from "node:path";
import { parse } from "yaml";
import { emitKaitai } from "../../codegen/emit/kaitai/emit-kaitai.ts";
import type { Model } from "../../codegen/model/model.ts";
import { isJavaMissing, javaSources, mavenJars, outputOf } from "../../test/support/java.ts";
import { checkedSchema, checkedSchemas } from "./codecs/schemas.ts";
import { compileKsy } from "./kaitai-javascript.ts";
import type { Outcome } from "./run-language.ts";

/** Compiles Kaitai's readers for Java for all schemas that hawser ships, and for those that cover the language. */
export async function compileAllJavaReaders(): Promise<Outcome> {
  const schemas = [...checkedSchemas(0), ...FURTHER_SCHEMAS.map((file) => checkedSchema(file, 0))];
  const isSkipped = isJavaMissing();
  const failures = isSkipped ? [] : await javaReaderErrors(schemas.map(({ model }) => model));
  const toolchain = isSkipped ? "needs javac and mvn" : `javac, compiles ${schemas.length} schemas`;
  const counts = { passed: 0, vectors: 0, rejected: 0, refusals: 0, written: undefined };
  return { name: "Java", toolchain, runtime: RUNTIME, isSkipped, failures, ...counts };
}

/** The errors of Kaitai's compiler and of javac in the readers for these schemas. */
export async function javaReaderErrors(models: readonly Model[]): Promise<readonly string[]> {
  const jars = await mavenJars(RUNTIME);
  const folder = mkdtempSync(join(tmpdir(), "hawser-kaitai-"));
  try {
    const refusals: string[] = [];
    for (const [index, model] of models.entries())
      await writeReaders(model, folder, `schema${index}`).catch((error) =>
        refusals.push(`${model.protocol}: ${error}`),
      );
    const options = ["-nowarn", "-encoding", "UTF-8", "-cp", jars.join(delimiter)];
    return await outputOf(["javac", ...options, ...javaSources(folder)]).then(
      () => refusals,
      ({ message }: Error) => [...refusals, ...message.split(`${folder}/`)],
    );
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Each schema gets a package, because several have the same protocol name. */
async function writeReaders(model: Model, folder: string, packageName: string): Promise<void> {
  mkdirSync(join(folder, packageName));
  // A file in `java/` follows the usual one, and replaces it here.
  const all = emitKaitai(model, { sourceName: "schema" }).filter(({ name }) => !/\/(javascript|rust)\//.test(name));
  const files = new Map(all.map(({ name, text }) => [basename(name), text]));
  for (const ksy of files.values())
    for (const [name, source] of Object.entries(await compileKsy("java", parse(ksy))))
      writeFileSync(join(folder, packageName, basename(name)), `package ${packageName}; ${source}`);
}

const RUNTIME = "io.kaitai:kaitai-struct-runtime:0.11";

const FURTHER_SCHEMAS = [
  ...["counter/counter", "device/logger", "export/orders", "seats/seats", "tickets/tickets"].map(
    (name) => `examples/${name}.yaml`,
  ),
  "templates/protocol/typescript/schema.yaml",
  "templates/typescript/schema.yaml",
  "verify/conformance/schemas/wide-switches.yaml",
];

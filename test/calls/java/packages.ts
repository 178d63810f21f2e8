import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect } from "vitest";
import { adapterSources } from "../../../codegen/drivers/java/java-calls-driver.ts";
import { plannedCalls } from "../../../codegen/emit/planned-calls.ts";
import { checkedSchema } from "../../../verify/conformance/codecs/schemas.ts";
import { compileJava, javaSources, mavenJars } from "../../support/java.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { root } from "../../support/run-program.ts";

/** Generates a package with calls into a folder. A relative path starts at the repository. */
export async function generateCalls(folder: string, schema: string, name: string): Promise<void> {
  const args = ["--out", folder, "--emit", "java,calls,zeromq", "--java-package", name];
  const generated = await runHawser(["generate", resolve(root, schema), ...args]);
  expect(generated.exitCode, generated.printed).toBe(0);
}

/** Writes the adapter of `hawser conform --calls` for a package. A folder can have only one. */
export function writeAdapter(folder: string, schema: string, name: string): void {
  const { model } = checkedSchema(schema, 0);
  const families = plannedCalls(model, { emit: ["calls"] });
  mkdirSync(join(folder, "steering"));
  for (const [type, text] of adapterSources({ model, families, hasZeromq: true, path: `generated/${name}` }))
    writeFileSync(join(folder, "steering", `${type}.java`), text);
}

/** Compiles all sources of a folder with some programs, as strictly as the codecs. Returns the class path. */
export async function compileCalls(folder: string, programs: readonly string[] = []): Promise<readonly string[]> {
  const jars = await mavenJars("org.zeromq:jeromq:0.6.0");
  await compileJava([...javaSources(folder), ...programs], join(folder, "classes"), jars, ["-Xdoclint:all,-missing"]);
  return [join(folder, "classes"), ...jars];
}

/** Compiles the programs of this folder with the packages that they use. */
export async function buildCases(folder: string): Promise<readonly string[]> {
  for (const name of ["mixed", "shelf"]) await generateCalls(folder, `test/calls/${name}.yaml`, name);
  return compileCalls(folder, javaSources(import.meta.dirname));
}

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { compileJava, javaSources, mavenJars } from "../support/java.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

/** Compiles examples/java-client and ExampleTasks.java, without a warning. Returns the class path. */
export async function buildJavaClient(folder: string): Promise<readonly string[]> {
  const outputs = { "schema/messages.yaml": "java,calls,zeromq", "examples/key-value/kv.yaml": "java" };
  for (const [schema, emit] of Object.entries(outputs)) {
    const generated = await runHawser(["generate", join(root, schema), "--out", folder, "--emit", emit]);
    expect(generated.exitCode, generated.printed).toBe(0);
  }
  const example = join(root, "examples/java-client");
  const own = readdirSync(example).filter((name) => name.endsWith(".java"));
  const programs = [...own.map((name) => join(example, name)), join(import.meta.dirname, "ExampleTasks.java")];
  const jars = await mavenJars("org.zeromq:jeromq:0.6.0");
  await compileJava([...javaSources(folder), ...programs], join(folder, "classes"), jars);
  return [join(folder, "classes"), ...jars];
}

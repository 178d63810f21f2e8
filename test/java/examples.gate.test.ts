import { join } from "node:path";
import { expect, test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { compileJava, isJavaMissing, javaSources, mavenJars } from "../support/java.ts";
import { runHawser } from "../support/run-hawser.ts";
import { root } from "../support/run-program.ts";

test.skipIf(isJavaMissing()).each([
  ["java-client", ["schema/messages.yaml", "examples/key-value/kv.yaml"]],
  ["zeromq", ["examples/zeromq/stock.yaml"]],
])("examples/%s compiles with its generated code, without a warning (needs javac and mvn)", async (name, schemas) => {
  const folder = newDirectory();
  for (const schema of schemas) {
    const emit = schema.endsWith("kv.yaml") ? "java" : "java,calls,zeromq";
    const generated = await runHawser(["generate", join(root, schema), "--out", folder, "--emit", emit]);
    expect(generated.exitCode, generated.printed).toBe(0);
  }
  // Whoever has followed the example's README has a folder of generated code there.
  const programs = javaSources(join(root, "examples", name)).filter((file) => !file.includes("/generated/"));
  expect(programs).toContain(join(root, "examples", name, "Client.java"));
  const jars = await mavenJars("org.zeromq:jeromq:0.6.0");
  await compileJava([...javaSources(folder), ...programs], join(folder, "classes"), jars);
});

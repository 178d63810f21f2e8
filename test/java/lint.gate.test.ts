import { join } from "node:path";
import { expect, test } from "vitest";
import { isJavaMissing, javaCommand, mavenJars, outputOf } from "../support/java.ts";
import { root } from "../support/run-program.ts";

test.skipIf(isJavaMissing())("all hand-written Java passes Checkstyle (needs javac and mvn)", async () => {
  const listed = await outputOf([
    "git",
    "-C",
    root,
    "ls-files",
    "--cached",
    "--others",
    "--exclude-standard",
    "*.java",
  ]);
  const files = listed.trimEnd().split("\n");
  expect(files).toContain("codegen/emit/java/runtime/WireWriter.java");
  const jars = await mavenJars("com.puppycrawl.tools:checkstyle:14.6.0");
  const args = ["-c", join(import.meta.dirname, "checkstyle.xml"), ...files.map((file) => join(root, file))];
  // Checkstyle exits with the number of its errors, so 256 of them would look like none.
  expect(await outputOf(javaCommand(jars, "com.puppycrawl.tools.checkstyle.Main", ...args))).not.toContain("[ERROR]");
});

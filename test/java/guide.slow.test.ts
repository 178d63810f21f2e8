import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";
import { compileScala, isJavaMissing, javaCommand, outputOf } from "../support/java.ts";
import { pathWithNpx } from "../support/npx-from-sources.ts";
import { root } from "../support/run-program.ts";

test.skipIf(isJavaMissing())("docs/protocols/java.md shows what its programs print (needs javac and mvn)", async () => {
  const folder = newDirectory();
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(root, join(folder, "node_modules/hawser"));
  // Debian has no Scala 3, so the compiler from Maven Central takes the place of the command.
  const runScala = async () => {
    const sources = [join(folder, "Ping.scala")];
    const classPath = await compileScala(sources, join(folder, "scala"), [join(folder, "target/classes")]);
    return { exitCode: 0, printed: await outputOf(javaCommand(classPath, "ping")) };
  };
  const env = { PATH: pathWithNpx(folder) };
  await followPage("docs/protocols/java.md", {
    folder,
    env,
    shortcut: (command) => (command.startsWith("scala ") ? runScala() : undefined),
  });
  // Maven must build the program without the classes that javac has left.
  rmSync(join(folder, "target"), { recursive: true });
  await followPage("examples/builds/maven.md", { folder, env });
});

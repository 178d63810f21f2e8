import { spawn } from "node:child_process";
import { beforeAll, describe } from "vitest";
import { testExampleClient } from "./example-clients/cases.ts";
import { buildJavaClient } from "./example-clients/java.ts";
import { sharedDirectory } from "./support/directories.ts";
import { isJavaMissing, javaCommand } from "./support/java.ts";

describe.skipIf(isJavaMissing())("a client in Java (needs javac and mvn)", () => {
  const folder = sharedDirectory();
  let classPath: readonly string[];
  beforeAll(async () => {
    classPath = await buildJavaClient(folder);
  }, 300_000);

  testExampleClient((_context, args) => {
    const [program = "", ...rest] = javaCommand(classPath, "ExampleTasks", ...args);
    return spawn(program, rest);
  });
});

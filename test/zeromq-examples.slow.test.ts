import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, test } from "vitest";
import { freePort } from "./support/child-server.ts";
import { newDirectory } from "./support/directories.ts";
import { followPage } from "./support/follow-page.ts";
import { isJavaMissing } from "./support/java.ts";
import { isPythonMissing } from "./support/python.ts";
import { root } from "./support/run-program.ts";

describe.skipIf(isJavaMissing() || isPythonMissing())("examples with JeroMQ (needs javac, mvn and python3)", () => {
  const env = { NODE_OPTIONS: "--conditions=hawser-source" };
  const fromSources = { "npx hawser": `npx tsx ${join(root, "cli/main.ts")}` };

  test("the README of the three languages works", async () => {
    const folder = copyOf("zeromq");
    const port = `:${await freePort()}`;
    for (const file of ["server.ts", "client.py", "Client.java"].map((name) => join(folder, name))) {
      writeFileSync(file, readFileSync(file, "utf8").replace(":7100", port));
    }
    await followPage("examples/zeromq/README.md", { folder, env, replace: { ...fromSources, ":7100": port } });
  });

  test("the Java client's README works", async () => {
    await followPage("examples/java-client/README.md", {
      folder: copyOf("java-client"),
      env,
      replace: { ...fromSources, "../key-value": join(root, "examples/key-value"), ":7000": `:${await freePort()}` },
    });
  });
});

function copyOf(example: string): string {
  const folder = newDirectory(join(root, "test/tmp-example-"));
  const filter = (path: string) => !["generated", "target", "venv", "data"].includes(basename(path));
  cpSync(join(root, "examples", example), folder, { recursive: true, filter });
  return folder;
}

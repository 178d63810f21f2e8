import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { describe, expect, test } from "vitest";
import { freePort } from "./support/child-server.ts";
import { newDirectory } from "./support/directories.ts";
import { followPage } from "./support/follow-page.ts";
import { isJavaMissing } from "./support/java.ts";
import { isPythonMissing } from "./support/python.ts";
import { root } from "./support/run-program.ts";

describe.skipIf(isJavaMissing() || isPythonMissing())("examples with JeroMQ (needs javac, mvn and python3)", () => {
  const env = { NODE_OPTIONS: "--conditions=hawser-source" };
  const fromSources = { "npx hawser": `npx tsx ${join(root, "cli/main.ts")}` };

  test("the guide for three languages prints the example's programs, and works", async () => {
    const page = "docs/protocols/zeromq.md";
    const folder = copyOf("zeromq");
    for (const file of ["server.ts", "client.py"]) {
      expect(readFileSync(join(root, page), "utf8")).toContain(readFileSync(join(folder, file), "utf8"));
    }
    const port = `:${await freePort()}`;
    // The page only links to this file, so following the page does not write it.
    const javaClient = join(folder, "Client.java");
    writeFileSync(javaClient, readFileSync(javaClient, "utf8").replace(":7100", port));
    await followPage(page, { folder, env, replace: { ...fromSources, ":7100": port } });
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

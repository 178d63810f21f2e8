import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { packageNameFor } from "../../cli/init/package-name.ts";
import { type OptionalPart, projectFiles } from "../../cli/init/project-files.ts";
import { sharedDirectory } from "../support/directories.ts";
import { root, runProgram } from "../support/run-program.ts";

/** Tests the decisions of `hawser init` before it writes files. init-service.slow.test.ts runs the result. */
const folder = sharedDirectory();

function write(path: string, text: string): void {
  mkdirSync(join(folder, path, ".."), { recursive: true });
  writeFileSync(join(folder, path), text);
}

describe("it writes nothing", () => {
  test.each([
    [[], "init needs a directory (see hawser init --help)"],
    [[""], "init needs a directory (see hawser init --help)"],
    [["a", "b"], "init takes one directory, got a b"],
    [["new", "--with", "cobol"], '--with has "cobol", but a service can have only: go, python, cluster, keys'],
    [["new", "--protocol", "--with", "keys"], '--with has "keys", but a protocol can have only: go, python'],
    [["full", "--protocol"], "full is not empty, it has notes.txt: name a new directory, or an empty one"],
    [["full"], "full is not empty, it has notes.txt: name a new directory, or an empty one"],
    [["full/notes.txt"], "cannot write full/notes.txt: not a directory"],
    [["full/notes.txt/service"], "cannot write full/notes.txt/service: not a directory"],
    [["/proc/service"], "cannot write /proc/service: no such file or directory"],
  ])("where it is given %j", (args, message) => {
    write("full/notes.txt", "mine");
    const { status, stderr } = runProgram(join(root, "cli/main.ts"), ["init", ...args], folder);
    expect({ status, stderr }).toEqual({ status: 2, stderr: `hawser: ${message}\n` });
    expect(readdirSync(join(folder, "full"))).toEqual(["notes.txt"]);
  });
});

test.each([
  ["warehouse", "warehouse"],
  ["My Warehouse", "my-warehouse"],
  ["Größe é", "gro-e-e"],
  ["倉庫", "service"],
  ["...", "service"],
  [".hidden_", "hidden"],
  ["hawser", "hawser-service"],
  ["node_modules", "node_modules-service"],
  ["a".repeat(250), "a".repeat(200)],
])("a directory %j makes a package %j", (directory, name) => {
  expect(packageNameFor(directory, ["hawser", "lmdb"], "service")).toBe(name);
});

test("a service has what serves clusters and keys only by an option", async () => {
  async function written(parts: readonly OptionalPart[]) {
    const project = {
      kind: "service",
      languages: [],
      parts,
      directoryName: "shop",
      hawser: "file:hawser.tgz",
    } as const;
    const files = new Map((await projectFiles(root, project)).map(({ path, content }) => [path, content]));
    return {
      packages: Object.keys(JSON.parse(files.get("package.json") ?? "").dependencies),
      manifests: [...files.keys()].filter((path) => path.startsWith("deploy/kubernetes/")).length,
      usesTcp: files.get("src/connection.ts")?.includes("tcp://"),
      sections: files.get("README.md")?.match(/^## (Keys|Clients in)/gm),
    };
  }
  const plain = { packages: ["hawser", "jose"], manifests: 1, usesTcp: false, sections: null };
  expect(await written([])).toEqual(plain);
  const packages = [...plain.packages, "sodium-native"];
  expect(await written(["keys"])).toEqual({ ...plain, packages, usesTcp: true, sections: ["## Keys"] });
  const grpc = ["@grpc/grpc-js", "@grpc/proto-loader"];
  expect(await written(["cluster"])).toEqual({ ...plain, packages: [...grpc, ...packages], manifests: 2 });
});

test("the service that the guides teach is that of the template", () => {
  const read = (path: string) => readFileSync(join(root, path), "utf8");
  const files = ["schema.yaml", "src/warehouse.ts", "src/server.ts"];
  const template = files.map((file) => read(`templates/typescript/${file}`)).join("\n");
  const guides = ["handlers", "timers", "jobs"].map((page) => read(`docs/services/${page}.md`)).join("\n");
  const blocks = [...guides.matchAll(/```(?:yaml|typescript)\n([\s\S]*?)\n```/g)];
  expect(blocks.length).toBeGreaterThan(5);
  for (const part of blocks.flatMap(([, block = ""]) => block.split("\n\n")))
    expect(unindented(template)).toContain(unindented(part));
});

function unindented(text: string): string {
  return text.replace(/^ +/gm, "");
}

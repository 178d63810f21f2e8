import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { type Ended, followPage } from "../support/follow-page.ts";
import { root } from "../support/run-program.ts";

const { version } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

test.each(["zeromq", "zmtp"])("the tutorial for a client and a server works as printed on %s", async (transport) => {
  const folder = newDirectory();
  const project = join(folder, "counter");
  await followPage("docs/tutorials/client-and-server.md", {
    folder,
    env: { NODE_OPTIONS: "--conditions=hawser-source" },
    replace: {
      'transport = "zeromq"': `transport = "${transport}"`,
      ":7001": `:${await freePort()}`,
      ":7002": `:${await freePort()}`,
    },
    shortcut: (command) => {
      if (command.startsWith("npm pack")) return Promise.resolve({ exitCode: 0, printed: "" });
      if (!command.startsWith("npm install")) return undefined;
      expect(command).toContain(`hawser-${version}.tgz`);
      return linkSources(project);
    },
  });
  expect(readFileSync(join(project, "shared.ts"), "utf8")).toContain(`transport = "${transport}"`);

  const programs = readdirSync(project).filter((name) => name.endsWith(".ts"));
  const rules = [
    "--noEmit",
    "--strict",
    "--exactOptionalPropertyTypes",
    "--skipLibCheck",
    "--module",
    "nodenext",
    "--types",
    "node",
  ];
  const fromSources = [
    "--customConditions",
    "hawser-source",
    "--allowImportingTsExtensions",
    "--target",
    "esnext",
    "--lib",
    "esnext",
  ];
  const tsc = spawnSync("npx", ["tsc", ...rules, ...fromSources, ...programs], { cwd: project, encoding: "utf8" });
  expect(tsc).toMatchObject({ stdout: "", status: 0 });
});

/** Saves a build of the package. The tutorial for a first service installs a packed file. */
async function linkSources(project: string): Promise<Ended> {
  const modules = join(project, "node_modules");
  mkdirSync(modules);
  symlinkSync(root, join(modules, "hawser"));
  for (const name of [".bin", "@types"]) symlinkSync(join(root, "node_modules", name), join(modules, name));
  return { exitCode: 0, printed: "" };
}

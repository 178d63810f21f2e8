import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { freePort } from "../support/child-server.ts";
import { copyClone } from "../support/copy-clone.ts";
import { newDirectory } from "../support/directories.ts";
import { followPage } from "../support/follow-page.ts";
import { root } from "../support/run-program.ts";

test("a service without the template works from an empty folder, and its programs have no type error", async () => {
  const folder = newDirectory();
  copyClone(join(folder, "hawser"));
  const [address, httpAddress] = [`tcp://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  await followPage("test/tutorials/empty-folder.md", {
    folder,
    env: { ADDRESS: address, HTTP_ADDRESS: httpAddress, ADMIN_ADDRESS: "http://127.0.0.1:0" },
    replace: { "tcp://127.0.0.1:7000": address, "http://127.0.0.1:8080": httpAddress },
  });

  const project = join(folder, "seats");
  const programs = readdirSync(project).filter((name) => name.endsWith(".ts"));
  expect(programs).toHaveLength(3);
  const types = ["--types", "node", "--typeRoots", join(root, "node_modules/@types")];
  const args = [
    join(root, "node_modules/typescript/bin/tsc"),
    "--noEmit",
    "--strict",
    "--module",
    "nodenext",
    ...types,
  ];
  const tsc = spawnSync(process.execPath, [...args, ...programs], { cwd: project, encoding: "utf8" });
  expect(tsc).toMatchObject({ stdout: "", status: 0 });
});

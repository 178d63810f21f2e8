import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { freePort } from "./support/child-server.ts";
import { copyClone } from "./support/copy-clone.ts";
import { followPage } from "./support/follow-page.ts";
import { useRegistry } from "./support/registry.ts";
import { root } from "./support/run-program.ts";

useRegistry();
const read = (page: string) => readFileSync(join(root, page), "utf8");

test("the README is short", () => {
  expect(read("README.md").split("\n").length).toBeLessThanOrEqual(130);
});

test("it shows the whole service that npm start runs and kills, in at most 25 lines", () => {
  const files = ["seats.yaml", "seats.ts"].map((name) => read(`examples/seats/${name}`));
  for (const file of files) expect(read("README.md")).toContain(`\n${file}\`\`\``);
  expect(files.join("").match(/\n/g)?.length).toBeLessThanOrEqual(25);
});

test("its commands begin a project that serves, and its schema gives the bytes that it shows", async () => {
  const folder = mkdtempSync(join(tmpdir(), "hawser-readme-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  copyClone(join(folder, "hawser"));
  const free = { ADDRESS: `tcp://127.0.0.1:${await freePort()}`, ADMIN_ADDRESS: "http://127.0.0.1:0" };
  const commands = await followPage("README.md", {
    folder: join(folder, "hawser"),
    env: { ...free, HTTP_ADDRESS: "http://127.0.0.1:0" },
    // The examples have tests of their own, and of `npm ci` this copy lacks only the build.
    replace: { "npm ci && npm start": "npm run build", "npm run tickets": "true", "npm ci && npm test": "true" },
  });
  expect(commands.at(-1)).toContain("hawser encode");
});

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { newestVersion } from "../generated/protocol/versions.ts";
import { freePort } from "./support/child-server.ts";
import { copyClone } from "./support/copy-clone.ts";
import { newDirectory } from "./support/directories.ts";
import { followPage } from "./support/follow-page.ts";
import { root } from "./support/run-program.ts";

const read = (page: string) => readFileSync(join(root, page), "utf8");

test("the README is short", () => {
  expect(read("README.md").split("\n").length).toBeLessThan(150);
});

test("no line of its code is cut off at GitHub's width", () => {
  const lines = (read("README.md").match(/^```[\s\S]*?^```/gm) ?? []).flatMap((block) => block.split("\n"));
  expect(lines.length).toBeGreaterThan(50);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
});

test("it shows the files that it runs as they are", () => {
  for (const name of ["ping/ping.yaml", "ping/server.ts", "ping/client.py", "echo/echo.ts"])
    expect(read("README.md")).toContain(`\n${read(`examples/${name}`)}\`\`\``);
});

test("it shows the whole service that npm start runs and kills, in at most 25 lines", () => {
  const files = ["seats.yaml", "seats.ts"].map((name) => read(`examples/seats/${name}`));
  for (const file of files) expect(read("README.md")).toContain(`\n${file}\`\`\``);
  expect(files.join("").match(/\n/g)?.length).toBeLessThanOrEqual(25);
});

// The tests that follow these pages put in the next version, so they would not notice a wrong one.
test.each(["README.md", "docs/tutorials/changing-the-protocol.md"])(
  "%s adds the first version that the schema lacks",
  (page) => {
    const versions = Object.keys(parse(read("schema/messages.yaml")).versions);
    expect(read(page)).toContain(`+  ${versions.length + 1}: { status: draft`);
  },
);

test("its commands call across languages, change the protocol, call a server, test a codec, and begin a project that serves", async () => {
  const folder = newDirectory();
  copyClone(join(folder, "hawser"));
  const free = { ADDRESS: `tcp://127.0.0.1:${await freePort()}`, ADMIN_ADDRESS: "http://127.0.0.1:0" };
  const commands = await followPage("README.md", {
    folder: join(folder, "hawser"),
    env: { ...free, HTTP_ADDRESS: "http://127.0.0.1:0" },
    // The examples have tests of their own, and of `npm ci` this copy lacks only the build.
    replace: {
      "npm ci && npm start": "npm run build",
      "npm test": "true",
      "7100": `${await freePort()}`,
      "  8: {": `  ${newestVersion + 1}: {`,
      "since: 8": `since: ${newestVersion + 1}`,
    },
  });
  expect(commands.at(-1)).toContain("npm run dev");
});

test("npx hawser in a built clone does not build again", () => {
  const cwd = newDirectory();
  copyClone(cwd);
  execFileSync("npm", ["run", "build"], { cwd });
  // A build begins by deleting the folder.
  writeFileSync(join(cwd, "dist/.marker"), "");
  expect(execFileSync("npx", ["hawser", "--version"], { cwd, encoding: "utf8" })).toMatch(/^\d+\.\d+\.\d+\n$/);
  expect(existsSync(join(cwd, "dist/.marker"))).toBe(true);
});

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { followPage } from "../support/follow-page.ts";
import { runHawser } from "../support/run-hawser.ts";

test("docs/protocols/evolution.md shows what the commands print", async () => {
  const home = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), "hawser-walk-"));
  process.chdir(folder);
  onTestFinished(() => {
    process.chdir(home);
    rmSync(folder, { recursive: true });
  });
  execFileSync("git", ["init", "--quiet"]);
  execFileSync("git", ["config", "user.name", "A. Person"]);
  execFileSync("git", ["config", "user.email", "person@example.org"]);

  const commands = await followPage("docs/protocols/evolution.md", {
    folder,
    shortcut(command) {
      const [program, ...args] = [...command.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word);
      return program === "hawser" ? runHawser(args) : undefined;
    },
  });
  expect(commands.filter((command) => command.startsWith("hawser ")).length).toBeGreaterThan(10);
});

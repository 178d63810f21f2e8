import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { followPage, type PageOptions } from "../../../../test/support/follow-page.ts";
import { pathWithNpx } from "../../../../test/support/npx-from-sources.ts";
import { runHawser } from "../../../../test/support/run-hawser.ts";
import { lacks } from "../language.ts";

const pages = ["docs/protocols/c.md", "examples/c-search/README.md", "examples/builds/make-and-cmake.md"];

test.skipIf(["arm-none-eabi-gcc", "make", "cmake"].some((program) => lacks(program, "--version")))(
  "the pages on C work as printed, with cc, make, cmake and arm-none-eabi-gcc",
  async () => {
    const home = process.cwd();
    const folder = mkdtempSync(join(tmpdir(), "hawser-c-guide-"));
    process.chdir(folder);
    onTestFinished(() => {
      process.chdir(home);
      rmSync(folder, { recursive: true });
    });
    const options: PageOptions = {
      folder,
      env: { PATH: pathWithNpx(folder) },
      shortcut: (command) => (command.startsWith("npx hawser ") ? runHawser(command.split(" ").slice(2)) : undefined),
    };
    const commands: string[] = [];
    for (const page of pages) commands.push(...(await followPage(page, options)));
    expect(commands).toHaveLength(8);
  },
);

import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { makeDirectory } from "../../codegen/make-directory.ts";
import { replaceFile } from "../../codegen/output.ts";
import type { CommandOutput, ExitCode } from "../command.ts";
import { generateFiles } from "../generate.ts";
import { adminPageModule, bundleAdminPage } from "./admin-page.ts";
import { projectTasks } from "./tasks.ts";

/**
 * Generates everything in this repository that a schema or the sources of the admin page give, or only compares it. The
 * working directory is the root of the repository.
 */
export async function generateProject(check: boolean, output: CommandOutput): Promise<ExitCode> {
  let exitCode: ExitCode = 0;
  for (const task of projectTasks) {
    if ((await generateFiles({ ...task, check }, output)) !== 0) exitCode = 1;
  }
  if (!(await generateAdminPage(check, output))) exitCode = 1;
  return exitCode;
}

/** Returns whether the page is up to date now. */
async function generateAdminPage(check: boolean, output: CommandOutput): Promise<boolean> {
  const text = await bundleAdminPage();
  const isThere = existsSync(adminPageModule);
  if (isThere && readFileSync(adminPageModule, "utf8") === text) return true;
  if (check) {
    output.printError(`${isThere ? "stale" : "missing"} ${adminPageModule}`);
    return false;
  }
  await makeDirectory(dirname(adminPageModule));
  await replaceFile(adminPageModule, text);
  output.print(`${isThere ? "updated" : "created"} ${adminPageModule}`);
  return true;
}

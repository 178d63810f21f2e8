import { existsSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { makeDirectory } from "../../codegen/make-directory.ts";
import { replaceFile } from "../../codegen/output.ts";
import type { CommandOutput, ExitCode } from "../command.ts";
import { generateFiles } from "../generate/generate.ts";
import { adminPageModule, bundleAdminPage } from "./admin-page.ts";
import { etcdDefinition, etcdDefinitionModule } from "./etcd-definition.ts";
import { projectTasks } from "./tasks.ts";

/**
 * Generates everything in this repository that is derived from a schema or from the sources of the admin page, or only
 * compares it. The working directory is the root of the repository.
 */
export async function generateProject(check: boolean, output: CommandOutput): Promise<ExitCode> {
  let exitCode: ExitCode = 0;
  for (const task of projectTasks) {
    if ((await generateFiles({ ...task, check, isChecked: true }, output)) !== 0) exitCode = 1;
  }
  if (!(await generateModule(adminPageModule, await bundleAdminPage(), check, output))) exitCode = 1;
  if (!(await generateModule(etcdDefinitionModule, etcdDefinition(), check, output))) exitCode = 1;
  return exitCode;
}

/** Returns whether the module is up to date now. */
async function generateModule(path: string, text: string, check: boolean, output: CommandOutput): Promise<boolean> {
  const isThere = existsSync(path);
  if (isThere && readFileSync(path, "utf8") === text) return true;
  if (check) {
    output.printError(`${isThere ? "stale" : "missing"} ${path}`);
    return false;
  }
  await makeDirectory(dirname(path));
  await replaceFile(path, text);
  output.print(`${isThere ? "updated" : "created"} ${path}`);
  return true;
}

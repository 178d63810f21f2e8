import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Imports a module of the checkout under test, or of generated code. */
export function importFrom<Module>(folder: string, file: string): Promise<Module> {
  return import(pathToFileURL(join(folder, file)).href);
}

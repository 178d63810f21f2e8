import { register } from "node:module";
import { extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { devFolder } from "./dev-folder.ts";
import type { HookData } from "./module-hooks.ts";
import type { Program } from "./program.ts";

/** Returns a function that imports a module of the program. Programs with different names share no module of their own. */
export function loaderOf(
  program: Program,
  name?: string,
): (path: string) => Promise<Readonly<Record<string, unknown>>> {
  const search = name === undefined ? "" : `?${name}`;
  const urlOf = (path: string) => pathToFileURL(resolve(devFolder.root, "..", path)).href + search;
  const targets = (paths: Readonly<Record<string, string>>) =>
    new Map(Object.entries(paths).map(([specifier, path]) => [specifier, urlOf(path)]));
  const modules = new Map(Object.entries(program.modules).map(([path, code]) => [urlOf(path), code]));
  const imports = new Map(Object.entries(program.imports).map(([path, own]) => [urlOf(path), targets(own)]));
  register<HookData>(siblingModule("module-hooks") + search, { data: { modules, imports } });
  return (path) => import(urlOf(path));
}

/** The URL of a module in this folder, whether hawser runs from its sources or is compiled. */
export function siblingModule(name: string): string {
  return new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;
}

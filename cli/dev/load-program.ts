import { register } from "node:module";
import { extname } from "node:path";
import { pathToFileURL } from "node:url";
import type { HookData } from "./module-hooks.ts";
import type { Program } from "./program.ts";

/** Returns a function that imports a module of the program. Programs with different names share no module of their own. */
export function loaderOf(
  { modules }: Program,
  name?: string,
): (path: string) => Promise<Readonly<Record<string, unknown>>> {
  const search = name === undefined ? "" : `?${name}`;
  const byUrl = new Map(Object.entries(modules).map(([path, code]) => [pathToFileURL(path).href, code]));
  register<HookData>(besideThis("module-hooks") + search, { data: { modules: byUrl, search } });
  return (path) => import(pathToFileURL(path).href + search);
}

/** The URL of a module in this folder, whether hawser runs from its sources or is compiled. */
export function besideThis(name: string): string {
  return new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;
}

import { registerHooks } from "node:module";
import { extname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { Worker } from "node:worker_threads";
import { development } from "../../runtime/run/development.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { devFolder } from "./dev-folder.ts";
import { SILENCE_MAX_MS } from "./loop-core.ts";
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
  // Each module comes from memory but has the URL of its source, so packages and files are found from there.
  registerHooks({
    resolve(specifier, context, next) {
      const url = imports.get(context.parentURL ?? "")?.get(specifier) ?? specifier;
      return modules.has(url) ? { url, format: "module", shortCircuit: true } : next(url, context);
    },
    load(url, context, next) {
      const source = modules.get(url);
      return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
    },
  });
  return (path) => import(urlOf(path));
}

/** Runs a program up to its call of `run`, which never returns. The definition there has the functions of its conversions. */
export function serviceDefinitionOf(program: Program): Promise<ServiceDefinition> {
  const { current } = development;
  return new Promise<ServiceDefinition>((found, failed) => {
    development.current = {
      prepare: ({ stateMachine }) => new Promise(() => found(Reflect.get(stateMachine, "definition"))),
      serves() {},
    };
    loaderOf(program, "former-service")(program.entry).catch(failed);
  }).finally(() => Object.assign(development, { current }));
}

/** Kills this process if it outlives `hawser dev` for long. */
export function watchParent(): void {
  const workerData = { parent: process.ppid, graceMs: SILENCE_MAX_MS };
  // The thread must not run the program's preloaded modules.
  new Worker(new URL(siblingModule("orphan-watch")), { workerData, execArgv: [], env: {} }).unref();
}

/** The URL of a module in this folder, whether hawser runs from its sources or is compiled. */
export function siblingModule(name: string): string {
  return new URL(`./${name}${extname(import.meta.url)}`, import.meta.url).href;
}

/**
 * Hooks for Node's loader, which give it the modules of a program from memory. Each module has the URL of its source, so
 * packages and files are found from there. The hooks run in a thread of their own, and each registration is a module of its
 * own.
 */
import type { InitializeHook, LoadHook, ResolveHook } from "node:module";

export interface HookData {
  /** The code for each URL. */
  readonly modules: ReadonlyMap<string, string>;
  /** The URLs that the specifiers of each module stand for. */
  readonly imports: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

let own: HookData = { modules: new Map(), imports: new Map() };

export const initialize: InitializeHook<HookData> = (data) => {
  own = data;
};

export const resolve: ResolveHook = (specifier, context, next) => {
  const url = own.imports.get(context.parentURL ?? "")?.get(specifier) ?? specifier;
  return own.modules.has(url) ? { url, format: "module", shortCircuit: true } : next(url, context);
};

export const load: LoadHook = (url, context, next) => {
  const source = own.modules.get(url);
  return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
};

/**
 * Hooks for Node's loader, which give it the modules of a program from memory. Each has the URL that it would have beside its source,
 * so packages and files are found from there. They run in a thread of their own, and each registration is a module of its own.
 */
import type { InitializeHook, LoadHook, ResolveHook } from "node:module";

export interface HookData {
  /** The code for each URL. */
  readonly modules: ReadonlyMap<string, string>;
  /** Keeps the modules of two programs apart. */
  readonly search: string;
}

let own: HookData = { modules: new Map(), search: "" };

export const initialize: InitializeHook<HookData> = (data) => {
  own = data;
};

export const resolve: ResolveHook = async (specifier, context, next) => {
  const { parentURL } = context;
  const isOwn = new URL(parentURL ?? "file:///").search === own.search || specifier.endsWith(own.search || "\0");
  if (!isOwn) return next(specifier, context);
  const isPath = /^(\.{0,2}\/|file:)/.test(specifier);
  // The field `imports` of a package.json can lead to a source too.
  const found = isPath ? undefined : await next(specifier, context);
  const url = new URL(found?.url ?? specifier, parentURL);
  url.search = "";
  const compiled = url.href.replace(/\.([cm]?)tsx?$/, ".$1js");
  if (own.modules.has(compiled)) return { url: compiled + own.search, format: "module", shortCircuit: true };
  return found ?? next(specifier, context);
};

export const load: LoadHook = (url, context, next) => {
  const source = url.endsWith(own.search) ? own.modules.get(url.slice(0, url.length - own.search.length)) : undefined;
  return source === undefined ? next(url, context) : { format: "module", source, shortCircuit: true };
};

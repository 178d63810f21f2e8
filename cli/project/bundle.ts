/**
 * Node takes about a millisecond for each file that it imports, and a server has hundreds of modules. So the build joins the
 * modules of the usual starts into a few files, the *chunks*, which chunks.ts chooses. The other modules then import from those.
 * A path that programs or `import()` name stays, as a file that exports from its chunk.
 *
 * esbuild's own splitting makes a chunk for each combination of lazy imports, which leaves a server with more than 140 files.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { posix, relative, resolve } from "node:path";
import { build, buildSync, type Plugin } from "esbuild";
import { closureOf, type Module, type Modules, planChunks } from "./chunks.ts";

/** Rewrites `dist/` in the current directory. Its modules must be as esbuild prints them. */
export async function bundle(): Promise<void> {
  const manifest: Manifest = JSON.parse(readFileSync("package.json", "utf8"));
  const modules = readModules(manifest);
  const chunks = planChunks(modules, loadsOf(modules, manifest));
  const links = new Links(modules, chunks);
  const named = new Set([...modulesIn(manifest), ...[...modules.values()].flatMap(({ lazyImports }) => lazyImports)]);
  for (const path of modules.keys()) writeFileSync(path, links.redirected(path));
  const stubs = [...named, ...links.namespaces].filter((path) => links.isJoined(path));
  const stubTexts = new Map(stubs.map((path) => [path, links.stub(path)]));
  mkdirSync("dist/chunks");
  for (const [chunk, members] of chunks) {
    const texts = members.map((path) => readFileSync(path, "utf8")).join("");
    const code = withClassNames(await join(chunk, members, links.exportsOf(chunk)), texts);
    writeFileSync(chunk, isPortable(modules, members) ? withPureConstants(code) : withFunctionNames(code, texts));
  }
  for (const path of [...chunks.values()].flat()) rmSync(path);
  for (const [path, text] of stubTexts) writeFileSync(path, text);
}

interface Manifest {
  readonly exports: unknown;
  readonly imports: Readonly<Record<string, unknown>>;
}

/**
 * Each set of modules that are imported together splits chunks further. With one for each entry point, a server would
 * start from 120 files.
 */
function loadsOf(modules: Modules, manifest: Manifest): readonly (readonly string[])[] {
  // A page must not get a module of Node.
  const portable = modulesIn(manifest.exports).filter((path) => isPortable(modules, [path]));
  const alone = [...portable, ...modulesIn(manifest.imports), ...ALONE].map((path) => [path]);
  const check = CHECK.flatMap((path) => [path, ...(modules.get(path)?.lazyImports ?? [])]);
  // Engines, transports and telemetry share much of a server's code, but not its trees.
  const withoutTrees = [...closureOf(modules, BARE_SERVER)].filter(
    (path) => !closureOf(modules, [path]).has(HEAP_TREE),
  );
  return [...alone, withoutTrees, ...SERVERS, check, check.filter((path) => path !== PROOF)];
}

function isPortable(modules: Modules, paths: readonly string[]): boolean {
  return [...closureOf(modules, paths)].every((path) => !modules.get(path)?.hasExternals);
}

function modulesIn(part: unknown): readonly string[] {
  return JSON.stringify(part).match(/dist\/[^"]+\.js/g) ?? [];
}

interface ModuleWithExports extends Module {
  /** Without those of `export *`. */
  readonly exports: readonly string[];
}

function readModules(manifest: Manifest): ReadonlyMap<string, ModuleWithExports> {
  const names = readdirSync("dist", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".js"));
  const entryPoints = names.map((name) => `dist/${name.replaceAll("\\", "/")}`).sort();
  const { outputs } = buildSync({
    ...OPTIONS,
    entryPoints,
    outdir: "unwritten",
    write: false,
    metafile: true,
  }).metafile;
  const modules = Object.values(outputs).map(({ entryPoint = "", imports, exports }) => {
    const specifiers = (kind: string) => imports.filter((one) => one.kind === kind).map(({ path }) => path);
    const own = (kind: string) => specifiers(kind).flatMap((path) => (path[0] === "." ? target(entryPoint, path) : []));
    const declared = specifiers("import-statement");
    const module = {
      exports,
      imports: own("import-statement"),
      lazyImports: own("dynamic-import"),
      conditionalImports: declared.flatMap((path) => modulesIn(manifest.imports[path] ?? "")),
      hasExternals: declared.some((path) => !/^[.#]/.test(path)),
      isPinned: /^#!|new URL\(.*import\.meta\.url/.test(readFileSync(entryPoint, "utf8")),
    };
    return [entryPoint, module] as const;
  });
  return new Map(modules.sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** Redirects imports to the chunks, and notes what each chunk must export for that. */
class Links {
  /** The modules that another file imports by `import * as`. */
  readonly namespaces = new Set<string>();
  readonly #modules: ReadonlyMap<string, ModuleWithExports>;
  readonly #texts: ReadonlyMap<string, string>;
  readonly #chunkOf: ReadonlyMap<string, string>;
  /** For each chunk: the module and the name behind each of its exports. */
  readonly #exports: ReadonlyMap<string, Map<string, { readonly path: string; readonly name: string }>>;

  constructor(modules: ReadonlyMap<string, ModuleWithExports>, chunks: ReadonlyMap<string, readonly string[]>) {
    this.#modules = modules;
    this.#texts = new Map([...modules.keys()].map((path) => [path, readFileSync(path, "utf8")]));
    this.#chunkOf = new Map([...chunks].flatMap(([chunk, members]) => members.map((path) => [path, chunk] as const)));
    this.#exports = new Map([...chunks.keys()].map((chunk) => [chunk, new Map()]));
  }

  isJoined(path: string): boolean {
    return this.#chunkOf.has(path);
  }

  /** The text of a module, with each import from another chunk redirected to that chunk. */
  redirected(path: string): string {
    return (this.#texts.get(path) ?? "").replace(
      DECLARATION,
      (whole, verb: string, what: string, specifier: string) => {
        const from = target(path, specifier);
        if (what === "*") return this.#declaration(verb, this.#namesOf(from), path, from);
        if (what.startsWith("{")) return this.#declaration(verb, what.match(/[\w$]+( as [\w$]+)?/g) ?? [], path, from);
        if (this.#chunkOf.get(from) !== this.#chunkOf.get(path)) this.namespaces.add(from);
        return whole;
      },
    );
  }

  /** The stub that replaces a module which has moved into a chunk. */
  stub(path: string): string {
    return `${this.#fromChunk("export", this.#namesOf(path), path, path)}\n`;
  }

  /**
   * The text of a module that re-exports whatever other files need from a chunk. Its paths start at the root of the
   * package.
   */
  exportsOf(chunk: string): string {
    const exports = [...(this.#exports.get(chunk) ?? [])];
    return exports.map(([alias, { path, name }]) => `export { ${name} as ${alias} } from "./${path}";`).join("\n");
  }

  #declaration(verb: string, items: readonly string[], path: string, from: string): string {
    if (this.isJoined(from) && this.#chunkOf.get(from) !== this.#chunkOf.get(path))
      return this.#fromChunk(verb, items, path, from);
    return `${verb} { ${items.join(", ")} } from "${specifierOf(path, from)}";`;
  }

  #fromChunk(verb: string, items: readonly string[], path: string, from: string): string {
    const chunk = this.#chunkOf.get(from) ?? "";
    const exports = this.#exports.get(chunk);
    const renamed = items.map((item) => {
      const [name = "", local = name] = item.split(" as ");
      let alias = name;
      for (let count = 2; (exports?.get(alias)?.path ?? from) !== from; count++) alias = `${name}$${count}`;
      exports?.set(alias, { path: from, name });
      return alias === local ? local : `${alias} as ${local}`;
    });
    return `${verb} { ${renamed.join(", ")} } from "${specifierOf(path, chunk)}";`;
  }

  #namesOf(path: string): readonly string[] {
    const stars = [...(this.#texts.get(path) ?? "").matchAll(DECLARATION)].filter(([, , what]) => what === "*");
    const inherited = stars.flatMap(([, , , specifier = ""]) => this.#namesOf(target(path, specifier)));
    return [...new Set([...(this.#modules.get(path)?.exports ?? []), ...inherited])];
  }
}

async function join(chunk: string, members: readonly string[], contents: string): Promise<string> {
  const onlyMembers: Plugin = {
    name: "only members",
    setup: ({ onResolve }) =>
      onResolve({ filter: /./ }, ({ path, kind, importer }) => {
        if (path[0] !== ".") return { path, external: true };
        const found = target(relative(".", importer).replaceAll("\\", "/"), path);
        if (kind === "import-statement" && members.includes(found)) return { path: resolve(found), sideEffects: false };
        return { path: specifierOf(chunk, found), external: true };
      }),
  };
  const stdin = { contents, resolveDir: ".", sourcefile: "exports.js" };
  // esbuild would replace `require` by a function of its own, which a user's bundler does not follow.
  const define = { require: "require$" };
  const { outputFiles } = await build({
    ...OPTIONS,
    stdin,
    define,
    bundle: true,
    write: false,
    plugins: [onlyMembers],
  });
  return outputFiles[0]?.text.replaceAll(define.require, "require") ?? "";
}

/**
 * Restores class names. esbuild calls a class `_Name` if the class refers to itself, and `Name2` if the chunk has that name
 * twice. Programs see these names, and the replicated state stores the name of an error. esbuild's own `keepNames` would
 * slow down every closure.
 */
function withClassNames(code: string, original: string): string {
  const declared = new Set(original.match(/(?<=\bclass )\w+/g));
  const inner = [...code.matchAll(/^var (\w+) = class _\1\b/gm)].map(([, name]) => name);
  const unprefixed = inner.length === 0 ? code : code.replace(new RegExp(`\\b_(${inner.join("|")})\\b`, "g"), "$1");
  return unprefixed.replace(/^var (\w+?)(\d+) = class\b.*\{$/gm, (line, name: string, count: string) =>
    declared.has(name + count) ? line : `${line}\n  static name = "${name}";`,
  );
}

/**
 * Restores function names likewise. Chunks for pages omit these statements, because bundlers keep every function that they
 * mention.
 */
function withFunctionNames(code: string, original: string): string {
  const declared = new Set(original.match(/(?<=\bfunction\*? )\w+/g));
  const renamed = [...code.matchAll(/(?<=^(?:async )?function\*? )(\w+?)\d+(?=\()/gm)].filter(
    ([now]) => !declared.has(now),
  );
  return code + renamed.map(([now, name]) => `Object.defineProperty(${now}, "name", { value: "${name}" });\n`).join("");
}

/**
 * A page's bundler drops a whole file that the page does not use. Within a chunk, the bundler must keep each constant that
 * a call computes, unless the call is marked as pure. The package has no side effects, so this marks all such calls.
 */
function withPureConstants(code: string): string {
  return code.replace(/^(var \w+ = )(.*(?:\n[ })\]].*)*);$/gm, (whole, start: string, value: string) => {
    const isPlain = /^(class\b|function\b|async\b|\(.*\) =>|\/\* @__PURE__ \*\/ new \w+\(\)$|[\de.-]+$|"[^"]*"$)/.test(
      value,
    );
    // The end of a statement is only certain outside of a template.
    const isCut = value.split("`").length % 2 === 0;
    return isPlain || isCut || /\bawait\b/.test(value) ? whole : `${start}/* @__PURE__ */ (() => (${value}))();`;
  });
}

function target(importer: string, specifier: string): string {
  return posix.join(posix.dirname(importer), specifier);
}

function specifierOf(importer: string, path: string): string {
  return posix.relative(posix.dirname(importer), path).replace(/^(?!\.)/, "./");
}

const OPTIONS = { format: "esm", platform: "node", tsconfigRaw: {}, logLevel: "error" } as const;
/** An `import` or `export` with a relative path. */
const DECLARATION = /^(import|export) (\{[^}]*\}|\*|\* as \w+) from "(\.[^"]+)";$/gm;
const inRuntime = (...paths: readonly string[]) => paths.map((path) => `dist/runtime/${path}.js`);
const ALONE = [...inRuntime("react/index", "security/index", "service/index"), "dist/cli/main.js"];
const BARE_SERVER = inRuntime("server/index", "engine/lmdb/index", "telemetry/prometheus", "http/index", "admin/index");
/** The test kit needs these, but not the packages of a service or of `run`. */
const OF_TEST_KIT = inRuntime("app/options", "shell/observed-date");
/** From the barest server to `runService`. Each needs packages that the one before does not. */
const SERVERS = [
  BARE_SERVER,
  [...BARE_SERVER, ...inRuntime("transport/websocket/server"), ...OF_TEST_KIT],
  [...BARE_SERVER, ...inRuntime("run/index")],
];
/** Only this module needs the package sorted-btree. */
const HEAP_TREE = "dist/runtime/state/heap-tree.js";
/** `hawser check` needs these modules and their lazy imports. Most other commands for schemas need a part of that. */
const CHECK = ["check", "schema-file", "schema-state"].map((name) => `dist/cli/schema/${name}.js`);
/** Only this part of the check needs esbuild, which other commands must not load. */
const PROOF = "dist/codegen/proof/prove-schema.js";

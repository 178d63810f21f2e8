/**
 * Node takes about a millisecond for each file that it imports, and a server has hundreds of modules. So the build joins the
 * modules of the usual starts into a few files, the *chunks*. chunks.ts chooses them, and Rollup links them and splits the
 * remaining modules. A path that package.json names stays, as a file that exports from its chunks.
 */
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { posix, relative } from "node:path";
import { buildSync } from "esbuild";
import { type AstNode, type Plugin, type ProgramNode, rollup } from "rollup";
import { closureOf, type Modules, planChunks } from "./chunks.ts";

/** Rewrites `dist/` in the current directory. */
export async function bundle(): Promise<void> {
  const manifest: Manifest = JSON.parse(readFileSync("package.json", "utf8"));
  const modules = readModules(manifest);
  const chunks = planChunks(modules, loadsOf(modules, manifest));
  const chunkOf = new Map([...chunks].flatMap(([chunk, members]) => members.map((path) => [path, chunk] as const)));
  const imported = new Set([...modules.values()].flatMap(({ imports, lazyImports }) => [...imports, ...lazyImports]));
  // A module that nothing imports is a program, such as a process of `hawser dev`.
  const entries = new Set([...modulesIn(manifest), ...[...modules.keys()].filter((path) => !imported.has(path))]);
  for (const [path, { isPinned }] of modules) if (isPinned && !entries.has(path)) chunkOf.set(path, path);
  const forPages = new Set([...chunks.values()].filter((members) => isPortable(modules, members)).flat());
  await using linked = await rollup({
    input: Object.fromEntries([...entries].map((path) => [path, `./${path}`])),
    external: (specifier, _, isResolved) => !isResolved && !specifier.startsWith("."),
    treeshake: { moduleSideEffects: false },
    plugins: [pureConstants(forPages), sourceNames(forPages), withoutBareImports],
  });
  const { output } = await linked.write({
    dir: ".",
    entryFileNames: "[name]",
    chunkFileNames: ({ name }) => (name.endsWith(".js") ? name : "dist/chunks/[name].js"),
    manualChunks: (id) => chunkOf.get(pathOf(id)),
    onlyExplicitManualChunks: true,
    hoistTransitiveImports: false,
    minifyInternalExports: false,
    generatedCode: "es2015",
  });
  const written = new Set(output.map(({ fileName }) => fileName));
  for (const path of modules.keys()) if (!written.has(path)) rmSync(path);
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

function readModules(manifest: Manifest): Modules {
  const names = readdirSync("dist", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".js"));
  const entryPoints = names.map((name) => `dist/${name.replaceAll("\\", "/")}`).sort();
  const { outputs } = buildSync({
    platform: "node",
    logLevel: "error",
    format: "esm",
    tsconfigRaw: {},
    entryPoints,
    outdir: "unwritten",
    write: false,
    metafile: true,
  }).metafile;
  const modules = Object.values(outputs).map(({ entryPoint = "", imports }) => {
    const specifiers = (kind: string) => imports.filter((each) => each.kind === kind).map(({ path }) => path);
    const own = (kind: string) => specifiers(kind).flatMap((path) => (path[0] === "." ? target(entryPoint, path) : []));
    const declared = specifiers("import-statement");
    const module = {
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

/**
 * A page's bundler drops a whole file that the page does not use. Within a chunk, the bundler must keep each constant that
 * a call computes, unless the call is marked as pure. The package has no side effects, so this marks all such constants.
 */
function pureConstants(paths: ReadonlySet<string>): Plugin {
  return {
    name: "pure constants",
    transform(code, id) {
      if (!paths.has(pathOf(id))) return undefined;
      let marked = code;
      for (const { start, end } of computedConstants(this.parse(code)).toReversed())
        marked = `${marked.slice(0, start)}/* @__PURE__ */ (() => (${code.slice(start, end)}))()${marked.slice(end)}`;
      return marked;
    },
  };
}

function computedConstants({ body }: ProgramNode): readonly AstNode[] {
  return body
    .map((statement) => (statement.type === "ExportNamedDeclaration" ? statement.declaration : statement))
    .flatMap((statement) => (statement?.type === "VariableDeclaration" ? statement.declarations : []))
    .flatMap(({ init }) => (init && !PLAIN_VALUES.has(init.type) ? [init as AstNode] : []));
}

/** Keeps stack traces readable: a comment names each module of a chunk, and functions keep their names. */
function sourceNames(forPages: ReadonlySet<string>): Plugin {
  return {
    name: "source names",
    renderChunk(code, { modules }) {
      const parts = [];
      let end = 0;
      for (const [id, rendered] of Object.entries(modules)) {
        if (!rendered.code) continue;
        const start = code.indexOf(rendered.code, end);
        if (start < 0) this.error(`the code of ${id} is not in its chunk`);
        parts.push(code.slice(end, start), `// ${pathOf(id)}\n`, rendered.code);
        end = start + rendered.code.length;
        // A page's bundler would have to keep every function that these statements mention.
        if (!forPages.has(pathOf(id))) parts.push(...nameStatements(rendered.code));
      }
      return parts.join("") + code.slice(end);
    },
  };
}

/** Rollup calls a function `name$1` if its chunk has that name twice. Classes keep their names without help. */
function nameStatements(code: string): readonly string[] {
  const renamed = [...code.matchAll(/(?<=^(?:async )?function\*? )(\w+)\$\w+(?=\()/gm)];
  return renamed.map(([local, name]) => `\nObject.defineProperty(${local}, "name", { value: "${name}" });`);
}

/** Rollup lets an entry point import some chunks for their side effects. They have none, and a user's bundler would warn. */
const withoutBareImports: Plugin = {
  name: "without bare imports",
  renderChunk: (code) => code.replace(/^import '\.[^']+\.js';\n?/gm, ""),
};

function pathOf(moduleId: string): string {
  return relative(".", moduleId).replaceAll("\\", "/");
}

function target(importer: string, specifier: string): string {
  return posix.join(posix.dirname(importer), specifier);
}

const PLAIN_VALUES = new Set(["Literal", "ClassExpression", "FunctionExpression", "ArrowFunctionExpression"]);
const inRuntime = (...paths: readonly string[]) => paths.map((path) => `dist/runtime/${path}.js`);
const ALONE = [...inRuntime("react/index", "security/index", "service/index"), "dist/cli/main.js"];
const BARE_SERVER = inRuntime("server/index", "engine/lmdb/index", "telemetry/prometheus", "http/index", "admin/index");
/** The test kit needs these, but not the packages of a service or of `run`. */
const OF_TEST_KIT = inRuntime("app/options", "shell/traps");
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

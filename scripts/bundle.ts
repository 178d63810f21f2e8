/**
 * Node takes about a millisecond for each file that it imports, and a server has hundreds of modules. So the build joins the
 * modules of the usual starts into a few files, the *chunks*. chunks.ts chooses them, and Rolldown links them and splits the
 * remaining modules. A path that package.json names stays, as a file that exports from its chunks.
 */
import { readFileSync } from "node:fs";
import { rolldown } from "rolldown";
import {
  fromMemory,
  hiddenRequire,
  pathOf,
  plainRequire,
  sourceNames,
  withoutBareImports,
  withoutFacades,
} from "./bundle-plugins.ts";
import { closureOf, type Modules, planChunks } from "./chunks.ts";
import { type Compiled, compileSources, targetOf } from "./compile.ts";

/** Writes the code of `dist/` in the current directory. */
export async function bundle(): Promise<void> {
  const manifest: Manifest = JSON.parse(readFileSync("package.json", "utf8"));
  const compiled = withoutEmpty(await compileSources(), manifest);
  const modules = describeModules(compiled, manifest);
  const chunks = planChunks(modules, loadsOf(modules, manifest));
  const chunkOf = new Map([...chunks].flatMap(([chunk, members]) => members.map((path) => [path, chunk] as const)));
  const imported = new Set([...modules.values()].flatMap(({ imports, lazyImports }) => [...imports, ...lazyImports]));
  // A module that nothing imports is a program, such as a process of `hawser dev`.
  const entries = new Set([...modulesIn(manifest), ...[...modules.keys()].filter((path) => !imported.has(path))]);
  for (const [path, { isPinned }] of modules) if (isPinned && !entries.has(path)) chunkOf.set(path, path);
  const forPages = new Set([...chunks.values()].filter((members) => isPortable(modules, members)).flat());
  await using linked = await rolldown({
    input: Object.fromEntries([...entries].map((path) => [path, `./${path}`])),
    external: (specifier, _, isResolved) => !isResolved && !specifier.startsWith("."),
    platform: "neutral",
    tsconfig: false,
    transform: { target: "node26", define: { require: hiddenRequire } },
    checks: { ineffectiveDynamicImport: false, pluginTimings: false },
    treeshake: { moduleSideEffects: false },
    // Sources hide the names of native packages from a user's bundler, so constants must stay where they are.
    optimization: { inlineConst: false },
    preserveEntrySignatures: "allow-extension",
    plugins: [fromMemory(compiled, forPages), sourceNames(forPages), withoutBareImports, plainRequire, withoutFacades],
  });
  await linked.write({
    dir: ".",
    entryFileNames: "[name]",
    chunkFileNames: ({ name }) => (name.endsWith(".js") ? name : "dist/chunks/[name].js"),
    codeSplitting: {
      groups: [{ debugName: "planned", name: (id) => chunkOf.get(pathOf(id)), includeDependenciesRecursively: false }],
    },
    minify: false,
    minifyInternalExports: false,
    // V8 keeps the text of each module in the heap, so only the comments for bundlers remain.
    comments: { annotation: true, legal: false, jsdoc: false },
  });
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
  const loads = [...alone, withoutTrees, ...SERVERS, check, check.filter((path) => path !== PROOF)];
  const families = FAMILIES.map((family) => [...modules.keys()].filter((path) => family.test(path)));
  return loads.map((load) => {
    const needed = closureOf(modules, load);
    return [...load, ...families.filter((family) => family.some((path) => needed.has(path))).flat()];
  });
}

function isPortable(modules: Modules, paths: readonly string[]): boolean {
  return [...closureOf(modules, paths)].every((path) => !modules.get(path)?.hasExternals);
}

function modulesIn(part: unknown): readonly string[] {
  return JSON.stringify(part).match(/dist\/[^"]+\.js/g) ?? [];
}

/** Leaves out the empty modules that come from sources with only types, unless another module imports them. */
function withoutEmpty(compiled: Compiled, manifest: Manifest): Compiled {
  const imported = [...compiled].flatMap(([importer, { declared, lazy }]) =>
    [...declared, ...lazy].map((path) => targetOf(importer, path)),
  );
  const used = new Set([...imported, ...modulesIn(manifest)]);
  return new Map([...compiled].filter(([path, { isEmpty }]) => !isEmpty || used.has(path)));
}

function describeModules(compiled: Compiled, manifest: Manifest): Modules {
  const modules = [...compiled].map(([importer, { code, declared, lazy }]) => {
    const own = (paths: readonly string[]) =>
      paths.flatMap((path) => (path[0] === "." ? targetOf(importer, path) : []));
    const module = {
      imports: own(declared),
      lazyImports: own(lazy),
      conditionalImports: declared.flatMap((path) => modulesIn(manifest.imports[path] ?? "")),
      hasExternals: declared.some((path) => !/^[.#]/.test(path)),
      isPinned: /^#!|new URL\(.*import\.meta\.url/.test(code),
    };
    return [importer, module] as const;
  });
  return new Map(modules);
}

const inRuntime = (...paths: readonly string[]) => paths.map((path) => `dist/runtime/${path}.js`);
const ALONE = [...inRuntime("client/react/index", "security/keys/index", "service/machine/index"), "dist/cli/main.js"];
/** Small modules without imports of packages. Each load needs other ones of a family, which would give each its own file. */
const FAMILIES = [
  /^dist\/runtime\/shared\/release\//,
  /^dist\/runtime\/shared\/shell\/(alarm|deferred|next-turn|with-timeout)\.js$/,
];
const BARE_SERVER = inRuntime(
  "server/index",
  "storage/engine/lmdb/index",
  "shared/telemetry/prometheus",
  "service/http/index",
  "operations/admin/index",
);
/** The test kit needs these, but not the packages of a service or of `run`. */
const OF_TEST_KIT = inRuntime(
  "service/app/options",
  "service/app/as-caller",
  "service/app/caller-errors",
  "shared/shell/traps",
);
/** From the barest server to `runService`. Each needs packages that the one before does not. */
const SERVERS = [
  BARE_SERVER,
  [...BARE_SERVER, ...OF_TEST_KIT],
  [...BARE_SERVER, ...inRuntime("transport/websocket/server"), ...OF_TEST_KIT],
  [...BARE_SERVER, ...inRuntime("run/index")],
];
/** Only this module needs the package sorted-btree. */
const HEAP_TREE = "dist/runtime/storage/state/heap-tree.js";
/** `hawser check` needs these modules and their lazy imports. Most other commands for schemas need a part of that. */
const CHECK = ["check", "schema-file", "schema-state"].map((name) => `dist/cli/schema/${name}.js`);
/** Only this part of the check needs esbuild, which other commands must not load. */
const PROOF = "dist/codegen/proof/prove-schema.js";

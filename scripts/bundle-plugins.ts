/** The plugins with which bundle.ts feeds Rolldown, and adapts its output to stack traces and to the bundlers of users. */
import { posix, relative, resolve } from "node:path";
import type { OutputChunk, Plugin } from "rolldown";
import { parseSync } from "rolldown/utils";
import { type Compiled, targetOf } from "./compile.ts";

/** Gives Rolldown the compiled modules, under their paths in `dist/`. */
export function fromMemory(compiled: Compiled, forPages: ReadonlySet<string>): Plugin {
  return {
    name: "from memory",
    resolveId(specifier, importer) {
      if (!specifier.startsWith(".")) return undefined;
      return resolve(importer === undefined ? specifier : targetOf(pathOf(importer), specifier));
    },
    load(id) {
      const code = compiled.get(pathOf(id))?.code;
      return code !== undefined && forPages.has(pathOf(id)) ? withPureConstants(code) : code;
    },
  };
}

/**
 * A page's bundler drops a whole file that the page does not use. Within a chunk, the bundler must keep each constant that
 * a call computes, unless the call is marked as pure. The package has no side effects, so this marks all such constants.
 */
function withPureConstants(code: string): string {
  const { body } = parseSync("compiled.mjs", code).program;
  const constants = body
    .map((statement) => (statement.type === "ExportNamedDeclaration" ? statement.declaration : statement))
    .flatMap((statement) => (statement?.type === "VariableDeclaration" ? statement.declarations : []))
    .flatMap(({ init }) => (init && !PLAIN_VALUES.has(init.type) ? [init] : []));
  let marked = code;
  // The last constant comes first, so that the positions of the earlier ones stay valid.
  for (const { start, end } of constants.toReversed())
    marked = `${marked.slice(0, start)}/* @__PURE__ */ (() => (${code.slice(start, end)}))()${marked.slice(end)}`;
  return marked;
}

/**
 * Keeps stack traces readable: a comment names each module of a chunk, and functions and classes keep their names.
 * Rolldown calls them `name$1` if a chunk has a name twice.
 */
export function sourceNames(forPages: ReadonlySet<string>): Plugin {
  function named(_region: string, path: string, code: string): string {
    // A page's bundler would have to keep every function that a statement mentions. Stored errors need the names of classes.
    const functions = forPages.has(path) ? [] : code.matchAll(RENAMED_FUNCTION);
    const statements = [...functions, ...code.matchAll(RENAMED_CLASS)].map(
      ([local, name]) => `Object.defineProperty(${local}, "name", { value: "${name}" });\n`,
    );
    return `// ${path}\n${code}${statements.join("")}`;
  }
  return { name: "source names", renderChunk: (code) => code.replace(MODULE_REGION, named) };
}

/** Rolldown lets an entry point import some chunks for their side effects. They have none, and a user's bundler would warn. */
export const withoutBareImports: Plugin = {
  name: "without bare imports",
  renderChunk: (code) => code.replace(/^import "\.[^"]+\.js";\n?/gm, ""),
};

/** Rolldown would wrap calls of `require`, and a user's bundler could not follow them. So it sees them under this name. */
export const hiddenRequire = "HIDDEN_REQUIRE";

export const plainRequire: Plugin = {
  name: "plain require",
  renderChunk: (code) => code.replaceAll(hiddenRequire, "require"),
};

/**
 * Rolldown leads each `import()` of a joined module through a *facade*, a file that only exports from the chunk. Each file
 * costs time at the start, so this imports the chunks directly.
 */
export const withoutFacades: Plugin = {
  name: "without facades",
  generateBundle(_options, files) {
    const chunks = Object.values(files).filter((file) => file.type === "chunk");
    const targets = new Map(chunks.map((chunk) => [chunk.fileName, chunkBehind(chunk)]));
    for (const chunk of chunks) {
      if (targets.get(chunk.fileName) !== undefined) delete files[chunk.fileName];
      else chunk.code = withLazyImportsOf(targets, chunk);
    }
  },
};

/** The chunk from which a facade exports under the same names, or `undefined` for any other file. */
function chunkBehind({ fileName, code, isEntry }: OutputChunk): string | undefined {
  const specifier = FACADE.exec(code)?.[1];
  if (specifier === undefined || isEntry || code.includes(" as ")) return undefined;
  return targetOf(fileName, specifier);
}

function withLazyImportsOf(targets: ReadonlyMap<string, string | undefined>, { fileName, code }: OutputChunk): string {
  return code.replace(/(?<=\bimport\(")\.[^"]+/g, (specifier) => {
    const target = targets.get(targetOf(fileName, specifier));
    if (target === undefined) return specifier;
    const path = posix.relative(posix.dirname(fileName), target);
    return path.startsWith(".") ? path : `./${path}`;
  });
}

/** The path of a module from the root of the package. */
export function pathOf(moduleId: string): string {
  return relative(".", moduleId).replaceAll("\\", "/");
}

const PLAIN_VALUES = new Set(["Literal", "ClassExpression", "FunctionExpression", "ArrowFunctionExpression"]);
const MODULE_REGION = /^\/\/#region (.*)\n([\s\S]*?)^\/\/#endregion\n?/gm;
const RENAMED_FUNCTION = /(?<=^(?:async )?function\*? )(\w+)\$\w+(?=\()/gm;
const RENAMED_CLASS = /(?<=^var )(\w+)\$\w+(?= = class (?:\{|extends ))/gm;
const FACADE = /^import \{[\w$, ]+\} from "(.*)";\n+export \{[\w$, ]+\};\n?$/;

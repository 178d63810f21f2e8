import { posix } from "node:path";

/** A compiled module. Paths start at the root of the package, and have slashes on every system. */
export interface Module {
  /** The modules of this package that it imports by a declaration. */
  readonly imports: readonly string[];
  /** The modules that it imports by `import()`. */
  readonly lazyImports: readonly string[];
  /** The modules that its imports with `#` can lead to. */
  readonly conditionalImports: readonly string[];
  /** Whether it imports a module of Node or a package. */
  readonly hasExternals: boolean;
  /** Whether it must keep its own file, as when it finds other files by its path. */
  readonly isPinned: boolean;
}

export type Modules = ReadonlyMap<string, Module>;

/**
 * Says which modules share a file, by the path of that file. A *load* is a list of modules that a program imports together.
 * Modules share a file if exactly the same loads need them, so no load gets code that it does not need, and each module exists once.
 * The bundler places the other modules.
 */
export function planChunks(
  modules: Modules,
  loads: readonly (readonly string[])[],
): ReadonlyMap<string, readonly string[]> {
  const needs = loads.map((load) => closureOf(modules, load));
  const groups = new Map<string, string[]>();
  for (const [path, { isPinned }] of modules) {
    const key = needs.map((needed) => Number(needed.has(path))).join("");
    if (key.includes("1") && !isPinned) groups.set(key, [...(groups.get(key) ?? []), path]);
  }
  const chunks = new Map<string, readonly string[]>();
  for (const members of [...groups.values()].filter(({ length }) => length > 1).sort((a, b) => b.length - a.length)) {
    let count = 1;
    while (chunks.has(pathOf(members, count))) count++;
    chunks.set(pathOf(members, count), members);
  }
  refuseCircles(modules, chunks);
  return chunks;
}

/** These modules, and all that Node loads before them under every condition. */
export function closureOf(modules: Modules, roots: readonly string[]): ReadonlySet<string> {
  const found = new Set(roots);
  for (const path of found) {
    const module = modules.get(path);
    if (module === undefined) throw new Error(`the build expects the module ${path}, which does not exist`);
    for (const target of module.imports) found.add(target);
  }
  return found;
}

/** Returns the path of a chunk. Stack traces show the path, so it names the folder that most members come from. */
function pathOf(members: readonly string[], count: number): string {
  const folders = members.map((path) => posix.dirname(path).split("/").slice(1, 3).join("-"));
  const size = (folder: string) => folders.filter((each) => each === folder).length;
  const [name] = [...new Set(folders)].sort((a, b) => size(b) - size(a));
  return `dist/chunks/${name}${count > 1 ? `-${count}` : ""}.js`;
}

/** Refuses import cycles between files, because one file would run before the code that it imports. */
function refuseCircles(modules: Modules, chunks: ReadonlyMap<string, readonly string[]>): void {
  const files = new Map([...chunks].flatMap(([chunk, members]) => members.map((path) => [path, chunk] as const)));
  const done = new Set<string>();
  function visit(file: string, above: readonly string[]): void {
    if (above.includes(file)) throw new Error(`these files would import each other: ${[...above, file].join(", ")}`);
    if (done.has(file)) return;
    for (const member of chunks.get(file) ?? [file]) {
      const { imports = [], conditionalImports = [] } = modules.get(member) ?? {};
      const others = imports.map((path) => files.get(path) ?? path).filter((other) => other !== file);
      for (const other of [...others, ...conditionalImports.map((path) => files.get(path) ?? path)]) {
        visit(other, [...above, file]);
      }
    }
    done.add(file);
  }
  for (const chunk of chunks.keys()) visit(chunk, []);
}

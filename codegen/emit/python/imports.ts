import { sortedNames } from "./names.ts";

/** Records what a generated module uses, and prints its imports. */
export class Imports {
  readonly #used = new Set<Imported>();

  /** Returns the name, which the module then has. */
  use<Name extends Imported>(name: Name): Name {
    this.#used.add(name);
    return name;
  }

  has(name: Imported): boolean {
    return this.#used.has(name);
  }

  /** `messages` has the names that come from `messages.py`. */
  lines(messages: readonly string[] = []): readonly string[] {
    const from = (module: string) => {
      const names = [...this.#used].filter((name) => modules[name] === module).sort();
      if (module === "") return names.map((name) => `import ${name}`);
      return names.length === 0 ? [] : [`from ${module} import ${names.join(", ")}`];
    };
    const own = [...from("."), ...importBlock(".messages", messages), ...from(".wire")];
    const standard = ["", "collections.abc", "dataclasses", "enum", "typing"].flatMap(from);
    return [...standard, ...(own.length === 0 ? [] : ["", ...own])];
  }
}

/** An import with one name on each line. */
export function importBlock(module: string, names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [`from ${module} import (`, ...sortedNames(names).map((name) => `    ${name},`), ")"];
}

export type Imported = keyof typeof modules;

const modules = {
  builtins: "",
  re: "",
  struct: "",
  zlib: "",
  Callable: "collections.abc",
  Mapping: "collections.abc",
  Sequence: "collections.abc",
  KW_ONLY: "dataclasses",
  dataclass: "dataclasses",
  field: "dataclasses",
  IntEnum: "enum",
  Any: "typing",
  Literal: "typing",
  TypeAlias: "typing",
  cast: "typing",
  functions: ".",
  pattern: ".",
  wire: ".",
  wire_checksums: ".",
  wire_scales: ".",
  Null: ".wire",
  UnknownCase: ".wire",
} as const;

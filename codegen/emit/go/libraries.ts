/**
 * The names by which generated code refers to packages of Go. Go refuses an unused import, and emitters also build expressions that
 * they do not print. So a name carries a mark, and `GoWriter` records the package when it writes a line with it.
 */
export const std: Readonly<Record<Library, string>> = {
  bytes: "\0bytes",
  binary: "\0binary",
  crc32: "\0crc32",
  math: "\0math",
  netip: "\0netip",
  regexp: "\0regexp",
  strconv: "\0strconv",
  strings: "\0strings",
  utf8: "\0utf8",
};

export type Library = keyof typeof paths;

/** Returns code without its marks, and adds its packages to `used`. Literals and comments never have the mark. */
export function unmarked(code: string, used?: Set<Library>): string {
  return code.replaceAll(/\0(\w+)/g, (_, name: Library) => {
    used?.add(name);
    return name;
  });
}

export function importLines(used: ReadonlySet<Library>): readonly string[] {
  const lines = [...used].map((name) => `\t"${paths[name]}"`).sort();
  return lines.length === 0 ? [] : ["", "import (", ...lines, ")"];
}

const paths = {
  bytes: "bytes",
  binary: "encoding/binary",
  crc32: "hash/crc32",
  math: "math",
  netip: "net/netip",
  regexp: "regexp",
  strconv: "strconv",
  strings: "strings",
  utf8: "unicode/utf8",
} as const;

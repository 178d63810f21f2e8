/**
 * The names by which generated code refers to packages of Go. Go refuses an unused import, and emitters also build expressions that
 * they do not print. So a name carries a mark, and `GoWriter` records the package when it writes a line with it.
 */
export const std: Readonly<Record<keyof typeof paths, string>> = {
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

/** The same for the packages that only calls use. The variables of a codec need not avoid their names. */
export const callStd: Readonly<Record<keyof typeof callPaths, string>> = {
  cmp: "\0cmp",
  context: "\0context",
  io: "\0io",
  iter: "\0iter",
  net: "\0net",
  sync: "\0sync",
  zmq4: "\0zmq4",
};

export type Library = keyof typeof paths | keyof typeof callPaths;

/** Returns code without its marks, and adds its packages to `used`. Literals and comments never have the mark. */
export function unmarked(code: string, used?: Set<Library>): string {
  return code.replaceAll(/\0(\w+)/g, (_, name: Library) => {
    used?.add(name);
    return name;
  });
}

export function importLines(used: ReadonlySet<Library>): readonly string[] {
  const lines = [...used].map((name) => `\t"${{ ...paths, ...callPaths }[name]}"`).sort();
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

const callPaths = {
  cmp: "cmp",
  context: "context",
  io: "io",
  iter: "iter",
  net: "net",
  sync: "sync",
  zmq4: "github.com/pebbe/zmq4",
} as const;

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The compiled code of a server. It does not change with the sources, so it can run again later. Paths begin at the project. */
export interface Program {
  readonly entry: string;
  /** The code of each module in TypeScript. */
  readonly modules: Readonly<Record<string, string>>;
  /** For each file of the project: the files that its imports mean, by their specifiers. */
  readonly imports: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The modules that `hawser generate` has written. */
  readonly generated: readonly string[];
  /** The generated modules that export the `definition` of a service. */
  readonly definitions: readonly string[];
  /** Stands for the imported files that are not compiled, such as JSON, so that a change of them gives another program. */
  readonly othersDigest: string;
}

/**
 * Returns the program that last ran on the store in this directory. Only that program can read the rows and replay the log.
 */
export function storedProgram(directory: string): Program | undefined {
  const path = join(directory, PROGRAM_FILE);
  return existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : undefined;
}

export function storeProgram(directory: string, program: Program): void {
  const path = join(directory, PROGRAM_FILE);
  writeFileSync(`${path}.new`, JSON.stringify(program), { flush: true });
  renameSync(`${path}.new`, path);
}

/** The handlers of `former` with the generated code of `current`. */
export function withGeneratedCode(former: Program, current: Program): Program {
  const generatedIn = <Value>(byPath: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(byPath).filter(([path]) => current.generated.includes(path)));
  return {
    ...former,
    modules: { ...former.modules, ...generatedIn(current.modules) },
    imports: { ...former.imports, ...generatedIn(current.imports) },
  };
}

const PROGRAM_FILE = "program.json";

import { copyFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { generate } from "../../../codegen/generate.ts";
import type { Case } from "./cases.ts";
import type { CheckedSchema } from "./schemas.ts";

/** A language in which hawser generates whole codecs. */
export interface CodecLanguage {
  readonly name: string;
  /** The command that prints the version of the language. */
  readonly version: readonly string[];
  /** Writes and builds the packages of all schemas into a folder. Returns what the language's own checkers say about them. */
  readonly build: (folder: string, schemas: readonly CheckedSchema[]) => Promise<readonly string[]>;
  /** The program that reads cases from the file of its last argument, each a line of JSON. */
  readonly check: (folder: string, schema: CheckedSchema) => readonly string[];
  /** What the program needs to find the codec, and the message as it understands it. Throws if the language has no such message. */
  readonly messageOf: (schema: CheckedSchema, given: Case) => object;
}

/** Writes the package of a schema with its functions, and returns its folder. */
export function writePackage(language: "go" | "python", folder: string, { file, document }: CheckedSchema): string {
  const options = { emit: [language], wireImport: "", importExtension: ".ts", sourceName: basename(file) } as const;
  let target = folder;
  for (const { name, text } of generate(document, options)) {
    target = join(folder, dirname(name));
    mkdirSync(target, { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const functions = `functions.${language === "go" ? "go" : "py"}`;
  const own = join(import.meta.dirname, language, "functions", basename(file, ".yaml") + functions.slice(9));
  if (existsSync(own)) copyFileSync(own, join(target, functions));
  return target;
}

/** The folder for the package of a schema. Protocols can have the same name. */
export function packageFolder({ file }: CheckedSchema): string {
  return file.replaceAll(/\W/g, "_").replace(/_yaml$/, "");
}

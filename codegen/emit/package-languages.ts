import type { Model } from "../model/model.ts";
import { acronymSnakeCase, pascalCase, snakeCase } from "../model/naming.ts";
import { customFunctions } from "./custom-functions.ts";
import * as go from "./go/names.ts";
import * as java from "./java/names.ts";
import type { OutputName } from "./output-names.ts";
import * as python from "./python/names.ts";
import * as rust from "./rust/names.ts";

/** What the rest of the generator knows about a language whose codec is a package with a runtime of its own. */
export interface PackageLanguage {
  /** The extension of its source files: those of the runtime, and that of the custom functions. */
  readonly extension: string;
  /** The name of the package's file with the custom functions, if it is not `functions`. */
  readonly functionsName?: string;
  /** The paths of the files that the generator writes, from the output directory. */
  readonly files: RegExp;
  /** The folder of the package. `isSubpackage` says that the output directory is a package of Python itself. */
  readonly packageName: (protocol: string, isSubpackage: boolean) => string;
  /** What a program declares for `function<name>`: a type, a reader and a writer. */
  readonly valueNames: (name: string) => readonly string[];
  /** What a program declares for `check<T, name>`. */
  readonly checksumName: (name: string) => string;
  /**
   * Whether an entry of the package's folder has the custom functions. `text` returns `undefined` for a generated file.
   */
  readonly hasFunctions: (entry: string, text: () => string | undefined, needed: readonly string[]) => boolean;
}

export const packageLanguages: Readonly<Record<PackageLanguageName, PackageLanguage>> = {
  python: {
    extension: "py",
    files:
      /^[a-z0-9]+\/(?:(?:__init__|messages|codec|json_\w+|streams|stream_\w+|service|calls|call_\w+|wire(?:_\w+)?|pattern|functions)\.py|py\.typed)$/,
    packageName: python.packageName,
    valueNames: (name) => [
      python.customTypeName(name),
      ...["read", "write"].map((verb) => `${verb}_${snakeCase(name)}`),
    ],
    checksumName: python.checksumName,
    hasFunctions: (entry, text) => entry === "functions" || (entry === "functions.py" && text() !== undefined),
  },
  go: {
    extension: "go",
    files:
      /^[a-z0-9]+\/(?:messages|codec(?:_\w+)?|calls(?:_table|_zeromq)?|service|wire(?:_\w+)?|pattern|functions)\.go$/,
    packageName: go.packageName,
    valueNames: (name) => [go.customType(name), ...["read", "append"].map((verb) => verb + pascalCase(name))],
    checksumName: go.checksumName,
    // In Go they can be in any file of the package.
    hasFunctions: (entry, text, needed) => {
      const source = /(?<!_test)\.go$/.test(entry) ? text() : undefined;
      const declaration = new RegExp(`^(?:func|type|var) (?:${needed.join("|")})\\b`, "m");
      return source !== undefined && (entry === "functions.go" || declaration.test(source));
    },
  },
  rust: {
    extension: "rs",
    files:
      /^[a-z0-9]+\/(?:Cargo\.toml|(?:lib|mod|root|messages|codec|wire|checksums|encoding|pattern|scales?|json\w*|stream\w*|functions)\.rs)$/,
    packageName: rust.packageName,
    valueNames: (name) => [pascalCase(name), ...["read", "write"].map((verb) => `${verb}_${acronymSnakeCase(name)}`)],
    checksumName: rust.valueName,
    hasFunctions: (entry, text) => entry === "functions" || (entry === "functions.rs" && text() !== undefined),
  },
  java: {
    extension: "java",
    functionsName: "Functions",
    files: /^(?:\w+\/)+[\w-]+\.java$/,
    packageName: java.packageName,
    valueNames: (name) => [
      java.typeName(pascalCase(name)),
      ...["read", "write"].map((verb) => verb + pascalCase(name)),
    ],
    checksumName: java.memberName,
    hasFunctions: (entry, text) => entry === "Functions.java" && text() !== undefined,
  },
};

export type PackageLanguageName = Extract<OutputName, "python" | "go" | "rust" | "java">;

/** All names that a program must declare for the schema's custom functions. */
export function neededNames({ valueNames, checksumName }: PackageLanguage, model: Model): readonly string[] {
  const { values, checksums } = customFunctions(model);
  return [...values.flatMap(valueNames), ...checksums.map(checksumName)];
}

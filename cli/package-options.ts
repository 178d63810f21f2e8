import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { customFunctions } from "../codegen/emit/custom-functions.ts";
import type { GenerateOptions } from "../codegen/emit/generated-file.ts";
import { sourceOfGenerated } from "../codegen/emit/generated-header.ts";
import * as go from "../codegen/emit/go/names.ts";
import * as python from "../codegen/emit/python/names.ts";
import { lowerSchema } from "../codegen/model/lower.ts";
import type { Model } from "../codegen/model/model.ts";
import { pascalCase } from "../codegen/model/naming.ts";
import { reasonOf } from "../codegen/output.ts";
import type { SchemaDocument } from "../codegen/schema/document.ts";
import { CommandError } from "./command.ts";

interface Target extends Pick<GenerateOptions, "emit"> {
  readonly schema: string;
  readonly out: string;
}

/** What the packages for Python and Go depend on besides the schema: the output directory, and the schema's own functions. */
export function packageOptions(
  document: SchemaDocument,
  target: Target,
  warn: (line: string) => void,
): Pick<GenerateOptions, "python" | "go"> {
  const { protocol } = document;
  const { schema, out, emit } = target;
  // A package that is already there under the protocol's name is imported by that name.
  const isSubpackage = [join(out, "__init__.py"), join(out, protocol, "codec.py")].some(existsSync);
  const languages = [
    { output: "python", extension: "py", folder: python.packageName(protocol, isSubpackage), needs: pythonNames },
    { output: "go", extension: "go", folder: go.packageName(protocol), needs: goNames },
  ] as const;
  const [inPython, inGo] = languages.map(({ output, extension, folder, needs }) => {
    if (!emit.includes(output)) return undefined;
    if (folder !== protocol)
      warn(`${schema}: ${pascalCase(output)} cannot import a package called ${protocol}, so its name is ${folder}`);
    if (document.functions === undefined) return undefined;
    const needed = needs(lowerSchema(document));
    if (needed.length === 0 || hasOwnFunctions(join(out, folder), extension, needed)) return undefined;
    const beside = resolve(schema, "..", document.functions.replace(/\.\w+$/, `.${extension}`));
    if (existsSync(beside)) return read(beside);
    const places = `${relative("", beside)} or ${join(out, folder, `functions.${extension}`)}`;
    warn(`${schema}: the package for ${pascalCase(output)} needs ${needed.join(", ")}; write them into ${places}`);
    return undefined;
  });
  return { python: { isSubpackage, functions: inPython }, go: { functions: inGo } };
}

function pythonNames(model: Model): readonly string[] {
  const { values, checksums } = customFunctions(model);
  const ofValue = (name: string) => [
    python.customTypeName(name),
    ...["read", "write"].map((verb) => `${verb}_${python.snakeCase(name)}`),
  ];
  return [...values.flatMap(ofValue), ...checksums.map(python.checksumName)];
}

function goNames(model: Model): readonly string[] {
  const { values, checksums } = customFunctions(model);
  const ofValue = (name: string) => [go.customType(name), ...["read", "append"].map((verb) => verb + pascalCase(name))];
  return [...values.flatMap(ofValue), ...checksums.map(go.checksumName)];
}

/** Whether somebody has written the functions into the package. In Go they can be in any of its files. */
function hasOwnFunctions(folder: string, extension: "py" | "go", needed: readonly string[]): boolean {
  const declaration = new RegExp(`^(?:func|type|var) (?:${needed.join("|")})\\b`, "m");
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.some((name) => {
    const isFunctions = name === `functions.${extension}`;
    if (!isFunctions && !(extension === "go" && /(?<!_test)\.go$/.test(name)))
      return name === "functions" && extension === "py";
    const text = read(join(folder, name));
    return sourceOfGenerated(text) === undefined && (isFunctions || declaration.test(text));
  });
}

function read(path: string): string {
  try {
    return readFileSync(path, "utf8")
      .replace(/^\ufeff/, "")
      .replaceAll("\r\n", "\n");
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${reasonOf(error)}`, { cause: error });
  }
}

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { GenerateOptions } from "../../codegen/emit/generated-file.ts";
import { sourceOfGenerated } from "../../codegen/emit/generated-header.ts";
import {
  neededNames,
  type PackageLanguage,
  type PackageLanguageName,
  packageLanguages,
} from "../../codegen/emit/package-languages.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { pascalCase } from "../../codegen/model/naming.ts";
import { reasonOf } from "../../codegen/output.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { fileText } from "../../codegen/text-file.ts";
import { CommandError } from "../command.ts";

interface Target extends Pick<GenerateOptions, "emit" | "javaPackage"> {
  readonly schema: string;
  readonly out: string;
  readonly isForCargo?: boolean | undefined;
}

/**
 * What the packages for other languages depend on besides the schema: the output directory, and the schema's custom
 * functions. `onInput` is called with each required file of functions, even a missing one, so that a build notices when the
 * file is created.
 */
export function packageOptions(
  document: SchemaDocument,
  target: Target,
  warn: (line: string) => void,
  onInput?: (path: string) => void,
): Pick<GenerateOptions, PackageLanguageName | "c"> {
  const { protocol } = document;
  const { schema, out, emit } = target;
  // A package that is already there under the protocol's name is imported by that name.
  const isSubpackage = [join(out, "__init__.py"), join(out, protocol, "codec.py")].some(existsSync);
  const isModule = ["lib.rs", "main.rs", "mod.rs"].some((file) => existsSync(join(out, file)));
  const place = { isSubpackage, isModule, isIncluded: target.isForCargo };
  const besideSchema = (functions: string, extension: string) =>
    resolve(schema, "..", functions.replace(/\.\w+$/, `.${extension}`));
  const optionsOf = (output: string, language: PackageLanguage) => {
    const { extension, functionsName = "functions" } = language;
    const given = output === "java" ? target.javaPackage?.replaceAll(".", "/") : undefined;
    const folder = given ?? language.packageName(protocol, isSubpackage);
    if (given === undefined && folder !== protocol)
      warn(`${schema}: ${pascalCase(output)} cannot import a package called ${protocol}, so its name is ${folder}`);
    if (document.functions === undefined) return place;
    const needed = neededNames(language, lowerSchema(document));
    if (needed.length === 0 || hasOwnFunctions(join(out, folder), language, needed)) return place;
    const beside = besideSchema(document.functions, extension);
    onInput?.(beside);
    if (existsSync(beside)) return { ...place, functions: read(beside) };
    const places = `${relative("", beside)} or ${join(out, folder, `${functionsName}.${extension}`)}`;
    warn(`${schema}: the package for ${pascalCase(output)} needs ${needed.join(", ")}; write them into ${places}`);
    return place;
  };
  const chosen = Object.entries(packageLanguages).filter(([output]) => emit.some((one) => one === output));
  const packages = Object.fromEntries(chosen.map(([output, language]) => [output, optionsOf(output, language)]));
  // C has no package, so its functions can only be beside the schema. Its emitter names those that are missing.
  const forC = emit.includes("c") && document.functions !== undefined && besideSchema(document.functions, "c");
  if (!forC || !existsSync(forC)) return packages;
  onInput?.(forC);
  return { ...packages, c: { functions: read(forC) } };
}

/** Whether somebody has written the functions into the package. */
function hasOwnFunctions(folder: string, { hasFunctions }: PackageLanguage, needed: readonly string[]): boolean {
  const ownText = (entry: string) => {
    const text = read(join(folder, entry));
    return sourceOfGenerated(text) === undefined ? text : undefined;
  };
  return existsSync(folder) && readdirSync(folder).some((entry) => hasFunctions(entry, () => ownText(entry), needed));
}

function read(path: string): string {
  try {
    return fileText(readFileSync(path)).replaceAll("\r\n", "\n");
  } catch (error) {
    throw new CommandError(`cannot read ${path}: ${reasonOf(error)}`, { cause: error });
  }
}

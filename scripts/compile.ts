import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { parse, transform } from "rolldown/utils";
import { CommandError } from "../cli/command.ts";
import { runCompiler } from "./run-compiler.ts";

/** A source as JavaScript. Its imports still name `.ts` files; `targetOf` resolves them. */
export interface CompiledModule {
  readonly code: string;
  /** Whether the source has only types. */
  readonly isEmpty: boolean;
  /** The specifiers of its declarations. */
  readonly declared: readonly string[];
  /** The specifiers of its `import()` calls, if they are literals. */
  readonly lazy: readonly string[];
}

/** The modules by their paths in `dist/`. */
export type Compiled = ReadonlyMap<string, CompiledModule>;

/** Removes the types from the sources that tsconfig.build.json includes, in memory. */
export async function compileSources(): Promise<Compiled> {
  const { files }: { readonly files: readonly string[] } = JSON.parse(
    await runCompiler("-p", "tsconfig.build.json", "--showConfig"),
  );
  const modules = files
    .toSorted()
    .map(async (path) => [posix.join("dist", path.replace(/\.ts$/, ".js")), await compile(path)] as const);
  return new Map(await Promise.all(modules));
}

/** The module in `dist/` that a relative import leads to. */
export function targetOf(importer: string, specifier: string): string {
  return posix.join(posix.dirname(importer), specifier.replace(/\.ts$/, ".js"));
}

async function compile(path: string): Promise<CompiledModule> {
  const options = { tsconfig: false, typescript: { onlyRemoveTypeImports: true } } as const;
  const { code, errors } = await transform(path, readFileSync(path, "utf8"), options);
  if (errors.length > 0)
    throw new CommandError(`${path} does not compile:\n${errors.map(({ message }) => message).join("\n")}`);
  const parsed = await parse("compiled.mjs", code);
  const { staticImports, staticExports, dynamicImports } = parsed.module;
  const requests = [...staticImports, ...staticExports.flatMap(({ entries }) => entries)];
  const lazyArguments = dynamicImports.map(({ moduleRequest }) => code.slice(moduleRequest.start, moduleRequest.end));
  return {
    code,
    // Reading the syntax tree is slow, so only modules with an empty export get that far.
    isEmpty: code.includes("export {};") && parsed.program.body.length === 1,
    declared: [...new Set(requests.flatMap(({ moduleRequest }) => moduleRequest?.value ?? []))],
    lazy: lazyArguments.flatMap((argument) => /^"(.*)"$/.exec(argument)?.[1] ?? []),
  };
}

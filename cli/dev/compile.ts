import { createHash } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { dirname, parse, resolve } from "node:path";
import { type BuildFailure, build, formatMessages, stop } from "esbuild";
import { textIfAny } from "./file-watch.ts";
import type { Program } from "./program.ts";

/** Compiles a module and all of its project that it imports, without a check of types. Returns the errors as a text if it cannot. */
export async function compile(
  entry: string,
  isColourful: boolean,
): Promise<Omit<Program, "generated" | "definitions"> | string> {
  const target = `node${process.versions.node}`;
  const common = { platform: "node", format: "esm", target, write: false, metafile: true, logLevel: "silent" } as const;
  try {
    // The bundle is not used, because each module must keep its own `import.meta.url`.
    const { inputs } = (await build({ ...common, entryPoints: [resolve(entry)], bundle: true, packages: "external" }))
      .metafile;
    const disk = parse(resolve()).root;
    const entryPoints = Object.keys(inputs).filter((path) => /\.(m?ts|tsx)$/.test(path));
    const beside = { outdir: disk, outbase: disk, sourcemap: "inline" } as const;
    const { outputFiles, metafile } = await build({ ...common, ...beside, entryPoints });
    const codes = new Map(outputFiles.map(({ path, text }) => [path, text]));
    const outputs = Object.entries(metafile.outputs);
    const modules = Object.fromEntries(outputs.map(([path, { entryPoint }]) => [entryPoint, codes.get(resolve(path))]));
    const others = createHash("sha256");
    const imports = Object.entries(inputs).map(([path, input]) => {
      // The key of a JSON module ends with its attributes.
      const fileOf = (key: string) => key.replace(/ with \{.*\}$/, "");
      if (!(path in modules)) others.update(readFileSync(fileOf(path)));
      const own = input.imports.filter(({ external }) => !external);
      return [fileOf(path), Object.fromEntries(own.map(({ original, path }) => [original, fileOf(path)]))];
    });
    const main = entryPoints.find((path) => resolve(path) === realpathSync(entry)) ?? entry;
    return { entry: main, modules, imports: Object.fromEntries(imports), othersDigest: others.digest("hex") };
  } catch (error) {
    const { errors } = error as Partial<BuildFailure>;
    if (errors === undefined) {
      // Ctrl+C reaches esbuild's process too. After `stop` the next build starts a new one.
      await stop();
      return `hawser: cannot compile: ${(error as Error).message}`;
    }
    return (await formatMessages(errors, { kind: "error", color: isColourful })).join("").trim();
  }
}

/**
 * The files that the relative imports of these modules may refer to, including missing ones. A failed build provides no
 * such list.
 */
export function possibleImports(modules: readonly string[]): readonly string[] {
  const found = new Set(modules);
  for (const module of found) {
    if (!/\.[cm]?[jt]sx?$/.test(module)) continue;
    for (const [, path = ""] of textIfAny(module).matchAll(/(?:from|import)[\s(]*["'](\.\.?\/[^"'\n\0]+)["']/g)) {
      const file = resolve(dirname(module), path);
      const stem = file.replace(/\.m?js$/, "");
      for (const one of [file, `${stem}.ts`, `${stem}.tsx`, `${stem}.mts`]) found.add(one);
    }
  }
  return [...found];
}

/**
 * The imports that lead through a symbolic link. They are needed because the compiler names only the link targets, and
 * those files do not change when a link does.
 */
export function linkedImports(modules: readonly string[]): readonly string[] {
  return possibleImports(modules).filter((path) => existsSync(path) && realpathSync(path) !== path);
}

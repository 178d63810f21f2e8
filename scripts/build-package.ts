import { chmodSync, cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { packageLanguages } from "../codegen/emit/package-languages.ts";
import { bundle } from "./bundle.ts";
import { runCompiler } from "./run-compiler.ts";

/** Writes `dist/` in the current directory: the code, and the declarations that a user's compiler can reach. */
export async function buildPackage(): Promise<void> {
  rmSync("dist", { recursive: true, force: true });
  await Promise.all([writeDeclarations(), bundle()]);
  chmodSync("dist/cli/main.js", 0o755);
  copyGeneratorFiles();
}

/** The generator reads its validators, and the runtimes of other languages, from files beside its modules. */
function copyGeneratorFiles(): void {
  const extensions = ["cjs", "lua", "c", "h", ...Object.values(packageLanguages).map(({ extension }) => extension)];
  for (const name of readdirSync("codegen", { recursive: true, encoding: "utf8" })) {
    if (extensions.some((one) => name.endsWith(`.${one}`)))
      cpSync(join("codegen", name), join("dist", "codegen", name));
  }
}

async function writeDeclarations(): Promise<void> {
  // The bundler runs meanwhile, and has threads of its own.
  await runCompiler("-p", "tsconfig.declarations.json", "--singleThreaded");
  const { exports }: { readonly exports: Readonly<Record<string, string | { readonly default: string }>> } = JSON.parse(
    readFileSync("package.json", "utf8"),
  );
  const entryPoints = Object.values(exports).flatMap((target) =>
    typeof target === "string" ? [] : [target.default.replace(/\.js$/, ".d.ts")],
  );
  // Without the first flag the compiler refuses a list of files when there is a tsconfig.json.
  const flags = ["--ignoreConfig", "--listFilesOnly", "--noLib", "--module", "nodenext"];
  const listed = await runCompiler(...flags, ...entryPoints);
  const reached = new Set(listed.split("\n").map((path) => resolve(path)));
  for (const name of readdirSync("dist", { recursive: true, encoding: "utf8" })) {
    const path = resolve("dist", name);
    if (path.endsWith(".d.ts") && !reached.has(path)) rmSync(path);
  }
}

import { execFileSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { buildSync } from "esbuild";

type CompiledLibrary = "hawser" | "protobufjs" | "protobuf-es" | "bebop";

/** Compiles a schema to a JavaScript module. Both arguments are paths. */
export type Compile = (schema: string, module: string) => Promise<void>;

/**
 * The compilers of hawser and of the compared libraries. `npx` fetches those of protobufjs, protobuf-es and bebop when
 * they are needed, because they have 300 MB and only a few benchmarks use them.
 */
export const compilers: Readonly<Record<CompiledLibrary, Compile>> = {
  hawser: inFolder(async (folder, schema, module) => {
    const args = [...process.execArgv, "cli/main.ts", "generate", resolve(schema), "--out", folder];
    execFileSync(process.execPath, args, { cwd: join(import.meta.dirname, "..") });
    toJavaScript(join(folder, "codec.ts"), module);
  }),

  protobufjs: inFolder(async (folder, schema, module) => {
    const leftOut = ["verify", "convert", "delimited", "typeurl", "service", "comments"].map((part) => `--no-${part}`);
    const args = ["pbjs", "-t", "static-module", "-w", "esm", ...leftOut, "-o", module, schema];
    npx(folder, ["protobufjs-cli@2.7.1"], args);
  }),

  "protobuf-es": inFolder(async (folder, schema, module) => {
    copyFileSync(schema, join(folder, "messages.proto"));
    writeFileSync(join(folder, "buf.yaml"), "version: v2\n");
    const plugin = "{ local: protoc-gen-es, out: ., opt: target=js }";
    writeFileSync(join(folder, "buf.gen.yaml"), `version: v2\nplugins: [${plugin}]\n`);
    npx(folder, ["@bufbuild/buf@1.76.0", "@bufbuild/protoc-gen-es@2.17.0"], ["buf", "generate"]);
    copyFileSync(join(folder, "messages_pb.js"), module);
  }),

  bebop: inFolder(async (folder, schema, module) => {
    copyFileSync(schema, join(folder, "messages.bop"));
    const generator = "ts:messages.ts,emitBinarySchema=false";
    npx(folder, ["bebop-tools@3.2.3"], ["bebopc", "--include", "messages.bop", "build", "--generator", generator]);
    toJavaScript(join(folder, "messages.ts"), module);
  }),
};

/** Gives a compiler a temporary folder. */
function inFolder(compile: (folder: string, schema: string, module: string) => Promise<void>): Compile {
  return async (schema, module) => {
    const folder = mkdtempSync(join(tmpdir(), "hawser-bench-"));
    try {
      await compile(folder, schema, module);
    } finally {
      rmSync(folder, { recursive: true });
    }
  };
}

function npx(folder: string, packages: readonly string[], command: readonly string[]): void {
  const chosen = packages.map((name) => `--package=${name}`);
  execFileSync("npx", ["--yes", "--ignore-scripts", ...chosen, "--", ...command], { cwd: folder });
}

function toJavaScript(entry: string, module: string): void {
  const target = { format: "esm", platform: "node", target: "node26" } as const;
  buildSync({ entryPoints: [entry], outfile: module, bundle: true, packages: "external", ...target });
}

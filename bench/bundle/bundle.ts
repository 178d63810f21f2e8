import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { type BuildOptions, buildSync, type Metafile } from "esbuild";

/** The bytes of a minified bundle, and of the bundle after gzip. */
export interface Size {
  readonly minified: number;
  readonly gzipped: number;
}

/** The size of a bundle, and the part of it that depends on the messages. The rest is the library's own code. */
export interface BundleSize extends Size {
  readonly messages: Size;
}

/** Bundles a client for Node like a real program: one minified module without unused code. */
export function bundle(entry: string): BundleSize {
  const { contents, metafile } = build(entry, { platform: "node", target: "node20" });
  const minified = messagesBytes(metafile);
  const gzipped = gzippedBytes(contents);
  return {
    minified: contents.length,
    gzipped,
    messages: { minified, gzipped: gzipped - gzippedBytes(contents.subarray(0, contents.length - minified)) },
  };
}

/** Bundles hawser's whole client like a web page: `connect`, with sessions and the transport over WebSocket. */
export function bundlePage(): Size {
  const { contents } = build(`${root}bench/bundle/clients/page.ts`, { platform: "browser", target: "es2022" });
  return { minified: contents.length, gzipped: gzippedBytes(contents) };
}

function build(entry: string, options: Pick<BuildOptions, "platform" | "target">): Built {
  const { outputFiles, metafile } = buildSync({
    ...options,
    absWorkingDir: root,
    entryPoints: [entry],
    outfile: "client.js",
    bundle: true,
    minify: true,
    format: "esm",
    mainFields: ["module", "main"],
    conditions: ["hawser-source"],
    nodePaths: [`${root}bench/node_modules`],
    legalComments: "none",
    metafile: true,
    write: false,
  });
  return { contents: outputFiles[0]!.contents, metafile };
}

interface Built {
  readonly contents: Uint8Array;
  readonly metafile: Metafile;
}

/**
 * The bytes of the modules outside the library. They come after the library's own modules, because they import these.
 */
function messagesBytes({ outputs }: Metafile): number {
  const { inputs } = Object.values(outputs)[0]!;
  const used = Object.entries(inputs).filter(([, { bytesInOutput }]) => bytesInOutput > 0);
  const first = used.findIndex(([path]) => !isRuntime(path));
  const own = used.slice(first === -1 ? used.length : first);
  const misplaced = own.find(([path]) => isRuntime(path));
  if (misplaced !== undefined)
    throw new Error(`${misplaced[0]} stands behind the messages: their bytes cannot be told`);
  return own.reduce((sum, [, { bytesInOutput }]) => sum + bytesInOutput, 0);
}

function isRuntime(path: string): boolean {
  return path.startsWith("bench/node_modules/") || path.startsWith("runtime/wire/");
}

function gzippedBytes(bytes: Uint8Array): number {
  return gzipSync(bytes, { level: 9 }).length;
}

const root = fileURLToPath(new URL("../..", import.meta.url));

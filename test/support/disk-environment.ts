import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { promisify } from "node:util";
import { buildOnce } from "./build-once.ts";
import { useRegistry } from "./registry.ts";
import { root } from "./run-program.ts";

export const NODE_24 = "24.23.0";

/**
 * Returns the variables with which the command `node` can keep state on disk. RocksDB's binding needs a newer Node than
 * hawser does, so the first call installs both into the cache.
 */
export async function diskEnvironment(): Promise<{ readonly PATH: string; readonly NODE_PATH: string }> {
  const version: string = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).peerDependencies[BINDING];
  const PATH = await pathWithNode24();
  // npm must run on the newer Node, or it omits the binding's binary.
  return { PATH, NODE_PATH: await install(BINDING, version, PATH) };
}

/** Returns a `PATH` whose command `node` is the pinned Node 24. The first call installs it into the cache. */
export function pathWithNode24(): Promise<string> {
  return pathWithNode(NODE_24);
}

export function pathWithNode20(): Promise<string> {
  return pathWithNode("20.20.2");
}

async function pathWithNode(version: string): Promise<string> {
  const folder = await install(NODE_PACKAGE, version, process.env["PATH"]);
  return [join(folder, NODE_PACKAGE, "bin"), process.env["PATH"]].join(delimiter);
}

/** Returns the folder `node_modules` that has the package. */
async function install(name: string, version: string, PATH: string | undefined): Promise<string> {
  const folder = await buildOnce(`${name.replace("/", "-")}-${version}`, async (cwd) => {
    useRegistry();
    writeFileSync(join(cwd, "package.json"), "{}");
    const flags = ["--no-audit", "--no-fund", "--ignore-scripts", "--prefer-offline"];
    await promisify(execFile)("npm", ["install", ...flags, `${name}@${version}`], {
      cwd,
      env: { ...process.env, PATH },
    });
  });
  return join(folder, "node_modules");
}

const BINDING = "@harperfast/rocksdb-js";
const PLATFORM = `${process.platform}-${process.arch}`;
const NODE_PACKAGE = PLATFORM === "darwin-arm64" ? `node-bin-${PLATFORM}` : `node-${PLATFORM}`;

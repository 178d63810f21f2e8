import { createHash, createHmac } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { loadInspector } from "../watchdog/watchdog-thread.ts";

/**
 * A digest of what can decide the outcomes of handlers: the modules that this process has loaded, the environment variables
 * that the application's modules name, its arguments, and the version of Node. Returns `undefined` if the modules cannot be read.
 * `key` keeps readers of the archive from testing guesses at those variables.
 */
export function programDigest(key: string | undefined): string | undefined {
  try {
    const modules = loadedModules();
    if (modules.size === 0) return undefined;
    const digests = [...modules.values()];
    const words = new Set<string>();
    for (const path of new Set([...modules.keys(), ...Object.keys(createRequire(process.execPath).cache)])) {
      const bytes = readFileSync(path);
      digests.push(createHash("sha256").update(bytes).digest("hex"));
      if (path.includes("node_modules")) continue;
      for (const [word] of bytes.toString().matchAll(/\w+/g)) words.add(word);
    }
    const variables = Object.entries(process.env).filter(([name]) => words.has(name));
    const program = [digests.sort(), variables.sort(), process.argv.slice(2), process.version];
    return createHmac("sha256", key ?? "")
      .update(JSON.stringify(program))
      .digest("hex");
  } catch {
    // Without a digest the leader uploads a snapshot, which is always correct.
    return undefined;
  }
}

/** The paths of the ES modules, with V8's digest of the code that runs. A deploy may already have replaced their files. */
function loadedModules(): ReadonlyMap<string, string> {
  const modules = new Map<string, string>();
  const inspector = loadInspector();
  if (inspector === undefined) return modules;
  const session = new inspector.Session();
  session.connect();
  try {
    session.on("Debugger.scriptParsed", ({ params: { url, isModule, hash } }) => {
      if (isModule && url.startsWith("file:")) modules.set(fileURLToPath(url), hash);
    });
    // The debugger reports the existing scripts before this call returns.
    session.post("Debugger.enable");
  } finally {
    session.disconnect();
  }
  return modules;
}

import { createHash, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { loadInspector } from "../../operations/watchdog/watchdog-thread.ts";

/** Programs delete secrets from their environment, or add to it, before they start the server. */
const variablesAtImport = { ...process.env };

let id: string | undefined;

/** A text that another process has only if it runs the same program. */
export function programId(): string {
  id ??= programDigest() ?? randomUUID();
  return id;
}

/**
 * A digest of what can decide the outcomes of handlers: the modules that this process has loaded, its environment and arguments,
 * and the version of Node. Returns `undefined` if the modules cannot be read.
 */
function programDigest(): string | undefined {
  try {
    const digests = digestsOfModules();
    if (digests.length === 0) return undefined;
    // V8 forgets a CommonJS module that defines no function, and never sees a JSON file.
    for (const path of Object.keys(createRequire(process.execPath).cache))
      digests.push(createHash("sha256").update(readFileSync(path)).digest("hex"));
    const program = [digests.sort(), environment(), process.argv.slice(2), process.version];
    return createHash("sha256").update(JSON.stringify(program)).digest("hex");
  } catch {
    // Without a digest each process counts as another program, which is always correct.
    return undefined;
  }
}

function environment(): readonly string[] {
  const atStart = process.platform === "linux" ? readFileSync("/proc/self/environ", "utf8").split("\0") : [];
  const later = [variablesAtImport, process.env].flatMap((variables) =>
    Object.entries(variables).map((pair) => pair.join("=")),
  );
  return [atStart, later].flatMap((lines) => lines.filter((line) => !PROCESS_VARIABLE.test(line)).sort());
}

/** V8's digests of the ES modules that run. A deploy may already have replaced their files. */
function digestsOfModules(): string[] {
  const digests: string[] = [];
  const inspector = loadInspector();
  if (inspector === undefined) return digests;
  const session = new inspector.Session();
  session.connect();
  try {
    session.on("Debugger.scriptParsed", ({ params: { url, isModule, hash } }) => {
      if (isModule && url.startsWith("file:")) digests.push(hash);
    });
    // The debugger reports the existing scripts before this call returns.
    session.post("Debugger.enable");
  } finally {
    session.disconnect();
  }
  return digests;
}

/** Variables that only name the process or the member. Any other one that differs only costs time. */
const PROCESS_VARIABLE =
  /^(_|OLDPWD|SHLVL|HOSTNAME|INVOCATION_ID|JOURNAL_STREAM|(SYSTEMD_EXEC|WATCHDOG|LISTEN)_PID|MEMBER|SNAPSHOTS|((HTTP|ADMIN|SNAPSHOTS)_)?ADDRESS)=/;

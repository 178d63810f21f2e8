import { spawnSync } from "node:child_process";
import { delimiter, join } from "node:path";
import { isJavaMissing, mavenJars } from "../../support/java.ts";
import { isPythonMissing, pythonWith } from "../../support/python.ts";

export type CallLanguage = "typescript" | "python" | "go" | "java";

const isGoMissing = process.env["CI"] === undefined && spawnSync("go", ["version"]).status !== 0;

/** CI skips nothing. */
export const isMissing: Readonly<Record<CallLanguage, boolean>> = {
  typescript: false,
  python: isPythonMissing(),
  go: isGoMissing,
  java: isJavaMissing(),
};

export const languages = Object.keys(isMissing) as readonly CallLanguage[];

export function schemaPath(name: string): string {
  return join(import.meta.dirname, "..", name);
}

/** The variables with which a language finds its library for ZeroMQ. Go's adapter also runs under the race detector. */
export async function environmentOf(language: CallLanguage): Promise<Readonly<Record<string, string>>> {
  if (language === "python") return { PYTHONPATH: (await pythonWith("pyzmq"))["PYTHONPATH"] as string };
  if (language === "java") return { CLASSPATH: (await mavenJars("org.zeromq:jeromq:0.6.0")).join(delimiter) };
  // The detector otherwise reports a race only in the exit code, after a second of waiting.
  return language === "go" ? { GOFLAGS: "-race", GORACE: "halt_on_error=1 atexit_sleep_ms=0" } : {};
}

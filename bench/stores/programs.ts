/** The programs and libraries that hawser is compared with. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { findEtcd } from "../../examples/cluster/etcd-process.ts";
import { findPostgres } from "../../examples/postgresql/postgres-server.ts";
import type { ServerName } from "./plan.ts";

/** The path of a server's program. Throws an error that says how to get it. */
export function findProgram(server: "valkey" | "postgres"): string {
  const name = server === "postgres" ? server : `${server}-server`;
  const variable = server === "postgres" ? "POSTGRES_BIN" : `${server.toUpperCase()}_SERVER`;
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  if (server === "postgres") folders.unshift(findPostgres() ?? "");
  const named = server === "postgres" ? undefined : process.env[variable];
  const found = (named ? [named] : folders.filter(Boolean).map((folder) => join(folder, name))).find(existsSync);
  if (found !== undefined) return found;
  const wanted = server === "postgres" ? "its folder" : "its path";
  throw new Error(`${name} was not found. Install it, or set ${variable} to ${wanted}, or choose others by --stacks.`);
}

/** The versions of what these servers and their clients need. Throws one error for all programs that are missing. */
export function versionsOf(servers: ReadonlySet<ServerName>): Record<string, string> {
  const versions: Record<string, string> = {};
  const problems: string[] = [];
  for (const server of servers) {
    try {
      Object.assign(versions, VERSIONS[server]?.());
    } catch (error) {
      problems.push((error as Error).message);
    }
  }
  if (problems.length > 0) throw new Error(problems.join("\n"));
  return versions;
}

const VERSIONS: Partial<Record<ServerName, () => Record<string, string>>> = {
  "fastify-valkey": () => ({ ...VERSIONS.valkey?.(), ...libraries("fastify", "undici") }),
  "fastify-postgres": () => ({ ...VERSIONS.postgres?.(), ...libraries("fastify", "undici") }),
  cluster: () => ({ etcd: versionOf(findEtcd()) }),
  valkey: () => ({ Valkey: versionOf(findProgram("valkey")), ...libraries("ioredis", "bullmq") }),
  postgres: () => ({
    PostgreSQL: versionOf(findProgram("postgres")),
    ...libraries("postgres", "pg-boss", "graphile-worker"),
  }),
  sqlite: () => ({ SQLite: compiledSqlite(), ...libraries("better-sqlite3") }),
};

function versionOf(program: string): string {
  return /\d+(\.\d+)+/.exec(execFileSync(program, ["--version"], { encoding: "utf8" }))?.[0] ?? "unknown";
}

function libraries(...names: readonly string[]): Record<string, string> {
  const version = (name: string) => JSON.parse(readFileSync(join(PACKAGES, name, "package.json"), "utf8")).version;
  return Object.fromEntries(names.map((name) => [name, version(name)]));
}

/** The version of SQLite. The benchmarks install their packages without scripts, so the first run compiles it. */
function compiledSqlite(): string {
  const cwd = join(PACKAGES, "better-sqlite3");
  const ask = 'new (require("./"))(":memory:").prepare("select sqlite_version()").pluck().get()';
  const version = () => spawnSync(process.execPath, ["--print", ask], { cwd, encoding: "utf8" }).stdout.trim();
  if (version() !== "") return version();
  console.error("compiling better-sqlite3, once, for about two minutes …");
  // With the headers of this Node, node-gyp need not download them.
  const prefix = dirname(dirname(process.execPath));
  const env = { ...process.env, ...(existsSync(join(prefix, "include/node")) && { npm_config_nodedir: prefix }) };
  const { status, stderr } = spawnSync("npm", ["run", "build-release"], { cwd, env, encoding: "utf8" });
  if (status !== 0) throw new Error(`better-sqlite3 needs Python, make and a compiler for C++:\n${stderr}`);
  return version();
}

const PACKAGES = join(import.meta.dirname, "..", "node_modules");

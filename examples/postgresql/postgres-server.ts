import { execFileSync } from "node:child_process";
import { accessSync, chownSync, constants, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort } from "../free-ports.ts";
import { OwnedProcess, removeWithThisProcess } from "../owned-process.ts";
import type { PostgresOptions } from "./client.ts";

/** A PostgreSQL of our own on loopback, with its data in a temporary directory. */
export interface PostgresServer extends AsyncDisposable {
  readonly options: PostgresOptions;
}

/** The folder with PostgreSQL's programs: `$POSTGRES_BIN`, or that of the newest version from Debian's packages. */
export function findPostgres(): string | undefined {
  const versions = "/usr/lib/postgresql";
  const packaged = isThere(versions) ? readdirSync(versions).sort((a, b) => Number(b) - Number(a)) : [];
  const folders = [process.env["POSTGRES_BIN"] ?? [], packaged.map((version) => join(versions, version, "bin"))].flat();
  return folders.find((folder) => isThere(join(folder, "initdb")));
}

export async function startPostgres(): Promise<PostgresServer> {
  const programs = findPostgres();
  if (programs === undefined) throw new Error("PostgreSQL was not found: sudo apt-get install postgresql");
  const folder = mkdtempSync(join(tmpdir(), "hawser-postgresql-"));
  const keep = removeWithThisProcess(folder);
  const [data, passwordFile] = [join(folder, "data"), join(folder, "password")];
  const [user, password] = ["ann", "correct horse"];
  writeFileSync(passwordFile, password);
  const prefix = withoutRoot([folder, passwordFile]);
  const run = (program: string, ...args: string[]) => [...prefix, join(programs, program), ...args] as const;

  const [first = "", ...others] = run(
    "initdb",
    `--pgdata=${data}`,
    `--username=${user}`,
    `--pwfile=${passwordFile}`,
    "--auth=scram-sha-256",
    "--encoding=UTF8",
    "--locale=C",
    "--no-sync",
  );
  execFileSync(first, others, { stdio: ["ignore", "ignore", "inherit"], cwd: folder });

  const port = await freePort();
  const settings = ["listen_addresses=127.0.0.1", `port=${port}`, "unix_socket_directories=", "fsync=off"];
  const [program = "", ...args] = run("postgres", "-D", data, ...settings.flatMap((setting) => ["-c", setting]));
  const server = await untilReady(program, args);
  return {
    options: { host: "127.0.0.1", port, user, password, database: "postgres" },
    async [Symbol.asyncDispose]() {
      await server.stop();
      keep();
      rmSync(folder, { recursive: true });
    },
  };
}

/** Starts a process and waits until it accepts connections. */
function untilReady(program: string, args: readonly string[]): Promise<OwnedProcess> {
  return new Promise((resolve, reject) => {
    const lines: string[] = [];
    const server = new OwnedProcess({
      program,
      args,
      onError(line) {
        lines.push(line);
        if (line.includes("ready to accept connections")) resolve(server);
      },
    });
    void server.ended.then(() => reject(new Error(`PostgreSQL has ended:\n${lines.join("\n")}`)));
  });
}

/** PostgreSQL refuses to run as root. Its package has made a user for it, who needs the files. */
function withoutRoot(files: readonly string[]): readonly string[] {
  if (process.getuid?.() !== 0) return [];
  const idOf = (option: string) => Number(execFileSync("id", [option, "postgres"], { encoding: "utf8" }));
  const [user, group] = [idOf("-u"), idOf("-g")];
  for (const file of files) chownSync(file, user, group);
  return ["setpriv", `--reuid=${user}`, `--regid=${group}`, "--clear-groups"];
}

function isThere(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return true;
  } catch {
    return false;
  }
}

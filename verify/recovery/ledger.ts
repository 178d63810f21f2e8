/** The service of the search, built as a user builds it: by the command `hawser` of the sources under test. */
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build } from "esbuild";
import { loaderFlags } from "../../test/support/node-flags.ts";

/** Release 2 adds this to every amount, and its rollback takes it off. */
export const SURCHARGE = 1_000;

export interface Finished {
  readonly isOk: boolean;
  readonly printed: string;
}

export class Ledger {
  /** Whether the sources are those of 0.4.0, which needs `strict`, and lacks the flags `--take-over` and `--on-disk`. */
  isOld = false;
  readonly #sources: string;
  readonly #folder: string;

  /** `folder` must lie within the sources, so that a bundle finds their manifest and their dependencies. */
  constructor(sources: string, folder: string) {
    this.#sources = sources;
    this.#folder = folder;
  }

  programOf(release: number): string {
    return join(this.#folder, `release-${release}.mjs`);
  }

  hawser(args: readonly string[], environment: NodeJS.ProcessEnv = process.env): Promise<Finished> {
    return runNode([...loaderFlags, join(this.#sources, "cli/main.ts"), ...args], environment);
  }

  /** Runs a line in a shell that has the command `hawser`. */
  shell(line: string, environment: NodeJS.ProcessEnv): Promise<Finished> {
    const words = [...loaderFlags, join(this.#sources, "cli/main.ts")].map((word) => `'${word}'`);
    return runProgram("bash", ["-c", `hawser() { node ${words.join(" ")} "$@"; }; ${line}`], environment);
  }

  async build(): Promise<void> {
    const schema = join(this.#folder, "schema.yaml");
    const { dependencies, peerDependencies } = JSON.parse(readFileSync(join(this.#sources, "package.json"), "utf8"));
    this.isOld = !(await this.hawser(["restore", "--help"])).printed.includes("--take-over");
    for (const release of [1, 2]) {
      writeFileSync(schema, schemaOf(release, this.isOld ? "strict: true" : ""));
      const generate = ["generate", schema, "--out", join(this.#folder, "generated"), "--import-extension", ".ts"];
      for (const args of [["release", schema, "--yes"], generate]) {
        const { isOk, printed } = await this.hawser(args);
        if (!isOk) throw new Error(`hawser ${args[0]} has failed: ${printed}`);
      }
      // A bundle starts several times faster than the sources.
      await build({
        stdin: { contents: codeOf(release), resolveDir: this.#folder },
        outfile: this.programOf(release),
        bundle: true,
        platform: "node",
        target: "node26",
        format: "esm",
        conditions: ["hawser-source"],
        external: Object.keys({ ...dependencies, ...peerDependencies }),
        logLevel: "error",
      });
    }
  }
}

/** Runs the Node on the `PATH` of the environment. */
export function runNode(args: readonly string[], env: NodeJS.ProcessEnv): Promise<Finished> {
  return runProgram("node", args, env);
}

function runProgram(program: string, args: readonly string[], env: NodeJS.ProcessEnv): Promise<Finished> {
  return new Promise((resolve) => {
    execFile(program, args, { env, timeout: 300_000, killSignal: "SIGKILL" }, (error, stdout, stderr) =>
      resolve({ isOk: error === null, printed: stdout + stderr }),
    );
  });
}

function schemaOf(release: number, rules: string): string {
  return `service: ledger
${rules}
tables:
  payments: { row: Payment, fields: { name: string, id: id, workId: id, cents: int }, key: name }
commands:
  Pay: { args: { name: string, delayMs: int }, returns: { payment: Payment } }
queries:
  List: { returns: { payments: list<Payment> } }
jobs:
  Transfer: { args: { name: string } }
${release === 2 ? "release: 1\nmigrations: { addSurcharge: payments }" : ""}
`;
}

/** The program reads its fee from a file. While the file `hold` exists, the archive's disk refuses the parts of snapshots. */
function codeOf(release: number): string {
  return `import { run, service } from "./generated/server.ts";
import { existsSync, promises, readFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { limits } from "hawser/server";

// A leader runs for seconds, and must still delete the entries that its members have in snapshots.
limits.etcdCutIntervalMs = 100;
// Each refused start of a member would take 30 s.
limits.etcdStartTimeoutMs = 6_000;

const { LEDGER_FILES } = process.env;
const { open } = promises;
const isHeld = (path) => /\\/part-.*\\.new$/.test(path) && existsSync(LEDGER_FILES + "/hold");
promises.open = (path, ...rest) => (isHeld(path) ? Promise.reject(new Error("held back")) : open(path, ...rest));
syncBuiltinESMExports();

const cents = Number(readFileSync(LEDGER_FILES + "/fee", "utf8")) + ${(release - 1) * SURCHARGE};
const adding = (amount) => (row) => ({ ...row, cents: row.cents + amount });
const ledger = service({
  commands: {
    Pay({ name, delayMs }, { id, tables, jobs }) {
      const payment = { name, id, cents, workId: jobs.add({ type: "Transfer", name }, { delayMs }) };
      tables.payments.insert(payment);
      return { payment };
    },
  },
  queries: { List: (_, { tables }) => ({ payments: tables.payments.range({ limit: 10_000 }) }) },
  jobs: { Transfer: {} },
  ${release === 2 ? `migrations: { addSurcharge: { up: adding(${SURCHARGE}), down: adding(-${SURCHARGE}) } },` : ""}
});
await run(ledger, { jobs: { Transfer: ({ name }, { workKey }) => console.log("transfer", name, workKey) } });
`;
}

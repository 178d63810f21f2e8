/** A temporary store, on which flags such as `--replay-archive` start a server that nobody else can see. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { migratorOf } from "../protocol/replicated/migrator.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import type { ServerOptions } from "../server/options.ts";
import type { Server } from "../server/server.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import { lmdbEngine } from "../storage/engine/lmdb/index.ts";
import { createMemoryTransport } from "../transport/memory.ts";
import { lineLogger } from "./line-logger.ts";
import { type ProgramOptions, serverOptionsIn } from "./options.ts";
import type { Settings } from "./settings.ts";
import { optionsFrom } from "./start-service.ts";

export class StoreCopy {
  readonly directory: string;
  readonly #name: string;

  /** `name` is that of the member, and part of the directory's. */
  constructor(name: string) {
    this.directory = mkdtempSync(join(tmpdir(), `hawser-${name}-`));
    this.#name = name;
    process.once("exit", this.remove);
  }

  readonly remove = (): void => {
    process.off("exit", this.remove);
    rmSync(this.directory, { recursive: true, force: true });
  };

  /** The program's options, without those that would open ports, or pass the copy off as the real service. */
  serverOptions(program: ProgramOptions, settings: Settings): ServerOptions {
    const { alsoAt: _alsoAt, telemetry: _telemetry, onReport: _onReport, ...own } = serverOptionsIn(program);
    const { continuousBackup: _continuousBackup, ...fromSettings } = optionsFrom(settings, program);
    return {
      ...own,
      ...fromSettings,
      memberId: this.#name,
      address: `memory://${this.#name}`,
      transport: createMemoryTransport(),
      engine: lmdbEngine({ directory: this.directory, mustExist: true }),
      snapshotAtStop: false,
      logger: withoutFailure(lineLogger(settings, process.stderr)),
    };
  }
}

/** The error that stops the server is the command's verdict, which it prints last. */
function withoutFailure(logger: Logger): Logger {
  return {
    ...logger,
    error(fields, message) {
      if (Reflect.get(fields, "event") !== "failed") logger.error(fields, message);
    },
  };
}

/** A start can succeed, and continue a migration that never ends. */
export async function problemAfterStart(server: Server, stateMachine: StateMachine): Promise<string | undefined> {
  const { version = 1 } = server.status();
  const migrator = migratorOf(stateMachine);
  while (server.status().isRewriting) {
    const { commitProblem } = server.status();
    if (commitProblem !== undefined)
      throw new EngineError(
        "ERR_STORE_FAILED",
        `the copy in ${tmpdir()} takes no more entries: give TMPDIR more space`,
      );
    const stall = migrator?.system?.stall;
    if (stall !== undefined) return `the migration to version ${version} has stalled: ${stall}`;
    await Promise.race([server.stopped, delay(POLL_MS)]);
  }
  const problems = (await migrator?.remainingProblems(version)) ?? [];
  if (problems.length === 0) return undefined;
  return `the migration to version ${version} is incomplete: ${problems.join(". Also, ")}`;
}

/** Whether the error is about the settings, the way to the archive or the temporary directory, and not about the state. */
export function isInconclusive(error: unknown): boolean {
  return error instanceof Error && ("syscall" in error || INCONCLUSIVE_CODES.includes(Reflect.get(error, "code")));
}

const INCONCLUSIVE_CODES: readonly unknown[] = [
  "ERR_INVALID_ARGUMENT",
  "ERR_STORE_UNAVAILABLE",
  "ERR_STORE_DENIED",
  "ERR_DATA_DIRECTORY_UNUSABLE",
  "ERR_STORE_FAILED",
  "ERR_UNAVAILABLE",
];
const POLL_MS = 50;

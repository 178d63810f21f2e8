import { type ChildProcess, execFile, fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { sourceFlags } from "../../../test/support/node-flags.ts";
import type { Plan } from "../history/history.ts";
import type { Fault } from "../service/faults.ts";

export interface Code {
  readonly release: number;
  readonly upgrade: "at-start" | "manual";
  readonly fault?: Fault;
  readonly isOtherBranch?: boolean;
  /** Whether an entry rewrites the default number of rows. Batches of one row would hide what depends on their size. */
  readonly hasUsualBatches?: boolean;
  /** Whether the state is on disk in a run that has it in memory, or the other way round. */
  readonly hasOtherStorage?: boolean;
  /** Whether the store refuses all snapshots, so that its log keeps the upgrade. */
  readonly failsSnapshots?: boolean;
}

export interface StartOrder {
  readonly type: "start";
  readonly sources: string;
  readonly folder: string;
  readonly plan: Plan;
  readonly code: Code;
  readonly settings: Readonly<Record<"address" | "httpAddress" | "adminAddress" | "data" | "operatorToken", string>> & {
    readonly stateStorage: "memory" | "disk";
  };
}

export type Order =
  StartOrder | { readonly type: "activate"; readonly version: number } | { readonly type: "stop" | "status" };

export interface Reply {
  readonly error: { readonly code: string; readonly text: string } | undefined;
  /** The active version, if the server runs. */
  readonly active: number | undefined;
  readonly isRewriting: boolean;
  /** The errors that the server has logged since the last reply. */
  readonly logged: readonly string[];
}

/** Sends orders to `server.child.ts`, one at a time. The child exits when this process does. */
export class ServerProcess {
  readonly isOnDisk: boolean;
  #child: ChildProcess | undefined;

  constructor(isOnDisk: boolean) {
    this.isOnDisk = isOnDisk;
  }

  async send(order: Order): Promise<Reply> {
    this.#child ??= fork(join(import.meta.dirname, "server.child.ts"), { execArgv: [...sourceFlags] });
    this.#child.send(order);
    const [reply] = await once(this.#child, "message", { signal: AbortSignal.timeout(REPLY_TIMEOUT_MS) });
    return reply;
  }

  async kill(): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child?.kill("SIGKILL")) await once(child, "exit");
  }
}

export interface TaskOutcome {
  readonly error: Reply["error"];
  readonly exitCode: unknown;
  readonly signal: string | undefined;
  readonly stdout: string;
}

/** Runs `task.child.ts` with these flags. */
export function runTask(order: StartOrder, flags: readonly string[]): Promise<TaskOutcome> {
  const args = [...sourceFlags, join(import.meta.dirname, "task.child.ts"), JSON.stringify(order), ...flags];
  return new Promise((resolve) => {
    execFile(
      process.execPath,
      args,
      { timeout: REPLY_TIMEOUT_MS, killSignal: "SIGABRT" },
      (failure, stdout, stderr) => {
        const text = (stderr.trim() || stdout.trim()).split("\n").at(-1) ?? "";
        const exitCode = failure === null ? 0 : failure.code;
        const code = text.match(/ERR_\w+/g)?.at(-1) ?? `exit code ${exitCode}`;
        resolve({ error: failure === null ? undefined : { code, text }, exitCode, signal: failure?.signal, stdout });
      },
    );
  });
}

const REPLY_TIMEOUT_MS = 60_000;

import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { endWithThisProcess } from "../../examples/owned-process.ts";
import type { ClientCalls } from "./client.child.ts";

/** The process of one stack's client, which takes one call at a time. */
export class ClientProcess {
  readonly #title: string;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  constructor(title: string, nodeFlags: readonly string[]) {
    this.#title = title;
    const execArgv = [...process.execArgv, ...nodeFlags];
    this.#child = fork(new URL("./client.child.ts", import.meta.url), { execArgv, detached: true });
    this.#ended = once(this.#child, "exit");
    endWithThisProcess(this.#child);
  }

  async call<Name extends keyof ClientCalls>(
    name: Name,
    ...args: Parameters<ClientCalls[Name]>
  ): Promise<Awaited<ReturnType<ClientCalls[Name]>>> {
    // The callback takes the error of a process that has ended, which is reported below.
    this.#child.send([name, ...args], () => {});
    const answered = once(this.#child, "message", { signal: AbortSignal.timeout(CALL_TIMEOUT_MS) });
    const answer = await Promise.race([answered, this.#ended.then(() => "has ended")]).catch(
      () => `has not answered for ${CALL_TIMEOUT_MS} ms`,
    );
    if (typeof answer === "string") throw new Error(`The client of ${this.#title} ${answer}, in "${name}".`);
    return answer[0].result;
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    const impatience = setTimeout(() => this.#child.kill("SIGKILL"), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(impatience);
  }
}

/** Long enough for an open loop with long-lived keys. */
const CALL_TIMEOUT_MS = 600_000;
const STOP_TIMEOUT_MS = 5_000;

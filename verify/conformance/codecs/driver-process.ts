import { AdapterProcess } from "../../../cli/conform/adapter-process.ts";
import { processOutput } from "../../../cli/process-output.ts";

/** Asks drivers many questions at once. A process serves until another command is needed, or until `stop`. */
export class DriverProcess {
  #running: { readonly key: string; readonly process: AdapterProcess } | undefined;

  /** Throws if the driver crashes or hangs, and names the request. */
  async answers(command: readonly string[], requests: readonly string[]): Promise<readonly string[]> {
    const [key, [program = "", ...args]] = [command.join(" "), command];
    if (this.#running?.key !== key) this.stop();
    this.#running ??= { key, process: await AdapterProcess.start({ program, args, timeoutSeconds }, processOutput) };
    const { process } = this.#running;
    const answers: string[] = [];
    for (let start = 0; start < requests.length; start += BATCH) {
      const batch = requests.slice(start, start + BATCH);
      for (const result of await Promise.allSettled(batch.map((request) => process.ask(request)))) {
        if (result.status === "rejected") {
          this.stop();
          throw new Error(`${result.reason} for ${requests[answers.length]?.slice(0, 500)}`);
        }
        answers.push(result.value);
      }
    }
    return answers;
  }

  stop(): void {
    this.#running?.process.kill();
    this.#running = undefined;
  }
}

/** Waiting for each answer would take most of the time. */
const BATCH = 200;
/** A hung driver must end within a test's ten minutes. */
const timeoutSeconds = 540;

import { CommandError, type CommandOutput } from "../command.ts";
import { type AdapterCommand, AdapterProcess, AdapterTimeout } from "./adapter-process.ts";
import { AdapterError } from "./answers.ts";
import { shortened } from "./differences.ts";
import type { KnownFailures, Status } from "./known-failures.ts";
import { timeoutsMax } from "./limits.ts";
import type { Test } from "./vector-tests.ts";

/** Runs tests and prints their failures. It sends one request at a time, so a crash or a hang belongs to one test. */
export class TestRun {
  readonly statuses: Map<string, Status> = new Map();
  /** The number of skipped tests for each reason. */
  readonly skips: Map<string, number> = new Map();
  readonly #command: AdapterCommand;
  readonly #known: KnownFailures;
  readonly #output: CommandOutput;
  #adapter: AdapterProcess | undefined;
  #hasAnswered = false;
  #timeouts = 0;

  constructor(command: AdapterCommand, known: KnownFailures, output: CommandOutput) {
    this.#command = command;
    this.#known = known;
    this.#output = output;
  }

  skip(test: Test, reason: string, status: "skipped" | "unselected" = "skipped"): void {
    this.statuses.set(test.id, status);
    this.skips.set(reason, (this.skips.get(reason) ?? 0) + 1);
  }

  /** Returns whether the adapter exited cleanly after the last test. Throws CommandError if it cannot be used. */
  async run(tests: readonly Test[]): Promise<boolean> {
    try {
      for (const test of tests) await this.#runTest(test);
      await this.#adapter?.finish();
      return true;
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
      this.#output.print(`FAIL at the end of its input, ${error.message}`);
      return false;
    } finally {
      this.#adapter?.kill();
    }
  }

  async #runTest(test: Test): Promise<void> {
    try {
      const result = await test.run(async (request) => {
        this.#adapter ??= await AdapterProcess.start(this.#command, this.#output);
        return this.#adapter.ask(request);
      });
      this.#hasAnswered = true;
      if ("skip" in result) this.skip(test, result.skip);
      else this.#record(test, result.differences);
    } catch (error) {
      if (!(error instanceof AdapterError)) throw error;
      this.#adapter?.kill();
      this.#adapter = undefined;
      this.#record(test, [error.message]);
      if (!this.#known.has(test.id)) this.#stopIfUnusable(error instanceof AdapterTimeout);
    }
  }

  #record(test: Test, differences: readonly string[]): void {
    this.statuses.set(test.id, differences.length === 0 ? "passed" : "failed");
    if (differences.length === 0 || this.#known.has(test.id)) return;
    this.#output.print(`FAIL ${test.id}: ${test.note}`);
    for (const line of [`input ${shortened(test.input)}`, ...differences]) this.#output.print(`  ${line}`);
  }

  #stopIfUnusable(isTimeout: boolean): void {
    if (!this.#hasAnswered) {
      const hint = isTimeout
        ? "end each answer with a line feed and flush it, or raise --timeout if it starts slowly"
        : "if only this test breaks it, list the test in --known-failures";
      throw new CommandError(`the adapter gave no valid answer to its first request: ${hint}`);
    }
    if (isTimeout && ++this.#timeouts === timeoutsMax)
      throw new CommandError(`stopped after ${timeoutsMax} timeouts: list these tests in --known-failures`);
  }
}

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** How a command or a test file has ended. */
export interface Outcome {
  readonly name: string;
  readonly hasPassed: boolean;
  readonly seconds: number;
}

/**
 * How long each check takes, and with which inputs it has last passed on this machine. `times.json` is under version
 * control, and has the times for a machine that has not run a check yet.
 */
export class CheckRecord {
  /** The seconds in `times.json`, which are the same on every machine. */
  readonly sharedTimes: Readonly<Record<string, number>>;
  readonly #localFile: string;
  readonly #timesFile: string;
  readonly #local: Record<string, { readonly seconds: number | undefined; readonly passedWith?: string }>;

  constructor(folder: string = import.meta.dirname) {
    this.#localFile = join(folder, ".record.json");
    this.#timesFile = join(folder, "times.json");
    this.#local = readJson(this.#localFile);
    this.sharedTimes = readJson(this.#timesFile);
  }

  secondsOf(name: string): number | undefined {
    return this.#local[name]?.seconds ?? this.sharedTimes[name];
  }

  hasPassed(name: string, digest: string): boolean {
    return this.#local[name]?.passedWith === digest;
  }

  /** Whether the last run of the check has failed. */
  hasFailed(name: string): boolean {
    return name in this.#local && this.#local[name]?.passedWith === undefined;
  }

  /** A failure keeps the earlier time, because the check may have stopped early, or hung. */
  add({ name, hasPassed, seconds }: Outcome, digest: string): void {
    this.#local[name] = hasPassed ? { seconds, passedWith: digest } : { seconds: this.secondsOf(name) };
  }

  save(): void {
    writeJson(this.#localFile, this.#local);
  }

  /** Writes `times.json`. Whole seconds keep its changes small. */
  saveTimes(names: readonly string[]): void {
    const times = names.toSorted().flatMap((name) => {
      const seconds = this.secondsOf(name);
      return seconds === undefined ? [] : [[name, Math.round(seconds)]];
    });
    writeJson(this.#timesFile, Object.fromEntries(times));
  }
}

function readJson<Value>(file: string): Record<string, Value> {
  return existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
}

/** An interrupted run must not leave half a file. */
function writeJson(file: string, value: object): void {
  writeFileSync(`${file}.${process.pid}`, `${JSON.stringify(value, undefined, 2)}\n`);
  renameSync(`${file}.${process.pid}`, file);
}

import type { InitialCoverage } from "istanbul-lib-instrument";

/**
 * Limits an execution by the number of code locations that it passes. Unlike time, this number is the same on every
 * machine, and an endless loop exceeds it.
 */
export class Work {
  #spent = 0;
  #limit = Number.POSITIVE_INFINITY;

  /** Sets a new limit, counted from now. */
  allow(limit: number): void {
    this.#spent = 0;
    this.#limit = limit;
  }

  get spent(): number {
    return this.#spent;
  }

  /** Throws at every step after the limit, so that no `catch` in the tested code can hide it. */
  spend(): void {
    this.#spent += 1;
    if (this.#spent > this.#limit) throw new WorkExceeded(this.#limit);
  }
}

export class WorkExceeded extends Error {
  override readonly name = "WorkExceeded";

  constructor(limit: number) {
    super(`does more than ${limit} steps`);
  }
}

/**
 * The counters of one module for its statements, functions and branches. It replaces istanbul's own object, keeps all
 * counters in one array, and charges each step to the limit.
 */
export class ModuleCounters {
  readonly hash: string;
  readonly hits: Uint32Array;
  readonly #statements: Uint32Array;
  readonly #functions: Uint32Array;
  readonly #branches: readonly Uint32Array[];
  readonly #work: Work;

  constructor({ hash, coverageData }: InitialCoverage, work: Work) {
    const statementCount = Object.keys(coverageData.s).length;
    const functionCount = Object.keys(coverageData.f).length;
    const branchSizes = Object.values<readonly number[]>(coverageData.b).map(({ length }) => length);
    this.hash = hash;
    this.hits = new Uint32Array(branchSizes.reduce((sum, size) => sum + size, statementCount + functionCount));
    this.#statements = this.hits.subarray(0, statementCount);
    let end = statementCount + functionCount;
    this.#functions = this.hits.subarray(statementCount, end);
    this.#branches = branchSizes.map((size) => {
      end += size;
      return this.hits.subarray(end - size, end);
    });
    this.#work = work;
  }

  /** These three names come from istanbul, whose code counts by `s[3]++`, `f[0]++` and `b[2][1]++`. */
  get s(): Uint32Array {
    this.#work.spend();
    return this.#statements;
  }

  get f(): Uint32Array {
    this.#work.spend();
    return this.#functions;
  }

  get b(): readonly Uint32Array[] {
    this.#work.spend();
    return this.#branches;
  }
}

/**
 * The code that the inputs of one target have reached, as pairs of a counter and a bucket of its count. A loop that
 * runs ten times is new after one that ran twice, but one that runs eleven times is not.
 */
export class Coverage {
  readonly modules: readonly ModuleCounters[];
  /** For each counter, one bit for each bucket that was seen. */
  readonly #seen: readonly Uint8Array[];

  constructor(modules: readonly ModuleCounters[]) {
    this.modules = modules;
    this.#seen = modules.map(({ hits }) => new Uint8Array(hits.length));
  }

  /** Starts an execution. */
  clear(): void {
    for (const { hits } of this.modules) hits.fill(0);
  }

  /**
   * Ends an execution. Records the reached code, and returns whether any of it is new. `bitOf` maps a count to its
   * bucket.
   */
  observe(bitOf: (count: number) => number = sizeBit): boolean {
    let isNew = false;
    for (const [index, { hits }] of this.modules.entries()) {
      const seen = this.#seen[index] as Uint8Array;
      for (let counter = 0; counter < hits.length; counter++) {
        const count = hits[counter] as number;
        if (count === 0) continue;
        const bit = bitOf(count);
        if (((seen[counter] as number) & bit) !== 0) continue;
        seen[counter] = (seen[counter] as number) | bit;
        isNew = true;
      }
    }
    return isNew;
  }

  /** The buckets of all counters above 0, for comparing two executions. */
  snapshot(): string {
    let text = "";
    for (const { hits } of this.modules) {
      for (let counter = 0; counter < hits.length; counter++) {
        if (hits[counter] !== 0) text += `${counter}:${sizeBit(hits[counter] as number)},`;
      }
      text += ";";
    }
    return text;
  }

  /** All buckets that were seen for each counter of a module; 0 if the code was never reached. */
  seen(module: ModuleCounters): Uint8Array {
    return this.#seen[this.modules.indexOf(module)] ?? new Uint8Array(module.hits.length);
  }
}

/** Puts all counts into one bucket, so that only code which was never reached is new. */
export function anyCount(): number {
  return 1;
}

/** The bit for one of eight buckets: 1, 2, 3, up to 7, up to 15, up to 31, up to 127, and more. */
function sizeBit(count: number): number {
  if (count <= 3) return count === 0 ? 0 : 1 << (count - 1);
  if (count <= 7) return 8;
  if (count <= 15) return 16;
  if (count <= 31) return 32;
  return count <= 127 ? 64 : 128;
}

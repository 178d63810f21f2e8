import { Random, seedFor } from "../shared/random.ts";
import { Corpus } from "./corpus.ts";
import { anyCount, Coverage } from "./coverage.ts";
import { type Attack, chooseAttack, examineAttack } from "./hostile.ts";
import { mutated } from "./mutator.ts";
import { examineFrame } from "./oracle.ts";
import type { ParserTarget } from "./parser-targets.ts";
import type { Decoded, Target } from "./targets.ts";

/** A generated codec, or another parser. */
export type AnyTarget = Target | ParserTarget;

/** An input that broke a guarantee. */
export interface Finding {
  readonly target: string;
  readonly frame: Uint8Array;
  /** The change to the decoded message before it was encoded, if this caused the finding. */
  readonly attack: Attack | undefined;
  readonly error: Error;
}

/** Runs inputs on one target, keeps those that reach new code, and collects findings. */
export class Fuzzer {
  readonly target: AnyTarget;
  /** Coverage of decoding, and of encoding decoded messages. It leads to new inputs. */
  readonly coverage: Coverage;
  /** Coverage of encoding messages with a hostile value. */
  readonly attackCoverage: Coverage;
  readonly corpus: Corpus = new Corpus();
  readonly findings: Finding[] = [];
  executions = 0;
  readonly #random: Random;
  readonly #known = new Set<string>();

  /** `kept` has the stored inputs of earlier runs. */
  constructor(target: AnyTarget, seed: number, kept: readonly Uint8Array[] = []) {
    this.target = target;
    this.coverage = new Coverage(target.modules);
    this.attackCoverage = new Coverage(target.modules);
    this.#random = new Random(seedFor(seed, target.name));
    // These inputs stay as they are, because trimming them would take about as long as a short run.
    for (const input of [...target.seeds, ...kept]) this.#try(input, false);
    if (this.corpus.size === 0) this.corpus.add(new Uint8Array());
  }

  /**
   * Tries a new input, made from one in the corpus. The same seed gives the same inputs in the same order. Trimming a kept input
   * takes many executions, so it pays only in a long run.
   */
  step(trims = true): void {
    const sources = { dictionary: this.target.dictionary, other: () => this.corpus.any(this.#random) };
    const decoded = this.#try(mutated(this.corpus.choose(this.#random), sources, this.#random), trims);
    if (decoded !== undefined) this.#attack(decoded.frame, decoded.decoded);
  }

  /**
   * A few inputs that together reach the same code, beyond what the seeds of the target reach. Very long ones are
   * omitted. The longest of the others come first, because one of them reaches the code of many short ones.
   */
  minimised(): readonly Uint8Array[] {
    const coverage = new Coverage(this.target.modules);
    const reachesNewCode = (input: Uint8Array) => {
      coverage.clear();
      return examined(this.target, input) === undefined && coverage.observe(anyCount);
    };
    for (const input of this.target.seeds) reachesNewCode(input);
    return this.corpus.inputs
      .filter(({ length }) => length <= KEPT_BYTES_MAX)
      .sort((a, b) => b.length - a.length || Buffer.compare(a, b))
      .filter(reachesNewCode);
  }

  #try(input: Uint8Array, trims: boolean): { readonly frame: Uint8Array; readonly decoded: Decoded } | undefined {
    this.executions += 1;
    this.coverage.clear();
    let decoded: Decoded | undefined;
    try {
      decoded = "examine" in this.target ? this.target.examine(input) : examineFrame(this.target, input);
    } catch (error) {
      this.#found(input, undefined, error);
      return undefined;
    }
    if (this.coverage.observe()) {
      const reached = this.coverage.snapshot();
      this.corpus.add(trims ? trimmed(input, (candidate) => this.#reached(candidate) === reached) : input);
    }
    return decoded && { frame: input, decoded };
  }

  #attack(frame: Uint8Array, decoded: Decoded): void {
    if ("examine" in this.target) return;
    this.executions += 1;
    const attack = chooseAttack(decoded.message, this.#random);
    this.attackCoverage.clear();
    try {
      examineAttack(this.target, decoded, attack);
      this.attackCoverage.observe();
    } catch (error) {
      this.#found(frame, attack, error);
    }
  }

  /** The buckets of all counters after an input, as text. */
  #reached(input: Uint8Array): string | undefined {
    this.executions += 1;
    this.coverage.clear();
    return examined(this.target, input) === undefined ? this.coverage.snapshot() : undefined;
  }

  #found(frame: Uint8Array, attack: Attack | undefined, cause: unknown): void {
    const error = asError(cause);
    const signature = signatureOf(error);
    if (this.#known.has(signature)) return;
    this.#known.add(signature);
    const isSame = (candidate: Uint8Array) => {
      this.executions += 1;
      const other = examined(this.target, candidate, attack);
      return other !== undefined && signatureOf(other) === signature;
    };
    this.findings.push({ target: this.target.name, frame: trimmed(frame, isSame), attack, error });
  }
}

/** Longer inputs are not stored, because they only make loops run longer. */
const KEPT_BYTES_MAX = 1_024;

/** The error that a frame causes, or undefined. */
export function examined(target: AnyTarget, frame: Uint8Array, attack?: Attack): Error | undefined {
  try {
    if ("examine" in target) return target.examine(frame);
    const decoded = examineFrame(target, frame);
    if (attack !== undefined && decoded !== undefined) examineAttack(target, decoded, attack);
    return undefined;
  } catch (error) {
    return asError(error);
  }
}

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(`threw ${String(thrown)}`);
}

/** An error's message without values, and its place in the code. Findings with the same signature count as one. */
function signatureOf(error: Error): string {
  const [, origin = ""] = error.stack?.match(/\n\s+at (\S+)/) ?? [];
  return `${error.name} ${origin} ${error.message.replaceAll(/"[^"]*"|[0-9]+/g, "")}`;
}

/** Removes blocks from an input as long as its result stays the same. In large inputs it does not try small blocks. */
function trimmed(input: Uint8Array, isSame: (candidate: Uint8Array) => boolean): Uint8Array {
  let result = input;
  for (let size = input.length >> 1; size > input.length >> 8; size >>= 1) {
    for (let at = 0; at + size <= result.length;) {
      const candidate = new Uint8Array(result.length - size);
      candidate.set(result.subarray(0, at));
      candidate.set(result.subarray(at + size), at);
      if (isSame(candidate)) result = candidate;
      else at += size;
    }
  }
  return result;
}

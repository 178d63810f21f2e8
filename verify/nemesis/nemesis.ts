import { setTimeout as delay } from "node:timers/promises";
import { Chance } from "../shared/chance.ts";
import type { Arena } from "./arena.ts";
import { type Fault, type FaultContext, faults, isGentle, move, release } from "./faults.ts";

/** One fault of a run. Times are microseconds of the history's clock. */
export interface Strike {
  readonly kind: string;
  readonly what: string;
  readonly at: number;
  /** The time at which the fault ended. */
  readonly healedAt: number;
  /** Whether there was no other fault at the same time. Only then can its effects be measured. */
  readonly isAlone: boolean;
}

/**
 * Causes faults in an arena, one after the other, in an order that a seed determines, and lets the arena recover in
 * between.
 */
export class Nemesis {
  readonly strikes: Strike[] = [];
  readonly #arena: Arena;
  readonly #chance: Chance;
  readonly #interrupted: AbortSignal;
  readonly #struck: (kind: string) => void;
  /** The remaining faults of this round. */
  #bag: Fault[] = [];

  /** `struck` is called at the beginning of each fault. */
  constructor(arena: Arena, seed: number, interrupted: AbortSignal, struck: (kind: string) => void) {
    this.#struck = struck;
    this.#arena = arena;
    this.#chance = new Chance(seed);
    this.#interrupted = interrupted;
  }

  /** Runs until the time is over. Rejects if the service does not recover after a fault. */
  async run(seconds: number): Promise<void> {
    const end = performance.now() + seconds * 1_000;
    for (let round = 0; performance.now() < end && !this.#interrupted.aborted; round++) {
      const first = round === 0 ? move : round % ROUNDS_PER_RELEASE === 1 ? release : this.#next();
      const hasSecond = first === release || (!isGentle(first) && this.#chance.oneIn(ONE_IN_TWO_AT_ONCE));
      const second = hasSecond ? this.#next() : undefined;
      if (second === undefined || isGentle(second)) {
        await this.#strike(first, true);
        if (second !== undefined) this.#bag.push(second);
      } else {
        await Promise.all([this.#strike(first, false), this.#strike(second, false)]);
      }
      await this.recovered();
      // Longer than late answers may take, so that the gaps of two faults do not overlap.
      await this.#last(600, 1_200);
    }
  }

  /** Resolves when every process runs and clients get answers to new calls. */
  async recovered(): Promise<void> {
    const arena = this.#arena;
    const { record, etcd } = arena;
    const from = record.now();
    for (const end = performance.now() + RECOVERY_TIMEOUT_MS; ; await delay(POLL_MS)) {
      const [isWhole, answered] = [await etcd.isWhole(), record.lastAnsweredCall > from];
      if (isWhole && answered && arena.leader !== undefined) return;
      if (performance.now() < end) continue;
      const what = `etcd is ${isWhole ? "" : "not "}whole, ${arena.leader?.name ?? "nobody"} leads, clients are ${answered ? "" : "not "}answered`;
      throw new Error(`${RECOVERY_TIMEOUT_MS / 1_000} s after the end of the last fault ${what}`);
    }
  }

  async #strike(fault: Fault, isAlone: boolean): Promise<void> {
    const { record } = this.#arena;
    const isPatient = isGentle(fault);
    this.#struck(fault.kind);
    if (isPatient) {
      this.#arena.setPatience(true);
      await delay(LONGEST_IMPATIENCE_MS);
    }
    let at = record.now();
    let what = "";
    await fault.run(
      this.#context((struck) => {
        what = struck;
        at = record.now();
        record.note(`${fault.kind}: ${what}`);
      }),
    );
    // Calls from the time of the fault must be answered too, so clients only cancel calls again after that.
    if (isPatient) await this.recovered();
    this.strikes.push({ kind: fault.kind, what, at, healedAt: record.now(), isAlone });
    record.note(`${fault.kind}: put right`);
    if (isPatient) this.#arena.setPatience(false);
  }

  #context(strikes: FaultContext["strikes"]): FaultContext {
    const arena = this.#arena;
    return {
      arena,
      chance: this.#chance,
      leader: () => found("server leads", async () => arena.leader),
      etcdLeader: () => found("member of etcd leads", () => arena.etcd.leader()),
      last: (minMs, maxMs) => this.#last(minMs, maxMs),
      strikes,
    };
  }

  #next(): Fault {
    if (this.#bag.length === 0)
      this.#bag = faults.flatMap((fault) => Array.from({ length: fault.times ?? 1 }, () => fault));
    const [next] = this.#bag.splice(this.#chance.below(this.#bag.length), 1);
    if (next === undefined) throw new Error("there is no fault");
    return next;
  }

  async #last(minMs: number, maxMs: number): Promise<void> {
    await delay(this.#chance.wholeBetween(minMs, maxMs), undefined, { signal: this.#interrupted }).catch(() => {});
  }
}

async function found<Item>(what: string, look: () => Promise<Item | undefined>): Promise<Item> {
  for (const end = performance.now() + RECOVERY_TIMEOUT_MS; performance.now() < end; await delay(POLL_MS)) {
    const item = await look();
    if (item !== undefined) return item;
  }
  throw new Error(`no ${what} after ${RECOVERY_TIMEOUT_MS / 1_000} s`);
}

/** One in this many faults comes together with another one. */
const ONE_IN_TWO_AT_ONCE = 5;
/** The second round is a release, and after it one in this many. */
const ROUNDS_PER_RELEASE = 8;
const RECOVERY_TIMEOUT_MS = 30_000;
const POLL_MS = 50;
/** After this time there are no calls left that would be cancelled early. */
const LONGEST_IMPATIENCE_MS = 1_600;

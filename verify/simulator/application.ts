import type {
  ApplyContext,
  CommandContext,
  SessionEndReason,
  SessionInfo,
  StateMachine,
} from "../../runtime/protocol/replicated/state-machine.ts";
import type { SimulatedApplication } from "./member-process.ts";
import { check } from "./violation.ts";

/**
 * The application of the simulated cluster: registers by key, and sessions that watch them. Every command has a unique
 * number. So a result shows which command wrote the value, and the application notices a repeated command.
 *
 * It reuses one buffer for all its results.
 *
 * `swap` writes its number to the key, returns the previous number, and notifies every watcher of the key. `watch`
 * subscribes its session to later swaps of the key. `refuse` throws. A query returns the number of a key.
 */
export class Registers implements StateMachine, SimulatedApplication {
  readonly machine: StateMachine = this;
  /** Changes with every change of the state. It is equal on members that applied the same entries in the same order. */
  digest = 0;
  #registers = new Map<number, number>();
  #watchers = new Map<number, Set<string>>();
  #applied = new Set<number>();
  readonly #buffer = new Uint8Array(4);

  apply(payload: Uint8Array, context: CommandContext): Uint8Array {
    const { verb, key, number } = readCommand(payload);
    check(!this.#applied.has(number), "exactly once", () => `command ${number} was applied twice`);
    if (verb === "refuse") throw new Error(`command ${number} is refused`);
    this.#applied.add(number);
    this.#mix(number);
    this.#mix(context.requestId);
    if (verb === "watch") {
      const watchers = this.#watchers.get(key) ?? new Set();
      watchers.add(context.session.sessionId);
      this.#watchers.set(key, watchers);
      return this.#inBuffer(0);
    }
    const before = this.#registers.get(key) ?? 0;
    this.#registers.set(key, number);
    for (const sessionId of this.#watchers.get(key) ?? [])
      this.#mix(Number(context.send(sessionId, this.#inBuffer(number))));
    return this.#inBuffer(before);
  }

  query(payload: Uint8Array): Uint8Array {
    const { verb, key } = readCommand(payload);
    if (verb === "refuse") throw new Error("the query is refused");
    return this.#inBuffer(this.#registers.get(key) ?? 0);
  }

  sessionCreated(session: SessionInfo, context: ApplyContext): void {
    this.#mix(context.index + session.sessionIndex);
  }

  sessionEnded({ sessionId }: SessionInfo, reason: SessionEndReason, context: ApplyContext): void {
    this.#mix(context.index + reason.length);
    for (const watchers of this.#watchers.values()) watchers.delete(sessionId);
  }

  snapshot(): Iterable<Uint8Array> {
    return this.view();
  }

  /** Not used, because members call `load`. */
  restore(): Promise<void> {
    return Promise.reject(new Error("a simulated member loads its state in one step"));
  }

  /** Whether a command changed the state. */
  hasApplied(number: number): boolean {
    return this.#applied.has(number);
  }

  /** Returns the whole state. */
  view(): Iterable<Uint8Array> {
    const watchers = [...this.#watchers].map(([key, sessionIds]) => [key, [...sessionIds]]);
    return [Buffer.from(JSON.stringify([this.digest, [...this.#registers], watchers, [...this.#applied]]))];
  }

  /** Replaces the whole state by a saved one. */
  load(chunks: readonly Uint8Array[]): undefined {
    const [digest, registers, watchers, applied]: SavedState = JSON.parse(Buffer.concat(chunks).toString());
    this.digest = digest;
    this.#registers = new Map(registers);
    this.#watchers = new Map(watchers.map(([key, sessionIds]) => [key, new Set(sessionIds)]));
    this.#applied = new Set(applied);
  }

  #inBuffer(number: number): Uint8Array {
    new DataView(this.#buffer.buffer).setUint32(0, number);
    return this.#buffer;
  }

  #mix(value: number): void {
    this.digest = (Math.imul(this.digest ^ value, 0x01000193) + 0x9e37) | 0;
  }
}

/** A command or a query. */
export interface RegisterCommand {
  readonly verb: "swap" | "watch" | "refuse" | "read";
  readonly key: number;
  /** The unique number of a command. */
  readonly number: number;
}

/** Writes a verb and a key as one byte each, and a number as four bytes. */
export function writeCommand({ verb, key, number }: RegisterCommand, buffer: Uint8Array): void {
  buffer.set([VERBS.indexOf(verb), key, number >>> 24, number >>> 16, number >>> 8, number]);
}

export function readCommand(bytes: Uint8Array): RegisterCommand {
  const [verb = 0, key = 0] = bytes;
  return { verb: VERBS[verb] ?? "refuse", key, number: readNumber(bytes.subarray(2)) };
}

export function readNumber([a = 0, b = 0, c = 0, d = 0]: Uint8Array): number {
  return ((a << 24) | (b << 16) | (c << 8) | d) >>> 0;
}

type SavedState = readonly [
  digest: number,
  registers: readonly (readonly [number, number])[],
  watchers: readonly (readonly [number, readonly string[]])[],
  applied: readonly number[],
];

const VERBS: readonly RegisterCommand["verb"][] = ["swap", "watch", "refuse", "read"];

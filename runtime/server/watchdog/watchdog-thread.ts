/// <reference lib="es2024.sharedmemory" />
import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { isMainThread, Worker } from "node:worker_threads";
import type { PreparedWrite } from "../../engine/query-notes.ts";
import { NAMED_AFTER_MS, type Verdict } from "../../protocol/member/stuck-calls.ts";
import { faultAt } from "../../protocol/replicated/handler-fault.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { warn } from "../../shell/call-safely.ts";
import { heapLimitBytes } from "../../shell/heap-gauge.ts";
import { withTimeout } from "../../shell/with-timeout.ts";
import { QUERY_SLOT, WRITE_TIMEOUT_MS } from "./noting-source.ts";
import { SLOT, THREAD_SOURCE } from "./thread-source.ts";

/** Runs on the main thread in the middle of a call that lasts, on top of the handler's stack. */
export type CallCheck = (cpuMs: number, awakeMs: number, isInterruptible: boolean) => Verdict["type"];

/** The writes that note a running query, once the thread has replaced `placeholder` in them by the query's digest. */
export interface NoteTemplates {
  readonly placeholder: Uint8Array;
  readonly slow: PreparedWrite;
  readonly stuck: PreparedWrite;
}

/** The one thread of this process, which the first call starts. */
export function watchdogThread(): WatchdogThread {
  // Some test runners give a module another global object than the one that the inspector uses.
  const global: Record<symbol, WatchdogThread | undefined> = runInThisContext("globalThis");
  const key = Symbol.for(KEY);
  const thread = global[key] ?? new WatchdogThread();
  Object.defineProperty(global, key, { value: thread });
  return thread;
}

/**
 * The main thread's side of the thread that watches calls. It uses V8's inspector within the process, and opens no port.
 *
 * Optimized code assumes that nothing else runs during a loop. So whatever `check` tells the code around the call goes
 * through `Atomics`.
 */
export class WatchdogThread {
  isWatching = false;
  readonly #slots = new Float64Array(new SharedArrayBuffer(8 * Object.keys(SLOT).length));
  readonly #flags = new Int32Array(new SharedArrayBuffer(8));
  readonly #querySlots = new Int32Array(new SharedArrayBuffer(4 * Object.keys(QUERY_SLOT).length));
  #queryBytes = new Uint8Array(new SharedArrayBuffer(0));
  #queryCount = 0;
  #authorCount = 0;
  readonly #numbers = new Map<string, number>();
  readonly #inspector = loadInspector();
  #worker: Worker | undefined;
  #session: Session | undefined;
  #count = 0;
  #postponements = 0;
  #check: CallCheck | undefined;
  #interruptible: (() => void) | undefined;

  constructor() {
    const workerData = {
      slots: this.#slots,
      querySlots: this.#querySlots,
      heapLimitBytes: heapLimitBytes(),
      main: this.#inspector && MAIN,
      namedAfterMs: NAMED_AFTER_MS,
    };
    const failed = (error: unknown) => {
      this.#worker = undefined;
      warn(`handlers that do not end will go unnoticed, because their watchdog has failed: ${textOfThrown(error)}`);
    };
    try {
      // The thread must not load the program's preloaded modules, or add listeners to its standard output.
      const options = { eval: true, workerData, execArgv: [], env: {}, stdout: true, stderr: true };
      this.#worker = new Worker(THREAD_SOURCE, options).on("error", failed);
      this.#worker.unref();
    } catch (error) {
      failed(error);
    }
  }

  /** A coarse monotonic clock that costs nothing to read. */
  get awakeMs(): number {
    return this.#slots[SLOT.awakeMs] as number;
  }

  get isDebugged(): boolean {
    return this.#inspector?.url() !== undefined;
  }

  /** The number by which the thread knows a handler. */
  numberOf(handler: string): number {
    if (!this.#numbers.has(handler)) {
      this.#numbers.set(handler, this.#numbers.size);
      this.#worker?.postMessage({ type: "handler", handler });
    }
    return this.#numbers.get(handler) as number;
  }

  begin(handlerNumber: number, index: number, check: CallCheck): void {
    this.isWatching = true;
    this.#check = check;
    this.#count += 1;
    this.#slots[SLOT.handler] = handlerNumber;
    this.#slots[SLOT.index] = index;
    this.#slots[SLOT.call] = this.#count;
  }

  /** Returns whether the call was checked. */
  end(): boolean {
    this.#slots[SLOT.call] = 0;
    this.#check = undefined;
    this.isWatching = false;
    return Atomics.exchange(this.#flags, WAS_CHECKED, 0) === 1;
  }

  /** Runs code of hawser within a call. The thread takes the rest of that call for a new one. */
  unwatched(run: () => void): void {
    this.#slots[SLOT.call] = 0;
    try {
      run();
    } finally {
      this.#count += 1;
      if (this.isWatching) this.#slots[SLOT.call] = this.#count;
    }
  }

  /** A number for a server that writes notes. Its writes are done in order. */
  newAuthor(): number {
    this.#authorCount += 1;
    return this.#authorCount;
  }

  /** Without templates, the thread forgets the author. */
  setTemplates(author: number, templates: NoteTemplates | undefined): void {
    this.#worker?.postMessage({ type: "templates", author, templates });
  }

  /** Resolves when the write is done, has failed, or takes too long. */
  async write(author: number, write: PreparedWrite): Promise<void> {
    const { value } = Atomics.waitAsync(this.#send(author, write), 0, 0);
    await withTimeout(Promise.resolve(value), WRITE_TIMEOUT_MS);
  }

  /** Like `write`, but blocks. Returns false if the write takes too long. */
  writeNow(author: number, write: PreparedWrite): boolean {
    return Atomics.wait(this.#send(author, write), 0, 0, WRITE_TIMEOUT_MS / 4) !== "timed-out";
  }

  /** Notes the running query as stuck, if there is one, and blocks until the author's writes are over. */
  noteStuck(author: number): void {
    const isOver = new Int32Array(new SharedArrayBuffer(4));
    this.#worker?.postMessage({ type: "stuck", author, isOver });
    const endsAt = performance.now() + WRITE_TIMEOUT_MS;
    // The handler may be within `Atomics.wait`, which cannot be nested.
    while (Atomics.load(isOver, 0) === 0 && performance.now() < endsAt);
  }

  #send(author: number, write: PreparedWrite): Int32Array {
    const isOver = new Int32Array(new SharedArrayBuffer(4));
    if (this.#worker === undefined) return isOver.fill(1);
    this.#worker.postMessage({ type: "write", author, write, isOver });
    return isOver;
  }

  /** Shows the thread a query. A copy is cheaper than a digest, which only a query that lasts needs. */
  beginQuery(author: number, query: Uint8Array): void {
    if (query.length > this.#queryBytes.length) {
      this.#queryBytes = new Uint8Array(new SharedArrayBuffer(2 * query.length));
      this.#worker?.postMessage({ type: "queryBytes", bytes: this.#queryBytes });
    }
    this.#queryBytes.set(query);
    this.#querySlots[QUERY_SLOT.byteLength] = query.length;
    this.#querySlots[QUERY_SLOT.author] = author;
    this.#queryCount = (this.#queryCount % 2 ** 30) + 1;
    Atomics.store(this.#querySlots, QUERY_SLOT.run, this.#queryCount);
  }

  /** Returns whether the thread has noted the query. */
  endQuery(): boolean {
    return Atomics.exchange(this.#querySlots, QUERY_SLOT.run, 0) < 0;
  }

  /**
   * Returns `undefined` if the call was interrupted; no `catch` or `finally` within it has run then. V8 terminates only up
   * to the nearest evaluation of the inspector, so the call is made inside of one.
   */
  interruptibly(run: () => unknown): { readonly value: unknown } | undefined {
    if (this.#inspector === undefined || this.#worker === undefined) return { value: run() };
    if (this.#session === undefined) {
      this.#session = new this.#inspector.Session();
      this.#session.connect();
    }
    let outcome = undefined as { readonly value: unknown } | { readonly error: unknown } | undefined;
    this.#interruptible = () => {
      try {
        outcome = { value: run() };
      } catch (error) {
        outcome = { error };
      }
    };
    this.#session.post("Runtime.evaluate", ENTER);
    this.#interruptible = undefined;
    Atomics.store(this.#flags, STAGE, OUTSIDE);
    if (outcome !== undefined && "error" in outcome) throw outcome.error;
    return outcome;
  }

  /** Called through the inspector, by `interruptibly`. */
  enter(): void {
    Atomics.store(this.#flags, STAGE, INSIDE);
    this.#interruptible?.();
    // If the call has ended at the last moment, the termination is still on its way, and must hit nothing else.
    while (Atomics.compareExchange(this.#flags, STAGE, INSIDE, OUTSIDE) === TERMINATING);
  }

  /** Called through the inspector, by the thread. */
  check(call: number, cpuMs: number, awakeMs: number): Verdict["type"] | "again" {
    if (call !== this.#slots[SLOT.call] || this.#check === undefined || this.isDebugged) return "wait";
    const isInterruptible = Atomics.load(this.#flags, STAGE) === INSIDE;
    // The call is just entering or leaving its evaluation.
    if (!isInterruptible && this.#interruptible !== undefined) return "wait";
    Atomics.store(this.#flags, WAS_CHECKED, 1);
    const action = this.#check(cpuMs, awakeMs, isInterruptible);
    return action === "interrupt" ? this.#interrupt() : action;
  }

  /** A stream that is interrupted within a write never writes again, and it may be the server's log. */
  #interrupt(): "interrupt" | "again" {
    this.#postponements += 1;
    if (this.#postponements < POSTPONEMENTS_MAX && isWithinNode()) return "again";
    this.#postponements = 0;
    Atomics.store(this.#flags, STAGE, TERMINATING);
    // The handler must not move on before the thread has asked for its termination.
    const isPosted = new Int32Array(new SharedArrayBuffer(4));
    this.#worker?.postMessage({ type: "terminate", isPosted });
    while (Atomics.load(isPosted, 0) === 0);
    return "interrupt";
  }
}

/** Whether the interruptible call is within one of Node's modules. Otherwise the nearest of them is the one that made the call. */
function isWithinNode(): boolean {
  const error = faultAt("here", isWithinNode);
  const nearest = /[( ]node:(\w+)/.exec(String(error.stack))?.[1];
  return nearest !== undefined && nearest !== "inspector";
}

/** A thread can inspect only the main thread, and only in Node without its permission model. */
export function loadInspector(): typeof import("node:inspector") | undefined {
  const isNode = !("bun" in process.versions || "deno" in process.versions);
  if (!isNode || !isMainThread || !process.features.inspector || process.permission !== undefined) return undefined;
  return createRequire(process.execPath)("node:inspector");
}

/** Copies of hawser share the thread, so a change to the methods of the class needs another number here. */
const KEY = "hawser.watchdog.2";
const MAIN = `globalThis[Symbol.for("${KEY}")]`;
const ENTER = { expression: `${MAIN}.enter()` };

/** The loop itself may be in a callback of one of Node's modules. */
const POSTPONEMENTS_MAX = 1_000;

/** The positions of the flags. */
const WAS_CHECKED = 0;
const STAGE = 1;

/** The stages of an interruptible call. */
const OUTSIDE = 0;
const INSIDE = 1;
const TERMINATING = 2;

/// <reference lib="es2024.sharedmemory" />
import { openSync } from "node:fs";
import type { Session } from "node:inspector";
import { createRequire } from "node:module";
import { runInThisContext } from "node:vm";
import { isMainThread, MessageChannel, type MessagePort, receiveMessageOnPort, Worker } from "node:worker_threads";
import type { SupervisedCall } from "../../protocol/replicated/call-watcher.ts";
import { faultAt } from "../../protocol/replicated/handler-fault.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import { warn } from "../../shared/shell/call-safely.ts";
import { heapLimitBytes, promotedBytesMax } from "../../shared/shell/heap-gauge.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import { findOwnFolder } from "../../shared/telemetry/error-location.ts";
import type { PreparedWrite } from "../../storage/engine/query-notes.ts";
import { threadProgram } from "./generated/thread.ts";
import { newProbe } from "./probe.ts";
import { SharedCall, type WatchedCall } from "./shared-call.ts";
import { SharedQuery } from "./shared-query.ts";
import {
  type Findings,
  type InspectorEntries,
  type ThreadData,
  type ThreadRequest,
  WRITE_TIMEOUT_MS,
} from "./thread-messages.ts";

/** Is told that its call is doomed, on top of the handler's stack. */
export interface CallOwner {
  /** Returns the error that the call fails with. The frames below `top` are the inspector's expression and the handler's. */
  interrupted(findings: Findings, top: CallableFunction): unknown;
  beforeExit(findings: Findings): void;
}

type Invocation = Pick<SupervisedCall, "run" | "holder" | "args">;

/** The one thread of this process, which the first server of a service starts. */
export function watchdogThread(): WatchdogThread {
  // Some test runners give a module another global object than the one that the inspector uses.
  const global: Record<symbol, WatchdogThread | undefined> = runInThisContext("globalThis");
  const key = Symbol.for(KEY);
  const thread = global[key] ?? new WatchdogThread();
  Object.defineProperty(global, key, { value: thread });
  return thread;
}

/** The main thread's side of the thread that watches calls. It uses V8's inspector within the process, and opens no port. */
export class WatchdogThread implements InspectorEntries {
  /** What the thread has done about the call that has just ended. Usually that is nothing. The caller resets it. */
  findings: Findings | undefined;
  readonly query: SharedQuery = new SharedQuery((bytes) => this.post({ type: "queryBytes", bytes }));
  readonly #inspector = loadInspector();
  readonly probe: InspectorEntries["probe"] = this.#inspector === undefined ? () => undefined : newProbe();
  readonly #shared = new SharedCall();
  #worker: Worker | undefined;
  #findingsPort: MessagePort | undefined;
  #session: Session | undefined;
  #memberCount = 0;
  #call: WatchedCall | undefined;
  #owner: CallOwner | undefined;
  /** The interruptible call, and its outcome. */
  #invocation: Invocation | undefined;
  #outcome: { readonly value: unknown } | { readonly error: unknown } | undefined;
  /** The error of an interrupted call. The handler may still return, just before the termination. */
  #fault: unknown;
  #postponements = 0;
  #isInBatch = false;

  constructor() {
    const failed = (error: unknown) => {
      this.#worker = undefined;
      warn(`handlers that do not end will go unnoticed, because their watchdog has failed: ${textOfThrown(error)}`);
    };
    try {
      this.#worker = this.#start().on("error", failed);
      this.#worker.unref();
    } catch (error) {
      failed(error);
    }
  }

  #start(): Worker {
    const { port1, port2 } = new MessageChannel();
    this.#findingsPort = port1;
    const workerData: ThreadData = {
      callMemory: this.#shared.memory,
      queryMemory: this.query.memory,
      findingsPort: port2,
      entries: this.#inspector && ENTRIES,
      statFile: openStatFile(),
      heapLimitBytes: heapLimitBytes(),
      youngBytesMax: promotedBytesMax(),
      ownFolder: findOwnFolder(),
    };
    // The thread must not load the program's preloaded modules, or add listeners to its standard output.
    const isolation = { execArgv: [], env: {}, stdout: true, stderr: true };
    return new Worker(threadProgram, { eval: true, workerData, transferList: [port2], ...isolation });
  }

  get awakeMs(): number {
    return this.#shared.awakeMs;
  }

  /** The number by which the thread knows a new server. */
  newMember(): number {
    this.#memberCount += 1;
    return this.#memberCount;
  }

  post(request: ThreadRequest): void {
    this.#worker?.postMessage(request);
  }

  // ---------------------------------------------------------------- calls

  /** Makes a call under the thread's watch. A call within another one counts as part of it. */
  watch(call: WatchedCall, owner: CallOwner, { run, holder, args }: Invocation): unknown {
    if (this.#call !== undefined) return Reflect.apply(run, holder, args);
    this.#call = call;
    this.#owner = owner;
    if (call.isInterruptible && this.#inspector !== undefined && !this.#isInBatch)
      return this.#interruptibly({ run, holder, args });
    this.#shared.begin(call);
    try {
      return Reflect.apply(run, holder, args);
    } finally {
      if (this.#shared.end()) this.#receiveFindings();
      this.#call = this.#owner = undefined;
    }
  }

  /** An evaluation of the inspector takes longer than most migration steps, so the calls of a batch share one. */
  batch(calls: () => void): void {
    if (this.#inspector === undefined || this.#call !== undefined) {
      calls();
      return;
    }
    this.#isInBatch = true;
    try {
      this.#interruptibly({ run: calls, holder: undefined, args: [] });
    } finally {
      this.#isInBatch = false;
    }
  }

  #receiveFindings(): Findings {
    for (;;) {
      const received = receiveMessageOnPort(this.#findingsPort as MessagePort);
      if (received === undefined) return this.findings as Findings;
      this.findings = received.message;
    }
  }

  /**
   * V8 terminates only up to the nearest evaluation of the inspector, so the call is made inside of one. No `catch` or
   * `finally` within an interrupted call runs.
   */
  #interruptibly(invocation: Invocation): unknown {
    this.#session ??= connected(this.#inspector as Inspector);
    this.#invocation = invocation;
    this.#session.post("Runtime.evaluate", ENTER);
    // `enter` clears the invocation as its last step, which a terminated call never reaches.
    const wasInterrupted = this.#invocation !== undefined;
    const outcome = wasInterrupted ? { error: this.#fault } : this.#outcome;
    this.#call = this.#owner = this.#invocation = this.#outcome = this.#fault = undefined;
    if (wasInterrupted) this.#shared.endInterrupted();
    if (outcome !== undefined && "value" in outcome) return outcome.value;
    throw outcome?.error;
  }

  // ---------------------------------------------------------------- called through the inspector

  enter(): void {
    const { run, holder, args } = this.#invocation as Invocation;
    // Each call of a batch is watched by itself.
    const call = this.#call;
    if (call !== undefined) this.#shared.begin(call);
    try {
      this.#outcome = { value: Reflect.apply(run, holder, args) };
    } catch (error) {
      this.#outcome = { error };
    }
    if (call !== undefined && this.#shared.end()) this.#receiveFindings();
    this.#invocation = undefined;
  }

  interrupt(): boolean {
    // A stream that is interrupted within a write never writes again, and it may be the server's log.
    this.#postponements += 1;
    if (this.#postponements < POSTPONEMENTS_MAX && isWithinNode()) return false;
    this.#postponements = 0;
    this.#fault = this.#owner?.interrupted(this.#receiveFindings(), this.interrupt);
    // The handler must not move on before the thread has asked for its termination.
    const isPosted = new Int32Array(new SharedArrayBuffer(4));
    this.post({ type: "terminate", isPosted });
    // The handler may be within `Atomics.wait`, which cannot be nested.
    while (Atomics.load(isPosted, 0) === 0);
    return true;
  }

  beforeExit(): void {
    this.#owner?.beforeExit(this.#receiveFindings());
  }

  // ---------------------------------------------------------------- notes

  /** Resolves when the write is done, has failed, or takes too long. A member's writes are done in order. */
  async write(member: number, write: PreparedWrite): Promise<void> {
    const { value } = Atomics.waitAsync(this.#send(member, write), 0, 0);
    await withTimeout(Promise.resolve(value), WRITE_TIMEOUT_MS);
  }

  /** Like `write`, but blocks. Returns false if the write takes too long. */
  writeNow(member: number, write: PreparedWrite): boolean {
    return Atomics.wait(this.#send(member, write), 0, 0, WRITE_TIMEOUT_MS / 4) !== "timed-out";
  }

  #send(member: number, write: PreparedWrite): Int32Array {
    const isOver = new Int32Array(new SharedArrayBuffer(4));
    // Without the thread nobody would signal the end, and each write would wait for its time limit.
    if (this.#worker === undefined) return isOver.fill(1);
    this.post({ type: "write", member, write, isOver });
    return isOver;
  }
}

/** Whether the interruptible call is within one of Node's modules. Otherwise the nearest of them is the one that made the call. */
function isWithinNode(): boolean {
  const error = faultAt("here", isWithinNode);
  const nearest = /[( ]node:(\w+)/.exec(String(error.stack))?.[1];
  return nearest !== undefined && nearest !== "inspector";
}

/** The file stays open, so it can also be read when the process is out of descriptors. */
function openStatFile(): number | undefined {
  try {
    return openSync("/proc/thread-self/stat", "r");
  } catch {
    // Only Linux has it.
    return undefined;
  }
}

type Inspector = typeof import("node:inspector");

function connected(inspector: Inspector): Session {
  const session = new inspector.Session();
  session.connect();
  return session;
}

/** A thread can inspect only the main thread, and only in Node without its permission model. */
export function loadInspector(): Inspector | undefined {
  const isNode = !("bun" in process.versions || "deno" in process.versions);
  if (!isNode || !isMainThread || !process.features.inspector || process.permission !== undefined) return undefined;
  return createRequire(process.execPath)("node:inspector");
}

/** Copies of hawser share the thread, so a change to the class or its messages needs another number here. */
const KEY = "hawser.watchdog.4";
export const ENTRIES: string = `globalThis[Symbol.for("${KEY}")]`;
const ENTER = { expression: `${ENTRIES}.enter()` };

/** The loop itself may be in a callback of one of Node's modules. */
const POSTPONEMENTS_MAX = 1_000;

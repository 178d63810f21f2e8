import type { HandlerWarning, TableUse } from "../../protocol/replicated/call-watcher.ts";
import { HandlerFault } from "../../protocol/replicated/handler-fault.ts";
import { RAISE_HEAP } from "../../protocol/replicated/limits.ts";
import type { ApplyContext } from "../../protocol/replicated/state-machine.ts";
import { type Allowance, READ_LESS } from "./budget.ts";
import type { Handler } from "./handler-table.ts";
import type { HandlerWarnings } from "./handler-warnings.ts";
import { HeapGuard } from "./heap-guard.ts";
import { isCalledByLibrary, type PlatformObserver, type Wrapper } from "./platform.ts";

/** One call of a handler. The tables and the platform tell it what the handler does, and it applies the rules. */
export class RunningCall implements TableUse, PlatformObserver {
  rowsRead = 0;
  bytesRead = 0;
  rowsWritten = 0;
  bytesWritten = 0;
  changeCount = 0;
  /** The first rule that the handler has broken. The call fails with it, even if the handler catches it. */
  fault: HandlerFault | undefined;
  /** The observer around this call. That of the test kit fails a test where a server only warns. */
  outer: PlatformObserver | undefined;
  readonly #handler: Handler;
  /** `undefined` if no outcome in the log depends on the call. */
  readonly #context: ApplyContext | undefined;
  readonly #isStrict: boolean;
  readonly #allowance: Allowance;
  readonly #warnings: HandlerWarnings;
  #heap: HeapGuard | undefined;
  #bytesUntilHeapCheck = HEAP_CHECK_BYTES;

  constructor(
    handler: Handler,
    context: ApplyContext | undefined,
    isStrict: boolean,
    allowance: Allowance,
    warnings: HandlerWarnings,
  ) {
    this.#handler = handler;
    this.#context = context;
    this.#isStrict = isStrict;
    this.#allowance = allowance;
    this.#warnings = warnings;
  }

  /** Counts a row before it is decoded. Throws if the call must not read it. */
  reads(byteLength: number): void {
    if (this.fault !== undefined) throw this.fault;
    const allowance = this.#allowance;
    this.rowsRead += 1;
    this.bytesRead += byteLength;
    allowance.rowsRead -= 1;
    allowance.bytesRead -= byteLength;
    if (allowance.rowsRead < 0) this.#exceeded("rowsRead");
    if (allowance.bytesRead < 0) this.#exceeded("bytesRead");
    this.#bytesUntilHeapCheck -= byteLength + ROW_OVERHEAD_BYTES;
    if (this.#bytesUntilHeapCheck < 0 && this.#context === undefined) this.#checkHeap();
  }

  /** Counts a row before it is stored or deleted. Throws if the call must not write it. */
  writes(byteLength: number): void {
    if (this.fault !== undefined) throw this.fault;
    const allowance = this.#allowance;
    this.rowsWritten += 1;
    this.bytesWritten += byteLength;
    allowance.rowsWritten -= 1;
    allowance.bytesWritten -= byteLength;
    if (allowance.rowsWritten < 0) this.#exceeded("rowsWritten");
    if (allowance.bytesWritten < 0) this.#exceeded("bytesWritten");
  }

  readsClock(what: string, realUnixMs: number, wrapper: Wrapper): number {
    const { path, kind } = this.#handler;
    if (this.#context !== undefined) {
      if (this.#isStrict) return this.#context.atUnixMs;
      this.#warn(
        "clock",
        `${path} calls ${what}, ${DIFFERS}. Unless the time only goes to a logger, ${CLOCK_ADVICE}`,
        wrapper,
      );
    } else if (kind === "query" && this.#warnings.isDue(this.#handler, "clock")) {
      const error = faultAt(`${path} calls ${what}, ${QUERY_CLOCK_PROBLEM}`, wrapper);
      // No setting ends this warning, so a logger must not cause it.
      if (!isCalledByLibrary(error)) this.#warnings.report(this.#handler, { topic: "clock", error });
    }
    return this.outer?.readsClock(what, realUnixMs, wrapper) ?? realUnixMs;
  }

  usesRandomness(what: string, wrapper: Wrapper): void {
    if (this.#context !== undefined) {
      const problem = `${this.#handler.path} calls ${what}, ${DIFFERS}`;
      if (this.#isStrict) {
        this.fault ??= faultAt(`${problem}: use context.random`, wrapper);
        return;
      }
      this.#warn("randomness", `${problem}: add strict to the schema, and use context.random`, wrapper);
    }
    this.outer?.usesRandomness(what, wrapper);
  }

  #exceeded(limit: keyof TableUse): void {
    const problem = this.#allowance.problem(limit, this.#handler.path);
    if (this.#isStrict) this.#fail(problem);
    // One warning is enough for the call.
    this.#allowance[limit] = Number.POSITIVE_INFINITY;
    this.#warn("budget", `${problem}. With strict in the schema, the call would fail`, this.#exceeded);
  }

  #checkHeap(): void {
    this.#bytesUntilHeapCheck = HEAP_CHECK_BYTES;
    this.#heap ??= new HeapGuard();
    if (this.#heap.isExhausted())
      this.#fail(`${this.#handler.path} reads more rows than the heap can hold: ${READ_LESS}, or ${RAISE_HEAP}`);
  }

  #fail(problem: string): never {
    this.fault = faultAt(problem, this.#fail);
    throw this.fault;
  }

  #warn(topic: HandlerWarning["topic"], problem: string, wrapper: Wrapper): void {
    if (this.#warnings.isDue(this.#handler, topic))
      this.#warnings.report(this.#handler, { topic, error: faultAt(problem, wrapper) });
  }
}

/** An error whose stack begins at the caller of `wrapper`, and is long enough to pass through a library to the handler. */
function faultAt(problem: string, wrapper: Wrapper): HandlerFault {
  const fault = new HandlerFault(problem);
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", FRAMES_MAX);
  Error.captureStackTrace(fault, wrapper);
  Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  // Until its stack is read, an error keeps the functions of its frames, and with them the rows that they have collected.
  void fault.stack;
  return fault;
}

export const QUERY_CLOCK_PROBLEM: string =
  "but a watch does not run again when only the time has changed: let the caller pass the time as an argument, " +
  "or let a timer change a row";

const DIFFERS = "which gives another value on each member and after each restart";
const CLOCK_ADVICE = "use context.atUnixMs, or add strict to the schema, which makes Date give that time";
const FRAMES_MAX = 30;
const HEAP_CHECK_BYTES = 32 * 1_024;
const ROW_OVERHEAD_BYTES = 32;

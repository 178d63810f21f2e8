import type { TableUse } from "../../../protocol/replicated/call-watcher.ts";
import { faultAt, type HandlerFault } from "../../../protocol/replicated/handler-fault.ts";
import { RAISE_HEAP } from "../../../protocol/replicated/limits.ts";
import type { ApplyContext } from "../../../protocol/replicated/state-machine.ts";
import type { PlatformObserver, Wrapper } from "../../../shared/shell/platform.ts";
import { type FormerKeys, predates } from "../old-formats/former-rules.ts";
import { type Allowance, READ_LESS } from "./budget.ts";
import type { Handler } from "./handler-table.ts";
import { HeapGuard } from "./heap-guard.ts";

type CallDatabase = { readonly formerKeys: FormerKeys; dependOnTime(): void };

/** One call of a handler. The tables and the platform tell it what the handler does, and it applies the rules. */
export class RunningCall implements TableUse, PlatformObserver {
  rowsRead = 0;
  bytesRead = 0;
  rowsWritten = 0;
  bytesWritten = 0;
  changeCount = 0;
  /** The first rule that the handler has broken. The call fails with it, even if the handler catches it. */
  fault: HandlerFault | undefined;
  /** The observer around this call, such as that of the test kit. */
  outer: PlatformObserver | undefined;
  readonly handler: Handler;
  /** `undefined` if no outcome in the log depends on the call. */
  readonly context: ApplyContext | undefined;
  readonly #database: CallDatabase;
  readonly #allowance: Allowance;
  #heap: HeapGuard | undefined;
  #bytesUntilHeapCheck = HEAP_CHECK_BYTES;

  constructor(handler: Handler, context: ApplyContext | undefined, database: CallDatabase, allowance: Allowance) {
    this.handler = handler;
    this.context = context;
    this.#database = database;
    this.#allowance = allowance;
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
    // The heap differs between members, so it must not decide the outcome of a call in the log.
    if (this.#bytesUntilHeapCheck < 0 && this.context === undefined) this.#checkHeap();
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
    if (this.context !== undefined) return this.#isLenient ? realUnixMs : this.context.atUnixMs;
    this.#database.dependOnTime();
    return this.outer?.readsClock(what, realUnixMs, wrapper) ?? realUnixMs;
  }

  usesRandomness(what: string, wrapper: Wrapper): void {
    if (this.context === undefined) this.outer?.usesRandomness(what, wrapper);
    else if (!this.#isLenient) {
      const problem = `${this.handler.path} calls ${what}, ${DIFFERS}`;
      this.fault ??= faultAt(`${problem}: use context.random. ${POOL_WARNING}`, wrapper);
    }
  }

  /** The entry precedes format 6, and its service had neither budgets nor rules for the clock and randomness. */
  get #isLenient(): boolean {
    return predates("strictHandlers", this.#database, this.context);
  }

  #exceeded(limit: keyof TableUse): void {
    if (this.#isLenient) return;
    const problem = this.#allowance.problem(limit, this.handler.path);
    // Another budget would change outcomes in the log, so a call of the log can get it only in a new release.
    this.#fail(this.context === undefined ? problem : `${problem}, in a new release`);
  }

  #checkHeap(): void {
    this.#bytesUntilHeapCheck = HEAP_CHECK_BYTES;
    this.#heap ??= new HeapGuard();
    if (this.#heap.isExhausted(this.rowsRead))
      this.#fail(`${this.handler.path} reads more rows than the heap can hold: ${READ_LESS}, or ${RAISE_HEAP}`);
  }

  #fail(problem: string): never {
    this.fault = faultAt(problem, this.#fail);
    throw this.fault;
  }
}

const DIFFERS = "which gives another value on each member and after each restart";
const POOL_WARNING = "Do so even if later calls succeed: a library may draw from a pool, which spoils the log";
const HEAP_CHECK_BYTES = 32 * 1_024;
const ROW_OVERHEAD_BYTES = 32;

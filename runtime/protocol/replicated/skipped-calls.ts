import type { CallPosition, CommandKey, SkippedInput, SnapshotRecord } from "../../../generated/log/messages.ts";
import { HandlerFault } from "./handler-fault.ts";

export type SkippedCall = SnapshotRecord & { readonly type: "SkippedCall" };

/**
 * The calls that have failed without running, because their handlers did not end in an earlier process. They stay in the
 * replicated state until an operator clears them, and so long a command's idempotency key gets the same refusal.
 */
export class SkippedCalls {
  /** Oldest first. The list is replaced and never changed, because snapshots share it. */
  stored: readonly SkippedCall[] = [];
  /** The calls that the present entry skips. */
  planned: readonly CallPosition[] | undefined;
  /**
   * Whether the present entry skips all its calls. Its commands and workers' results are refused, and nothing is stored
   * here. A service with system tables stores its other events as failures, and other state machines are not told of them.
   */
  isEntryRefused = false;
  /** The calls that were skipped within the running call of the state machine. */
  readonly #met = new Set<CallPosition>();

  /** The error for a call of the present entry, if the call must not run. */
  faultOf(id: number, handler: string): HandlerFault | undefined {
    const call = this.planned?.find((planned) => planned.id === id && planned.handler === handler);
    if (call === undefined) return undefined;
    this.#met.add(call);
    return skipFault(call);
  }

  /** Whether a handler with this `context.id` was skipped within the running call of the state machine. */
  wasSkipped(id: number): boolean {
    return [...this.#met].some((call) => call.id === id);
  }

  /** Ends a call of the state machine. If a handler was skipped in it, its input is stored. */
  store(input: SkippedInput, at: number): void {
    for (const call of this.#met) this.add({ type: "SkippedCall", call, at, input });
    this.#met.clear();
  }

  /** Copies the record, because its bytes are views of an entry or a snapshot. */
  add(record: SkippedCall): void {
    const { command, job, result } = record.input;
    const copy = (bytes: Uint8Array | undefined) => bytes && new Uint8Array(bytes);
    const input = { ...record.input, command: copy(command), job: copy(job), result: copy(result) };
    this.stored = [...this.stored, { ...record, input }];
  }

  /** The error for a command whose idempotency key belongs to a skipped one. Tenants match as they do for stored results. */
  faultOfKey(owner: string, { name, tenant }: CommandKey): HandlerFault | undefined {
    for (const { call, input } of this.stored) {
      if (input.owner !== owner || input.key?.name !== name) continue;
      if (tenant === undefined || (input.key.tenant ?? tenant) === tenant) return skipFault(call);
    }
    return undefined;
  }

  clear(upToIndex: number): void {
    this.stored = this.stored.filter(({ call }) => call.index > upToIndex);
  }
}

function skipFault({ handler, index }: CallPosition): HandlerFault {
  return new HandlerFault(`${handler} did not end in entry ${index} of the log, so the server has skipped this call`);
}

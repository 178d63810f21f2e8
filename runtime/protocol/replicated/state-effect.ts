import type { EndReason, Failure } from "../../../generated/log/messages.ts";
import type { Refusal, RequestId, SessionId } from "../../../generated/protocol/messages.ts";
import type { WorkId } from "./state-machine.ts";
import type { StateMachineReport } from "./state-machine-event.ts";

/** An effect of an applied record that concerns clients. */
export type StateEffect =
  | { readonly type: "created"; readonly sessionId: SessionId }
  | {
      readonly type: "respond";
      readonly sessionId: SessionId;
      /** The request id of the first command. The others follow with consecutive ids. */
      readonly firstRequestId: RequestId;
      /** The result of each command, in order. */
      readonly results: readonly Uint8Array[];
      /** Index of the log entry that applied the commands. */
      readonly index: number;
      /** Set if the only result was stored under an idempotency key: the entry that applied the key's first command. */
      readonly firstIndex?: number | undefined;
    }
  | {
      readonly type: "refused";
      readonly sessionId: SessionId;
      readonly requestId: RequestId;
      readonly detail: string;
      /** Set if the replicated state refused the request itself, rather than the state machine. `detail` is empty then. */
      readonly failure?: Failure | undefined;
      /** The state machine's refusal as a value. Absent for the kind `Declined`, if `detail` is its detail. */
      readonly reason?: Refusal | undefined;
      /** @internal Set if the refusal is not stored, because the command only waits for a migration and may come again. */
      readonly isPostponed?: true;
    }
  | { readonly type: "evicted"; readonly sessionId: SessionId; readonly requestId: RequestId }
  | { readonly type: "dispatch"; readonly sessionId: SessionId }
  | { readonly type: "acknowledged"; readonly sessionId: SessionId; readonly requestId: RequestId }
  | { readonly type: "survived"; readonly sessionId: SessionId }
  /** An attempt has begun that the session must get as a `WorkRequest`. It may end within the same entry. */
  | { readonly type: "assigned"; readonly sessionId: SessionId; readonly attempt: RunningAttempt }
  /** A session has extended the time limit of an attempt. */
  | { readonly type: "extended"; readonly sessionId: SessionId; readonly attempt: RunningAttempt }
  | AttemptEnded
  | StateMachineReport
  | { readonly type: "ended"; readonly sessionId: SessionId; readonly reason: EndReason };

/** An attempt at a job. */
export interface RunningAttempt {
  readonly workId: WorkId;
  readonly attempt: number;
  readonly capability: string;
  readonly payload: Uint8Array;
  /** When the attempt times out, by the time of log entries. */
  readonly endsAtUnixMs: number;
}

/** The end of an attempt that counts. After `retried` another attempt follows; `failed` is final. */
export interface AttemptEnded {
  readonly type: "attemptEnded";
  readonly workId: WorkId;
  readonly attempt: number;
  readonly capability: string;
  readonly outcome: "done" | "retried" | "failed";
  /** Why the attempt has failed; `undefined` if the job succeeded. */
  readonly problem: string | undefined;
}

import type {
  ApplyContext,
  SessionEndReason,
  SessionInfo,
  WorkContext,
  WorkDoneContext,
} from "../../../protocol/replicated/state-machine.ts";
import type { Message } from "../definition.ts";

/** Calls the handlers of everything in the log except commands. */
export interface ServiceEvents {
  /** Returns false if the timer continues a rewriting of rows that began without system tables. */
  timerFired(name: string, context: ApplyContext): boolean;
  jobDone(done: JobResult, context: WorkDoneContext): void;
  jobFailed(payload: Uint8Array, problem: string, context: WorkContext): void;
  /** Handles the start of a session, or with `endReason` its end. */
  sessionChanged(session: SessionInfo, endReason: SessionEndReason | undefined, context: ApplyContext): void;
  /** `unconverted`: the digest of the rows that await a conversion. */
  versionChanged(from: number, context: ApplyContext, unconverted: Uint8Array | undefined): void;
}

/** A job and a worker's result for it, as they are stored and decoded. */
export interface JobResult {
  readonly jobBytes: Uint8Array;
  readonly job: Message;
  readonly resultBytes: Uint8Array;
  readonly result: Message;
  /** The version of the schema that the result has. */
  readonly callVersion: number;
}

/** What the main thread and the watching thread send each other. */
import type { MessagePort } from "node:worker_threads";
import type { CallPosition } from "../../../generated/log/messages.ts";
import type { Marks } from "../../protocol/member/skip-plan.ts";
import type { LineFormat, StuckEvent } from "../../shared/telemetry/log-lines.ts";
import type { PreparedWrite } from "../../storage/engine/query-notes.ts";

export interface ThreadData {
  readonly callMemory: SharedArrayBuffer;
  readonly queryMemory: SharedArrayBuffer;
  /** Takes `Findings`. The main thread reads it without its event loop. */
  readonly findingsPort: MessagePort;
  /** The expression for the main thread's `InspectorEntries`; `undefined` without an inspector. */
  readonly entries: string | undefined;
  /** The descriptor of the file in which Linux gives the processor time of the handlers' thread. */
  readonly statFile: number | undefined;
  readonly heapLimitBytes: number;
  /** The most garbage that the young generation can hold. */
  readonly youngBytesMax: number;
  /** The folder of hawser's code, as stacks show it. */
  readonly ownFolder: string | undefined;
}

/** The functions that the watching thread runs on the main thread, in the middle of a call. */
export interface InspectorEntries {
  /** Returns `ProbeResult` as JSON. Only this may run in a call that is not doomed. */
  probe(): string | undefined;
  /** Returns false if the call cannot be interrupted where it is. Otherwise it waits for `Runtime.terminateExecution`. */
  interrupt(): boolean;
  beforeExit(): void;
}

export interface ProbeResult {
  readonly sites: readonly CallSite[];
  /** The size of the heap without its young generation. */
  readonly oldBytes: number;
  /** The size of the young objects that have pages of their own. */
  readonly youngLargeBytes: number;
  /** The processor time of the thread so far. */
  readonly cpuMs: number;
}

/** A frame of a stack, before source maps. */
export type CallSite = readonly [file: string | null, line: number | null, column: number | null, name: string | null];

export type ThreadRequest =
  /** Without `facts`, the thread forgets the member. */
  | { readonly type: "member"; readonly member: number; readonly facts: MemberFacts | undefined }
  | { readonly type: "templates"; readonly member: number; readonly templates: NoteTemplates }
  | { readonly type: "write"; readonly member: number; readonly write: PreparedWrite; readonly isOver: Int32Array }
  | { readonly type: "queryBytes"; readonly bytes: Uint8Array }
  | { readonly type: "terminate"; readonly isPosted: Int32Array };

/** What the program around a server allows. */
export interface WatchdogHost {
  /** Only `runService` owns its process. Any other program may have work that an exit would lose. */
  readonly ownsProcess: boolean;
  /** The format of the log, if it is hawser's own on standard output. The thread cannot call any other logger. */
  readonly lineFormat: LineFormat | undefined;
}

export interface MemberFacts extends WatchdogHost {
  readonly memberId: string;
  /** The paths of the handlers. */
  readonly handlers: readonly string[];
  readonly cpuMsMax: number;
  readonly electionTimeoutMs: number | undefined;
  readonly isSingleMember: boolean;
  /** The calls in `SKIP_CALLS`. */
  readonly givenSkips: readonly CallPosition[];
  /** The last entry that an earlier process has answered; 0 if that is unknown. */
  readonly answeredIndex: number;
  /** The stored marks; `undefined` while it is not safe to add one. */
  readonly marking: { readonly directory: string; readonly marks: Marks } | undefined;
}

/** The thread has no client for etcd, so the main thread prepares each write that it may need. */
export interface NoteTemplates {
  /** The thread replaces these bytes in `slow` and `stuck` by the query's digest. */
  readonly placeholder: Uint8Array;
  readonly slow: PreparedWrite;
  readonly stuck: PreparedWrite;
  /** By the paths of the handlers that have run outside of entries and queries. */
  readonly stuckHandlers: ReadonlyMap<string, PreparedWrite>;
}

/** What the watching thread has done about a call so far. */
export interface Findings {
  /** What the store says about the call. That must be withdrawn if the call ends. */
  readonly mark?: "suspect" | "stuck" | undefined;
  readonly report?: StuckEvent;
  /** Why the call is interrupted. */
  readonly problem?: string;
}

export const WRITE_TIMEOUT_MS = 1_000;

/** Requests of the benchmark to the server's process. */
export type RequestToServer = { readonly kind: "cpu" } | { readonly kind: "memory" } | { readonly kind: "expiry" };

export interface ServerAnswers {
  /** The processor time of all threads in microseconds. */
  readonly cpu: number;
  readonly memory: MemoryMeasurements;
  readonly expiry: ExpiryMeasurements;
}

/** Memory after garbage collection. */
export interface MemoryMeasurements {
  /** JavaScript's objects, and the bytes of buffers. */
  readonly heapBytes: number;
  /** The process's own resident memory, without pages of the store's file, which the system can free. */
  readonly residentBytes: number;
}

/**
 * The number of expired sessions, with the times of the first and the last one in milliseconds since the Unix epoch.
 */
export interface ExpiryMeasurements {
  readonly expired: number;
  readonly firstAt: number;
  readonly lastAt: number;
}

/** Requests to the process that simulates the clients. */
export type CrowdRequest =
  | { readonly kind: "warmUp"; readonly sessions: number; readonly connections: number }
  | { readonly kind: "create"; readonly sessions: number; readonly connections: number }
  | { readonly kind: "connect"; readonly connections: number }
  | { readonly kind: "connectBare"; readonly connections: number }
  | { readonly kind: "keepAlives"; readonly perSecond: number }
  | { readonly kind: "keepAlivesAnswered" }
  | { readonly kind: "awaitAll" }
  | { readonly kind: "leave" };

export interface CrowdAnswers {
  /** Creates and closes sessions. */
  readonly warmUp: null;
  /** Creates sessions, one after the other over each connection, and leaves them without a connection. */
  readonly create: { readonly elapsedMs: number };
  /** Connects this many sessions. They reconnect when they lose their connection. */
  readonly connect: null;
  /** Opens this many connections without sessions to a server that returns all bytes. */
  readonly connectBare: null;
  /** Sets the rate of keep-alives, in turn over all connections. */
  readonly keepAlives: null;
  readonly keepAlivesAnswered: number;
  /** Waits until every session that had a connection has one again. */
  readonly awaitAll: CrowdReturn;
  /** Closes all connections for good. */
  readonly leave: null;
}

/** How the clients returned after they had lost their connections. */
export interface CrowdReturn {
  /** The time at which all were back, in milliseconds since the Unix epoch. */
  readonly allAt: number;
  /** Sessions that the server no longer knew. */
  readonly lost: number;
}

/** Requests to the real client whose commands are measured. Times are in milliseconds since the Unix epoch. */
export type ObserverRequest =
  { readonly kind: "begin" } | { readonly kind: "end"; readonly from: number; readonly until: number };

export interface ObserverAnswers {
  /** Starts sending commands. */
  readonly begin: null;
  /**
   * Stops sending commands. Returns the times of the commands that were due in this period and after the first answer.
   */
  readonly end: CommandTimes;
}

/** The times of commands, measured from the moment at which each was due. */
export interface CommandTimes {
  readonly commands: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly maxMs: number;
}

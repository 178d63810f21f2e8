/** Requests to the server's process. */
export type RequestToServer = { readonly kind: "cpu" } | { readonly kind: "write" };

export interface ServerAnswers {
  /** The processor time of all threads in milliseconds. */
  readonly cpu: number;
  /** The bare server has written one answer to each of its sockets. */
  readonly write: null;
}

/** Requests to the process of the watchers. */
export type CrowdRequest =
  /** Replaces the watches. `same`: all watch key 0. `own`: each watches the key with its number. */
  | { readonly kind: "watch"; readonly keys: "same" | "own" | "none" }
  /** So many clients submit one change each: of their own keys, of key 0, or of one that nobody watches. */
  | { readonly kind: "submit"; readonly writers: number; readonly changes: "own" | "same" | "unwatched" }
  /** Waits until this many watchers have seen the change with this number. */
  | { readonly kind: "await"; readonly change: number; readonly watchers: number };

export interface CrowdAnswers {
  readonly watch: null;
  /** The number of the last change. */
  readonly submit: number;
  /** Number of answers that have arrived so far. */
  readonly await: number;
}

/** The length of each answer. */
export const ANSWER_BYTES = 1_000;

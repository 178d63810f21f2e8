/**
 * The parts of etcd that the engine uses, in the engine's own terms: one kind of request, one watch, and their
 * outcomes. The gRPC client (`etcd-client.ts`) implements them for real members; tests implement them for simulated
 * ones.
 *
 * Keys are text, because all keys of the engine are ASCII. Revisions and counts are safe integers. etcd's own are 64
 * bits wide, but no store reaches 2^53 revisions.
 */

/** One key as etcd stores it. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  /** The store's revision at which the key was created. */
  readonly createRevision: number;
  /** The store's revision at which it was last written. */
  readonly modRevision: number;
}

/**
 * A condition of a transaction: a property of a key must equal a value. A missing key has revisions of 0 and no value.
 */
export type Compare =
  | { readonly key: string; readonly modRevision: number }
  | { readonly key: string; readonly createRevision: number }
  | { readonly key: string; readonly value: Uint8Array };

/**
 * One operation of a transaction. `rangeEnd`: includes all keys from `key` up to but not including this one, in order.
 */
export type Operation =
  | { readonly type: "put"; readonly key: string; readonly value: Uint8Array }
  | {
      readonly type: "range";
      readonly key: string;
      readonly rangeEnd?: string | undefined;
      /** Greatest number of keys to return. Default: all. */
      readonly limit?: number | undefined;
      /** The revision as of which to read. Default: the newest. */
      readonly revision?: number | undefined;
      readonly keysOnly?: boolean | undefined;
    }
  | { readonly type: "delete"; readonly key: string; readonly rangeEnd?: string | undefined };

/**
 * A transaction takes effect at one instant, as a whole: `success` if every comparison holds, `failure` if not. It is
 * linearizable. It may put each key at most once.
 */
export interface Transaction {
  readonly compare: readonly Compare[];
  readonly success: readonly Operation[];
  readonly failure: readonly Operation[];
}

/** The answer to a transaction. */
export interface TransactionResult {
  /** Whether every comparison held. */
  readonly succeeded: boolean;
  /** The store's revision after the transaction. */
  readonly revision: number;
  /** The result of each operation that was performed, in order. */
  readonly results: readonly OperationResult[];
}

export type OperationResult =
  | { readonly type: "put" }
  | {
      readonly type: "range";
      readonly keyValues: readonly KeyValue[];
      /** Whether there are more keys than `limit`. */
      readonly more: boolean;
    }
  | { readonly type: "delete"; readonly deleted: number };

/** Describes a failed request. */
export type RequestFailure = {
  /**
   * `refused`: the request had no effect and will have none. `unknown`: it may have had its effect, or may still have
   * it.
   */
  readonly outcome: "refused" | "unknown";
  readonly reason: /** No answer in time, a lost connection, or no leader. Another attempt may succeed. */
    | "unavailable"
    /**
     * etcd accepts no writes until its alarm NOSPACE is disarmed. The request that raised the alarm may still have
     * taken effect; it will not take effect later.
     */
    | "noSpace"
    /** The range or the watch begins at a revision that etcd has deleted. */
    | "compacted"
    /** Wrong user name or password, or no permission for the key. */
    | "denied"
    /** Any other refusal, for example because the request is too large or etcd does not understand it. */
    | "invalid";
  /** A human-readable message: etcd's text, and the endpoint. */
  readonly message: string;
};

/** A key that was written. Deletions are not watched. */
export type WatchEvent = KeyValue;

/** An event of the engine about its store. It reaches the application like every other event of the server. */
export type EngineReport =
  /** The engine found no store at `place`, a directory or a prefix of keys, and has started an empty service there. */
  | { readonly type: "storeCreated"; readonly place: string }
  /** The store has reached 80 % of its quota or more. At its quota it refuses all commands. */
  | { readonly type: "storageFillsUp"; readonly storageBytes: number; readonly storageQuotaBytes: number }
  /** A write to the store has been in progress for `waitedMs`. Commands wait until it ends. */
  | { readonly type: "storageStalls"; readonly waitedMs: number }
  /** The engine may not delete the store's history, so the store grows unless something else deletes it. */
  | { readonly type: "compactionDenied"; readonly message: string }
  /** Some data that a snapshot replaces could not be deleted. The next snapshot deletes it. */
  | { readonly type: "cleanupFailed"; readonly error: Error }
  /** Too few members have stored a snapshot on their own disks, so no entry of the log can be deleted. */
  | { readonly type: "copiesMissing"; readonly storageBytes: number }
  /** This member needs the snapshot of another member and cannot get it. It does not take part meanwhile. */
  | { readonly type: "snapshotMissing"; readonly problem: string }
  /** A snapshot on this member's disk was damaged, and is deleted. */
  | { readonly type: "snapshotDamaged"; readonly index: number }
  /** Any other problem of the engine that an operator should know of. */
  | { readonly type: "engineProblem"; readonly problem: string };

import type { RequestFailure, TransactionResult } from "../client/etcd-api.ts";
import { limits } from "../limits.ts";
import type { SnapshotFile } from "../store/copy-records.ts";
import { copiesOf, type StoreTransactions, type StoreView, viewOf } from "../store/store-transactions.ts";
import type { KnowledgeMark, KnownStore } from "./known-store.ts";
import type { MemberOutput, Reply } from "./member-output.ts";
import { type Way, wayToState } from "./snapshot-search.ts";

/** Options of `SnapshotFinder`. */
export interface SnapshotFinderOptions {
  readonly output: MemberOutput;
  readonly known: KnownStore;
  readonly transactions: StoreTransactions;
  readonly memberId: string;
  /** The snapshots on this member's disk, by digest. */
  readonly files: ReadonlyMap<string, SnapshotFile>;
  /** Handles a view of the store. Throws if it is a view of another store. */
  readonly viewed: (view: StoreView, mark: KnowledgeMark) => void;
  /** Called when the member can load a snapshot, or continue with the log. */
  readonly found: (way: FoundWay, result: TransactionResult) => void;
  /** Called when no member that can be reached has the snapshot. The search continues. */
  readonly missing: (problem: string) => void;
  readonly unanswered: (failure: RequestFailure) => void;
  readonly answered: () => void;
}

/** A way that ends the search. */
export type FoundWay = Exclude<Way, { readonly type: "fetch" | "correct" | "none" }>;

/**
 * Finds the state before the log that is left, on a member that keeps snapshots on its own disk. The snapshot is there
 * already, or it is fetched from another member; then the search begins again, and finds it on the disk.
 */
export class SnapshotFinder {
  readonly #options: SnapshotFinderOptions;
  readonly #avoided = new Set<string>();
  #state: "off" | "asking" | "fetching" | { readonly untilMs: number } = "off";
  /** The member whose copy is fetched, and why the last attempt has failed. */
  #holder = "";
  #failure = "";

  constructor(options: SnapshotFinderOptions) {
    this.#options = options;
  }

  get nextDeadline(): number | undefined {
    return typeof this.#state === "object" ? this.#state.untilMs : undefined;
  }

  begin(): void {
    const { output, known, transactions } = this.#options;
    const { mark, storeId = "" } = known;
    this.#state = "asking";
    output.call(transactions.lookAtCopies(storeId), (reply) =>
      this.#whenAnswered(reply, (result) => this.#choose(result, mark)),
    );
  }

  tick(): void {
    if (typeof this.#state === "object" && this.#options.output.now >= this.#state.untilMs) this.begin();
  }

  /** Notes that the last `fetch` has ended. `failure`: why there is no new file. */
  fetched(failure: string | undefined): void {
    if (this.#state !== "fetching") return;
    if (failure === undefined) {
      this.#avoided.clear();
      this.begin();
      return;
    }
    this.#avoided.add(this.#holder);
    this.#failure = ` (${failure})`;
    this.#pause();
  }

  #choose(result: TransactionResult, mark: KnowledgeMark): void {
    const { output, known, transactions, memberId, files, viewed, found, missing } = this.#options;
    const view = viewOf(result);
    viewed(view, mark);
    const copies = copiesOf(result, transactions.keys);
    const { committedIndex, storeId = "" } = known;
    const grounds = { view, copies, memberId, files: files.values(), committedIndex, avoided: this.#avoided };
    const way = wayToState(grounds);
    switch (way.type) {
      case "correct": {
        this.#state = "asking";
        const write = transactions.writeCopy(storeId, memberId, way.revision, way.record);
        output.call(write, (reply) => this.#whenAnswered(reply, () => this.begin()));
        return;
      }
      case "fetch":
        this.#state = "fetching";
        this.#holder = way.from.memberId;
        output.push({ type: "fetch", copy: way.from.record });
        return;
      case "none":
        // Holders may have come back, so all are asked again.
        this.#avoided.clear();
        missing(`${way.problem}${this.#failure}`);
        this.#pause(limits.etcdCopyRetryMs);
        return;
      default:
        this.#state = "off";
        found(way, result);
    }
  }

  #whenAnswered(reply: Reply, then: (result: TransactionResult) => void): void {
    if (reply.type === "answered") {
      this.#options.answered();
      then(reply.result);
    } else {
      this.#options.unanswered(reply.failure);
      this.#pause();
    }
  }

  #pause(pauseMs: number = limits.etcdRetryPauseMs): void {
    this.#state = { untilMs: this.#options.output.now + pauseMs };
  }
}

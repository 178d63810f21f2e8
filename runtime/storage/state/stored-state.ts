import type { StateSummary, TablesSummary } from "../../../generated/state/messages.ts";
import { migratorOf } from "../../protocol/replicated/migrator.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { StateStore, type StoreOptions } from "./state-store.ts";
import { StoredKeys } from "./stored-keys.ts";

/** The rows and idempotency keys of one member, outside the heap. */
export class StoredState {
  readonly store: StateStore;
  readonly keys: StoredKeys;
  /** Describes the rows that the store had when it was opened; `undefined` if it was empty. */
  readonly tables: TablesSummary | undefined;

  constructor(options: Omit<StoreOptions, "trees">, summary?: StateSummary) {
    this.store = new StateStore({ ...options, trees: summary?.trees });
    this.keys = new StoredKeys(this.store, summary?.keys);
    this.tables = summary?.tables;
  }
}

/** Puts the rows in a state machine's chunks into an empty store, with their indexes, and describes them for a checkpoint. */
export type LoadTables = (chunks: AsyncIterableIterator<Uint8Array>, stored: StoredState) => Promise<TablesSummary>;

/** The part of a service's `Migrator` that puts its tables into a store. */
export interface TableStorage {
  /** Whether a wrapper has replaced the methods for snapshots. A checkpoint would lose what they add. */
  isWrappedBy(machine: StateMachine): boolean;
  /** Replaces the tables by empty ones in this empty store. */
  startIn(stored: StoredState): void;
  /** Makes the next `restore` use this store, with the rows that it has. */
  restoreInto(stored: StoredState): void;
  /** Leaves the state machine's own tables as they are. */
  readonly loadTables: LoadTables;
  /** The state machine's snapshot without its rows, and their summary. */
  withoutRows(
    version: number,
    logFormat: number,
  ): { readonly chunks: readonly Uint8Array[]; readonly summary: TablesSummary };
}

/** `undefined` unless `service()` has made the state machine. */
export function tableStorageOf(machine: StateMachine): TableStorage | undefined {
  return (migratorOf(machine) as { readonly storage?: TableStorage } | undefined)?.storage;
}

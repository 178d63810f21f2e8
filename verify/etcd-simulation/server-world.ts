import type { EventQueue } from "../shared/event-queue.ts";
import type { Random } from "../shared/random.ts";
import type { MemberDisks } from "./member-disks.ts";
import type { ModelCluster } from "./model-cluster.ts";
import type { ModelDisk } from "./model-disk.ts";
import type { Oracle } from "./oracle.ts";

/** The parts of the world that a simulated server uses. */
export interface ServerWorld {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly nowMs: () => number;
  readonly cluster: ModelCluster;
  /** The recorded history of the store with this identity. */
  readonly oracleOf: (storeId: string) => Oracle;
  /** Called when a member has ended by itself. */
  readonly failed: (memberId: string, storeId: string | undefined, error: Error) => void;
  readonly trace: ((line: string) => void) | undefined;
  readonly settings: ServerSettings;
  readonly disks: MemberDisks;
}

/** The member's disk for snapshots, and whether they are in etcd as well. */
export interface DiskSettings {
  readonly disk: ModelDisk;
  readonly inEtcd: boolean | undefined;
  /** An entry of the store `storeId` that the member's previous process could not apply. */
  readonly refusedIndex?: number;
  readonly storeId?: string;
  /** Equals `refusedIndex` if a member promises a snapshot that contains this entry, and is 0 otherwise. */
  readonly healsTo?: number;
}

export interface ServerSettings {
  readonly electionTimeoutMs: number;
  readonly barrier: "write" | "read";
  /** Whether snapshots lack the time of their last entry, as in format 1 of the log. */
  readonly needsEntry: boolean;
  /** The mean time in which the application applies an entry. */
  readonly applyMs: number;
}

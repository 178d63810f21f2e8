import type { KeyPair } from "hawser/keys";
import type { Operation } from "./history.ts";
import type { Checkpoint } from "./registers.ts";

/** The settings of `server.child.ts`, as JSON. */
export interface ServerSettings {
  readonly memberId: string;
  /** The address at every start: `tcp://127.0.0.1:7000`. */
  readonly address: string;
  /** The address for web pages: `ws://127.0.0.1:7001`. */
  readonly webAddress: string;
  readonly httpAddress: string;
  /** The keys by which the servers' gateways prove themselves. */
  readonly keys: KeyPair;
  /** The addresses at which the servers reach each other, by name. */
  readonly members: Readonly<Record<string, string>>;
  /** The version of the state machine. */
  readonly release: number;
  /** Whether the first release keeps the log in format 1, so that the first upgrade also changes the format. */
  readonly beginsInFormat1: boolean;
  readonly endpoints: readonly string[];
  readonly prefix: string;
  readonly snapshotEntries: number;
  readonly electionTimeoutMs?: number | undefined;
  /** Where the server keeps its own snapshots; `undefined` if they are in etcd. */
  readonly snapshotDirectory: string | undefined;
  /** For the negative controls: the role in which the server answers queries without a read barrier. */
  readonly skipsBarrier: "leader" | "follower" | undefined;
}

/** Requests to a server. `upgrade` and `move` may fail without a word, because faults go on meanwhile. */
export type ServerOrder =
  | { readonly type: "tellState" }
  | { readonly type: "move"; readonly to: string }
  | { readonly type: "upgrade"; readonly version: number };

/** Messages from a server. */
export type ServerMessage =
  | { readonly type: "serving" }
  | { readonly type: "leads"; readonly term: number }
  | { readonly type: "follows" }
  /** The server has answered a read over HTTP as a follower. */
  | { readonly type: "readAsFollower" }
  /** An `upgrade` has succeeded. */
  | { readonly type: "upgraded"; readonly version: number; readonly index: number }
  | { readonly type: "checkpoint"; readonly checkpoint: Checkpoint }
  /** The server has loaded a snapshot to catch up. */
  | { readonly type: "restored"; readonly index: number }
  | {
      readonly type: "state";
      readonly appliedIndex: number;
      readonly digest: number;
      /** The version in force. */
      readonly version: number;
      readonly sessionIds: readonly string[];
    }
  /** A problem for the operator. `isFault` marks those that must never happen. */
  | { readonly type: "trouble"; readonly isFault: boolean; readonly text: string };

/** The settings of one client of `clients.child.ts`. */
export interface ClientSettings {
  readonly number: number;
  /** The addresses of the servers for this client, each over its own link. */
  readonly members: Readonly<Record<string, string>>;
  readonly does: "everything" | "reads" | "writes";
  /** Whether the client changes to another server sooner than by default. */
  readonly isImpatient: boolean;
  /** Whether the client runs in a web page. */
  readonly isPage: boolean;
}

/** The settings of `clients.child.ts`, as JSON. */
export interface ClientsSettings {
  readonly seed: number;
  /** Time 0 of the history, in microseconds of the machine's monotonic clock. */
  readonly epoch: number;
  readonly clients: readonly ClientSettings[];
}

/** Requests to clients. `patience` sets whether they cancel some calls early. `stop` ends new calls. */
export type ClientsOrder =
  | { readonly type: "patience"; readonly isPatient: boolean }
  | { readonly type: "stop" }
  | { readonly type: "close" };

/** Messages from clients. */
export type ClientsMessage =
  | { readonly type: "connected"; readonly sessionIds: readonly string[] }
  | { readonly type: "operations"; readonly operations: readonly Operation[] }
  /** Every call has ended. This answers `stop`. */
  | { readonly type: "idle" }
  /** A session has ended, or something else has happened that never should. */
  | { readonly type: "trouble"; readonly text: string };

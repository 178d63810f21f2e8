import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { storeIn, storeNotice } from "../shared/job-notices.ts";
import type { StateMachine } from "./state-machine.ts";

/** Identifies a store's data. Snapshots and backups carry it, so a restored or moved store has the same identity. */
export interface StoreIdentity {
  /** A UUID with 48 random bits, which the first leader has chosen. */
  readonly storeId: string;
  /** The `protocol` of the service's schema; `undefined` for a state machine without one. */
  readonly service: string | undefined;
}

type LimitValues = Readonly<Record<string, number>>;

/**
 * Encodes the identity as names in the values of a record `Limits`. Format 2 of the log has no field for it, and members
 * that do not know these names store them without interpreting them.
 */
export function identityValues({ storeId, service }: StoreIdentity): LimitValues {
  return { [STORE + storeId]: 0, ...(service !== undefined && { [SERVICE + service]: 0 }) };
}

/** The identity in the values of a record `Limits` or `Service`. Records written by earlier releases have no identity. */
export function identityIn(values: LimitValues | undefined): StoreIdentity | undefined {
  const names = Object.keys(values ?? {});
  const after = (prefix: string) => names.find((name) => name.startsWith(prefix))?.slice(prefix.length);
  const storeId = after(STORE);
  return storeId === undefined ? undefined : { storeId, service: after(SERVICE) };
}

/**
 * Derives the id for a store that has none from the store's oldest remembered epoch. An epoch is a random number of 48 bits.
 * A leader of an earlier release drops the identity when it writes `Limits`, but keeps the epochs, so the next leader finds
 * the same id again.
 */
export function storeIdOf(epoch: number): string {
  const digits = epoch.toString(16).padStart(14, "0");
  return `${digits.slice(6)}-${digits.slice(2, 6)}-80${digits.slice(0, 2)}-8000-000000000000`;
}

/**
 * Encodes the id as a `Route` record that no job uses. Earlier releases copy the record from snapshot to snapshot, so the id
 * survives after the store has forgotten its first epoch.
 */
export function identityRoute({ storeId }: StoreIdentity): SnapshotRecord {
  return { type: "Route", capability: storeNotice(storeId) };
}

/** The id in such a route; `undefined` for any other record. */
export function storeIdIn(record: SnapshotRecord): string | undefined {
  return record.type === "Route" ? storeIn(record.capability) : undefined;
}

/** The name of the schema of a state machine that `service()` has made, truncated to fit into the log. */
export function serviceNameOf(machine: StateMachine): string | undefined {
  const { definition } = machine as { readonly definition?: { readonly name?: unknown; readonly flows?: unknown } };
  const isService = Array.isArray(definition?.flows) && typeof definition.name === "string";
  return isService ? String(definition.name).slice(0, 200) : undefined;
}

const STORE = "store ";
const SERVICE = "service ";

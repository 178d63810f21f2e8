import type { StateMachine } from "./state-machine.ts";

/** Says whose data a store has. Snapshots and backups carry it, so a restored or moved store has the same. */
export interface StoreIdentity {
  /** A random UUID, which the first leader has chosen. */
  readonly storeId: string;
  /** The `protocol` of the service's schema; `undefined` for a state machine without one. */
  readonly service: string | undefined;
}

type LimitValues = Readonly<Record<string, number>>;

/**
 * The identity as names in the values of a record `Limits`. Format 2 of the log has no field for it, and members that do
 * not know these names store them and give them no meaning.
 */
export function identityValues({ storeId, service }: StoreIdentity): LimitValues {
  return { [STORE + storeId]: 0, ...(service !== undefined && { [SERVICE + service]: 0 }) };
}

/** The identity in the values of a record `Limits` or `Service`. Those of earlier releases have none. */
export function identityIn(values: LimitValues | undefined): StoreIdentity | undefined {
  const names = Object.keys(values ?? {});
  const after = (prefix: string) => names.find((name) => name.startsWith(prefix))?.slice(prefix.length);
  const storeId = after(STORE);
  return storeId === undefined ? undefined : { storeId, service: after(SERVICE) };
}

/** The name of the schema of a state machine that `service()` has made, cut so that the log has room for it. */
export function serviceNameOf(machine: StateMachine): string | undefined {
  const { definition } = machine as { readonly definition?: { readonly name?: unknown; readonly flows?: unknown } };
  const isService = Array.isArray(definition?.flows) && typeof definition.name === "string";
  return isService ? String(definition.name).slice(0, 200) : undefined;
}

const STORE = "store ";
const SERVICE = "service ";

import { migratorOf } from "../../../runtime/protocol/replicated/migrator.ts";
import { type Service, service } from "../../../runtime/service/machine/index.ts";
import type { Act, Claims, QueryMessage } from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";

/** A user with the claims of one of its tokens. */
export interface Caller {
  readonly user: string;
  readonly claims: Claims;
}

/** The tables that the rules and queries read, as plain values. */
export interface Rows {
  readonly boxes: ReadonlyMap<number, number>;
  readonly locks: ReadonlySet<number>;
  readonly suspensions: ReadonlySet<string>;
}

/** Sees the calls of the vault's handlers. */
export interface HandlerWitness {
  acted(command: Act, caller: Caller): void;
  done(kind: string, user: string): void;
}

export const KINDS = ["Charge", "Export"] as const;

/** The real `service()`, with rules for its callers. */
export function vault(hasTenants: boolean, witness?: HandlerWitness): Service<Types> {
  const job = (kind: string) => ({
    timeoutMs: 2_000,
    retryAfterMs: 100,
    attemptsMax: 2,
    done: (_job: unknown, _result: unknown, { session }: { readonly session: { readonly user: string | undefined } }) =>
      witness?.done(kind, session.user ?? ""),
    failed() {},
  });
  const made = service(definition, {
    caller: (proven, { user = "", tables }) => (tables.suspensions.has(user) ? undefined : proven),
    ...(hasTenants && { tenantOf: ({ tenant }: Claims) => String(tenant) }),
    allow: {
      Act: (caller, { tenant, action }) =>
        action.type === "AddJobs" || (caller.role === "Admin" && caller.tenant === tenant),
      GetBox: (caller, { tenant }, { tables }) =>
        caller.tenant === tenant &&
        (caller.role === "Admin" || (caller.role === "Reader" && !tables.locks.has(tenant))),
      GetOwnBox: () => true,
      Charge: ({ role }) => role === "Payer",
      Export: ({ role }) => role === "Clerk",
    },
    commands: {
      Act(command, { caller, session, tables, work }) {
        const { serial, tenant, action } = command;
        witness?.acted(command, { user: session.user ?? "", claims: caller });
        if (action.type === "Store") tables.boxes.put({ tenant, serial });
        else if (action.type === "AddJobs") for (const type of KINDS) work.add({ type });
        else if (action.type === "SetLock" && action.isOn) tables.locks.put({ tenant });
        else if (action.type === "SetLock") tables.locks.delete(tenant);
        else if (action.isOn) tables.suspensions.put({ user: action.user });
        else tables.suspensions.delete(action.user);
        return { type: "Acted", serial };
      },
    },
    queries: {
      GetBox: ({ tenant }, { tables }) => ({ type: "Content", tenant, serial: tables.boxes.get(tenant)?.serial ?? 0 }),
      GetOwnBox: (_, { caller: { tenant }, tables }) => ({
        type: "Content",
        tenant,
        serial: tables.boxes.get(tenant)?.serial ?? 0,
      }),
    },
    work: { Charge: job("Charge"), Export: job("Export") },
  });
  // A witness counts the calls.
  if (witness !== undefined) migratorOf(made)?.skipFirstCallChecks();
  return made;
}

/** A second implementation of the rules, on plain values. `ask` is a command, a query or a job type. */
export function isAllowed({ user, claims }: Caller, ask: Act | QueryMessage | string, rows: Rows): boolean {
  if (rows.suspensions.has(user)) return false;
  if (typeof ask === "string") return claims.role === (ask === "Charge" ? "Payer" : "Clerk");
  if (ask.type === "GetOwnBox" || (ask.type === "Act" && ask.action.type === "AddJobs")) return true;
  if (claims.tenant !== ask.tenant) return false;
  return claims.role === "Admin" || (ask.type === "GetBox" && claims.role === "Reader" && !rows.locks.has(ask.tenant));
}

/** The rows after a command. */
export function rowsAfter({ serial, tenant, action }: Act, rows: Rows): Rows {
  if (action.type === "Store") return { ...rows, boxes: new Map(rows.boxes).set(tenant, serial) };
  if (action.type === "SetLock") return { ...rows, locks: switched(rows.locks, tenant, action.isOn) };
  if (action.type === "Suspend") return { ...rows, suspensions: switched(rows.suspensions, action.user, action.isOn) };
  return rows;
}

function switched<Item>(items: ReadonlySet<Item>, item: Item, isOn: boolean): ReadonlySet<Item> {
  return new Set(isOn ? [...items, item] : [...items].filter((other) => other !== item));
}

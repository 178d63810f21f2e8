/** The bank for callers with claims. */
import type { StateMachine } from "hawser/server";
import { service } from "hawser/service";
import { getBalance, transfer } from "../machines.ts";
import type { Claims } from "./generated/messages.ts";
import { definition } from "./generated/service.ts";

/** Claims need rules, so these are the cheapest ones. */
export function bankWithClaims(): StateMachine {
  return service(definition, { ...handlers, allow: { Transfer: isTeller, GetBalance: isTeller } });
}

/** The rules also read rows. */
export function bankWithRules(): StateMachine {
  return service(definition, {
    ...handlers,
    allow: {
      Transfer: (caller, { from }, { tables }) => isTeller(caller) && !tables.freezes.has(from),
      GetBalance: isTeller,
    },
    caller: (proven, { tables }) => (proven && !tables.suspensions.has(proven.tenant) ? proven : undefined),
    shareOf: ({ tenant }) => tenant,
  });
}

/** The claims of every client. The tenant is as long as a UUID. */
export const CLAIMS: Claims = { role: "Teller", tenant: "3f2c9a7e-5b1d-4c08-9e6a-71d0b8a4c2f5" };

function isTeller({ role }: Claims): boolean {
  return role === "Teller";
}

const handlers = { commands: { Transfer: transfer }, queries: { GetBalance: getBalance } };

/** The bank for callers with claims. */
import type { StateMachine } from "hawser/server";
import { service } from "hawser/service";
import { listBalances, open, transfer } from "../machines.ts";
import type { Claims } from "./generated/messages.ts";
import { definition } from "./generated/service.ts";

/** Claims need rules, so these are the cheapest ones. */
export function bankWithClaims(): StateMachine {
  return service(definition, {
    commands: { Open: open, Transfer: transfer },
    queries: { ListBalances: listBalances },
    allow: { Open: isTeller, Transfer: isTeller, ListBalances: isTeller },
  });
}

/** The claims of every client. The tenant is as long as a UUID. */
export const CLAIMS: Claims = { role: "Teller", tenant: "3f2c9a7e-5b1d-4c08-9e6a-71d0b8a4c2f5" };

function isTeller({ role }: Claims): boolean {
  return role === "Teller";
}

import { type Service, service } from "hawser/service";
import { definition, type Types } from "./generated/service.ts";

/** A token is the name of its tenant. */
export function user({ token }: { readonly token: string }): { name: string; claims: { tenant: string } } {
  return { name: token, claims: { tenant: token } };
}

/** The service of tally.yaml. */
export function tally(): Service<Types> {
  return service(definition, {
    allow: { Raise: () => true, Read: () => true },
    shareOf: ({ tenant }) => tenant,
    commands: {
      Raise(_, { caller: { tenant }, tables: { counters } }) {
        const count = (counters.get(tenant)?.count ?? 0) + 1;
        counters.put({ tenant, count });
        return { type: "Raised", count };
      },
    },
    queries: {
      Read: (_, { caller, tables }) => ({ type: "Counted", count: tables.counters.get(caller.tenant)?.count ?? 0 }),
    },
  });
}

import { type Handlers, type Service, service } from "hawser/service";
import type { AnyTypes, BuiltService } from "../../support/build-service.ts";

/** A service whose answers show how often a command was applied, and for whom. */
export type Types = AnyTypes<"counts"> & { caller: { readonly tenant?: string | undefined } };

export const schema = `
protocol: counter
doc: Counts commands.
versions: { 1: { status: draft, packing: byte, doc: First. } }
frame: { version: u8, tag: u8 }
caller: Claims
types:
  Text: { type: string<u8>, example: a, doc: A text. }
  Claims: { doc: A caller., struct: { tenant: Text? } }
  Count: { doc: A count., struct: { name: Text, count: { type: u32, example: 1, doc: The commands. } } }
tables: { counts: { tag: 1, row: Count, key: [name] } }
messages:
  command: { Add: { tag: 1, doc: Adds one. } }
  result: { Added: { tag: 1, doc: The count and the caller., fields: { text: Text } } }
  query: { Who: { tag: 1, doc: Shows the tenant. } }
  queryResult: { Seen: { tag: 1, doc: The tenant., fields: { text: Text } } }
flows:
  add: { ask: Add, answer: [Added] }
  who: { ask: Who, answer: [Seen] }
`;

export const withTenants: Partial<Handlers<Types>> = { tenantOf: ({ tenant }) => tenant };

export function counter({ definition }: BuiltService<Types>, own: Partial<Handlers<Types>> = {}): Service<Types> {
  const handlers: Partial<Handlers<Types>> = {
    allow: { Add: () => true, Who: () => true },
    commands: {
      Add(_, { tables, caller, session }) {
        const count = Number(tables.counts.get("all")?.["count"] ?? 0) + 1;
        tables.counts.put({ name: "all", count });
        return { type: "Added", text: `${count} for ${session.user ?? "nobody"} of ${caller.tenant ?? "none"}` };
      },
    },
    queries: { Who: (_, { caller }) => ({ type: "Seen", text: caller.tenant ?? "" }) },
  };
  return service(
    definition,
    Object.setPrototypeOf({ ...handlers, ...own }, Object.getPrototypeOf(own)) as Handlers<Types>,
  );
}

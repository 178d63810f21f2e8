import type { StateMachine } from "hawser/server";
import { type ServiceContext, service } from "hawser/service";
import { HISTORY_FILLER, HOLDER_FILLER } from "../../tpcb.ts";
import { definition, type Types } from "./generated/service.ts";

/** The service of shop.yaml. */
export function shop(): StateMachine {
  return service(definition, {
    commands: {
      PutItem({ item }, { tables }) {
        tables.items.put(item);
        return { type: "Done" };
      },
      Open({ holders, count }, { tables }) {
        const table = tables[TABLES[holders]];
        for (let left = count; left > 0; left--) table.put({ id: table.size, balance: 0, filler: HOLDER_FILLER });
        return { type: "Done" };
      },
      Book({ account, teller, branch, delta }, { tables: { accounts, tellers, branches, history }, atUnixMs }) {
        const balance = add(accounts, account, delta);
        history.put({ id: history.size, account, teller, branch, delta, at: atUnixMs, filler: HISTORY_FILLER });
        add(tellers, teller, delta);
        add(branches, branch, delta);
        return { type: "Booked", balance };
      },
    },
    queries: {
      GetItem: ({ id }, { tables }) => ({ type: "Found", item: tables.items.get(id) }),
      ListItems: ({ from, limit }, { tables }) => ({
        type: "Items",
        items: tables.items.range({ from: [from], limit }),
      }),
      ListBalances: ({ holders, from, limit }, { tables }) => ({
        type: "Balances",
        balances: tables[TABLES[holders]].range({ from: [from], limit }).map(({ balance }) => balance),
      }),
      SumHistory: (_, { tables: { history } }) => ({
        type: "HistorySum",
        count: history.size,
        sum: history.range({}).reduce((sum, { delta }) => sum + delta, 0),
      }),
    },
  });
}

/** Returns the new balance. */
function add(table: ServiceContext<Types>["tables"]["accounts"], id: number, delta: number): number {
  const row = table.get(id);
  if (row === undefined) throw new Error(`there is no row ${id}`);
  table.put({ ...row, balance: row.balance + delta });
  return row.balance + delta;
}

const TABLES = { Accounts: "accounts", Tellers: "tellers", Branches: "branches" } as const;

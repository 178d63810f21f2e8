/** The service of bank.yaml. */
import type { StateMachine } from "hawser/server";
import { type ServiceContext, service } from "hawser/service";
import { OPENING_BALANCE } from "../task.ts";
import type {
  Account,
  Balances,
  ListBalances,
  Moved,
  Open,
  Opened,
  Overdraft,
  Transfer,
} from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";

/** A service with tables, which does transfers and jobs. Its hook is called for both accounts of a transfer. */
export function bankOnTables(hooks: "with a hook" | "without hooks"): StateMachine {
  return service(definition, {
    ...(hooks === "with a hook" && { changed: { accounts: ({ row }) => assertCovered(row) } }),
    commands: {
      Open: open,
      Transfer: transfer,
      Enqueue({ key, text }, { work }) {
        work.add({ type: "Job", key, text });
        return { type: "Enqueued" };
      },
    },
    work: {
      Job: {
        done(_job, _result, { tables: { queues } }) {
          queues.put({ id: 0, completed: (queues.get(0)?.completed ?? 0) + 1 });
        },
        failed({ key }, problem) {
          throw new Error(`job ${key} has failed: ${problem}`);
        },
      },
    },
    queries: {
      ListBalances: listBalances,
      GetProgress: (_, { tables }) => ({ type: "Progress", completed: tables.queues.get(0)?.completed ?? 0 }),
    },
  });
}

export function open({ first, count }: Open, { tables }: Context): Opened {
  for (let id = first; id < first + count; id++) tables.accounts.put({ id, balance: OPENING_BALANCE });
  return { type: "Opened" };
}

export function transfer({ from, to, amount }: Transfer, { tables: { accounts } }: Context): Moved | Overdraft {
  const balance = (accounts.get(from)?.balance ?? 0) - amount;
  if (balance < 0) return { type: "Overdraft" };
  accounts.put({ id: from, balance });
  accounts.put({ id: to, balance: (accounts.get(to)?.balance ?? 0) + amount });
  return { type: "Moved", balance };
}

export function listBalances({ first, count }: ListBalances, { tables }: Context<"range">): Balances {
  const accounts = tables.accounts.range({ from: [first], limit: count });
  return { type: "Balances", balances: accounts.map(({ balance }) => balance) };
}

/** What a handler needs of its context. The bank with claims has that too. */
interface Context<Method extends "get" | "put" | "range" = "get" | "put"> {
  readonly tables: { readonly accounts: Pick<ServiceContext<Types>["tables"]["accounts"], Method> };
}

function assertCovered({ id, balance }: Account): void {
  if (balance < 0) throw new Error(`account ${id} is overdrawn`);
}

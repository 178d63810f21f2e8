/** The bank as hawser's two kinds of state machine. */
import { type StateMachine, typed } from "hawser/server";
import { type ServiceContext, service } from "hawser/service";
import { OPENING_BALANCE } from "../task.ts";
import { rowMessageCodec, serverCodec } from "./generated/codec.ts";
import type {
  Account,
  Balance,
  GetBalance,
  Moved,
  Overdraft,
  QueryResultMessage,
  ResultMessage,
  Transfer,
} from "./generated/messages.ts";
import { definition, type Types } from "./generated/service.ts";

/** A service with tables, which does transfers and jobs. Its hook is called for both accounts of a transfer. */
export function bankOnTables(hooks: "with a hook" | "without hooks"): StateMachine {
  return service(definition, {
    ...(hooks === "with a hook" && { changed: { accounts: ({ row }) => assertCovered(row) } }),
    commands: {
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
      GetBalance: getBalance,
      GetProgress: (_, { tables }) => ({ type: "Progress", completed: tables.queues.get(0)?.completed ?? 0 }),
    },
  });
}

export function transfer({ from, to, amount }: Transfer, { tables: { accounts } }: Context): Moved | Overdraft {
  const balance = (accounts.get(from)?.balance ?? OPENING_BALANCE) - amount;
  if (balance < 0) return { type: "Overdraft" };
  accounts.put({ id: from, balance });
  accounts.put({ id: to, balance: (accounts.get(to)?.balance ?? OPENING_BALANCE) + amount });
  return { type: "Moved", balance };
}

export function getBalance({ id }: GetBalance, { tables }: Context<"get">): Balance {
  return { type: "Balance", balance: tables.accounts.get(id)?.balance ?? OPENING_BALANCE };
}

/** What a handler needs of its context. The bank with claims has that too. */
interface Context<Method extends "get" | "put" = "get" | "put"> {
  readonly tables: { readonly accounts: Pick<ServiceContext<Types>["tables"]["accounts"], Method> };
}

/** A state machine by hand, which does only transfers. */
export function bankOnMap(): StateMachine {
  const balances = new Map<number, number>();
  return typed(
    { ...serverCodec(1), snapshot: rowMessageCodec(1) },
    {
      apply(command): ResultMessage {
        if (command.type !== "Transfer") throw new Error("this bank has no jobs");
        const { from, to, amount } = command;
        const balance = (balances.get(from) ?? OPENING_BALANCE) - amount;
        if (balance < 0) return { type: "Overdraft" };
        balances.set(from, balance);
        balances.set(to, (balances.get(to) ?? OPENING_BALANCE) + amount);
        return { type: "Moved", balance };
      },
      query(query): QueryResultMessage {
        if (query.type !== "GetBalance") throw new Error("this bank has no jobs");
        return { type: "Balance", balance: balances.get(query.id) ?? OPENING_BALANCE };
      },
      snapshot: () => rowsOf(balances),
      snapshotView: () => rowsOf(balances),
      async restore(rows) {
        balances.clear();
        for await (const row of rows) if (row.type === "RowOfAccounts") balances.set(row.row.id, row.row.balance);
      },
    },
  );
}

function assertCovered({ id, balance }: Account): void {
  if (balance < 0) throw new Error(`account ${id} is overdrawn`);
}

function rowsOf(balances: ReadonlyMap<number, number>) {
  return Array.from(balances, ([id, balance]) => ({ type: "RowOfAccounts", row: { id, balance } }) as const);
}

import { type Service, type ServiceContext, service } from "hawser/service";
import { definition, type Types } from "./generated/service.ts";

/** The service of bank.yaml. The postage of sent letters goes to the account `postage`, and each lost one counts in `lost`. */
export function bank({
  letterTimeoutMs = 3_600_000,
  letterAttemptsMax = 3,
  version = 2,
}: {
  letterTimeoutMs?: number;
  letterAttemptsMax?: number;
  version?: number;
} = {}): Service<Types> {
  return service(
    definition,
    {
      commands: {
        Deposit: ({ account, amount }, context) => ({ type: "Balance", balance: add(context, account, amount) }),
        Withdraw({ account, amount }, context) {
          const balance = context.tables.accounts.get(account)?.balance ?? 0;
          if (balance < amount) return { type: "NoFunds", balance };
          return { type: "Balance", balance: add(context, account, -amount) };
        },
        Sign: (_, { session }) => ({ type: "Signed", user: session.user }),
        Post({ account }, { work }) {
          const workId = work.add({ type: "Letter", account });
          if (account === "closed") work.cancel(workId);
          return { type: "Posted" };
        },
        Break() {
          throw new Error("<b>broken</b> on purpose");
        },
      },
      queries: {
        GetBalance({ account }, { tables }) {
          const row = tables.accounts.get(account);
          return row === undefined ? { type: "Unknown" } : { type: "Funds", balance: row.balance };
        },
        GetMine: (_, { tables, session }) => ({
          type: "Funds",
          balance: tables.accounts.get(session.user ?? "nobody")?.balance ?? 0,
        }),
        List({ order, limit, without = [] }, { tables }) {
          const accounts = tables.accounts.range({ reverse: order === "Down" });
          return { type: "Accounts", accounts: accounts.filter(({ name }) => !without.includes(name)).slice(0, limit) };
        },
      },
      work: {
        Letter: {
          attemptsMax: letterAttemptsMax,
          timeoutMs: letterTimeoutMs,
          retryAfterMs: 1,
          done: (_, { postage }, context) => add(context, "postage", postage),
          failed: (_job, _problem, context) => add(context, "lost", 1),
        },
      },
    },
    { version, oldestVersion: 1, schemaVersionOf: (same) => same },
  );
}

function add({ tables: { accounts } }: ServiceContext<Types>, name: string, amount: number): number {
  const balance = (accounts.get(name)?.balance ?? 0) + amount;
  accounts.put({ name, balance });
  return balance;
}

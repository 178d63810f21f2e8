/** The service of accounts.yaml, run like a project of `hawser init`. Its arguments are the flags of `runService`. */
import { run, service } from "./generated/server.ts";
import { newAccount } from "./task.ts";
import { AUDIENCE, ISSUER, SECRET } from "./tokens.ts";

const accounts = service({
  tenantOf: ({ tenant }) => tenant,
  allow: {
    Open: ({ role }) => role === "Teller",
    Transfer: ({ role, tenant }, { from }, { tables }) =>
      role === "Teller" && tables.accounts.get(from)?.tenant === tenant,
    GetAccount: ({ tenant }, { id }, { tables }) => tables.accounts.get(id)?.tenant === tenant,
    ListAccounts: () => true,
  },
  commands: {
    Open({ first, count }, { tables, caller }) {
      for (let id = first; id < first + count; id++) tables.accounts.insert(newAccount(id, caller.tenant));
    },
    Transfer({ from, to, amount }, { tables: { accounts } }) {
      const [payer, payee] = [accounts.get(from), accounts.get(to)];
      if (payer === undefined || payee === undefined || from === to || payer.balance < amount)
        return { type: "Refused" };
      accounts.put({ ...payer, balance: payer.balance - amount });
      accounts.put({ ...payee, balance: payee.balance + amount });
      return { balance: payer.balance - amount };
    },
  },
  queries: {
    GetAccount: ({ id }, { tables }) => ({ account: tables.accounts.get(id) }),
    ListAccounts: ({ from, limit }, { tables, caller: { tenant } }) => ({
      accounts: tables.accounts.byTenant.range({ from: [tenant, from], to: [tenant], limit }),
    }),
  },
});

await run(accounts, {
  // A single user can exceed the default rate. The requests are still counted.
  requestsPerSecond: 1_000_000,
  defaults: { httpJwtSecret: SECRET, httpJwtIssuer: ISSUER, httpJwtAudience: AUDIENCE, logLevel: "error" },
});
console.log("hawser is ready");

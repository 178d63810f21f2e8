import type { Untyped } from "../../support/short-project.ts";

/** Each payment moves money out of an account, so all balances and payments always add up to 0. */
export const BANK = `service: bank
edition: 2
tables:
  accounts: { fields: { id: id, balance: int, mail: string }, indexes: { byMail: { unique: mail } } }
  branches: { fields: { id: id } }
  payments:
    fields: { id: id, account: id, cents: int, at: time, note: string, tags: list<string> }
    indexes: { byAccount: [account, at] }
commands:
  Open: { args: { first: id, count: int } }
  Pay: { args: { account: id, cents: int, count: int } }
`;

export const bankHandlers: Untyped = {
  commands: {
    Open({ first, count }: Untyped, { tables }: Untyped) {
      for (let id = first; id < first + count; id++)
        tables.accounts.insert({ id, balance: 0, mail: `${id}@example.com` });
      return {};
    },
    Pay({ account, cents, count }: Untyped, { tables, atUnixMs: at }: Untyped) {
      const first = tables.payments.size;
      for (let id = first; id < first + count; id++)
        tables.payments.insert({ id, account, cents, at, note: `the invoice with the number ${id}`, tags: ["card"] });
      tables.accounts.patch(account, { balance: tables.accounts.get(account).balance - cents * count });
      return {};
    },
  },
};

/** The service of ledger.yaml. Its arguments are the flags of `runService`. */
import { run, service } from "./generated/server.ts";
import { PAYERS } from "./task.ts";

const ledger = service({
  commands: {
    Transfer({ from, to, amount, ref }, { tables: { accounts, entries }, atUnixMs: at }) {
      const balance = (accounts.get(from)?.balance ?? 0) - amount;
      accounts.put({ id: from, balance });
      accounts.put({ id: to, balance: (accounts.get(to)?.balance ?? 0) + amount });
      entries.insert({ id: entries.size + 1, from, to, amount, at, ref });
      return { balance };
    },
    Fill({ from: first, refs }, { tables: { entries }, atUnixMs: at }) {
      for (const [offset, ref] of refs.entries()) {
        const from = 1 + ((first + offset) % PAYERS);
        entries.insert({ id: entries.size + 1, from, to: PAYERS + from, amount: 0, at, ref });
      }
    },
  },
  queries: {
    GetEntries: ({ ids }, { tables }) => ({ found: ids.filter((id) => tables.entries.get(id)?.id === id).length }),
    ListEntries: ({ payers, limit }, { tables: { entries } }) => ({
      found: payers.reduce(
        (sum, payer) => sum + entries.byPayer.range({ prefix: [payer], reverse: true, limit }).length,
        0,
      ),
    }),
    CountEntries: ({ from, to }, { tables }) => ({ found: tables.entries.count({ from: [from], to: [to] }) }),
    GetTotals: (_, { tables: { accounts, entries } }) => ({
      entries: entries.size,
      turnover: accounts.range({ after: [PAYERS] }).reduce((sum, { balance }) => sum + balance, 0),
    }),
  },
});

const isOnDisk = process.argv.includes("disk");
await run(ledger, {
  limits: isOnDisk ? {} : { tablesBytesMax: 2 ** 33, idempotencyKeysBytesMax: 2 ** 33 },
  defaults: { logLevel: "warn", adminAddress: "off", httpAddress: "off" },
});
console.log("hawser is ready");

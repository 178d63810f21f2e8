/** A bank that prints the calls of its functions for each line on its standard input. Arguments: generated code, data directory. */
import { join } from "node:path";
import { createInterface } from "node:readline";
import { takeCalls } from "../support/counted-work.ts";

// Time passes only when the server reads it, and no timer fires, so the machine's speed changes no count.
const realTimeout = setTimeout;
const never = (run: () => void) => realTimeout(run, 2 ** 30);
Object.assign(globalThis, { setTimeout: never, setInterval: never });
let now = 0;
const startUnixMs = Date.now();
performance.now = () => (now += 0.001);
Date.now = () => Math.floor(startUnixMs + now);

const [generated = "", directory = ""] = process.argv.slice(2);
const { httpApi } = await import("hawser/http");
const { startServer } = await import("hawser/server");
const { lmdbEngine } = await import("hawser/server/lmdb");
const { service } = await import("hawser/service");
const { definition } = await import(join(generated, "service.ts"));
const { api } = await import(join(generated, "http.ts"));

type Accounts = { get(id: number): { balance: number } | undefined; put(row: object): void };
type Context = { tables: { accounts: Accounts } };
const balanceOf = (id: number, { tables }: Context) => tables.accounts.get(id)?.balance ?? 1_000_000;
const isTeller = ({ isTeller }: { isTeller: boolean }) => isTeller;
const handlers = {
  allow: { Transfer: isTeller, GetBalance: isTeller },
  commands: {
    Transfer({ from, to }: { from: number; to: number }, context: Context) {
      context.tables.accounts.put({ id: from, balance: balanceOf(from, context) - 1 });
      context.tables.accounts.put({ id: to, balance: balanceOf(to, context) + 1 });
      return { type: "Moved" };
    },
  },
  queries: {
    GetBalance: ({ id }: { id: number }, context: Context) => ({ type: "Balance", balance: balanceOf(id, context) }),
  },
};
const server = await startServer({
  memberId: "bank",
  address: "tcp://127.0.0.1:0",
  engine: lmdbEngine({ directory }),
  stateMachine: service(definition, handlers as never),
  claims: () => ({ isTeller: true }),
  admitAnonymous: true,
});
const http = await httpApi({ server, api, user: () => "teller" }).listen({ address: "http://127.0.0.1:0" });
console.log(`listening ${server.address} ${http}`);

for await (const name of createInterface({ input: process.stdin })) {
  // For a moment after it has made a file, the server checks each of its files.
  if (name.endsWith("pause")) now += 50;
  console.log(`${name} ${JSON.stringify(await takeCalls(["runtime", "generated"]))}`);
}
process.exit(0);

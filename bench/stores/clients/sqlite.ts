/** SQLite in the client's process, by better-sqlite3. */
import { join } from "node:path";
import Database from "better-sqlite3";
import { type Bank, OPENING_BALANCE, type Place, REFUSED, range, type Transfer } from "../task.ts";
import { gather } from "./gather.ts";

type Call = Parameters<Transfer>;

/** A single transfer is one transaction. With more in flight, all waiting transfers share a transaction. */
export async function sqliteBank({ directory }: Place, accounts: number): Promise<Bank> {
  const db = open(join(directory, "bank.db"), accounts);
  const kept = db.prepare<[string], number>("select answer from answers where key = ?").pluck();
  const balance = db.prepare<[number], number>("select balance from accounts where id = ?").pluck();
  const add = db.prepare("update accounts set balance = balance + ? where id = ?");
  const keep = db.prepare("insert into answers values (?, ?)");
  function apply([key, from, to, amount]: Call): number {
    const first = kept.get(key);
    if (first !== undefined) return first;
    const answer = Math.max(REFUSED, (balance.get(from) ?? 0) - amount);
    if (answer !== REFUSED) {
      add.run(-amount, from);
      add.run(amount, to);
    }
    keep.run(key, answer);
    return answer;
  }
  const single = db.transaction(apply).immediate;
  const gathered = gather(db.transaction((calls: Call[]) => calls.map(apply)).immediate);
  return {
    connect: async ({ inFlight }) => ({
      transfer: inFlight === 1 ? async (...call) => single(call) : (...call) => gathered(call),
      close: async () => {},
    }),
    balances: async () => db.prepare<[], number>("select balance from accounts order by id").pluck().all(),
  };
}

function open(file: string, accounts: number): Database.Database {
  const db = new Database(file);
  // In WAL mode better-sqlite3 defaults to `synchronous = NORMAL`, which does not flush a commit. 2 is FULL.
  for (const [name, value] of Object.entries({ journal_mode: "wal", synchronous: 2, cache_size: -262_144 })) {
    db.pragma(`${name} = ${value}`);
    const answer = db.pragma(name, { simple: true });
    if (answer !== value) throw new Error(`${name} is ${answer}, it must be ${value}`);
  }
  db.exec(`
    create table accounts (id integer primary key, balance integer not null);
    create table answers (key text primary key, answer integer not null) without rowid;
    insert into accounts values ${range(accounts).map((id) => `(${id}, ${OPENING_BALANCE})`)}`);
  return db;
}

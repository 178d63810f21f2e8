/** Reads and TPC-B on PostgreSQL. The callers share a pool. */
import type { Sql } from "postgres";
import type { Catalog, Item } from "../rows.ts";
import type { Place } from "../task.ts";
import { type Book, type Books, HISTORY_FILLER, HOLDER_FILLER, type Scale } from "../tpcb.ts";
import { connect, sharedPool } from "./postgres.ts";

export async function postgresCatalog(place: Place): Promise<Catalog> {
  const admin = await connect(place, 1);
  await admin`create table items (id int primary key, price int, stock int, name text, note text)`;
  const pool = sharedPool(place);
  return {
    async connect(shape) {
      const { sql, close } = await pool(shape.poolSize ?? 1);
      return {
        get: async (id) => (await sql<Item[]>`select * from items where id = ${id}`)[0],
        list: (from, limit) => sql<Item[]>`select * from items where id >= ${from} order by id limit ${limit}`,
        close,
      };
    },
    async put(items) {
      await admin`
        insert into items ${admin([...items])} on conflict (id) do update
        set price = excluded.price, stock = excluded.stock, name = excluded.name, note = excluded.note`;
      // Without statistics of the full table, PostgreSQL would not keep one plan for each statement.
      await admin`analyze items`;
    },
  };
}

export async function postgresBooks(place: Place, scale: Scale, form: "statements" | "function"): Promise<Books> {
  const admin = await connect(place, 1);
  for (const [name, count] of Object.entries(scale)) {
    // Free room in each page lets an update leave the index alone.
    await admin.unsafe(`
      create table ${name} (id int primary key, balance int not null, filler text not null) with (fillfactor = 80);
      insert into ${name} select id, 0, '${HOLDER_FILLER}' from generate_series(0, ${count - 1}) id`);
  }
  await admin.unsafe(HISTORY_AND_FUNCTION);
  await admin`vacuum analyze`;
  const pool = sharedPool(place);
  return {
    async connect(shape) {
      const { sql, close } = await pool(shape.poolSize ?? 1);
      return { book: form === "statements" ? byStatements(sql) : byFunction(sql), close };
    },
    balances: async (holders) => (await admin`select balance from ${admin(holders)} order by id`.values()).map(Number),
    async history() {
      const [row] = await admin`select count(*), coalesce(sum(delta), 0) from history`.values();
      return { count: Number(row?.[0]), sum: Number(row?.[1]) };
    },
  };
}

/** Both forms change the branch last, so that they hold its lock for the shortest time. */
function byStatements(pool: Sql): Book {
  return (account, teller, branch, delta) =>
    pool.begin(async (sql) => {
      const [row] = await sql`update accounts set balance = balance + ${delta} where id = ${account} returning balance`;
      await sql`insert into history values (${account}, ${teller}, ${branch}, ${delta}, now(), ${HISTORY_FILLER})`;
      await sql`update tellers set balance = balance + ${delta} where id = ${teller}`;
      await sql`update branches set balance = balance + ${delta} where id = ${branch}`;
      return Number(row?.["balance"]);
    });
}

function byFunction(sql: Sql): Book {
  return async (account, teller, branch, delta) =>
    (await sql`select book(${account}, ${teller}, ${branch}, ${delta})`.values())[0]?.[0];
}

const HISTORY_AND_FUNCTION = `
  create table history (account int, teller int, branch int, delta int, at timestamptz, filler text);
  create function book(account int, teller int, branch int, delta int) returns int language plpgsql as $$
  declare rest int;
  begin
    update accounts set balance = balance + delta where id = account returning balance into rest;
    insert into history values (account, teller, branch, delta, now(), '${HISTORY_FILLER}');
    update tellers set balance = balance + delta where id = teller;
    update branches set balance = balance + delta where id = branch;
    return rest;
  end $$`;

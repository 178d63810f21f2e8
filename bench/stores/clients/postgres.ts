/** PostgreSQL by postgres.js, which prepares its statements and pipelines them. */
import postgres, { type Sql } from "postgres";
import {
  type Bank,
  HOST,
  type JobHandlers,
  OPENING_BALANCE,
  type Place,
  type Queue,
  REFUSED,
  range,
  WORKER_CONCURRENCY,
} from "../task.ts";
import { gather } from "./gather.ts";

/** Each transfer is a transaction. */
export async function postgresBank(place: Place, accounts: number): Promise<Bank> {
  const admin = await connect(place, 1);
  // Free space in each page lets an update leave the index alone.
  await admin.unsafe(`
    create table accounts (id int primary key, balance bigint not null) with (fillfactor = 20);
    insert into accounts select id, ${OPENING_BALANCE} from generate_series(0, ${accounts - 1}) id;
    analyze accounts;
    ${BANK}`);
  return {
    async connect() {
      const sql = await connect(place, 1);
      return {
        transfer: async (key, from, to, amount) =>
          (await sql`select transfer(${key}, ${from}, ${to}, ${amount})`.values())[0]?.[0],
        close: () => sql.end(),
      };
    },
    balances: async () => (await admin`select balance from accounts order by id`.values()).map(Number),
  };
}

/**
 * A table as a queue, with group commit. The worker takes rows by SKIP LOCKED, and a row that it has not deleted after
 * five minutes can be taken again. The producer wakes the worker within their process, which saves the cost of NOTIFY.
 */
export async function postgresQueue(place: Place, { handle, completed }: JobHandlers): Promise<Queue> {
  const sql = await connect(place, 3);
  await sql.unsafe(JOBS);
  const remove = gather(async (keys: string[]) => {
    await sql`delete from jobs where key = any(${keys})`;
    return keys;
  });
  const take = gather(async (wishes: undefined[]) => {
    for (let count = WORKER_CONCURRENCY; count === WORKER_CONCURRENCY;) {
      const jobs = await sql<{ key: string; text: string }[]>`
        update jobs set due = now() + interval '5 minutes'
        where key = any(array(
          select key from jobs where due <= now() order by due limit ${WORKER_CONCURRENCY} for update skip locked))
        returning key, text`;
      for (const { key, text } of jobs) {
        handle(key, text);
        void remove(key).then(completed);
      }
      count = jobs.length;
    }
    return wishes;
  });
  const insert = gather(async (jobs: [key: string, text: string][]) => {
    await sql`
      insert into jobs select j->>0, j->>1, now() from jsonb_array_elements(${sql.json(jobs)}) j on conflict do nothing`;
    void take(undefined);
    return jobs;
  });
  return {
    enqueue: (key, text) => insert([key, text]),
    unfinished: async () => (await sql`select count(*)::int from jobs`.values())[0]?.[0],
  };
}

/** Opens `max` connections, and makes sure that their commits are flushed. */
export async function connect(place: Place, max: number): Promise<Sql> {
  const sql = postgres(urlOf(place), { max });
  await Promise.all(
    range(max).map(async () => {
      const [row] = await sql`select current_setting('fsync'), current_setting('synchronous_commit')`.values();
      if (String(row) !== "on,on") throw new Error(`fsync and synchronous_commit are ${row}, both must be on`);
    }),
  );
  return sql;
}

export function urlOf({ ports }: Place): string {
  return `postgres://bench@${HOST}:${ports[0]}/postgres`;
}

/** A transfer changes its rows in the order of their ids, so that no two transfers deadlock. */
const BANK = `
  create table answers (key text primary key, answer bigint not null);
  create function transfer(k text, payer int, payee int, amount int) returns float8 language plpgsql as $$
  declare rest bigint;
  begin
    select answer into rest from answers where key = k;
    if found then return rest; end if;
    if payee < payer then update accounts set balance = balance + amount where id = payee; end if;
    update accounts set balance = balance - amount where id = payer and balance >= amount returning balance into rest;
    if not found then
      rest := ${REFUSED};
      if payee < payer then update accounts set balance = balance - amount where id = payee; end if;
    elsif payee > payer then
      update accounts set balance = balance + amount where id = payee;
    end if;
    insert into answers values (k, rest);
    return rest;
  end $$`;

const JOBS = `
  create table jobs (key text primary key, text text not null, due timestamptz not null);
  create index on jobs (due)`;

/** The service on PostgreSQL. Every call is one prepared statement, and so one round trip. */
import { connect } from "../clients/postgres.ts";
import { type Place, REFUSED, range } from "../task.ts";
import {
  type Account,
  balanceFrom,
  CallError,
  FORBIDDEN,
  KEY_REUSED,
  newAccount,
  requireTeller,
  type Store,
} from "./task.ts";

export async function createTables(place: Place): Promise<void> {
  const sql = await connect(place, 1);
  await sql.unsafe(TABLES);
  await sql.end();
}

export async function postgresStore(place: Place, connections: number): Promise<Store> {
  const sql = await connect(place, connections);
  return {
    callsOf: (user) => ({
      async open(first, count) {
        requireTeller(user);
        await sql`insert into accounts ${sql(range(count).map((at) => newAccount(first + at, user.tenant)))}`;
        // Without statistics, PostgreSQL would not keep one plan for each statement.
        await sql`analyze accounts`;
      },
      async transfer(key, from, to, amount) {
        requireTeller(user);
        const [row] =
          await sql`select transfer(${user.name}, ${user.tenant}, ${key}, ${from}, ${to}, ${amount})`.values();
        return balanceFrom(row?.[0]);
      },
      async get(id) {
        const [account] = await sql<Account[]>`
          select id, tenant, name, balance::float8, currency from accounts where id = ${id}`;
        if (account?.tenant !== user.tenant) throw new CallError("ERR_FORBIDDEN");
        return account;
      },
      list: (from, limit) => sql<Account[]>`
        select id, tenant, name, balance::float8, currency from accounts
        where tenant = ${user.tenant} and id >= ${from} order by id limit ${limit}`,
    }),
    close: () => sql.end(),
  };
}

/**
 * Free space in each page lets an update leave the indexes alone. A transfer locks its rows in the order of their ids,
 * so that no two transfers deadlock.
 */
const TABLES = `
  create table accounts (
    id int primary key, tenant text not null, name text not null, balance bigint not null, currency text not null
  ) with (fillfactor = 80);
  create index on accounts (tenant, id);
  create table answers (
    caller text, key text, payer int, payee int, amount bigint, answer bigint not null, at timestamptz default now(),
    primary key (caller, key));
  create function transfer(who text, own text, k text, source int, target int, sum bigint) returns float8
  language plpgsql as $$
  declare stored answers; account record; locked int := 0; rest bigint;
  begin
    select * into stored from answers where caller = who and key = k;
    if found then
      if (stored.payer, stored.payee, stored.amount) <> (source, target, sum) then return ${KEY_REUSED}; end if;
      return stored.answer;
    end if;
    for account in select id, tenant, balance from accounts where id in (source, target) order by id for no key update loop
      locked := locked + 1;
      if account.id = source and account.tenant = own then rest := account.balance - sum; end if;
    end loop;
    if rest is null then return ${FORBIDDEN}; end if;
    if rest < 0 or locked < 2 then
      rest := ${REFUSED};
    else
      update accounts set balance = balance + case id when source then -sum else sum end where id in (source, target);
    end if;
    insert into answers values (who, k, source, target, sum, rest);
    return rest;
  end $$`;

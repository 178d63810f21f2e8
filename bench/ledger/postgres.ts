import { connect } from "../stores/clients/postgres.ts";
import { processorUs } from "../stores/meters.ts";
import { type Site, servers } from "../stores/servers.ts";
import { range } from "../stores/task.ts";
import { ACCOUNTS, CONNECTIONS, type Ledger, PAYERS, ROWS_PER_FILL } from "./task.ts";

/** Each transfer is one prepared call of a function. Its keys have no index for their expiry, which favours PostgreSQL. */
export async function postgresLedger(site: Site): Promise<Ledger> {
  const { place, pids } = await servers.postgres(site);
  const admin = await connect(place, 1);
  await admin.unsafe(SCHEMA);
  const connections = await Promise.all(range(CONNECTIONS).map(() => connect(place, 1)));
  site.defer(() => Promise.all([admin, ...connections].map((sql) => sql.end())));
  const numberOf = async (query: string) => Number((await admin.unsafe(query).values())[0]?.[0]);
  return {
    name: "PostgreSQL",
    tellers: connections.map(
      (sql) => (key, from, to, ref) => sql`select transfer(${key}, ${from}, ${to}, 1, ${ref})`.values(),
    ),
    processorUs: () => processorUs(pids),
    async fill(count) {
      await admin.unsafe(`
        insert into entries (payer, payee, amount, at, ref)
          select 1 + n % ${PAYERS}, ${PAYERS} + 1 + n % ${PAYERS}, 0, clock_timestamp(), gen_random_uuid()
          from generate_series(1, ${count}) n;
        insert into answers select gen_random_uuid(), 0 from generate_series(1, ${count} / ${ROWS_PER_FILL})`);
      await admin.unsafe("vacuum analyze");
      await admin.unsafe("checkpoint");
    },
    totals: async () => ({
      entries: await numberOf("select count(*) from entries"),
      turnover: await numberOf(`select sum(balance) from accounts where id > ${PAYERS}`),
    }),
    fileBytes: () => numberOf("select pg_database_size('postgres')"),
  };
}

/** A payer's id is below its payee's, so no two transfers deadlock. */
const SCHEMA = `
  create table accounts (id int primary key, balance bigint not null) with (fillfactor = 20);
  insert into accounts select id, 0 from generate_series(1, ${ACCOUNTS}) id;
  create table entries (id bigserial primary key, payer int, payee int, amount bigint, at timestamptz, ref text);
  create index on entries (payer, at);
  create index on entries (ref);
  create table answers (key text primary key, answer bigint not null);
  create function transfer(k text, a int, b int, n int, r text) returns float8 language plpgsql as $$
  declare rest bigint;
  begin
    select answer into rest from answers where key = k;
    if found then return rest; end if;
    update accounts set balance = balance - n where id = a returning balance into rest;
    update accounts set balance = balance + n where id = b;
    insert into entries (payer, payee, amount, at, ref) values (a, b, n, now(), r);
    insert into answers values (k, rest);
    return rest;
  end $$`;

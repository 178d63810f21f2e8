/**
 * Talks to a real PostgreSQL with a codec that hawser has generated. The program starts a server of its own, explains each step and
 * checks it. It exits with 0, or with 1 if a check fails:
 *
 *     npm run example examples/postgresql/demo.ts
 */
import { PostgresClient } from "./client.ts";
import { PostgresError } from "./postgres-error.ts";
import { startPostgres } from "./postgres-server.ts";

let isAllSo = true;
function check(isSo: boolean, claim: string): void {
  console.log(`  ${isSo ? "✓" : "✗ FAILED:"} ${claim}`);
  isAllSo &&= isSo;
}

await using server = await startPostgres();
const client = new PostgresClient(server.options);
const { rows: versions } = await client.query("SHOW server_version");
console.log(`PostgreSQL ${versions[0]?.["server_version"]} listens at port ${server.options.port}.`);

console.log("\nThe client stores two fruits and reads them.");
await client.query("CREATE TABLE fruit (name text PRIMARY KEY, colour text)");
const { command } = await client.query("INSERT INTO fruit VALUES ($1, $2), ($3, $4)", ["kiwi", "green", "açaí", null]);
check(command === "INSERT 0 2", `the server says ${command}`);
const { rows } = await client.query("SELECT name, colour FROM fruit ORDER BY name DESC");
check(
  JSON.stringify(rows) === '[{"name":"kiwi","colour":"green"},{"name":"açaí","colour":null}]',
  JSON.stringify(rows),
);
const { rows: many } = await client.query("SELECT repeat('x', number) AS text FROM generate_series(1, 3000) number");
check(
  many.every(({ text }, index) => text?.length === index + 1),
  "4.5 MB in 3,000 rows arrive in pieces, and are complete",
);

console.log("\nIt stores one of them again.");
const refusal: unknown = await client.query("INSERT INTO fruit VALUES ('kiwi')").catch((error) => error);
check(refusal instanceof PostgresError && refusal.code === "23505", `the server refuses it: ${String(refusal)}`);
check((await client.query("SELECT count(*) FROM fruit")).rows[0]?.["count"] === "2", "the connection still works");

console.log("\nThe server ends the connection.");
const before = await client.query("SELECT pg_backend_pid() AS process");
const end: unknown = await client.query("SELECT pg_terminate_backend(pg_backend_pid())").catch((error) => error);
check(end instanceof PostgresError && end.code === "57P01", `the query fails: ${String(end)}`);
const after = await client.query("SELECT pg_backend_pid() AS process");
check(after.rows[0]?.["process"] !== before.rows[0]?.["process"], "the next query has a new connection");

console.log("\nSomebody else tries a wrong password.");
const stranger = new PostgresClient({ ...server.options, password: "guess" });
const rejection: unknown = await stranger.query("SELECT 1").catch((error) => error);
check(rejection instanceof PostgresError && rejection.code === "28P01", `the server refuses it: ${String(rejection)}`);
await client.close();

console.log(`\n${isAllSo ? "All checks passed." : "A check failed."}`);
process.exitCode = isAllSo ? 0 : 1;

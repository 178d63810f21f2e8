/** Which state `hawser rows --sqlite` writes, and what happens to the file that it replaces. */

import { chmodSync, copyFileSync, mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { startAdminEndpoint } from "hawser/admin";
import type { ServerOptions } from "hawser/server";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { withBatchedMigrations } from "../../../verify/shared/batched-migrations.ts";
import { operatorToken } from "../../support/operator-stage.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { Project, type Untyped } from "../../support/short-project.ts";
import { exported, openDatabase, refused, select, useOperatorToken } from "../../support/sqlite-export.ts";
import { startShelf } from "../shelf.ts";
import { BANK, bankHandlers } from "./bank.ts";

beforeEach(useOperatorToken);

async function serve(
  project: Project,
  handlers = bankHandlers,
  stateStorage: ServerOptions["stateStorage"] = "memory",
) {
  const build = await project.build();
  // Only 0.5.0 could leave a table half migrated or half converted.
  const stateMachine = withBatchedMigrations(build.service(handlers, { upgrade: "manual" }));
  const { server, connect, reports } = await startShelf(build, project.path("data"), { stateMachine, stateStorage });
  const admin = await startAdminEndpoint({ server, operatorToken });
  onTestFinished(() => admin.stop());
  return { server, connect, reports, url: admin.address, path: project.path("out.db") };
}

async function bankWith(accountCount: number, stateStorage?: ServerOptions["stateStorage"]) {
  const project = await Project.released(BANK);
  const served = await serve(project, bankHandlers, stateStorage);
  const client = await served.connect();
  await client.open({ first: 0, count: accountCount });
  return { ...served, project, client };
}

const TOTALS = "SELECT (SELECT total(balance) FROM accounts) + total(cents), count(*) FROM payments";

test.each(["memory", "disk"] as const)("all tables show the same entry while commands run, in %s", async (storage) => {
  const { url, path, client, server, reports, project } = await bankWith(3_000, storage);
  await client.pay({ account: 0, cents: 1, count: 3_000 });
  const entries: number[] = [];
  let isPaying = true;
  const payers = Array.from({ length: 8 }, async () => {
    const onCommitted = (index: number) => void entries.push(index);
    while (isPaying) await client.pay({ account: (entries.length * 997) % 3_000, cents: 7, count: 1 }, { onCommitted });
  });
  const files = [1, 2, 3].map((number) => `${path}${number}`);
  for (const file of files) await exported(url, file);
  isPaying = false;
  await Promise.all(payers);
  for (const file of files) {
    const [[entry] = []] = select(file, "SELECT entry FROM _hawser");
    const count = entries.filter((index) => index <= Number(entry)).length;
    expect(select(file, TOTALS)).toEqual([[0, 3_000 + count]]);
    expect(count).toBeLessThan(entries.length);
  }
  expect(reports.filter(({ type }) => type === "backupTaken")).toEqual([]);

  await writeFile(project.path("backup"), server.backup());
  await client.$close();
  await server.stop();
  for (const source of ["backup", "data"]) {
    await exported(project.path(source), path);
    expect(select(path, TOTALS)).toEqual([[0, 3_000 + entries.length]]);
    const isRecent = "at >= (SELECT max(at) FROM payments)";
    expect(select(path, `SELECT service, version, ${isRecent} FROM _hawser`)).toEqual([["bank", 1, 1]]);
  }
});

test("the file has the active release, and no table whose rows wait for the service's code", async () => {
  const { project, client, server } = await bankWith(2);
  await client.pay({ account: 1, cents: 5, count: 2 });
  await client.$close();
  await server.stop();
  project.edit("note: string", "text: { type: string, was: note }, code: { type: string?, was: null }");
  project.edit(
    "[account, at]",
    "[account, at], byCode: code",
    "commands:",
    "  notes: { fields: { id: id } }\ncommands:",
  );
  project.edit("balance: int", "owed: { type: string, from: balance, via: toText }");
  project.edit("commands:", "migrations: { check: payments }\ncommands:");
  await project.release();
  let isStalled = true;
  const check = (payment: object) => {
    if (isStalled) throw new Error("not now");
    return payment;
  };
  const handlers: Untyped = {
    ...bankHandlers,
    conversions: { toText: { up: String, down: Number } },
    migrations: { check },
  };
  const next = await serve(project, handlers);
  const columns = (table: string) => select(next.path, `SELECT name FROM pragma_table_info('${table}')`).flat().sort();
  await exported(next.url, next.path);
  expect(columns("payments")).toEqual(["account", "at", "cents", "id", "note", "tags"]);
  expect(columns("notes")).toEqual([]);
  expect(select(next.path, "SELECT balance FROM accounts").flat()).toEqual([0, -10]);
  expect((await runHawser(["upgrade", next.url])).stderr).toContain("its migration is incomplete");
  expect(await refused(next.url, next.path, "payments")).toContain("a migration is changing payments");
  expect(await refused(next.url, next.path, "accounts")).toContain("accounts has rows of release 1 that wait");
  await exported(next.url, next.path, "branches");
  isStalled = false;
  await runHawser(["timers", next.url, "--retry", "--failed"]);
  await expect.poll(() => next.server.status().isRewriting).toBeFalsy();
  await exported(next.url, next.path);
  expect(columns("payments")).toEqual(["account", "at", "cents", "code", "id", "tags", "text"]);
  expect(select(next.path, "SELECT owed FROM accounts").flat()).toEqual(["0", "-10"]);
  expect(select(next.path, "SELECT version FROM _hawser")).toEqual([[2]]);
});

test("a reader keeps the old file, and its journals do not reach the new one", async () => {
  const { url, path, client } = await bankWith(1);
  await exported(url, path);
  expect(statSync(path).mode & 0o777).toBe(0o600);
  chmodSync(path, 0o640);
  const countIn = (database: Untyped) => database.prepare("SELECT count(*) AS count FROM accounts").get().count;
  const reader = openDatabase(path);
  reader.exec("PRAGMA journal_mode = WAL; UPDATE accounts SET balance = 99; BEGIN");
  expect(countIn(reader)).toBe(1);
  await client.open({ first: 1, count: 1 });
  await exported(url, path);
  expect(countIn(reader)).toBe(1);
  reader.close();
  expect(select(path, "SELECT balance FROM accounts").flat()).toEqual([0, 0]);
  expect(statSync(path).mode & 0o777).toBe(0o640);

  // A writer that is killed leaves a journal like this one, which the next reader would roll back.
  const writer = openDatabase(path);
  writer.exec("PRAGMA synchronous = OFF; BEGIN; DELETE FROM accounts");
  copyFileSync(`${path}-journal`, `${path}.saved`);
  writer.close();
  copyFileSync(`${path}.saved`, `${path}-journal`);
  await client.open({ first: 2, count: 1 });
  await exported(url, path);
  expect(countIn(openDatabase(path))).toBe(3);
});

test("a failed export keeps the old file, and no other kind of file is replaced", async () => {
  const { url, path, server, project } = await bankWith(5_000);
  const backup = project.path("backup");
  await writeFile(backup, server.backup());
  await exported(backup, path);
  const [before, bytes] = [readFileSync(path), readFileSync(backup)];
  expect(await refused(backup, backup)).toContain("was not written by hawser rows --sqlite");
  openDatabase(project.path("own.db")).exec("CREATE TABLE own (id)");
  expect(await refused(url, project.path("own.db"))).toContain("name another file");
  // Only the checksum at the end shows this change.
  bytes.write("X", bytes.indexOf("4999@example.com"));
  writeFileSync(backup, bytes);
  expect(await refused(backup, path)).toContain("SHA-256");
  expect(await refused(project.path("missing"), path)).toContain("cannot read");
  expect(await refused(url, path, "--at", "1")).toContain("--at has no meaning without an archive");
  expect(await refused(url, path, "--limit", "1")).toContain("--limit has no meaning with --sqlite");
  expect(await refused(url, project.path("data"))).toContain("is not a regular file");
  mkdirSync(`${path}-wal`);
  expect(await refused(url, path)).toContain(`${path} was not written`);
  expect(readFileSync(path).equals(before)).toBe(true);
});

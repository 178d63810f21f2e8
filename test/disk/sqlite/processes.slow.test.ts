/** `hawser rows --sqlite` with other programs: a server's archive, signals, a full disk, and the recipe of the manual. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { open, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { Child } from "../../support/child-process.ts";
import { loaderFlags } from "../../support/node-flags.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { root } from "../../support/run-program.ts";
import { describeWithS3, s3Server } from "../../support/s3-server.ts";
import { serveThings } from "../../support/served-things.ts";
import { Project } from "../../support/short-project.ts";
import { exported, partialsBeside, refused, select, useOperatorToken } from "../../support/sqlite-export.ts";
import { until } from "../../support/until.ts";
import { startShelf } from "../shelf.ts";
import { BANK, bankHandlers } from "./bank.ts";

beforeEach(useOperatorToken);

function hawser(args: readonly string[], shell?: string): Child {
  const child = new Child("../cli/main.ts", ["rows", ...args], shell);
  onTestFinished(() => child.kill());
  return child;
}

async function backupWith(paymentCount: number) {
  const project = await Project.released(BANK);
  const build = await project.build();
  const options = { stateMachine: build.service(bankHandlers), stateStorage: "memory" } as const;
  const { server, connect } = await startShelf(build, project.path("data"), options);
  const client = await connect();
  await client.open({ first: 0, count: 1_000 });
  for (let count = 0; count < paymentCount; count += 1_000)
    await client.pay({ account: ((count / 1_000) * 331) % 1_000, cents: 1, count: 1_000 });
  await writeFile(project.path("backup"), server.backup());
  await client.$close();
  return { project, backup: project.path("backup"), path: project.path("out.db") };
}

test("an encrypted archive gives its snapshot, and with the service's program any later state", async () => {
  const key = "0123456789abcdef0123456789abcdef";
  const project = await Project.released(BANK);
  const build = await project.build();
  const [archive, path, program] = [project.path("archive"), project.path("out.db"), project.path("server.ts")];
  const { server, connect } = await startShelf(build, project.path("data"), {
    stateMachine: build.service(bankHandlers),
    stateStorage: "memory",
    continuousBackup: { to: archive, key, allowSameDisk: true, verifyBytesPerSecond: 0 },
  });
  const client = await connect();
  const shipped = () => until(() => server.status().continuousBackup?.ageMs === 0);
  await shipped();
  await client.open({ first: 0, count: 1 });
  const entries: number[] = [];
  for (const cents of [1, 2, 4]) {
    await client.pay({ account: 0, cents, count: 1 }, { onCommitted: (index: number) => entries.push(index) });
    const paidAt = Date.now();
    await until(() => Date.now() > paidAt + 5);
  }
  await shipped();
  const writeProgram = (handlers: string, generated = build.folder, options = {}) =>
    project.write(
      `import { run, service } from "${generated}/server.ts";
      import { bankHandlers } from "${import.meta.dirname}/bank.ts";
      await run(service(${handlers}), ${JSON.stringify(options)});`,
      "server.ts",
    );
  writeProgram("bankHandlers");
  mkdirSync(project.path("tmp"));
  vi.stubEnv("TMPDIR", project.path("tmp"));
  vi.stubEnv("NODE_OPTIONS", loaderFlags.join(" "));
  const state = () => select(path, "SELECT total(cents), (SELECT entry FROM _hawser) FROM payments").flat();

  expect(await refused(archive, path)).toContain("set HAWSER_BACKUP_KEY");
  vi.stubEnv("HAWSER_BACKUP_KEY", key);
  const [, snapshot] = /--server .* take the snapshot with --at (\d+)/.exec(await refused(archive, path)) ?? [];
  expect(await refused(archive, path, "--at", `${entries[1]}`)).toContain(`take the snapshot with --at ${snapshot}`);
  await exported(archive, path, "--at", `${snapshot}`);
  expect(state()).toEqual([0, Number(snapshot)]);

  await exported(archive, path, "--server", program);
  expect(state()[0]).toBe(7);
  const [[firstAt] = []] = select(path, "SELECT at FROM payments WHERE cents = 1");
  await exported(archive, path, "--server", program, "--at", `${entries[1]}`);
  expect(state()).toEqual([3, entries[1]]);
  await exported(archive, path, "--server", program, "--at", `${firstAt}Z`);
  expect(state()[0]).toBe(1);

  writeProgram("bankHandlers", build.folder, { args: [] });
  expect(await refused(archive, path, "--server", program)).toContain("its flags have not reached run");

  writeProgram("{ commands: { ...bankHandlers.commands, Pay() { throw new Error(); } } }");
  expect(await refused(archive, path, "--server", program)).toContain("diverges");
  expect(readdirSync(project.path("tmp")).filter((name) => name.startsWith("hawser"))).toEqual([]);

  await client.$close();
  await server.stop();
  await exported(archive, path);
  expect(state()[0]).toBe(7);

  project.edit("commands:", "commands:\n  Close: {}");
  await project.release();
  const next = await project.build();
  writeProgram("{ commands: { ...bankHandlers.commands, Close() {} } }", next.folder);
  expect(await refused(archive, path, "--server", program)).toContain("no longer runs version 1");
});

describeWithS3("an archive in S3", () => {
  test("is a source too", async () => {
    const project = await Project.released(BANK);
    const build = await project.build();
    const { address } = await s3Server("moto", project.path("s3"));
    const { server, connect } = await startShelf(build, project.path("data"), {
      stateMachine: build.service(bankHandlers),
      stateStorage: "memory",
      continuousBackup: { to: address, verifyBytesPerSecond: 0 },
    });
    const client = await connect();
    await client.open({ first: 0, count: 3 });
    await client.$close();
    await until(() => server.status().continuousBackup?.ageMs === 0);
    await server.stop();
    await exported(address, project.path("out.db"));
    expect(select(project.path("out.db"), "SELECT count(*) FROM accounts")).toEqual([[3]]);
  });
}, ["moto"]);

test("a signal, a full disk and a Node without SQLite leave the old file, and no other", async () => {
  const { project, backup, path } = await backupWith(20_000);
  await exported(backup, path, "accounts");
  const before = readFileSync(path);
  const expectUnchanged = () => expect([readFileSync(path).equals(before), partialsBeside(path)]).toEqual([true, []]);

  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    // The export cannot end before the signal, because its pipe never gets the last byte.
    execFileSync("mkfifo", [project.path(signal)]);
    const child = hawser([project.path(signal), "--sqlite", path]);
    await using pipe = await open(project.path(signal), "w");
    await pipe.writeFile(readFileSync(backup).subarray(0, -1));
    await until(() => /^\d+ rows written after \d+ s$/m.test(child.errors));
    expect(partialsBeside(path)).toHaveLength(1);
    child.process.kill(signal);
    expect(await child.ended()).toEqual({ code: null, signal });
    expectUnchanged();
  }

  const full = hawser([backup, "--sqlite", path], 'ulimit -f 1000; exec "$@"');
  expect((await full.ended()).code).toBe(2);
  expect(full.errors).toMatch(/was not written: .*It needs space beside the old file/);
  expectUnchanged();
});

test("a million rows are written under a heap of 256 MB", async () => {
  const { backup, path } = await backupWith(1_000_000);
  const child = hawser([backup, "--sqlite", path], 'NODE_OPTIONS=--max-old-space-size=256 exec "$@"');
  expect((await child.ended()).code, child.errors).toBe(0);
  expect(select(path, "SELECT count(*), sum(cents) FROM payments")).toEqual([[1_000_000, 1_000_000]]);
});

test("the recipe for reports gives the revenue of each city and month", async () => {
  const read = (name: string) => readFileSync(join(root, "examples/recipes/reports", name), "utf8");
  const project = await Project.released(read("schema.yaml"));
  const { url } = await serveThings((await project.build()).service({ commands: { Cancel: () => ({}) } }));
  const files = {
    members: "id,name,city\n1,Ada,Berlin\n2,Bo,Berlin\n3,Cy,Vienna",
    bookings: `id,member,at,cents,extras
1,1,2026-01-05T18:00Z,1500,"{mat,towel}"
2,2,2026-01-31T23:59Z,1250,{}
3,1,2026-02-01T00:00Z,1200,{mat}
4,3,2026-01-09T07:00Z,900,{towel}`,
  };
  for (const [table, csv] of Object.entries(files)) {
    project.write(csv, "rows.csv");
    expect(await runHawser(["rows", url, table, "--put", project.path("rows.csv")])).toMatchObject({ exitCode: 0 });
  }
  const [, file = "", command] = /npx hawser rows \$URL --sqlite (\S+)\n(.*)/.exec(read("revenue.sql")) ?? [];
  await exported(url, project.path(file));
  expect(command).toContain(` ${file} `);
  expect(select(project.path(file), read("revenue.sql"))).toEqual([
    ["Berlin", "2026-01", 27.5, 1],
    ["Berlin", "2026-02", 12, 0],
    ["Vienna", "2026-01", 9, 1],
  ]);
});

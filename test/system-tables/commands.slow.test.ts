import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import type { Passes } from "hawser/service";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { jobsCommand } from "../../cli/state/jobs-and-timers.ts";
import { type AnyMessage, writeService } from "../support/build-service.ts";
import { Child } from "../support/child-process.ts";
import { build, clubOf, count, mail, type Own, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { runHawser } from "../support/run-hawser.ts";
import { SharedLog } from "../support/shared-log.ts";
import { type ServedClub, serve, TOKEN, withoutProgress } from "./served-club.ts";

// Tests hawser rows, jobs and timers, and what hawser log, upgrade and compact say about system tables.

const built = await build(schemaOf(1));
/** In format 5, a new store of a schema without `systemTables` gets no snapshot at its first entry. */
const serveWithoutSnapshot = async () => serve(await build(schemaOf(1, 0)), {}, {}, undefined, { logFormatMax: 5 });
const hawser = (...args: string[]) => runHawser(args).then(withoutProgress);
const users = (length: number) => Array.from({ length }, (_, id) => ({ id, mail: `user${id}@example.com` }));
const linesOf = (rows: readonly object[]) => rows.map((row) => `${JSON.stringify(row)}\n`).join("");
const patiently = { timeout: 30_000 };

beforeEach(() => {
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", TOKEN);
  return () => void vi.unstubAllEnvs();
});

async function listed(...args: string[]) {
  const { exitCode, stdout, stderr } = await runHawser(args);
  const note = args[0] === "rows" && args.length > 2 ? expect.stringMatching(/^the rows have version \d.*\n$/) : "";
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: note });
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
}

function fileWith(content: string | Uint8Array): string {
  const path = join(newDirectory(), "rows.jsonl");
  writeFileSync(path, content);
  return path;
}

async function backupOf({ server }: ServedClub): Promise<string> {
  const path = fileWith("");
  await writeFile(path, server.backup());
  return path;
}

function spawnHawser(...args: string[]) {
  const child = spawn(process.execPath, [...sourceFlags, join(import.meta.dirname, "../../cli/main.ts"), ...args]);
  onTestFinished(() => void child.kill());
  let errors = "";
  child.stderr.on("data", (text) => {
    errors += text;
  });
  return { child, ended: once(child, "close").then(([code]) => ({ code, errors })) };
}

describe("hawser rows", () => {
  test("prints the same from a server, a backup and a directory", async () => {
    const club = await serve(built);
    const rows = [1, 2, 3].map((id) => count(id, { mail: `m${9 - id}\u009b` }));
    await club.run(({ tables }) => rows.map((row) => tables.counts.put(row)));
    const check = async (source: string) => {
      expect((await listed("rows", source))[1]).toMatchObject({ name: "counts", rows: 3 });
      expect(await listed("rows", source, "counts.byMail", "--limit", "2")).toEqual([rows[2], rows[1]]);
      expect(await listed("rows", source, "counts", "--reverse", "--after", "3", "--from", "[2]")).toEqual([rows[1]]);
      expect((await hawser("rows", source, "counts", "2")).stdout).toBe(
        '{"id":2,"paid":0,"owed":0,"mail":"m7\\u009b"}\n',
      );
      expect(await hawser("rows", source, "count")).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining("only users, counts"),
      });
    };
    await check(club.url);
    await check(await backupOf(club));
    await club.stop();
    await check(club.directory);
  });

  test("says what a directory or a backup cannot show", async () => {
    expect((await hawser("rows", (await serveWithoutSnapshot()).directory)).stderr).toContain("has no snapshot yet");
    const club = await serve(built);
    await club.server.snapshot();
    for (const row of users(2)) await club.run(({ tables }) => tables.users.put(row));
    const later = { exitCode: 2, stdout: "", stderr: expect.stringContaining("has changes after its snapshot") };
    for (const args of [["users"], [], ["--sqlite", join(newDirectory(), "out.db")]])
      expect(await hawser("rows", club.directory, ...args)).toMatchObject(later);
    expect(await hawser("jobs", club.directory)).toMatchObject(later);
    expect((await hawser("rows", club.directory, "users", "1", "--delete")).stderr).toContain("only a running service");
    const bare = club.url.replace("http://", "");
    expect((await hawser("rows", bare)).stderr).toContain(`needs its full URL, such as http://${bare}`);
    expect((await hawser("log", club.url)).stderr).toContain("takes a data directory or a backup file, not a URL");
    expect((await hawser("rows", join(club.directory, "absent"))).stderr).not.toContain("URL");
    const cut = fileWith(readFileSync(await backupOf(club)).subarray(0, -1));
    expect(await hawser("rows", cut, "users")).toMatchObject({ exitCode: 2, stdout: "" });
  });

  test("reads and changes a service whose schema lacks systemTables, and reads its backup", async () => {
    const club = await serve(await build(schemaOf(1, 0)));
    await club.run(({ tables }) => tables.users.put({ id: 1, mail: "a" }));
    expect(await listed("rows", await backupOf(club), "users")).toEqual([{ id: 1, mail: "a" }]);
    expect(await hawser("rows", club.url, "users", "1", "--delete")).toMatchObject({ exitCode: 0 });
    expect(await listed("rows", club.url, "users")).toEqual([]);
  });

  test("exports and imports each type without a change", async () => {
    const own = (type: string, example: string) => `{ type: "${type}", example: ${example}, doc: A value. }`;
    const uid = "0b9e2c64-0000-4000-8000-000000000001";
    const fields = [
      `big: ${own("u64", "1")}, low: ${own("i64", "1")}, raw: ${own("bytes<u8>", '{ hex: "01" }')}`,
      `wide: ${own("f64", "1.5")}, narrow: ${own("f32", "1.5")}, flag: ${own("bool", "true")}, uid: ${own("uuid", uid)}`,
      `list: ${own("list<u8, N>", "[1]")}, map: ${own("map<u8, string<u8>, N>", "{ a: 1 }")}`,
      "kind: Kind, shape: Shape, note: Text?",
    ].join(", ");
    const types = `Kind: { doc: A kind., enum: u8, unknown: reject, values: { A: { tag: 1, doc: A. }, B: { tag: 2, doc: B. } } }
  Shape: { doc: A shape., union: u8, cases: { Dot: { tag: 1, doc: A dot. }, Box: { tag: 2, doc: A box., fields: { n: N } } } }`;
    const schema = schemaOf(1)
      .replace(
        "User: { doc: A user., struct: { id: N, mail: Text } }",
        `${types}\n  User: { doc: All., struct: { ${fields} } }`,
      )
      .replace("row: User, key: [id]", "row: User, key: [big, raw, flag, kind, uid]");
    const all = await build(schema);
    const rows = [-0, Number.NaN, Number.NEGATIVE_INFINITY, 5e-324, 0.1, 1e300].map((wide, at) => ({
      ...{
        big: 2n ** 64n - 6n + BigInt(at),
        low: -(2n ** 63n),
        raw: Uint8Array.of(0, 255, at),
        wide,
        narrow: Math.fround(wide),
      },
      ...{ flag: at > 0, kind: at % 2 ? "A" : "B", shape: at % 2 ? { type: "Dot" } : { type: "Box", n: at }, uid },
      ...{ ...(at % 2 && { note: ' "\n\u2028\ufeff😀\0' }), list: [at], map: { é: at } },
    }));
    const [from, to] = [await serve(all), await serve(all)];
    await from.run(({ tables }) => rows.map((row) => tables.users.put(row)));
    const { stdout } = await hawser("rows", from.url, "users");
    expect((await hawser("rows", await backupOf(from), "users")).stdout).toBe(stdout);
    expect((await hawser("rows", to.url, "users", "--put", fileWith(stdout))).stdout).toBe("6 rows read, 6 changed\n");
    expect([...(to.server.inspect()?.rows("users") ?? [])]).toEqual(rows);
    expect((await hawser("rows", to.url, "users", "--put", fileWith(stdout))).printed).toBe("6 rows read, 0 changed\n");
    const key = ["18446744073709551615", "00ff05", "true", "A", uid];
    expect((await hawser("rows", to.url, "users", ...key, "--delete")).printed).toBe("1 row deleted\n");
    expect(await hawser("rows", to.url, "users", ...key, "--delete")).toMatchObject({ exitCode: 1 });
    expect(await hawser("rows", to.url, "users", "18446744073709551614", "--delete")).toMatchObject({ exitCode: 1 });
    expect(await listed("rows", to.url, "users")).toHaveLength(5);
  });

  test("names the line and the field that is wrong, and the line that a handler refuses", async () => {
    const changed = {
      users: ({ after }: { after?: Record<string, unknown> | undefined }) => {
        if (after?.["mail"] === "taboo") throw new Error("not this one");
      },
    };
    const { url } = await serve(built, { changed });
    const put = async (last: string) => {
      const file = fileWith(Buffer.from(`\uFEFF\n${linesOf(users(600))}${last}`.replaceAll("\n", "\r\n"), "utf16le"));
      const { exitCode, stderr } = await hawser("rows", url, "users", "--put", file);
      expect(exitCode).toBe(1);
      return stderr.replace(file, "FILE");
    };
    expect(await put('{"id":-1,"mail":"a"}')).toMatch(/^FILE, line 602: users\.id: .*\nNo row is imported/);
    expect(await put('{"id":1,"mial":"a"}')).toMatch(/^FILE, line 602: users\.mial: is no field/);
    expect(await put('{"id":1,')).toMatch(/^FILE, line 602: /);
    expect(await put("[")).toMatch(/^FILE, line 602: each line must be one complete object/);
    expect(await put('{"id":900,"mail":"taboo"}')).toMatch(/^FILE, line 602: .*not this one/);
  });

  test("fixes a row only if it is as it was, and leaves present rows alone with --new", async () => {
    const { url } = await serve(built);
    const put = (mail: string, ...more: string[]) =>
      hawser("rows", url, "users", "--put", fileWith(linesOf([{ id: 1, mail }])), ...more);
    await put("a");
    expect((await put("b", "--new")).stdout).toBe("1 row read, 0 changed\n");
    const stale = { exitCode: 1, stderr: expect.stringContaining("has changed meanwhile") };
    expect(await put("b", "--was", '{"id":1,"mail":"z"}')).toMatchObject(stale);
    expect((await put("b", "--was", '{"id":1}')).stderr).toMatch(/^--was: users\.mail/);
    expect((await put("b", "--was", '{\n"id":1,"mail":"a"}')).stdout).toBe("1 row read, 1 changed\n");
    expect(await listed("rows", url, "users")).toEqual([{ id: 1, mail: "b" }]);
  });

  test("repeats an import after a kill of the server, and ends quietly at a closed pipe", async () => {
    const [generated, directory, rows] = [writeService(schemaOf(1)), newDirectory(), users(20_000)];
    onTestFinished(() => rmSync(generated, { recursive: true }));
    const start = async () => {
      const server = new Child("system-tables/club.child.ts", [generated, directory, TOKEN]);
      onTestFinished(() => server.kill());
      return { server, url: await server.said("http") };
    };
    const first = await start();
    const broken = spawnHawser("rows", first.url, "users", "--put");
    broken.child.stdin.write(linesOf(rows.slice(0, 1_200)));
    await expect.poll(async () => (await listed("rows", first.url))[0].rows, patiently).toBe(1_000);
    await first.server.kill();
    broken.child.stdin.end();
    expect(await broken.ended).toMatchObject({ code: 2, errors: expect.stringContaining("repeat the whole import") });
    const { url } = await start();
    const again = await hawser("rows", url, "users", "--put", fileWith(linesOf(rows)));
    expect(again.stdout).toBe("20000 rows read, 19000 changed\n");
    expect((await hawser("rows", url, "users")).stdout).toBe(linesOf(rows));
    const head = spawnHawser("rows", url, "users");
    head.child.stdout.once("data", () => head.child.stdout.destroy());
    expect(await head.ended).toEqual({ code: 0, errors: expect.stringMatching(/^the rows have version 1.*\n$/) });
  }, 120_000);

  test("reads at a follower, and follows the leader during an import", async () => {
    const log = new SharedLog("a");
    const urls: string[] = [];
    for (const memberId of ["a", "b"]) {
      const place = { memberId, address: "tcp://127.0.0.1:0", engine: log.member(memberId) };
      const server = await startServer({ ...place, stateMachine: clubOf(built), onReport() {} });
      onTestFinished(() => server.stop());
      urls.push((await startAdminEndpoint({ server, operatorToken: TOKEN })).address);
    }
    const [a = "", b = ""] = urls;
    expect((await hawser("rows", b, "users", "1", "--delete")).stderr).toContain("follows the leader a");
    const importer = spawnHawser("rows", b, a, "users", "--put");
    importer.child.stdin.write(linesOf(users(600)));
    await expect.poll(async () => (await hawser("rows", b, "users")).stdout, patiently).toBe(linesOf(users(500)));
    await log.lead("b");
    importer.child.stdin.end();
    expect((await importer.ended).code).toBe(0);
    const stderr = expect.stringMatching(/^a does not lead, so it may lack the latest changes\nthe rows have.*\n$/);
    expect(await hawser("rows", a, "users")).toMatchObject({ stdout: linesOf(users(600)), stderr });
  }, 60_000);
});

describe("a service with failures", () => {
  /** Has the failed jobs 1 and 2, a job behind the first of them, and two failed timers. */
  async function failing() {
    const state = { isBroken: true, fired: new Map<number, unknown>() };
    const tick = (key: unknown, { id }: { readonly id: number }) => {
      if (state.isBroken) throw new Error("no clock");
      // The first call runs twice.
      state.fired.set(id, key);
    };
    const own: Own = { timers: { tick }, work: { Mail: { attemptsMax: 1 } } };
    const club = await serve(built, own);
    await club.run(({ tables, work, timers, atUnixMs }) => {
      tables.users.put({ id: 1, mail: "a" });
      for (const [line, to] of [
        ["x", "ann"],
        ["y", "bob"],
        ["x", "cleo"],
      ] as const)
        work.inOrder(line, mail(to));
      for (const key of [71234, 2]) timers.tick.set(key, atUnixMs);
    });
    const worker = await connect({
      members: { a: club.server.address },
      codec: built.clientCodec(1),
      jobs: { Mail: (): Promise<AnyMessage> => Promise.reject(new Error("no post")) },
    });
    await expect.poll(() => listed("jobs", club.url, "--failed"), patiently).toHaveLength(2);
    await expect.poll(() => listed("timers", club.url, "--failed"), patiently).toHaveLength(2);
    await worker.close();
    return { ...club, state };
  }

  test("hawser jobs --split replaces a combined job by its parts", async () => {
    const combine = () => mail("both");
    const { url, run, server } = await serve(built, { work: { Mail: { attemptsMax: 1, combine } } });
    await run(({ work }) => work.cancel(["ann", "bob", "cleo"].map((to) => work.inOrder("x", mail(to)))[0] ?? 0));
    const work = { Mail: (): Promise<AnyMessage> => Promise.reject(new Error("no post")) };
    const worker = await connect({ members: { a: server.address }, codec: built.clientCodec(1), jobs: work });
    await expect.poll(() => listed("jobs", url, "--failed"), patiently).toMatchObject([{ piece: mail("both") }]);
    await worker.close();
    expect((await hawser("jobs", url, "--split", "--failed")).printed).toBe("1 job split\n");
    expect(await listed("jobs", url)).toMatchObject([{ piece: mail("bob") }, { piece: mail("cleo") }]);
  });

  test("hawser jobs lists, retries, cancels and drops", async () => {
    const club = await failing();
    const { url } = club;
    const jobs = await listed("jobs", url);
    expect(jobs).toMatchObject([
      { state: "failed", piece: mail("ann"), problem: expect.stringContaining("no post") },
      { state: "failed", piece: mail("bob") },
      { state: "queued", piece: mail("cleo"), line: "x" },
    ]);
    expect(await listed("jobs", await backupOf(club))).toEqual(jobs);
    const [ann = "", bob = "", cleo = ""] = jobs.map(({ workId }) => String(workId));
    expect(await hawser("jobs", url, "--drop", bob, cleo)).toMatchObject({
      exitCode: 1,
      stdout: "1 job dropped\n",
      stderr: expect.stringContaining("hawser jobs URL, without --drop, shows the jobs"),
    });
    expect(jobsCommand.usage).toContain("gives a failed job one more attempt");
    for (const wrong of [
      ["--retry"],
      ["--retry", "--failed", ann],
      ["--retry", "--drop", ann],
      ["--retry", "x"],
      [ann],
    ])
      expect(await hawser("jobs", url, ...wrong)).toMatchObject({ exitCode: 2, stdout: "" });
    expect((await hawser("jobs", url, "--retry", "--failed")).printed).toBe("1 job retried\n");
    expect(await listed("jobs", await backupOf(club))).toMatchObject([{ state: "waiting" }, { state: "queued" }]);
    expect((await hawser("jobs", url, "--cancel", cleo, ann)).printed).toBe("2 jobs cancelled\n");
    expect(await listed("jobs", url)).toEqual([]);
  });

  test("hawser timers lists, cancels and retries", async () => {
    const club = await failing();
    const failed = { kind: "tick", state: "failed", error: expect.stringContaining("no clock") };
    expect(await listed("timers", await backupOf(club))).toMatchObject([{ ...failed, key: 2 }, failed]);
    expect((await hawser("timers", club.url, "--cancel", '["tick", 2]')).printed).toBe("1 timer cancelled\n");
    expect((await hawser("timers", club.url, "--retry", "--failed")).printed).toBe("1 timer retried\n");
    club.state.isBroken = false;
    await hawser("timers", club.url, "--retry", JSON.stringify('["tick",71234]'));
    await expect.poll(() => listed("timers", club.url), patiently).toEqual([]);
    expect([...club.state.fired.values()]).toEqual([71234]);
  });

  test("hawser log shows rows and orders without a schema, and hawser compact names each place", async () => {
    const club = await failing();
    await club.server.snapshot();
    await hawser("rows", club.url, "users", "--put", fileWith('{"id":2,"mail":"b"}'), "--as", "Zoë");
    const put =
      'Order operator="Zoë" {type: "ChangeRows", changes: [{type: "Put", row: {type: "RowOfUsers", row: {id: 2, mail: "b"}}';
    expect((await hawser("log", club.directory)).stdout).toContain(put);
    const lines = await listed("log", await backupOf(club), "--json");
    const messages = (type: string) => lines.filter((line) => line.type === type).map(({ message }) => message);
    expect(messages("Row").map(({ row }) => row.mail)).toEqual(["a", "b"]);
    expect(messages("SystemRow")).toContainEqual(expect.objectContaining({ type: "Queued", piece: mail("cleo") }));
    expect([messages("Catalog").length, messages("State").length]).toEqual([1, 0]);
    await club.stop();
    const { stdout } = await hawser("compact", club.directory, "--find", "bob", "--find", "cleo", "--find", "71234");
    for (const place of ["1 failed job: find", "1 queued job: let", "1 failed timer: find"])
      expect(stdout).toContain(place);
    expect(stdout).not.toContain("a row still contains it");
  });
});

test("hawser jobs --retry --failed says that it leaves handled jobs alone", async () => {
  const club = await serve(built, { work: { Mail: { attemptsMax: 1, failed() {} } } });
  await club.run(({ work }) => work.add(mail("ann")));
  const work = { Mail: (): Promise<AnyMessage> => Promise.reject(new Error("no post")) };
  await using _ = await connect({ members: { a: club.server.address }, codec: built.clientCodec(1), jobs: work });
  await expect.poll(() => listed("jobs", club.url), patiently).toMatchObject([{ state: "handled" }]);
  const stderr = expect.stringContaining("1 job not retried: a job in the state handled has finished");
  expect(await hawser("jobs", club.url, "--retry", "--failed")).toMatchObject({ exitCode: 0, stderr });
});

test("hawser log names --schema once, until a snapshot has the schema", async () => {
  const plain = await serveWithoutSnapshot();
  for (const row of users(2)) await plain.run(({ tables }) => tables.users.put(row));
  expect((await hawser("log", plain.directory)).stderr).toMatch(/^payloads are not decoded.*give --schema FILE\n$/);
  const club = await serve(built);
  await club.server.snapshot();
  await club.run(() => {});
  expect(await hawser("log", club.directory)).toMatchObject({ stdout: expect.stringContaining('"Run"'), stderr: "" });
});

test("the commands say that a migration has stopped in the middle, and cannot be given up", async () => {
  const old = await serve(built);
  await old.run(({ tables }) => users(20).map((row) => tables.users.put(row)));
  await old.stop();
  let isInForce = false;
  const up: Passes<Types> = {
    users(row, { tables }) {
      if (isInForce && row["id"] === 19) throw new Error("not after the trial");
      tables.people.put(row);
    },
  };
  const logged: string[] = [];
  const note = (_: object, message: string) => void logged.push(message);
  const club = await serve(
    await build(schemaOf(2)),
    { migrations: { 2: { up } } },
    { oldestVersion: 1, hasBatches: true },
    old.directory,
    {
      limits: { rowsRewrittenPerEntryMax: 2 },
      logger: { debug: note, info: note, warn: note, error: note },
      onReport({ type }) {
        isInForce ||= type === "versionChanged";
      },
    },
  );
  expect((await hawser("upgrade", club.url)).stderr).toContain("not after the trial");
  // A repeated upgrade logs this line too, so it must not say that the version begins.
  expect(logged).toContain("a version of the state machine is active");
  for (const action of ["--cancel", "--drop"]) {
    const stderr = expect.stringMatching(/^1 timer not \w+: a stalled migration cannot be dropped/);
    expect(await hawser("timers", club.url, action, "--failed")).toMatchObject({ exitCode: 1, stderr });
  }
  const backup = await backupOf(club);
  await club.stop();
  const stderr = expect.stringContaining("during the migration from version 1 to 2");
  for (const source of [backup, club.directory])
    for (const command of ["rows", "jobs", "timers"])
      expect(await hawser(command, source)).toMatchObject({ exitCode: 0, stderr });
});

test("hawser upgrade --try reports the trial, and changes nothing", async () => {
  serveOlderVersions();
  const old = await serve(built);
  await old.run(({ tables }) => tables.users.put({ id: 1, mail: "" }));
  await old.stop();
  const up: Passes<Types> = {
    users(row, { tables }) {
      if (row["mail"] === "") throw new Error("no address");
      tables.people.put(row);
    },
  };
  const versions = { oldestVersion: 1 };
  const { url } = await serve(await build(schemaOf(2)), { migrations: { 2: { up } } }, versions, old.directory);
  expect(await hawser("upgrade", url, "--try")).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("no address"),
  });
  await hawser("rows", url, "users", "--put", fileWith('{"id":1,"mail":"a"}'));
  expect((await hawser("upgrade", url, "--try")).stdout).toMatch(/^version 2 has passed its dry run/);
  expect(await listed("rows", url, "people")).toEqual([]);
  await hawser("upgrade", url);
  expect(await listed("rows", url, "people")).toEqual([{ id: 1, mail: "a" }]);
});

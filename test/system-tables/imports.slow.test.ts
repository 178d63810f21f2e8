import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import * as fc from "fast-check";
import { startAdminEndpoint } from "hawser/admin";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import type { Passes } from "hawser/service";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { ImportPlan } from "../../cli/state/import-plan.ts";
import { lastIdAbove } from "../../runtime/protocol/shared/imported-ids.ts";
import { begin, build, clubOf, count, type Own, schemaOf, type Types } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { type ServedClub, serve, TOKEN, withoutProgress } from "./served-club.ts";

// Tests what keeps imports and exports from losing or misreading rows.

const [first, second] = [await build(schemaOf(1)), await build(schemaOf(2))];
const hawser = (...args: string[]) => runHawser(["rows", ...args]).then(withoutProgress);
const rowsOf = ({ server }: ServedClub, table = "counts") => [...(server.inspect()?.rows(table) ?? [])];
const counts = (length: number, mailOf: (id: number) => number = (id) => id) =>
  Array.from({ length }, (_, id) => count(id, { mail: `m${mailOf(id)}` }));

beforeEach(() => {
  vi.stubEnv("HAWSER_OPERATOR_TOKEN", TOKEN);
  return () => void vi.unstubAllEnvs();
});

function fileWith(content: string | readonly object[], name = "rows.jsonl"): string {
  const path = join(newDirectory(), name);
  writeFileSync(path, typeof content === "string" ? content : content.map((row) => JSON.stringify(row)).join("\n"));
  return path;
}

async function backupOf({ server }: ServedClub): Promise<string> {
  const path = fileWith("");
  await writeFile(path, server.backup());
  return path;
}

const put = ({ url }: Pick<ServedClub, "url">, content: string | readonly object[], ...more: string[]) =>
  hawser(url, "counts", "--put", fileWith(content), ...more);
const refused = (text: string | RegExp) => ({
  exitCode: 1,
  stderr: typeof text === "string" ? expect.stringContaining(text) : expect.stringMatching(text),
});

async function post({ url }: ServedClub, parameters: string, rows: readonly object[]) {
  const body = rows.map((row) => JSON.stringify(row)).join("\n");
  const headers = { Authorization: `Bearer ${TOKEN}` };
  return (await fetch(`${url}/api/rows/put?table=counts${parameters}`, { method: "POST", headers, body })).json();
}

test("an export that loses its server after the rows says so, and does not blame a change of version", async () => {
  const club = await serve(first);
  let hasSentRows = false;
  const proxy = createServer(async ({ url = "", headers: { authorization = "" } }, response) => {
    if (hasSentRows) return void response.writeHead(502).end();
    hasSentRows = url.includes("rows.jsonl");
    const answer = await fetch(club.url + url, { headers: { authorization } });
    response.writeHead(answer.status, { "content-type": `${answer.headers.get("content-type")}` });
    response.end(await answer.text());
  });
  onTestFinished(() => void proxy.close());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const result = await hawser(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, "counts");
  expect(result).toMatchObject({ stdout: "", stderr: expect.stringContaining("502") });
  expect(result.exitCode).not.toBe(0);
});

test("CSV goes out and comes back, and a wrong cell or a missing column changes nothing", async () => {
  const [from, to] = [await serve(first), await serve(first)];
  await put(from, [count(1, { mail: "=1+1" }), count(2, { paid: 2 ** 50 })]);
  const { stdout } = await hawser(from.url, "counts", "--csv");
  expect(stdout).toBe("\ufeffid,paid,owed,mail,$version\n1,0,0,'=1+1,1\n2,'1125899906842624,0,,1\n");
  expect((await hawser(await backupOf(from), "counts", "--csv")).stdout).toBe(stdout);
  expect((await hawser(from.url, "counts", "1", "--csv", "--raw", "--delimiter", ";")).stdout).toBe(
    "id;paid;owed;mail\n1;0;0;=1+1\n",
  );
  expect(await put(to, stdout)).toMatchObject(refused("give --csv"));
  expect((await hawser(to.url, "counts", "--put", fileWith(stdout, "a.CSV"))).stdout).toBe("2 rows read, 2 changed\n");
  expect(await put(to, "id;paid;owed\n3;0;0\n4;1,500;0", "--csv")).toMatchObject(refused("line 3, column 2 (paid): "));
  expect(await put(to, "id;paid;owed\n3;0;0\n4;-1;0", "--csv")).toMatchObject(refused("line 3: counts.paid"));
  expect(await put(to, "id,paid,owed\n2,5,5\n1,5,5", "--csv")).toMatchObject(refused(/line 3: .*would lose its mail/));
  expect(rowsOf(to)).toEqual(rowsOf(from));
});

describe("a file with a conflict", () => {
  test.each<[object, string]>([
    [count(3, { paid: 1 }), "line 601: line 4 has the key [3] too"],
    [count(900, { mail: "m3" }), 'line 601: counts.byMail is unique, and line 4 has ["m3"] too'],
    [count(900, { mail: "taken" }), 'line 601: counts.byMail is unique, and the stored row [700] has ["taken"]'],
    [count(900, { mail: "m0" }), 'the stored row [0] has ["m0"], which line 1 does not change'],
  ])("changes nothing, and names both rows: %j", async (last, text) => {
    const club = await serve(first);
    const stored = [count(0, { mail: "m0" }), count(700, { mail: "taken" })];
    await put(club, stored);
    expect(await put(club, [...counts(600), last])).toMatchObject(refused(text));
    expect(rowsOf(club)).toEqual(stored);
  });

  test("is refused by the admin endpoint too, but the same row twice is no conflict", async () => {
    const club = await serve(first);
    expect((await put(club, [count(1, { mail: "a" }), count(1, { mail: "a" })])).stdout).toBe(
      "2 rows read, 1 changed\n",
    );
    const twice = { error: expect.stringContaining("position 0 has the key [2]"), position: 1 };
    expect(await post(club, "", [count(2), count(2, { paid: 1 })])).toEqual(twice);
    const taken = { error: expect.stringContaining("same mail: the row [ 1 ] of counts"), position: 0 };
    expect(await post(club, "", [count(2, { mail: "a" })])).toEqual(taken);
  });
});

test("--in-order applies each line in turn, so the last row of a key wins, or with --new the first", async () => {
  const club = await serve(first);
  const rows = (id: number) => ["old", "new", "old", "last"].map((mail) => count(id, { mail: mail + id }));
  expect(await put(club, rows(1))).toMatchObject(refused("give --in-order"));
  expect((await put(club, rows(1), "--in-order")).stdout).toBe("4 rows read, 4 changed\n");
  expect((await put(club, rows(2), "--in-order", "--new")).stdout).toBe("4 rows read, 1 changed\n");
  expect(await post(club, "&in-order", [...rows(3), count(4, { mail: "old3" })])).toMatchObject({ changed: 5 });
  expect(rowsOf(club).map(({ mail }) => mail)).toEqual(["last1", "old2", "last3", "old3"]);
});

describe("unique values", () => {
  test.each<[string, (id: number) => number]>([
    ["pairs that are far apart", (id) => 1199 - id],
    ["one cycle", (id) => (id + 1) % 1200],
    ["a chain", (id) => id + 1],
  ])("can move in %s, and changed sees each row once", async (_, mailOf) => {
    const seen: string[] = [];
    const own: Own = {
      changed: { counts: ({ before, after }) => seen.push(`${before?.["mail"]} ${after?.["mail"]}`) },
    };
    const club = await serve(first, own);
    await put(club, counts(1200));
    seen.length = 0;
    expect((await put(club, counts(1200, mailOf), "--new")).printed).toBe("1200 rows read, 0 changed\n");
    expect((await put(club, counts(1200, mailOf))).printed).toBe("1200 rows read, 1200 changed\n");
    expect(rowsOf(club)).toEqual(counts(1200, mailOf));
    expect(seen.sort()).toEqual(Array.from({ length: 1200 }, (_, id) => `m${id} m${mailOf(id)}`).sort());
  });

  test.skipIf(process.platform === "win32")("can be swapped through a pipe, whose rows wait for the end", async () => {
    const [club, pipe] = [await serve(first), join(newDirectory(), "pipe")];
    await put(club, counts(600));
    execFileSync("mkfifo", [pipe]);
    const rows = counts(600, (id) => 599 - id);
    const written = writeFile(pipe, readFileSync(fileWith(rows)));
    expect((await hawser(club.url, "counts", "--put", pipe)).printed).toBe("600 rows read, 600 changed\n");
    await written;
    expect(rowsOf(club)).toEqual(rows);
  });

  test("in a cycle that no entry can hold are refused before any change", async () => {
    const club = await serve(first);
    const rows = (shift: number) =>
      [0, 1, 2].map((id) => count(id, { mail: String((id + shift) % 3).repeat(400_000) }));
    await put(club, rows(0));
    expect(await put(club, [count(9), ...rows(1)])).toMatchObject(refused(/line 2: 3 rows exchange.*\nNo row is/));
  });

  test("that are exchanged do not shift the position of a refused row", async () => {
    const club = await serve(first);
    await put(club, counts(3));
    const rows = [...counts(2, (id) => 1 - id), count(5, { mail: "m2" })];
    expect(await post(club, "", rows)).toMatchObject({ position: 2 });
    expect(await post(club, "", rows.slice(0, 2))).toMatchObject({ changed: 2 });
  });

  test("of several indexes are planned in the smallest groups that wait for no later one", async () => {
    const ids = [0, 1, 2, 3, 4, 5, 6, 7];
    const holders = fc.shuffledSubarray([...ids, 8, 9, 10, 11], { minLength: 8, maxLength: 8 });
    const property = fc.property(fc.tuple(holders, holders), (indexes) => {
      const plan = new ImportPlan("t", false);
      const awaited = (id: number) =>
        indexes.map((index) => index[id] as number).filter((one) => one < 8 && one !== id);
      for (const id of ids) {
        const uniques = indexes.flatMap(({ [id]: other = 0 }, at) =>
          other === id ? [] : { index: `i${at}`, value: `[${other}]`, holder: other < 8 ? `${other}` : undefined },
        );
        plan.add({ number: id, name: "", text: `${id}` }, { key: `${id}`, isStored: true, uniques });
      }
      const groups = [
        ...plan.takeFree().map((line) => [line]),
        ...plan.blockedGroups(({ message }) => expect.fail(message)),
      ];
      const placeOf = (id: number) => groups.findIndex((group) => group.some(({ number }) => number === id));
      const reaches = (from: number, to: number) => {
        const reached = new Set([from]);
        for (const id of reached) for (const next of awaited(id)) reached.add(next);
        return reached.has(to);
      };
      expect(groups.flat()).toHaveLength(8);
      for (const one of ids)
        for (const other of ids) {
          if (reaches(one, other)) expect(placeOf(other)).toBeLessThanOrEqual(placeOf(one));
          expect(placeOf(one) === placeOf(other)).toBe(reaches(one, other) && reaches(other, one));
        }
    });
    await fc.assert(property);
  });
});

/** Ids that follow the clock reach this in 2053. */
const AHEAD_OF_CLOCK = 900_000_000_000_000;

describe("context.id", () => {
  const nextId = ({ run }: Pick<ServedClub, "run">) => run(({ id }) => id);

  /** Only a log in format 5 has small ids. */
  const serveSmallIds = (directory?: string) => serve(first, {}, {}, directory, { logFormatMax: 5 });

  test("is above ordinary keys already, and moves past a key that is ahead of the clock", async () => {
    const club = await serve(first);
    expect((await put(club, [count(8000), count(1767225600000)])).stderr).toBe("");
    expect((await put(club, [count(AHEAD_OF_CLOCK)])).stderr).toContain("context.id is moved");
    expect(await nextId(club)).toBeGreaterThan(AHEAD_OF_CLOCK);
  });

  test("moves past imported keys, also over a restart, and the output says so", async () => {
    const club = await serveSmallIds();
    expect((await put(club, [count(8000), count(17)])).stderr).toBe("context.id is moved: new ids are above 8000\n");
    expect(await nextId(club)).toBeGreaterThan(8000);
    expect(await post(club, "", [count(9000)])).toMatchObject({ changed: 1, lastId: 9000 });
    await club.stop();
    expect(await nextId(await serveSmallIds(club.directory))).toBeGreaterThan(9000);
  });

  test("stays below a key that may be a timestamp, unless it is told", async () => {
    const club = await serveSmallIds();
    expect((await put(club, [count(500), count(1767225600)])).stderr).toContain("with --last-id 1767225600");
    await put(club, [count(70_000)], "--last-id", "0");
    expect(await nextId(club)).toSatisfy((id: number) => id > 500 && id < 510);
    await put(club, [count(1767225600)], "--last-id", "1767225600");
    expect(await nextId(club)).toBeGreaterThan(1767225600);
  });

  test.each([
    [5, [3, 2 ** 30, 2 ** 31], 2 ** 30],
    [5, [2 ** 30 + 1500, 2 ** 30 - 1, 2 ** 30 + 700, 2 ** 30 + 9000], 2 ** 30 + 1500],
    [2 ** 31, [3e9, 4e9], 3e9],
    [2 ** 32, [1767225600000], 1767225600000],
    [50, [3], 50],
  ])("at %d moves for the keys %j to %d", (lastId, ids, expected) => {
    expect(lastIdAbove(lastId, ids)).toBe(expected);
  });

  test.each([
    ["acme", AHEAD_OF_CLOCK, true],
    [`${AHEAD_OF_CLOCK}`, 1, true],
    [`INV-2026-${AHEAD_OF_CLOCK}`, 1, true],
    [`9f83a${AHEAD_OF_CLOCK}`, 1, false],
  ])("in a test too, the key [%j, %d] moves it: %s", async (mail, id, moves) => {
    const club = await begin(await build(schemaOf(1).replace("row: User, key: [id]", "row: User, key: [mail, id]")));
    await club.operator.put("users", { mail, id });
    expect((await nextId(club)) > AHEAD_OF_CLOCK).toBe(moves);
  });
});

describe("the version of rows", () => {
  /** Version 2 counts in cents. Once it is active, its migration stops at a row that has paid 13. */
  async function upgraded(rows: readonly object[]) {
    const old = await serve(first);
    await put(old, rows);
    const backup = await backupOf(old);
    await old.stop();
    let isActive = false;
    const up: Passes<Types> = {
      users: (row, { tables }) => tables.people.put(row),
      counts(row, { tables }) {
        if (isActive && row["paid"] === 13) throw new Error("not 13");
        tables.counts.put({ ...row, paid: Number(row["paid"]) * 100 });
      },
    };
    const club = await serve(
      second,
      { migrations: { 2: { up } } },
      { oldestVersion: 1, hasBatches: true },
      old.directory,
      {
        limits: { rowsRewrittenPerEntryMax: 1 },
        onReport({ type }) {
          isActive ||= type === "versionChanged";
        },
      },
    );
    await runHawser(["upgrade", club.url]);
    return { club, backup };
  }

  test("travels with an export, and an import refuses another one", async () => {
    const { club, backup } = await upgraded([count(1, { paid: 7 })]);
    const plain = await hawser(backup, "counts");
    expect(plain).toMatchObject({
      stdout: '{"id":1,"paid":7,"owed":0}\n',
      stderr: expect.stringMatching(/version 1 .*--rows-version 1/),
    });
    const other = refused(/has version 1, but the table needs values of version 2.*migrations\.2\.up\.counts/);
    expect(await put(club, plain.stdout, "--rows-version", "1")).toMatchObject(other);
    const versioned = (await hawser(backup, "counts", "--with-version")).stdout;
    expect(await put(club, versioned)).toMatchObject(other);
    expect(await put(club, (await hawser(backup, "counts", "--csv")).stdout, "--csv")).toMatchObject(other);
    expect(await put(club, "id,paid,owed\n1,7,0", "--csv")).toMatchObject(refused("does not say which version"));
    const present = (await hawser(club.url, "counts", "--with-version")).stdout;
    expect(present).toBe('{"id":1,"paid":700,"owed":0,"$version":2}\n');
    expect((await hawser(await backupOf(club), "counts", "--with-version")).stdout).toBe(present);
    expect((await put(club, present)).printed).toBe("1 row read, 0 changed\n");
    expect((await put(club, versioned, "--rows-version", "2")).printed).toBe("1 row read, 1 changed\n");
    expect(await put(club, plain.stdout)).toMatchObject(refused("does not say which version"));
  });

  test("of an empty store is the one that its first entry will have", async () => {
    const stateMachine = clubOf(second, {}, { oldestVersion: 1 });
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: memoryEngine(),
      stateMachine,
    });
    const admin = await startAdminEndpoint({ server, operatorToken: TOKEN });
    onTestFinished(() => server.stop().then(() => admin.stop()));
    const putAs = (version: number) => put({ url: admin.address }, [{ ...count(1), $version: version }]);
    expect([server.appliedIndex, server.status().version]).toEqual([0, 2]);
    expect(await putAs(1)).toMatchObject(refused("has version 1, but the table needs values of version 2"));
    expect((await putAs(2)).printed).toContain("1 row read, 1 changed");
  });

  test("keeps a table in the middle of its migration from being exported, except for a repair", async () => {
    const { club } = await upgraded([7, 13, 7].map((paid, id) => count(id, { paid })));
    for (const source of [club.url, await backupOf(club)]) {
      const stderr = expect.stringContaining("counts is in the middle of a migration");
      expect(await hawser(source, "counts")).toMatchObject({ exitCode: 2, stdout: "", stderr });
      expect(await hawser(source, "counts", "--csv")).toMatchObject({ exitCode: 2, stdout: "", stderr });
      expect(await hawser(source, "counts", "1")).toMatchObject({ stdout: '{"id":1,"paid":13,"owed":0}\n', stderr });
      const mixed = await hawser(source, "counts", "--csv", "--mid-migration");
      expect(mixed.stdout).toContain("0,700,0,,,mixed\n1,13,0,,,mixed\n");
      expect(await put(club, mixed.stdout, "--csv")).toMatchObject(refused("exported during a migration"));
    }
  });

  test("must be that of the row's side of a migration that has stopped", async () => {
    const { club } = await upgraded([7, 13, 7].map((paid, id) => count(id, { paid })));
    const [behind, ahead] = [count(0, { paid: 500 }), count(2, { paid: 6 })];
    expect(await put(club, [behind])).toMatchObject(refused(/has passed the row \[ 0 \].*--rows-version 2/));
    expect(await put(club, [ahead])).toMatchObject(refused(/has yet to convert the row \[ 2 \].*--rows-version 1/));
    expect(await put(club, [behind, ahead], "--rows-version", "2")).toMatchObject(refused(/line 2: .*\nNo row is/));
    expect(await put(club, [behind], "--rows-version", "2")).toMatchObject({ exitCode: 0 });
    expect(await put(club, [ahead], "--was", JSON.stringify(count(2, { paid: 7 })))).toMatchObject({ exitCode: 0 });
    expect(await put(club, [count(1, { paid: 14 })])).toMatchObject({ exitCode: 0, stderr: "" });
    await runHawser(["timers", club.url, "--retry", "--failed"]);
    await expect.poll(() => rowsOf(club).map(({ paid }) => paid)).toEqual([500, 1400, 600]);
  });
});

test.each(["restore", "copy"])(
  "an import that is repeated after a %s gives none of the lost ids again",
  async (way) => {
    const idAfterImport = async (club: ServedClub) => {
      await put(club, [count(AHEAD_OF_CLOCK)]);
      let last = 0;
      await club.run(({ id }) => {
        last = id;
      });
      return last;
    };
    const [original, directory] = [newDirectory(), newDirectory()];
    const old = await serve(first, {}, {}, original);
    if (way === "restore") await runHawser(["restore", await backupOf(old), "--data", directory]);
    await old.stop();
    if (way === "copy") cpSync(original, directory, { recursive: true });
    const lost = await idAfterImport(await serve(first, {}, {}, original));
    expect(await idAfterImport(await serve(first, {}, {}, directory))).toBeGreaterThan(lost);
  },
);

import { expect, test } from "vitest";
import { build, count, mail, schemaOf } from "../support/club.ts";
import { READER_TOKEN, serve, TOKEN } from "./served-club.ts";

// Tests the routes of the admin endpoint for rows, jobs and timers.

const built = await build(schemaOf(1));

async function ask(url: string, path: string, body?: string, token = TOKEN) {
  const headers = { Authorization: `Bearer ${token}` };
  const response = await fetch(`${url}/api/${path}`, { headers, ...(body !== undefined && { method: "POST", body }) });
  const text = await response.text();
  return { status: response.status, ...(path.includes(".jsonl") && response.ok ? { text } : JSON.parse(text)) };
}

test("rows come in pages, by key and by index, in both directions", async () => {
  const { url, run } = await serve(built);
  const rows = [1, 2, 3].map((id) => count(id, { mail: `m${9 - id}` }));
  await run(({ tables }) => rows.map((row) => tables.counts.put(row)));
  expect((await ask(url, "tables")).tables[1]).toMatchObject({ name: "counts", rows: 3, key: ["id"] });
  const page = (parameters: string) => ask(url, `rows?table=counts&${parameters}`);
  expect(await page("limit=2")).toEqual({ status: 200, rows: rows.slice(0, 2), keys: [[1], [2]], hasMore: true });
  expect(await page("limit=1&after=[2]")).toMatchObject({ keys: [[3]], hasMore: false });
  expect(await page("reverse&after=[3]")).toMatchObject({ keys: [[2], [1]] });
  expect(await page('prefix=["2"]')).toMatchObject({ rows: [rows[1]] });
  expect(await page('index=byMail&after=["m7",2]')).toMatchObject({ keys: [["m8", 1]] });
  const lines = rows.map((row) => `${JSON.stringify(row)}\n`).join("");
  expect(await ask(url, "rows.jsonl?table=counts")).toEqual({ status: 200, text: lines });
  for (const wrong of ["limit=0", "limit=1001", "index=x", 'prefix=["x"]', "prefix=[1,2]", "prefix=1", "revers"])
    expect(await page(wrong), wrong).toMatchObject({ status: 400 });
  expect((await page("reverse=true")).error).toBe(
    "the parameter reverse takes no value: write it alone, or leave it out",
  );
  expect((await page("after=[9007199254740993]")).error).toContain("id of counts is 9007199254740993, it must be");
});

test("a key of 64 bits that is too large for a number must be in quotes", async () => {
  const { url } = await serve(
    await build(
      schemaOf(1).replace("{ id: N, mail: Text }", "{ id: { type: u64, example: 1, doc: A key. }, mail: Text }"),
    ),
  );
  await ask(url, "rows/put?table=users", '{"id":"9007199254740993","mail":"a"}');
  for (const id of ["9007199254740993", "9007199254740992"]) {
    const error = `id of users is ${id}, which a number may have rounded: put it in quotes`;
    expect(await ask(url, `rows?table=users&prefix=[${id}]`)).toEqual({ status: 400, error });
    expect(await ask(url, "rows/delete?table=users", `[${id}]`)).toMatchObject({ error });
  }
  expect((await ask(url, 'rows?table=users&prefix=["9007199254740993"]')).rows).toHaveLength(1);
});

test("an order changes all its rows or none, and names the wrong line", async () => {
  const { url } = await serve(built);
  const put = (body: string, more = "") => ask(url, `rows/put?table=users${more}`, body);
  expect(await put('{"id":1,"mail":"a"}\n{"id":2,"mail":5}')).toEqual({
    status: 422,
    position: 1,
    error: expect.stringMatching(/^users\.mail: /),
  });
  expect(await put('{"id":1,"mail":"a"}\r\n{"id":2,"mail":"b"}\r\n')).toMatchObject({ status: 200, changed: 2 });
  expect(await put('{"id":1,"mail":"x"}', "&new")).toMatchObject({ changed: 0 });
  expect(await put('{"id":1,"mail":"x"}\n{"id":1,"mail":"z"}', "&was")).toMatchObject({ status: 422 });
  expect(await put('{"id":1,"mail":"x"}\n{"id":1,"mail":"a"}', "&was")).toMatchObject({ changed: 1 });
  expect(await ask(url, "rows/delete?table=users", "[2]\n[7]")).toMatchObject({ changed: 1 });
  expect((await ask(url, "rows?table=users")).rows).toEqual([{ id: 1, mail: "x" }]);
});

test("an operator's name that the log cannot hold is refused", async () => {
  const { url } = await serve(built);
  const drop = (length: number) => ask(url, `jobs/drop?operator=${encodeURIComponent("𠮷".repeat(length))}`, "1");
  expect([(await drop(60)).status, (await drop(64)).status]).toEqual([200, 400]);
});

test("jobs and timers are listed and cancelled, and only with the operator's token", async () => {
  const { url, run } = await serve(built);
  const [workId] = await run(({ work, timers }) => [
    work.inOrder("a", mail("ann")),
    timers.tick.repeat(1, { everyMs: 2 ** 40 }),
  ]);
  for (const path of ["tables", "rows?table=users", "jobs", "timers.jsonl"])
    expect(await ask(url, path, undefined, READER_TOKEN)).toMatchObject({ status: 401 });
  expect(await ask(url, "jobs/cancel", String(workId), READER_TOKEN)).toMatchObject({ status: 401 });
  expect((await ask(url, "jobs")).jobs).toMatchObject([{ workId, state: "waiting", piece: mail("ann") }]);
  expect((await ask(url, "jobs?failed")).jobs).toEqual([]);
  expect((await ask(url, "timers")).timers).toMatchObject([{ name: '["tick",1]', key: 1 }]);
  expect(await ask(url, "jobs/cancel", String(workId))).toMatchObject({ changed: 1 });
  expect(await ask(url, "timers/cancel", JSON.stringify('["tick",1]'))).toMatchObject({ changed: 1 });
  expect([(await ask(url, "jobs")).jobs, (await ask(url, "timers")).timers]).toEqual([[], []]);
});

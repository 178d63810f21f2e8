import { once } from "node:events";
import { renameSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { connect } from "hawser/client";
import { startService } from "hawser/run";
import { lmdbEngine } from "hawser/server/lmdb";
import { expect, test } from "vitest";
import { reportOf, type StatusAnswer } from "../../cli/cluster/service-report.ts";
import { problemsOf } from "../../runtime/operations/monitoring/problems.ts";
import { ask, cleanup, serve, token } from "../support/admin-stage.ts";
import { Certificates } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { build, clubOf, mail, runner, schemaOf } from "../support/club.ts";
import { Notebook } from "../support/notebook.ts";
import { operator, operatorToken } from "../support/operator-stage.ts";
import { writeSecret } from "../support/secret-file.ts";

async function startClub(options = {}) {
  const built = await build(schemaOf(1));
  const served = await serve({ token, operatorToken }, { stateMachine: clubOf(built), onReport() {}, ...options });
  const work = { Mail: () => Promise.reject(new Error("down")) };
  const client = await connect({ members: { a: served.server.address }, codec: built.clientCodec(1), jobs: work });
  cleanup(() => client.close());
  return { ...served, url: served.admin.address, run: runner((command) => client.submit(command)) };
}

test("it shows a healthy service, and exits with 1 once a job has failed", async () => {
  const { status, at } = operator();
  const { url, server, run } = await startClub({ continuousBackup: { to: at("archive") } });
  const { code, printed } = await status(url);
  expect(code).toBe(0);
  expect(printed).toMatch(new RegExp(`^service +club\nstore +${server.status().identity?.storeId}\nleader +a\n`));
  expect(printed).toMatch(/version +1\ntime +follows the clock\nfailed jobs +0\n.*\nbackup +\d+\.\d s behind/);
  expect(printed).toMatch(/\na +http\S+ +leader +yes +\d+\.\d+\.\d+ +1 +\d+ +0\n\nno problems$/);
  await run(({ work }) => work.add(mail("ann")));
  await expect.poll(async () => (await status(url)).code).toBe(1);
  expect(JSON.parse((await status(url, "--json")).printed)).toMatchObject({
    failedJobs: 1,
    problems: [{ code: "failures" }],
  });
});

test("it names endpoints that are away or belong to another store, and a backup that fails", async () => {
  const { status, at } = operator();
  const codes = async (...urls: string[]) => {
    const { code, printed } = await status(...urls, "--json");
    return [code, ...JSON.parse(printed).problems.map((problem: { code: string }) => problem.code)];
  };
  const [one, other] = [await startClub(), await startClub({ continuousBackup: { to: at("archive") } })];
  renameSync(at("archive"), at("away"));
  writeFileSync(at("archive"), "");
  await other.run(() => {});
  const away = `http://127.0.0.1:${await freePort()}`;
  expect(await codes(one.url, away)).toEqual([1, "unreachable"]);
  expect(await codes(away)).toEqual([2, "unreachable"]);
  expect(await codes(one.url, other.url)).toContain("twoStores");
  await expect.poll(() => codes(other.url)).toEqual([1, "backup"]);
});

test("either token gives the status, and the operator's opens nothing else of the page", async () => {
  const { status, at } = operator();
  const { url, admin } = await startClub();
  const headers = { authorization: `Bearer ${operatorToken}` };
  expect(await ask(admin, "/api/sessions", { headers })).toMatchObject({ status: 401 });
  writeSecret(at("token"), token);
  expect(await status(url)).toMatchObject({ code: 0 });
  writeSecret(at("token"), "wrong");
  expect(await status(url)).toMatchObject({ code: 2, printed: expect.stringContaining("this is not the token") });
});

test("the newest leader speaks for the service, and lag counts from its entry", () => {
  const said = (memberId: string, term: number | null, appliedIndex: number, more = {}) => {
    const role = term === null ? "follower" : "leader";
    const member = { memberId, role, term, appliedIndex, leader: term ? memberId : "b", ...more };
    const problems = problemsOf({ ...member, leadership: { role, term, leader: "b" }, nowUnixMs: 0 } as never);
    return { url: memberId, answer: { member, problems, readiness: { ready: true } } as StatusAnswer };
  };
  const follower = said("c", null, 9);
  expect(
    reportOf([said("a", 1, 4), said("b", 2, 10, { continuousBackup: { ageMs: 61_000 } }), follower]),
  ).toMatchObject({
    leader: "b",
    members: [{ lagEntries: 6 }, { lagEntries: 0 }, { lagEntries: 1 }],
    problems: [{ code: "backup" }],
  });
  const firstBackup = { continuousBackup: { ageMs: 0, warnings: [{ kind: "was_empty", text: "it was empty" }] } };
  expect(reportOf([said("b", 2, 10, firstBackup)])).toMatchObject({ problems: [], warnings: [{ code: "backup" }] });
  const partly = reportOf([said("b", 2, 10, { hasContinuousBackup: true }), follower]);
  expect(partly.problems).toEqual([
    {
      code: "backup",
      runbook: expect.stringMatching(/problems.md#backup$/),
      text: expect.stringContaining("while c leads"),
    },
  ]);
  expect(reportOf([follower])).toMatchObject({ timeAheadMs: 0, problems: [{ code: "noLeader" }] });
});

test("a certificate that ends soon and a full room for keys are problems", async () => {
  const { status, at } = operator();
  const { certFile: httpCert, keyFile: httpKey } = new Certificates().sign("server", undefined, { days: 2 });
  const places = {
    address: "tcp://127.0.0.1:0",
    httpAddress: "https://127.0.0.1:0",
    adminAddress: "http://127.0.0.1:0",
  };
  const settings = { ...places, data: at("data"), httpCert, httpKey, idempotencyKeysBytesMax: 100, logLevel: "error" };
  const stateMachine = Object.assign(new Notebook(), { version: 1 });
  await using started = await startService({ stateMachine, webSocket: true, settings });
  await using client = await connect({ members: { a: started.address } });
  await Promise.allSettled(
    ["a", "b"].map((idempotencyKey) => client.submit(Buffer.from("add one"), { idempotencyKey })),
  );
  const { problems } = JSON.parse((await status(started.adminAddress ?? "", "--json")).printed);
  expect(problems).toMatchObject([
    { code: "warning", text: expect.stringContaining("expires soon") },
    { code: "keysFull" },
  ]);
});

test("it escapes the characters of an error that a terminal would obey", async () => {
  const error = "one\u001b[2J\u202etwo";
  const server = createServer((_, response) => response.writeHead(500).end(JSON.stringify({ error })));
  await once(server.listen(0, "127.0.0.1"), "listening");
  cleanup(() => void server.close());
  const { code, printed } = await operator().status(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect([code, printed]).toEqual([2, expect.stringContaining("answers: one\\u001b[2J\\u202etwo")]);
});

test("it shows a disk that is nearly full, and a backup on the disk of the data", async () => {
  const { status, at } = operator();
  const engine = lmdbEngine({ directory: at("data") });
  const { url, run } = await startClub({ engine, continuousBackup: { to: at("archive") } });
  await run(() => {});
  await expect.poll(async () => (await status(url)).printed).toContain("is on the disk of the data");
  expect(await status(url)).toMatchObject({ code: 0, printed: expect.stringMatching(/warning: .*\nno problems$/) });
  const strict = await status(url, "--strict", "--json");
  expect([strict.code, JSON.parse(strict.printed)]).toMatchObject([
    1,
    { problems: [{ code: "backup" }], warnings: [] },
  ]);
  const figures = engine.figures?.() ?? {};
  expect((await status(url)).printed).not.toContain("nearly full");
  engine.figures = () => ({ ...figures, storageQuotaBytes: figures.storageBytes });
  expect(await status(url)).toMatchObject({
    code: 1,
    printed: expect.stringContaining("nearly full, with less than 1 MiB left"),
  });
});

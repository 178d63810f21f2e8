/** `hawser rows` and `hawser jobs` across conversions, with a real server. */

import { writeFile } from "node:fs/promises";
import { startAdminEndpoint } from "hawser/admin";
import { expect, onTestFinished, test } from "vitest";
import { Deployment } from "../support/deployment.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { operatorToken } from "../support/operator-stage.ts";
import { runHawser } from "../support/run-hawser.ts";
import { writeSecret } from "../support/secret-file.ts";
import { Project } from "../support/short-project.ts";
import { Shop, toCents } from "./shop.ts";

const refused = (text: RegExp, exitCode = 1) => ({ exitCode, stderr: expect.stringMatching(text) });
const DONE = { exitCode: 0 };

/** The commands of an operator, for the server that runs now. */
async function operate({ server }: Deployment) {
  const admin = await startAdminEndpoint({ server, operatorToken });
  onTestFinished(() => admin.stop());
  const files = new Project("");
  writeSecret(files.path("token"), operatorToken);
  const run = (command: string, ...args: string[]) =>
    runHawser([command, admin.address, ...args, "--token-file", files.path("token")]);
  return {
    run,
    rows: async (...args: string[]) => (await run("rows", "orders", ...args)).stdout.trim(),
    put(text: string, ...args: string[]) {
      files.write(text, "rows");
      return run("rows", "orders", "--put", files.path("rows"), ...args);
    },
    async backup() {
      await writeFile(files.path("backup"), server.backup());
      return (...args: string[]) => runHawser(["rows", files.path("backup"), ...args]);
    },
  };
}

const order = (euros: number, id = 1) => JSON.stringify({ buyer: { name: "Ann van Lee" }, euros, id });

test("an export of the first release is imported into the third, but only with its version and without a loss", async () => {
  const shop = await Shop.open();
  const first = await operate(shop);
  const lines = await first.rows("--with-version");
  const csv = await first.rows("--csv");
  await shop.run(3);
  const { put, rows, run } = await operate(shop);
  const stored = async () => JSON.parse(await rows());
  expect(await put(lines.replace("19.99", "5"))).toMatchObject(DONE);
  expect(await stored()).toEqual({ id: 1, buyer: { first: "Ann", last: "van Lee" }, cents: 500 });
  expect(await put(csv, "--csv")).toMatchObject(DONE);
  expect(await put(order(7))).toMatchObject(refused(/line 1: .*has euros.*--rows-version 1/));
  expect(await put(csv, "--csv", "--skip-column", "$version")).toMatchObject(refused(/--rows-version 1/));
  expect(await put(csv, "--csv", "--skip-column", "euros")).toMatchObject(refused(/orders.euros: is missing/));
  expect(await put(await rows(), "--rows-version", "1")).toMatchObject(refused(/--rows-version 3/));
  const putOld = (euros: number) => put(`${order(7)}\n${order(euros, 2)}`, "--rows-version", "1");
  expect(await putOld(0.125)).toMatchObject(refused(/line 2: .*toCents rounds it/));
  expect(await putOld(-1)).toMatchObject(refused(/line 2: .*cannot be converted from version 1/));
  expect((await stored()).cents).toBe(1999);
  expect(await put(order(7), "--rows-version", "1", "--was", await rows())).toMatchObject(DONE);
  expect((await shop.http("/queries/v3/Total", { id: 0 }))[1].cents).toBe(700);
  expect(JSON.parse((await run("jobs")).stdout).piece).toEqual({ type: "Charge", cents: 1999 });
});

test("before a manual upgrade an export has the stored values, and a row that up rounds can be repaired", async () => {
  serveOlderVersions();
  const shop = await Shop.open(0.125);
  await shop.run(2, {}, "manual");
  const { put, rows, run, backup } = await operate(shop);
  const offline = await backup();
  expect(await rows()).toBe(order(0.125));
  expect((await run("rows", "orders.byCents", "13")).stdout.trim()).toBe(order(0.125));
  expect((await offline("orders")).stdout.trim()).toBe(order(0.125));
  expect(await offline("orders.byCents")).toMatchObject(refused(/only the service can compute cents/, 2));
  expect(await put(order(0.13), "--was", order(0.125))).toMatchObject(DONE);
  expect(await rows()).toBe(order(0.13));
  expect(await put('{"id":1,"buyer":{"name":"Ann van Lee"},"cents":5,"$version":2}')).toMatchObject(DONE);
  expect(await rows()).toBe(order(0.05));
  const log = await runHawser(["log", shop.directory, "--snapshot"]);
  expect(log.printed).toMatch(/euros\W+0.125/);
});

test("renamed, removed, optional and computed columns", async () => {
  serveOlderVersions();
  const schema = (fields: string) =>
    `service: shop\ntables: { orders: { row: Order, fields: { id: id, ${fields} } } }\ncommands: { Run: {} }\n`;
  const project = await Project.released(schema("at: time, name: string, note: string?, hint: string, tip: number?"));
  const deployment = new Deployment();
  const commands = { Run() {} };
  const first = await project.build();
  await deployment.deploy(first.service({ commands }), { api: first.api });
  await (await operate(deployment)).put('{"id":1,"at":0,"name":"Bo","hint":""}');
  const fields = `when: { type: time, was: at }, label: { type: string, from: name, via: same },
    cents: { type: int?, from: tip, via: toCents }, odd: { type: bool?, from: id, via: isOdd }`;
  project.rewrite(`${schema(fields)}dropped: { Order.hint: "" }`);
  await project.release();
  const { service, api } = await project.build();
  const conversions = { toCents, same: { up: String, down: String }, isOdd: { up: (id: number) => id % 2 === 1 } };
  await deployment.deploy(service({ commands, conversions }, { upgrade: "manual" }), { api });
  const { put, rows } = await operate(deployment);
  const csv = "id,at,hint,name,note,tip,$version\n1,2026-01-31T09:30:00.000Z,ring,Ann,,2,1";
  expect(await put(csv, "--csv")).toMatchObject(DONE);
  expect(await rows("--csv", "--iso-times", "--key-first")).toBe(csv);

  await deployment.server.upgrade();
  expect(Object.keys(JSON.parse(await rows())).sort()).toEqual(["cents", "id", "label", "odd", "when"]);
  expect(await put(csv.replace("Ann", ""), "--csv")).toMatchObject(DONE);
  const row = { id: 1, when: Date.UTC(2026, 0, 31, 9, 30), label: "", cents: 200 };
  expect(JSON.parse(await rows())).toEqual({ ...row, odd: true });
  expect(await put(csv.replace(",,", ",urgent,"), "--csv")).toMatchObject(refused(/line 2: .*lose its note.*dropped/));
  expect(await put(csv, "--csv", "--skip-column", "tip")).toMatchObject(refused(/would lose its cents/));
  expect((await put(JSON.stringify(row))).stderr).toContain("rows from before conversions.isOdd would be wrong");
});

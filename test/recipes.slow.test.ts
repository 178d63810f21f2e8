/** The programs in examples/recipes. Those with a release are in tutorials/release-guides.slow.test.ts. */
import { createHmac } from "node:crypto";
import { join } from "node:path";
import { startService } from "hawser";
import { testApp, testService } from "hawser/testing";
import { assert, expect, onTestFinished, test, vi } from "vitest";
import { boards } from "../examples/recipes/deleting-tenants/boards.ts";
import { drive } from "../examples/recipes/files/drive.ts";
import { connect } from "../examples/recipes/files/generated/client.ts";
import { api as driveApi } from "../examples/recipes/files/generated/http.ts";
import { upload } from "../examples/recipes/files/upload.ts";
import { team } from "../examples/recipes/invitations/team.ts";
import { shop } from "../examples/recipes/refunds/shop.ts";
import { notes } from "../examples/recipes/search/notes.ts";
import { library } from "../examples/recipes/time-queries/library.ts";
import { sales } from "../examples/recipes/totals/sales.ts";
import { people } from "../examples/recipes/unique-addresses/people.ts";
import { depot, app as depotApp } from "../examples/recipes/uploads/depot.ts";
import { api as depotApi } from "../examples/recipes/uploads/generated/http.ts";
import { newDirectory } from "./support/directories.ts";
import { describeWithS3, s3Server } from "./support/s3-server.ts";

test("a search finds the notes with all its words, and follows their changes", async () => {
  const machine = await testService(notes);
  const session = await machine.session();
  const watch = await session.watch({ type: "Search", text: "CAFE, bill" });
  const found = () => watch.latest.rows.map(({ id }) => id);
  for (const [at, text] of ["Pay the café's bill", "A bill", "bill bill Café"].entries())
    await session.submit({ type: "Save", note: { id: at + 1, text } });
  expect(found()).toEqual([3, 1]);
  await session.submit({ type: "Save", note: { id: 2, text: "cafe bill" } });
  await session.submit({ type: "Save", note: { id: 1, text: "paid" } });
  await session.submit({ type: "Remove", id: 3 });
  expect([found(), machine.tables.words.size]).toEqual([[2], 3]);
  expect((await session.query({ type: "Search", text: "?!" })).rows).toEqual([]);
  for (let id = 10; id < 30; id++) await session.submit({ type: "Save", note: { id, text: "long".padEnd(60_000) } });
  expect(await session.query({ type: "Search", text: "long" })).toMatchObject({
    rows: { length: 4 },
    next: expect.any(String),
  });
});

const DAY_MS = 86_400_000;

test("a webhook needs its signature, and counts once, also a week later", async () => {
  vi.stubEnv("WEBHOOK_SECRET", "right");
  const { wallet, app } = await import("../examples/recipes/webhooks/wallet.ts");
  const machine = await testService(wallet);
  const { fetch } = await testApp(machine, app);
  const deliver = async (id: string, secret?: string) => {
    const body = `{ "id": "${id}", "user": "zoë",\r\n "cents": 5 }`;
    const headers = secret ? { "pay-signature": createHmac("sha256", secret).update(body).digest("hex") } : {};
    return (await fetch("/hooks/pay", { method: "POST", body, headers })).status;
  };
  expect([await deliver("x"), await deliver("x", "wrong")]).toEqual([403, 403]);
  expect(await Promise.all(["a", "a", "b"].map((id) => deliver(id, "right")))).toEqual([204, 204, 204]);
  await machine.advance(7 * DAY_MS);
  expect([await deliver("a", "right"), machine.tables.balances.get("zoë")?.cents]).toEqual([204, 10]);
});

test("a clerk's file becomes commands of that clerk, and each delivery counts once", async () => {
  const machine = await testService(depot);
  const { fetch } = await testApp(machine, depotApp);
  const upload = async (rows: string, role?: "Clerk" | "Customer") => {
    const init = { method: "POST", body: `\ufeffdelivery,item,count\r\n${rows}` };
    return (await fetch("/deliveries", init, role ? { user: "ann", claims: { role } } : undefined)).status;
  };
  const first = 'd-1,"pears, ripe",5\r\n';
  expect([await upload(first), await upload(first, "Customer")]).toEqual([401, 403]);
  for (const wrong of ['d-2,"open', "d-2,plums", "d-2,plums,many"])
    expect(await upload(first + wrong, "Clerk")).toBe(400);
  expect(machine.tables.stock.size).toBe(0);
  expect([await upload(first, "Clerk"), await upload(`${first}d-2,"pears, ripe",2`, "Clerk")]).toEqual([200, 200]);
  expect(await upload("d-1,plums,5", "Clerk")).toBe(422);
  expect(machine.tables.stock.range()).toEqual([{ item: "pears, ripe", count: 7, changedBy: "ann" }]);
});

test("a clerk's file with more rows than the clerk's rate allows at once is taken whole", async () => {
  const folder = newDirectory();
  const addresses = { address: "tcp://127.0.0.1:0", httpAddress: "http://127.0.0.1:0", adminAddress: "off" };
  await using started = await startService({
    ...depotApp,
    stateMachine: depot(),
    api: depotApi,
    user: () => ({ name: "ann", claims: { role: "Clerk" } }),
    admission: { perClient: { requestsPerSecond: 20, burstSeconds: 1 } },
    settings: { ...addresses, data: join(folder, "data"), logLevel: "error" },
  });
  const rows = Array.from({ length: 70 }, (_, at) => `d-${at},item ${at},1`);
  const body = ["delivery,item,count", ...rows].join("\n");
  const headers = { authorization: "Bearer ann" };
  expect((await fetch(`${started.httpAddress}/deliveries`, { method: "POST", headers, body })).status).toBe(200);
  expect(started.server.serviceStatus().tableSizes).toMatchObject([{ name: "stock", rows: 70 }]);
});

test("an invitation works once and for a week, and no row has its token", async () => {
  const machine = await testService(team);
  const tokens: string[] = [];
  const jobs = { SendInvitation: ({ token }: { token: string }) => void tokens.push(token) };
  const app = await testApp(machine, { runAs: { isAdmin: true }, jobs });
  const admin = await machine.session({ claims: { isAdmin: true } });
  const bob = await machine.session({ user: "bob", claims: { isAdmin: false } });
  const accept = async (token = "") => (await bob.submit({ type: "Accept", token })).type;
  for (const mail of ["bob@example.com", "cy@example.com"]) await admin.submit({ type: "Invite", mail });
  await app.runJobs();
  expect(JSON.stringify(machine.tables.invitations.range())).not.toContain(tokens[0]);
  await machine.advance(7 * DAY_MS - 1);
  expect([await accept(tokens[0]), await accept(tokens[0])]).toEqual(["AcceptResult", "NotFound"]);
  await machine.advance(1);
  expect(await accept(tokens[1])).toBe("NotFound");
  expect(machine.tables.members.range()).toEqual([{ user: "bob", mail: "bob@example.com" }]);
});

test("an address is unique in any letter case, also against an import", async () => {
  const machine = await testService(people);
  const session = await machine.session();
  const save = async (id: number, mail: string) => (await session.submit({ type: "Save", id, mail })).type;
  expect([await save(1, "Zoë@Example.com"), await save(2, " ZOE\u0308@example.COM")]).toEqual(["SaveResult", "Taken"]);
  expect([await save(1, "ZOË@example.com"), await save(2, "zoe@example.com")]).toEqual(["SaveResult", "SaveResult"]);
  expect(await session.query({ type: "Find", mail: "zoë@EXAMPLE.com" })).toMatchObject({
    id: 1,
    mail: "ZOË@example.com",
  });
  await machine.operator.put("users", { id: 3, mail: "Bo@example.com" });
  await expect(machine.operator.put("users", { id: 4, mail: "BO@example.com" })).rejects.toThrow("byMail");
  expect([await save(4, "bo@example.com"), machine.tables.users.size]).toEqual(["Taken", 3]);
});

test("totals follow orders that change, move and are deleted", async () => {
  const machine = await testService(sales);
  const session = await machine.session();
  const save = (id: number, shop: string, cents: number) =>
    session.submit({ type: "Save", order: { id, shop, cents } });
  const total = await session.watch({ type: "GetTotal", shop: "a" });
  await save(1, "a", 5);
  await save(2, "a", 7);
  await save(1, "a", 6);
  await save(2, "b", 7);
  await machine.operator.delete("orders", 1);
  expect(total.answers.map(({ cents }) => cents)).toEqual([0, 5, 12, 13, 6, 0]);
  expect(machine.tables.totals.range()).toEqual([{ shop: "b", count: 1, cents: 7 }]);
});

test("a tenant with more rows than one call may delete is shut out at once, and leaves no row", async () => {
  const rows = {
    orgs: [1, 2].map((id) => ({ id, name: "" })),
    cards: Array.from({ length: 17_000 }, (_, at) => ({ id: at + 1, org: at === 0 ? 2 : 1, text: "" })),
    labels: [1, 2].map((org) => ({ org, name: "red" })),
  };
  const machine = await testService(boards, { rows });
  const owner = await machine.session({ claims: { org: 1, isOwner: true } });
  await owner.submit({ type: "DeleteOrg" });
  await expect(owner.submit({ type: "DeleteOrg" })).rejects.toMatchObject({ code: "ERR_FORBIDDEN" });
  await machine.advance(100);
  expect([...machine.tables.cards.range(), ...machine.tables.labels.range()]).toMatchObject([{ org: 2 }, { org: 2 }]);
  expect(machine.timers()).toEqual([]);
});

test("a watch shows a loan when it becomes due, unless it was extended or deleted", async () => {
  const machine = await testService(library);
  const session = await machine.session();
  const lend = (book: string, days: number) =>
    session.submit({ type: "Lend", book, dueAt: machine.nowUnixMs + days * DAY_MS });
  const overdue = await session.watch({ type: "Overdue" });
  for (const book of ["due", "extended", "deleted"]) await lend(book, 1);
  await lend("extended", 2);
  await machine.operator.delete("loans", "deleted");
  await machine.advance(DAY_MS - 1);
  expect(overdue.latest.rows).toEqual([]);
  await machine.advance(1);
  expect(overdue.latest.rows).toMatchObject([{ book: "due" }]);
});

test("an order is refunded only until a worker may have started its job", async () => {
  const machine = await testService(shop);
  const session = await machine.session();
  const cancel = async (id: number) => (await session.submit({ type: "Cancel", id })).type;
  const [started, waiting] = [await session.submit({ type: "Place" }), await session.submit({ type: "Place" })];
  const attempt = await session.takeJob("Ship");
  expect([await cancel(waiting.id), await cancel(waiting.id)]).toEqual(["Refunded", "NotFound"]);
  await attempt?.fail("the answer was lost");
  expect(await cancel(started.id)).toBe("TooLate");
  await machine.advance(1_000);
  await (await session.takeJob("Ship"))?.done({});
  expect([await cancel(started.id), machine.jobs()]).toEqual(["Finished", []]);
});

describeWithS3("files", () => {
  test("go to S3 by signed URLs, only for their owner, and leave it with their rows", async () => {
    const folder = newDirectory();
    const { port } = await s3Server("SeaweedFS", join(folder, "s3"));
    const variables = {
      AWS_ENDPOINT_URL: `http://127.0.0.1:${port}`,
      AWS_REGION: "us-east-1",
      FILES_BUCKET: "backups",
    };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    const { app, RemoveObject } = await import("../examples/recipes/files/objects.ts");
    const local = "://127.0.0.1:0";
    const started = await startService({
      ...app,
      stateMachine: drive(),
      api: driveApi,
      webSocket: true,
      user: ({ token }) => (token ? { name: token, claims: { role: "User" } } : undefined),
      settings: {
        data: join(folder, "data"),
        address: `tcp${local}`,
        httpAddress: `http${local}`,
        adminAddress: "off",
        logLevel: "error",
      },
    });
    onTestFinished(() => started.stop());
    const origin = `${started.httpAddress}`;
    const ann = await connect(origin, { token: "ann" });
    const urlFor = (id: number, user: string) =>
      fetch(`${origin}/files/${id}`, { headers: { authorization: `Bearer ${user}` } });

    const content = "x".repeat(2_500_000);
    const id = await upload(ann, origin, "ann", new File([content], `ann's "ü".html`));
    const download = await (await urlFor(id, "ann")).text();
    const got = await fetch(download);
    expect(got.headers.get("content-disposition")).toBe("attachment; filename*=UTF-8''ann%27s%20%22%C3%BC%22.html");
    expect(await got.text()).toBe(content);
    expect([(await urlFor(id, "bob")).status, (await urlFor(id, "")).status]).toEqual([403, 401]);

    const small = await ann.beginUpload({ name: "small", size: 2 });
    const url = await (await urlFor(small.id, "ann")).text();
    const put = async (body: string) =>
      (await fetch(url, { method: "PUT", headers: { "if-none-match": "*" }, body })).status;
    expect([await put("too long"), await put("ok"), await put("no")]).toEqual([403, 200, 412]);
    await ann.$close();

    // A server cannot skip an hour, so a test's machine plays the rest.
    const rows = { files: [{ id, owner: "ann", name: "a", size: 1, isReady: true }] };
    const machine = await testService(drive, { rows });
    const [owner, worker] = [
      await machine.session({ user: "ann", claims: { role: "User" } }),
      await machine.session({ claims: { role: "Worker" } }),
    ];
    await owner.submit({ type: "Remove", id });
    const abandoned = await owner.submit({ type: "BeginUpload", name: "b", size: 1 });
    expect(await worker.takeJob("RemoveObject")).toBeUndefined();
    await machine.advance(2 * 3_600_000);
    for (const expected of [id, abandoned.id]) {
      const job = await worker.takeJob("RemoveObject");
      assert(job);
      expect(job.piece.id).toBe(expected);
      await job.done(await RemoveObject(job.piece));
    }
    expect([(await fetch(download)).status, machine.tables.files.size, machine.jobs()]).toEqual([404, 0, []]);
  });
}, ["SeaweedFS"]);

import { connect } from "hawser/client";
import { type HttpApiOptions, httpApi, type Visitor } from "hawser/http";
import { ClientKeys } from "hawser/keys";
import { prometheus } from "hawser/prometheus";
import { type Application, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocket } from "hawser/transport/websocket";
import { webSocketServer } from "hawser/transport/websocket/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { connectGateway } from "../../../runtime/client/gateway.ts";
import { generateKeyPair } from "../../../runtime/security/keys/key-pair.ts";
import { createServer } from "../../../runtime/server/server.ts";
import { deferred } from "../../../runtime/shared/shell/deferred.ts";
import { withBatchedMigrations } from "../../../verify/shared/batched-migrations.ts";
import { buildOffice, office, rules, SENT } from "../../support/office.ts";
import { SharedLog } from "../../support/shared-log.ts";
import { until } from "../../support/until.ts";
import { useLimits } from "../../support/use-limits.ts";
import { type Outcome, post, watch } from "../stage.ts";

const [guarded, plain] = [await buildOffice(), await buildOffice(false)];
const as = (token: string) => ({ authorization: `Bearer ${token}` });
const codeOf = (error: unknown) => (error as { readonly code: string }).code;
const note = (id: string, user = "", text = "") => ({ type: "Put", note: { id, user, text } });

/** A member with all doors. A token is `NAME.ROLE.DESK`. No review comes by itself, unless a test asks for it. */
async function start(
  built = guarded,
  own: Partial<ServerOptions> = {},
  ofApi: Partial<HttpApiOptions> = {},
  reviewMs = 3_600_000,
) {
  useLimits({ callerReviewMs: reviewMs });
  const deleted = new Set<string>();
  const user = ({ token }: Visitor) => {
    const [name = "", role, desk] = token.split(".");
    return deleted.has(name) ? undefined : { name, claims: { role, desk } };
  };
  const reports: ServerReport[] = [];
  const server = await startServer({
    ...{ memberId: "a", address: "tcp://127.0.0.1:0", engine: memoryEngine(), stateMachine: office(built) },
    alsoAt: [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer({ user }) }],
    onReport: (report) => reports.push(report),
    ...own,
  });
  const http = httpApi({ server, api: built.api, user, ...ofApi });
  onTestFinished(() => http.stop().then(() => server.stop()));
  const url = await http.listen({ address: "http://127.0.0.1:0" });
  const codec = built.clientCodec(1);
  async function open(token: string, more: object = {}) {
    const way = { members: { a: server.addresses[1] ?? "" }, transport: webSocket({ token }) };
    const client = await connect({ ...way, codec, ...more });
    onTestFinished(() => client.close().catch(() => {}));
    return client;
  }
  const call = (token: string, route: string, body?: object) => post(`${url}/${route}`, body, as(token));
  const order = ({ type, ...body }: { readonly type: string; readonly [field: string]: unknown }) =>
    call("bea.boss", `commands/${type}`, body);
  const read = async (id: string) => (await call("bea.boss", "queries/Read", { id })).body?.["text"];
  /** Adds a job, and takes it. Resolves with the part of the route that names the attempt. */
  async function take(token: string, kind: string): Promise<string> {
    await order({ type: "Add", kind });
    const { headers } = await call(token, `work/${kind}`);
    return `${headers.get("work-id")}/${headers.get("work-attempt")}`;
  }
  return { server, url, reports, deleted, open, call, order, read, take };
}

/** Two members without keys. The second can be held back. */
async function startPair(built = guarded, own: Partial<ServerOptions> = {}, ofApi: Partial<HttpApiOptions> = {}) {
  const log = new SharedLog("a");
  const engine = log.member("b");
  const lag = { until: Promise.resolve() };
  const begin = engine.start.bind(engine);
  engine.start = (application) =>
    begin({ ...application, onEntry: (entry) => lag.until.then(() => application.onEntry(entry)) });
  const leader = await start(built, { ...own, engine: log.member("a") }, ofApi);
  const follower = await start(built, { ...own, memberId: "b", engine }, ofApi);
  for (const { server } of [leader, follower])
    server.setMembers({ a: leader.server.address, b: follower.server.address });
  return { leader, follower, lag };
}

describe("a row that takes access away", () => {
  test("ends connections, watches and polls on every member, without a review", async () => {
    const { leader, follower } = await startPair();
    const answers = (await leader.open("max.mailer")).watch({ type: "Who" })[Symbol.asyncIterator]();
    const streams = await Promise.all([leader, follower].map(({ url }) => watch(`${url}/watch/Who`, as("max.mailer"))));
    const polls = [leader, follower].map(({ call }) => call("max.mailer", "work/Mail?waitMs=60000"));
    await Promise.all([answers, ...streams].map((one) => one.next()));
    await leader.order({ type: "Dismiss", user: "max" });
    await expect(answers.next()).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
    const ends = await Promise.all([...streams.map((one) => one.next()), ...polls]);
    expect(ends).toMatchObject(ends.map(() => ({ status: 403 })));
  });

  test("ends a watch whose own rule has read it, although the answer is the same", async () => {
    const { open, order } = await start();
    await order(note("reader of a", "ann"));
    const ann = await open("ann.clerk");
    const answers = ann.watch({ type: "Read", id: "a" })[Symbol.asyncIterator]();
    await answers.next();
    await order(note("reader of a", "ann", "changed, and still hers"));
    await order(note("a", "", "new"));
    expect((await answers.next()).value).toMatchObject({ text: "new" });
    await order(note("reader of a", "bob"));
    await expect(answers.next()).rejects.toMatchObject({ code: "ERR_FORBIDDEN" });
    expect(await ann.query({ type: "Who" })).toMatchObject({ text: "clerk" });
  });

  test("still lets the command that has written it be answered", async () => {
    const { open } = await start();
    expect(await (await open("bea.boss")).submit({ type: "Dismiss", user: "bea" })).toEqual({ type: "Done" });
  });
});

describe("a member that loads its state", () => {
  /** Admits a clerk only if a note has its name, and no ban. */
  const caller: typeof rules.caller = (proven, { user = "", tables }) =>
    proven?.role === "boss" || (tables.notes.has(user) && !tables.bans.has(user)) ? proven : undefined;
  const members = () => office(guarded, { caller });
  const later = ({ status, headers }: Awaited<ReturnType<typeof post>>) => [status, headers.has("retry-after")];

  test("at its start tells a caller to try again", async () => {
    const log = new SharedLog("a");
    const first = await start(guarded, { engine: log.member("a"), stateMachine: members() });
    await first.order(note("ann"));
    await first.server.stop();
    const engine = log.member("a");
    const server = createServer({ memberId: "a", address: "tcp://127.0.0.1:0", engine, stateMachine: members() });
    const http = httpApi({ server, api: guarded.api, user: () => ({ name: "ann", claims: { role: "clerk" } }) });
    onTestFinished(() => http.stop().then(() => server.stop()));
    const url = await http.listen({ address: "http://127.0.0.1:0" });
    const ask = () => post(`${url}/queries/Who`, undefined, as("ann"));
    expect(later(await ask())).toEqual([503, true]);
    await server.start();
    expect((await ask()).status).toBe(200);
  });

  test("from a snapshot keeps its watches, and judges them afterwards", async () => {
    const log = new SharedLog("a");
    const [leading, following] = [log.member("a"), log.member("b")];
    const saved = { index: 0, chunks: [] as Uint8Array[] };
    leading.saveSnapshot = async (index, chunks) => {
      Object.assign(saved, { index, chunks: [] });
      for await (const chunk of chunks) saved.chunks.push(chunk.slice());
    };
    let application: Application | undefined;
    let isBehind = false;
    const missed: Parameters<Application["onEntry"]>[0][] = [];
    const begin = following.start.bind(following);
    following.start = (given) => {
      application = given;
      return begin({ ...given, onEntry: (entry) => (isBehind ? void missed.push(entry) : given.onEntry(entry)) });
    };
    const stateMachine = members();
    const leader = await start(guarded, { engine: leading, stateMachine: members() });
    const follower = await start(guarded, { memberId: "b", engine: following, stateMachine });
    for (const { server } of [leader, follower])
      server.setMembers({ a: leader.server.address, b: follower.server.address });
    for (const name of ["ann", "max"]) await leader.order(note(name));
    await leader.order(note("reader of a", "ann"));
    const ann = await watch(`${follower.url}/watch/Read?id=a`, as("ann.clerk"));
    await ann.next();
    const max = await watch(`${follower.url}/watch/Who`, as("max.clerk"));
    await max.next();
    isBehind = true;
    await leader.order({ type: "Dismiss", user: "max" });
    await leader.server.snapshot();

    const [reached, rest] = [deferred(), deferred()];
    const restore = stateMachine.restore.bind(stateMachine);
    stateMachine.restore = (...given) => {
      reached.resolve();
      return rest.promise.then(() => restore(...given));
    };
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield* saved.chunks;
    }
    const loaded = application?.onSnapshot({ index: saved.index, chunks: chunks() });
    await reached.promise;
    await follower.server.reviewCallers();
    const meanwhile = await follower.call("ann.clerk", "queries/Who");
    rest.resolve();
    await loaded;
    // As a real engine would. A member that stays behind cannot confirm a refusal, and answers 503.
    isBehind = false;
    for (const entry of missed) if (entry.index > saved.index) application?.onEntry(entry);
    expect(later(meanwhile)).toEqual([503, true]);
    expect(await max.next()).toMatchObject({ status: 403 });
    await leader.order(note("a", "", "new"));
    expect(await ann.next()).toMatchObject({ text: "new" });
    expect(follower.reports.filter(({ type }) => type === "authorizationFailed")).toEqual([]);
  });
});

test("the rules judge each item of a batch", async () => {
  const { call, order, take } = await start();
  const statusesOf = async (token: string, route: string, body: object) =>
    ((await call(token, route, body)).body as { outcomes: Outcome[] }).outcomes.map(({ status }) => status);
  const [workId, attempt] = (await take("pat.payer", "Charge")).split("/").map(Number);
  const reports = [{ workId, attempt, result: {} }];
  expect(await statusesOf("max.mailer", "work/Mail/report", { reports })).toEqual([403]);
  for (const verb of ["reserve?count=1", "begin", "report"])
    expect((await call("max.mailer", `work/Charge/${verb}`, { reports })).status).toBe(403);
  expect(await statusesOf("pat.payer", "work/Charge/report", { reports })).toEqual([204]);
  const poll = call("max.mailer", "work/Mail/reserve?count=8&waitMs=60000");
  await order({ type: "Dismiss", user: "max" });
  expect((await poll).status).toBe(403);
  const commands = [note("a", "", "first"), { type: "Dismiss", user: "bea" }, note("a", "", "second")];
  const batch = { commands: commands.map((command) => ({ command })) };
  expect(await statusesOf("bea.boss", "commands/batch", batch)).toEqual([200, 200, 403]);
  expect((await call("bob.boss", "queries/Read", { id: "a" })).body?.["text"]).toBe("first");
});

describe("a dismissed worker", () => {
  /** Two workers. The first would get the next job. */
  async function workers({ open }: Awaited<ReturnType<typeof start>>) {
    const attempts: string[] = [];
    for (const name of ["max", "mia"]) {
      const Mail = (_: unknown, { attempt }: { readonly attempt: number }) => {
        attempts.push(`${name} ${attempt}`);
        return SENT;
      };
      await open(`${name}.mailer`, { jobs: { Mail } });
    }
    return attempts;
  }

  test("does not get the job of the entry that dismisses it, and that job loses no attempt", async () => {
    const stage = await start();
    const attempts = await workers(stage);
    await stage.order({ type: "Dismiss", user: "max", kind: "Mail" });
    await expect.poll(() => stage.read("Mail")).toBe("mailer");
    expect(attempts).toEqual(["mia 1"]);
  });

  test.each([
    ["a list of workers", { workers: ["max", "mia"] }],
    ["no list", {}],
  ])("loses its session soon after its token, also without `caller` and with %s", async (_, ofApi) => {
    useLimits({ dismissedWorkerLeaseMs: 100 });
    const stage = await start(plain, {}, ofApi, 20);
    const attempts = await workers(stage);
    stage.deleted.add("max");
    await until(() => stage.reports.some(({ type }) => type === "sessionDetached"));
    await stage.order({ type: "Add", kind: "Mail" });
    await expect.poll(() => attempts).toEqual(["mia 1"]);
  });

  /** Two workers with keys. The first holds a job that it never ends, and has room for more. */
  async function workersWithKeys(built: typeof guarded) {
    const [keys, max, mia] = [generateKeyPair(), generateKeyPair(), generateKeyPair()];
    const clientKeys = new ClientKeys([max.publicKey, mia.publicKey]);
    const claims = built === guarded ? () => ({ role: "mailer" }) : undefined;
    const stage = await start(built, { curve: { keys, clientKeys }, claims });
    const attempts: string[] = [];
    async function hire(name: string, own: typeof keys) {
      const Mail = (_: unknown, { attempt }: { readonly attempt: number }) => {
        attempts.push(`${name} ${attempt}`);
        return name === "max" ? new Promise<never>(() => {}) : SENT;
      };
      const way = { members: { a: stage.server.address }, curve: { keys: own, serverKey: keys.publicKey } };
      await stage.open("", { ...way, transport: undefined, jobs: { Mail }, jobConcurrency: 4 });
    }
    await hire("max", max);
    await stage.order({ type: "Add", kind: "Mail" });
    await until(() => attempts.length === 1);
    await hire("mia", mia);
    const count = (type: ServerReport["type"]) => stage.reports.filter((report) => report.type === type).length;
    return { ...stage, clientKeys, maxKey: max.publicKey, attempts, count };
  }

  test.each([
    ["with", guarded],
    ["without", plain],
  ])("loses its session with its key, and gets no more jobs, %s `caller`", async (_, built) => {
    const { clientKeys, maxKey, attempts, order } = await workersWithKeys(built);
    clientKeys.delete(maxKey);
    for (let count = 0; count < 3; count++) await order({ type: "Add", kind: "Mail" });
    await expect.poll(() => attempts.toSorted()).toEqual(["max 1", "mia 1", "mia 1", "mia 1", "mia 2"]);
  });

  test("is none whose key is removed and added in one go", async () => {
    const { clientKeys, maxKey, count } = await workersWithKeys(plain);
    clientKeys.delete(maxKey);
    clientKeys.add(maxKey);
    await until(() => count("sessionContinued") + count("sessionEnded") > 0);
    expect(count("sessionEnded")).toBe(0);
  });
});

describe("a report", () => {
  test("neither ends nor extends an attempt under the name of another kind", async () => {
    const { server, call, take, read } = await start();
    const attempt = await take("pam.payer", "Charge");
    const statuses = async (token: string, kind: string) => [
      (await call(token, `work/${kind}/${attempt}/extend?timeoutMs=1000`)).status,
      (await call(token, `work/${kind}/${attempt}/done`, {})).status,
      (await call(token, `work/${kind}/${attempt}/failed`, { problem: "no" })).status,
    ];
    expect(await statuses("max.mailer", "Mail")).toEqual([403, 403, 403]);
    expect(await statuses("pam.payer", "Charge")).toEqual([204, 204, 409]);
    expect([await read("Charge"), server.serviceStatus().failedAttempts]).toEqual(["payer", []]);
  });
});

describe("a report at a member that lags, and does not know the job", () => {
  async function statusesAt(...given: Parameters<typeof startPair>) {
    const { leader, follower, lag } = await startPair(...given);
    await follower.read("Charge");
    const { promise, resolve } = deferred();
    lag.until = promise;
    const attempt = await leader.take("pam.payer", "Charge");
    const index = leader.server.appliedIndex;
    const wrong = Promise.all([
      follower.call("max.mailer", `work/Mail/${attempt}/extend?timeoutMs=1000`),
      follower.call("max.mailer", `work/Mail/${attempt}/failed`, { problem: "no" }),
    ]);
    await Promise.race([wrong, until(() => leader.server.appliedIndex > index)]);
    const right = follower.call("pam.payer", `work/Charge/${attempt}/done`, {});
    resolve();
    return [...(await wrong), await right].map(({ status }) => status);
  }

  test("is judged by the leader's rules", async () => expect(await statusesAt()).toEqual([403, 403, 204]));

  test("waits for the member if `authorize` tells the kinds apart", async () => {
    const authorize: ServerOptions["authorize"] = ({ user, capabilities }) =>
      !("Charge" in capabilities) || user === "pam";
    const [extended, failed, done] = await statusesAt(plain, { authorize }, { workers: ["max", "pam"] });
    // The right report may overtake a wrong one, which then finds the job ended.
    expect([[403, 409].includes(extended ?? 0), [403, 409].includes(failed ?? 0), done]).toEqual([true, true, 204]);
  });
});

describe("the list of workers", () => {
  const verdicts = async ({ open, call }: Awaited<ReturnType<typeof start>>, name: string) => [
    (await call(name, "work/Mail?waitMs=0")).status,
    await open(name, { jobs: { Mail: () => SENT } }).then(() => "admitted", codeOf),
  ];

  test.each([
    ["the server", { workers: ["max"] }, {}],
    ["the API", {}, { workers: ["max"] }],
  ])("of %s holds at every door", async (_, own, ofApi) => {
    const stage = await start(plain, own, ofApi);
    expect([await verdicts(stage, "max"), await verdicts(stage, "ann")]).toEqual([
      [204, "admitted"],
      [403, "ERR_UNAUTHORIZED"],
    ]);
  });

  test("of the API holds for connections beside `authorize`", async () => {
    const stage = await start(plain, { authorize: () => true }, { workers: ["max"] });
    expect(await verdicts(stage, "ann")).toEqual([403, "ERR_UNAUTHORIZED"]);
  });

  test("is refused beside rules, and so are claims without them", async () => {
    await expect(start(guarded, { workers: ["max"] })).rejects.toThrow("the rules in `allow` say who may run jobs");
    await expect(start(plain, { claims: () => ({}) })).rejects.toThrow("has no `caller`");
  });
});

describe("a change of version", () => {
  test("gives open connections the claims of the active version, and keeps their sessions", async () => {
    const { server, open } = await start();
    const ann = await open("ann.clerk");
    const { sessionId } = ann;
    expect(await (await open("bob.clerk.window")).query({ type: "Who" })).toMatchObject({ text: "clerk at window" });
    await server.upgrade({ version: 1 });
    expect([await ann.query({ type: "Who" }), ann.sessionId]).toMatchObject([{ text: "clerk" }, sessionId]);
    await expect((await open("bea.boss")).submit(note("a"))).resolves.toEqual({ type: "Done" });
    await expect(open("bob.clerk.window")).rejects.toThrow("do not fit the schema: desk is");
  });

  test("lets callers wait while a table that the rules read is closed", async () => {
    let isStalled = () => false;
    const bans = () => isStalled() && JSON.parse("stalled on purpose");
    const stateMachine = withBatchedMigrations(office(guarded, { migrations: { 2: { up: { bans }, down: {} } } }));
    const { server, open, order, call } = await start(guarded, { stateMachine });
    await server.upgrade({ version: 1 });
    await order({ type: "Dismiss", user: "nobody" });
    const answers = (await open("ann.clerk")).watch({ type: "Who" })[Symbol.asyncIterator]();
    await answers.next();
    isStalled = () => server.status().version === 2;
    server.upgrade({ version: 2 }).catch(() => {});
    await until(() => server.serviceStatus().isMigrationStalled === true);
    expect((await call("ann.clerk", "queries/Who")).body).toMatchObject({ status: 503, code: "ERR_MIGRATING" });
    const late = open("bob.clerk");
    isStalled = () => false;
    expect(await (await late).query({ type: "Who" })).toMatchObject({ text: "clerk" });
    // A watch that has met the closed table was stale, and repeats its answer when it is fresh again.
    const ended = answers
      .next()
      .then((repeated) => {
        expect(repeated.value).toMatchObject({ text: "clerk" });
        return answers.next();
      })
      .catch(codeOf);
    await order({ type: "Dismiss", user: "ann" });
    expect(await ended).toBe("ERR_UNAUTHORIZED");
  });

  test("loses no report of a worker while a table that the rules read is closed", async () => {
    let isStalled = () => false;
    const bans = () => isStalled() && JSON.parse("stalled on purpose");
    const job = { timeoutMs: 20_000, done() {} };
    const work = { Mail: job, Charge: job };
    const stateMachine = withBatchedMigrations(
      office(guarded, { work, migrations: { 2: { up: { bans }, down: {} } } }),
    );
    const { server, open, order, call, take } = await start(guarded, { stateMachine });
    await server.upgrade({ version: 1 });
    await order({ type: "Dismiss", user: "nobody" });
    const attempts = [await take("max.mailer", "Mail"), await take("max.mailer", "Mail")];
    const [begun, closed] = [deferred(), deferred()];
    async function Charge() {
      begun.resolve();
      await closed.promise;
      return SENT;
    }
    await open("pat.payer", { jobs: { Charge } });
    await order({ type: "Add", kind: "Charge" });
    await begun.promise;
    isStalled = () => server.status().version === 2;
    server.upgrade({ version: 2 }).catch(() => {});
    await until(() => server.serviceStatus().isMigrationStalled === true);
    const jobs = () => [...(server.inspect()?.jobs() ?? [])];
    closed.resolve();
    await until(() => jobs().some(({ waitsForMigration }) => waitsForMigration));

    const limitsOf = () => jobs().flatMap(({ untilUnixMs }) => untilUnixMs ?? []);
    const before = limitsOf();
    const [workId, attempt] = String(attempts[1]).split("/").map(Number);
    const report = () => [
      call("max.mailer", `work/Mail/${attempts[0]}/done`, {}),
      call("max.mailer", "work/Mail/report", { reports: [{ workId, attempt, result: {} }] }),
    ];
    expect((await call("max.mailer", `work/Mail/${workId}/7/done`, {})).status).toBe(503);
    expect(limitsOf()).toEqual(before);
    expect((await Promise.all(report())).map(({ body }) => body?.["code"])).toEqual(["ERR_MIGRATING", "ERR_MIGRATING"]);
    expect(limitsOf().map((limit, at) => limit > Number(before[at]))).toEqual([true, true]);
    isStalled = () => false;
    await until(() => server.status().isRewriting !== true);
    expect((await Promise.all(report())).map(({ status }) => status)).toEqual([204, 200]);
    expect(jobs()).toEqual([]);
  });
});

describe("a cluster without keys", () => {
  test("applies the rules to an ordinary client without a key", async () => {
    const { leader } = await startPair();
    await expect(connect({ members: { a: leader.server.address } })).rejects.toMatchObject({
      code: "ERR_UNAUTHORIZED",
    });
  });

  test("takes no client of another address for a member", async () => {
    const alsoAt = [{ address: "ws://127.0.0.1:0/hawser", transport: webSocketServer() }];
    const { leader } = await startPair(guarded, { alsoAt });
    const way = { members: { a: leader.server.addresses[1] ?? "" }, transport: webSocket() };
    await expect(connectGateway({ ...way, capabilities: { client: "hawser-http" } }, () => {})).rejects.toMatchObject({
      code: "ERR_UNAUTHORIZED",
    });
  });
});

test("the rules hold with the option refuseEntries too", async () => {
  const { open } = await start(guarded, { refuseEntries: [999] });
  expect(await (await open("ann.clerk")).query({ type: "Who" })).toMatchObject({ text: "clerk" });
});

test.each(["caller", "shareOf"])("a bug in %s is 500, and neither an outage nor a wrong token", async (name) => {
  const bug = (proven: { readonly role: string }) =>
    proven.role === "odd" ? JSON.parse("null").secret : name === "caller" ? proven : undefined;
  const { call, reports } = await start(guarded, { stateMachine: office(guarded, { [name]: bug }) });
  const { status, body } = await call("ann.odd", "queries/Who");
  expect([status, JSON.stringify(body).includes("secret")]).toEqual([500, false]);
  expect(reports).toContainEqual({ type: "authorizationFailed", error: expect.any(TypeError) });
  expect((await call("ann.clerk", "queries/Who")).status).toBe(200);
});

describe.each([
  ["resolves", async (claims: unknown) => claims],
  ["rejects", () => Promise.reject(new Error("no role"))],
])("a promise that %s allows nothing, and is named as the mistake", (_, late) => {
  const allow = { ...rules.allow, Put: late, Who: late, Mail: late };
  const named = (reports: readonly ServerReport[]) =>
    reports.filter((report) => "error" in report && String(report.error).includes("must not be async"));

  test.each([
    ["caller", { caller: late }, "queries/Who"],
    ["shareOf", { shareOf: late }, "queries/Who"],
    ["the rule of a query", { allow }, "queries/Who"],
    ["the rule of a command", { allow }, "commands/Put"],
    ["the rule of a job", { allow }, "work/Mail?waitMs=0"],
  ])("in %s", async (_, own, route) => {
    const { call, reports } = await start(guarded, { stateMachine: office(guarded, own as never) });
    const { status } = await call("bea.boss", route, route === "commands/Put" ? { note: note("a").note } : undefined);
    expect([status, named(reports).length]).toEqual([500, 1]);
  });

  test("in the option claims", async () => {
    const { call, reports } = await start(guarded, { claims: late }, { user: () => "bea" });
    expect([(await call("bea", "queries/Who")).status, named(reports).length]).toEqual([503, 1]);
  });
});

test("a watch whose function `caller` meets a bug ends with 500", async () => {
  const caller: typeof rules.caller = (proven, { user = "", tables }) =>
    tables.bans.has(user) ? JSON.parse("null").secret : proven;
  const { url, order } = await start(guarded, { stateMachine: office(guarded, { caller }) });
  const { next } = await watch(`${url}/watch/Who`, as("ann.clerk"));
  await next();
  await order({ type: "Dismiss", user: "ann" });
  expect(await next()).toMatchObject({ status: 500 });
});

test("refusals are counted by their rule, and by the client", async () => {
  const [telemetry, ofClient] = [prometheus(), prometheus()];
  const { open, call, order } = await start(guarded, { telemetry });
  await order({ type: "Dismiss", user: "max" });
  await (await open("ann.clerk", { telemetry: ofClient })).submit(note("a")).catch(codeOf);
  for (const token of ["ann.clerk", "pam.payer", "max.mailer", "roleless"]) await call(token, "work/Mail?waitMs=0");
  const counted = (of: typeof telemetry, name: string, attribute: string) => {
    const all = of.figures().values.get(name as never) ?? [];
    return Object.fromEntries(
      all.flatMap(({ attributes, value }) => (value > 0 ? [[attributes[attribute], value]] : [])),
    );
  };
  expect(counted(telemetry, "hawser.server.rules.refusals", "rule")).toEqual({ Put: 1, Mail: 2, caller: 1, claims: 1 });
  expect(counted(ofClient, "hawser.client.calls", "outcome")).toEqual({ ERR_FORBIDDEN: 1 });
});

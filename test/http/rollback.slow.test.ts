import { connect } from "hawser/client";
import { service } from "hawser/service";
import { describe, expect, onTestFinished, test } from "vitest";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { office, SENT } from "../support/office.ts";
import { until } from "../support/until.ts";
import { type AnyMessage, release } from "./job-releases.ts";
import { built, type Member, pendingAt, startOffices } from "./offices.ts";
import { watch, workIdOf } from "./stage.ts";

const shop = await release(2);
const note = (id: string) => ({ note: { id, user: "", text: id } });
const textOf = async (member: Member, id: string) => (await member.call("boss", "queries/Read", { id })).body?.["text"];

/** Starts a rollback, lets its roll call pass, and holds up the record of the version. */
async function heldRollback({ server, notes, proposals }: Member): Promise<{ readonly rollback: Promise<unknown> }> {
  const { appliedIndex } = server;
  notes.close();
  const rollback = server.upgrade({ version: 1 });
  await until(() => server.appliedIndex > appliedIndex && notes.waitingCount > 0);
  proposals.close();
  notes.open();
  await until(() => proposals.waitingCount > 0);
  return { rollback };
}

/** Rolls back while `send` makes this many requests, which wait at the leader behind the record of the version. */
async function overtaken<Result>(leader: Member, count: number, send: () => Promise<Result>): Promise<Result> {
  await until(() => pendingAt(leader) === 0);
  const { rollback } = await heldRollback(leader);
  const sent = send();
  await until(() => pendingAt(leader) >= count);
  leader.proposals.open();
  await rollback;
  return sent;
}

/** Changes the version while the follower applies nothing, and lets it catch up when the leader has committed something of `send`. */
async function unnoticed<Result>(
  leader: Member,
  follower: Member,
  send: () => Promise<Result>,
  version = 1,
): Promise<Result> {
  await until(() => follower.server.appliedIndex === leader.server.appliedIndex);
  follower.entries.close();
  await leader.server.upgrade({ version });
  const { appliedIndex } = leader.server;
  let isAnswered = false;
  const sent = send().finally(() => (isAnswered = true));
  await until(() => isAnswered || leader.server.appliedIndex > appliedIndex);
  follower.entries.open();
  return sent;
}

/** Starts the shop with two letters that workers have taken at the follower. Each has one attempt. */
async function startShops() {
  const ends = new Set<string>();
  const ending = {
    attemptsMax: 1,
    done: ({ name }: AnyMessage) => void ends.add(`${name} done`),
    failed: ({ name }: AnyMessage) => void ends.add(`${name} failed`),
  };
  const Add = ({ kind, name }: AnyMessage, { work }: { work: { add(job: object): unknown } }) => {
    work.add({ type: kind, name });
    return { type: "Added" };
  };
  const handlers = { commands: { Add }, work: { Charge: ending, Letter: ending } };
  const stateMachine = () => service(shop.api.definition, handlers as never, { oldestVersion: 1 });
  const { a, b } = await startOffices(() => ({ stateMachine: stateMachine() }), shop.api);
  const workIds: number[] = [];
  for (const name of ["x", "y"]) {
    await b.call("", "commands/Add", { kind: "Letter", name });
    workIds.push(workIdOf(await b.call("", "work/Letter")));
  }
  await until(() => b.server.appliedIndex === a.server.appliedIndex);
  return { a, b, ends, x: workIds[0], y: workIds[1] };
}

type During = <Result>(a: Member, b: Member, count: number, send: () => Promise<Result>) => Promise<Result>;

describe.each<[string, During]>([
  ["that overtakes requests at the leader", (a, _, count, send) => overtaken(a, count, send)],
  ["that the follower has not seen", (a, b, _, send) => unnoticed(a, b, send)],
])("a rollback %s", (_, during) => {
  test("takes single and batched results", async () => {
    const { a, b, ends, x, y } = await startShops();
    const reports = [{ workId: y, attempt: 1, result: { postage: 1 } }];
    const [single, batch] = await during(a, b, 2, () =>
      Promise.all([
        b.call("", `work/Letter/${x}/1/done`, { postage: 1 }),
        b.call("", "work/Letter/report", { reports }),
      ]),
    );
    expect([single.status, batch.body]).toEqual([204, { outcomes: [{ status: 204 }] }]);
    expect([...ends].sort()).toEqual(["x done", "y done"]);
  });

  test("refuses a result that the old version cannot hold, and leaves its attempt open", async () => {
    const { a, b, ends, x } = await startShops();
    const report = (result: object) => b.call("", `work/Letter/${x}/1/done`, result);
    const refused = await during(a, b, 1, () => report({ postage: 1, tracking: "t" }));
    expect([refused.status, (await report({ postage: 1 })).status, [...ends]]).toEqual([400, 204, ["x done"]]);
  });

  test("applies commands and results of callers with claims", async () => {
    const { a, b } = await startOffices();
    await b.call("boss", "commands/Add", { kind: "Mail" });
    const workId = workIdOf(await b.call("mailer", "work/Mail"));
    await until(() => b.server.appliedIndex === a.server.appliedIndex);
    const commands = ["one", "two"].map((text) => ({ command: { type: "Put", note: { id: "y", user: "", text } } }));
    const [single, batch, done] = await during(a, b, 4, () =>
      Promise.all([
        b.call("boss", "commands/Put", note("x")),
        b.call("boss", "commands/batch", { commands }),
        b.call("mailer", `work/Mail/${workId}/1/done`),
      ]),
    );
    expect([single, done, batch.body?.["outcomes"]].flat()).toMatchObject(
      [200, 204, 200, 200].map((status) => ({ status })),
    );
    expect([await textOf(a, "x"), await textOf(a, "y"), await textOf(a, "Mail")]).toEqual(["x", "two", "mailer"]);
  });

  test("acknowledges no result of a worker whose claims the old version cannot hold", async () => {
    const { a, b } = await startOffices();
    await b.call("boss", "commands/Add", { kind: "Mail" });
    const workId = workIdOf(await b.call("mailer@7", "work/Mail"));
    await until(() => b.server.appliedIndex === a.server.appliedIndex);
    const refused = await during(a, b, 1, () => b.call("mailer@7", `work/Mail/${workId}/1/done`));
    expect([refused.status, (await b.call("mailer", `work/Mail/${workId}/1/done`)).status]).toEqual([503, 204]);
  });
});

test("a rollback that overtakes a client's command and a worker's result applies both", async () => {
  const claims = { role: "boss" };
  const allow = Object.fromEntries(built.definition.flows.map(({ ask }) => [ask, () => true]));
  const { a } = await startOffices(() => ({
    claims: () => claims,
    admitAnonymous: true,
    stateMachine: office(built, { allow }),
  }));
  const [begun, finish] = [deferred(), deferred()];
  let runCount = 0;
  const Mail = async () => {
    runCount += 1;
    begun.resolve();
    await finish.promise;
    return SENT;
  };
  const members = { a: a.server.address };
  const client = await connect({ members, codec: built.clientCodec(1) });
  const worker = await connect({ members, codec: built.clientCodec(2), jobs: { Mail } });
  onTestFinished(async () => void (await Promise.all([client.close(), worker.close()])));
  await client.submit({ type: "Add", kind: "Mail" });
  await begun.promise;
  await overtaken(a, 2, () => {
    finish.resolve();
    return client.submit({ type: "Put", ...note("x") });
  });
  await expect.poll(() => textOf(a, "Mail")).toBe("boss");
  expect([await textOf(a, "x"), runCount]).toEqual(["x", 1]);
});

test("a follower takes a result that only a version can hold which it has not seen yet", async () => {
  const { a, b, ends, x } = await startShops();
  await a.server.upgrade({ version: 1 });
  const done = await unnoticed(a, b, () => b.call("", `work/Letter/${x}/1/done`, { postage: 1, tracking: "t" }), 2);
  expect([done.status, [...ends]]).toEqual([204, ["x done"]]);
});

test("a change of version tells open polls and watches to try again, and not that their tokens have ended", async () => {
  const { a } = await startOffices();
  const watching = await watch(`${a.url}/watch/Who`, { authorization: "Bearer boss" });
  await watching.next();
  const { appliedIndex } = a.server;
  const poll = a.call("mailer", "work/Mail?waitMs=300000");
  await until(() => a.server.appliedIndex > appliedIndex);
  await a.server.upgrade({ version: 1 });
  expect([(await poll).body, await watching.next()]).toMatchObject([{ status: 503 }, { status: 503 }]);
});

test("a rollback that overtakes the result of a worker that closes does not give out its attempt again", async () => {
  const allow = Object.fromEntries(built.definition.flows.map(({ ask }) => [ask, () => true]));
  const job = { timeoutMs: 2_000, retryAfterMs: 1, done() {} };
  const stateMachine = () => office(built, { allow, work: { Mail: job, Charge: job } });
  const { a } = await startOffices(() => ({
    claims: () => ({ role: "boss" }),
    admitAnonymous: true,
    stateMachine: stateMachine(),
  }));
  const finish = deferred();
  const attempts: number[] = [];
  const Mail = async (_: unknown, { attempt }: { attempt: number }) => {
    attempts.push(attempt);
    await finish.promise;
    return SENT;
  };
  const work = () => connect({ members: { a: a.server.address }, codec: built.clientCodec(1), jobs: { Mail } });
  const first = await work();
  await first.submit({ type: "Add", kind: "Mail" });
  await until(() => attempts.length > 0);
  const { rollback } = await heldRollback(a);
  finish.resolve();
  await until(() => pendingAt(a) > 0);
  await first.close();
  a.proposals.open();
  await rollback;
  await using _second = await work();
  await until(() => attempts.length > 1);
  expect(attempts).toEqual([1, 2]);
});

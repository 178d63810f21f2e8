/** One job type cannot take the capacity of all: by waiting jobs, by failed ones, or by its ordered queues. */
import { expect, test } from "vitest";
import { Database } from "../../runtime/service/machine/tables/database.ts";
import { begin, build, type Club, type Context, count, mail, schemaOf } from "../support/club.ts";
import { built, sms, withJobs, withSms } from "./post-office.ts";

const twoVersions = await build(withSms(schemaOf(2)));
const LONG = "x".repeat(400);

/** Queues jobs until one is refused, and returns the refusal. */
function fillQueue({ work }: Context): string {
  try {
    for (;;) work.inOrder("mails", mail(LONG));
  } catch (error) {
    return String(error);
  }
}

async function failMails({ run, take }: Club, total: number): Promise<void> {
  await run(({ work }) => Array.from({ length: total }, () => work.add(mail(LONG))));
  for (let attempt = await take(); attempt !== undefined; attempt = await take()) await attempt.fail(LONG + LONG);
}

test("failed jobs far beyond their limit leave another type its reserve", async () => {
  const club = await begin(built, withJobs(), { limits: { workPendingBytesMax: 5_000 } });
  await failMails(club, 12);
  await expect(club.run(({ work }) => work.add(mail("a")))).rejects.toThrow(/have failed.*Mail has no reserve/);
  await club.run(({ work }) => [work.add(sms(LONG)), work.inOrder("x", sms("a"))]);
  await expect(club.run(({ work }) => work.add(sms(LONG)))).rejects.toThrow("Sms has no reserve");
});

test("a type's failed jobs follow the free memory", async () => {
  const club = await begin(twoVersions, withJobs(), { limits: { workPendingBytesMax: 50_000, tablesBytesMax: 1_000 } });
  await failMails(club, 5);
  await expect(club.run(({ work }) => work.add(mail("a")))).rejects.toThrow("jobs of the type Mail have failed");
  await club.run(({ work }) => work.add(sms("a")));
});

test("an ordered queue cannot fill the tables", async () => {
  const limits = { tablesBytesMax: 10_000 };
  const { run } = await begin(twoVersions, withJobs(), { limits, inForce: 2 });
  expect(await run(fillQueue)).toContain("too many jobs of the type Mail wait in ordered queues");
  await run(({ work, tables }) => [work.inOrder("mails", sms(LONG)), tables.counts.put(count(1, { mail: LONG }))]);
});

test("a queue at its quota drains, even if each job adds its own successor", async () => {
  const own = withJobs({ done: ({ to }, _, { work }) => to === LONG && work.inOrder("mails", mail(`${LONG}!`)) });
  const { run, drain, jobs } = await begin(twoVersions, own, { limits: { tablesBytesMax: 5_000 }, inForce: 2 });
  await run(fillQueue);
  await drain();
  expect(jobs()).toEqual([]);
});

test("a migration may queue more than the quota", async () => {
  const counts = (row: ReturnType<typeof count>, { work, tables }: Pick<Context, "work" | "tables">) => {
    for (let added = 0; added < 20; added++) work.inOrder("mails", mail(LONG));
    tables.counts.put({ ...row, note: undefined });
  };
  const own = { ...withJobs(), migrations: { 2: { up: { counts } } } };
  const { run, machine, jobs } = await begin(twoVersions, own, { limits: { tablesBytesMax: 10_000 } });
  await run(({ tables }) => tables.counts.put(count(1)));
  await machine.upgrade();
  expect(await run(fillQueue)).toContain("of the type Mail");
  expect(jobs()).toHaveLength(20);
});

test("the copy of the tables starts with the sizes of the job types, and changes only its own", async () => {
  const database = new Database(twoVersions.definition);
  const { queued } = database.system!;
  const row = { line: "x", workId: 1, piece: twoVersions.definition.codecs.work!.encode(mail("a"), 1) };
  const text = Buffer.from(queued.stored.encode(row, 2)).toString("latin1");
  queued.stored.replace(queued.stored.keyOf(row), undefined, text);
  const copy = database.copy().system!.queued;
  expect(copy.bytesOfJobType("Mail")).toBe(queued.stored.bytes);
  copy.stored.replace(queued.stored.keyOf(row), text, undefined);
  expect([copy.bytesOfJobType("Mail"), queued.bytesOfJobType("Mail")]).toEqual([0, queued.stored.bytes]);
});

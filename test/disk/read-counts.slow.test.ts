/** No start, new leader or single step reads more because the state is larger. */

import { connect } from "hawser/client";
import { expect, test } from "vitest";
import { build, count, mail, schemaOf } from "../support/club.ts";
import { CountedClub, type RunningClub } from "../support/counted-club.ts";
import { serveOlderVersions } from "../support/older-versions.ts";
import { until } from "../support/until.ts";

const options = { stateStorage: "disk", limits: { rowsRewrittenPerEntryMax: 200 } } as const;
const retired = (since: number) => build(schemaOf(2, since).replace("1: { status: draft", "1: { status: retired"));

async function fill({ run }: RunningClub, size: number, fields = {}): Promise<void> {
  await run(({ tables }) => Array.from({ length: size }, (_, id) => tables.counts.put(count(id, fields))));
}

async function readsOfReleases(since: number, size: number): Promise<Record<string, number>> {
  const club = new CountedClub(options);
  const reads: Record<string, number> = {};
  const second = await build(schemaOf(2, since));
  let running = await club.start(second);
  const restart = async (name: string, built: typeof second) => {
    await running.stop();
    club.reads = 0;
    running = await club.start(built);
    await running.run(() => {});
    reads[name] = club.reads;
  };
  const change = async (name: string, version: number, outcome: RegExp, acceptLoss = false) => {
    club.stepReadsMax = 0;
    expect(await running.server.upgrade({ version, acceptLoss }).then(() => "passed", String)).toMatch(outcome);
    reads[name] = club.stepReadsMax;
  };
  await fill(running, size, { note: "new" });
  await running.useKeys(size);
  await restart("a start that retires a version", await retired(since));
  await restart("a start with other code", second);
  if (since > 0)
    await running.run(({ work }) => Array.from({ length: size }, (_, id) => work.inOrder("all", mail(id))));
  await restart("a start with the same code", second);
  const mails = Array.from({ length: size }, (_, id) => `m${id}`);
  await running.run(({ tables }) => mails.map((mail, id) => tables.people.put({ id, mail })));
  await change("a refused rollback", 1, new RegExp(`of counts.*${size} changed.*of people.*${size} lost`));
  await running.run(({ tables }) => mails.map((mail) => tables.people.delete(mail)));
  await change("a rollback", 1, /passed/, true);
  await running.stop();
  running = await club.start(await build(schemaOf(1, since)));
  await running.useKeys(size);
  await running.run(({ tables }) => mails.map((mail, id) => tables.users.put({ id, mail })));
  await restart("a start with the next release", second);
  await change("a refused upgrade", 2, /of users would be deleted/);
  await change("an upgrade", 2, /passed/, true);
  await running.stop();
  return reads;
}

test.each([0, 1])(
  "four times the rows, keys and queued jobs cost no more reads; system tables since: %i",
  async (since) => {
    const small = await readsOfReleases(since, 1_500);
    const large = await readsOfReleases(since, 6_000);
    // A batch of keys takes all that expire in its last millisecond, and their number varies.
    for (const [name, reads] of Object.entries(small)) expect(large[name], name).toBeLessThanOrEqual(1.5 * reads);
  },
  120_000,
);

test("code without a version is refused by the checkpoint's counts of keys", async () => {
  const club = new CountedClub(options);
  const first = await club.start(await build(schemaOf(1)));
  await first.useKeys(100);
  await first.stop();
  const second = await club.start(await build(schemaOf(2)));
  await second.server.upgrade();
  await second.stop();
  club.reads = 0;
  await expect(club.start(await retired(1))).rejects.toThrow("keep that version until 2");
  expect(club.reads).toBe(0);
});

test("a row that no rewrite could take is reported by the next leader, and refuses code without its version", async () => {
  // From format 6 on, a rollback rewrites such a row before it takes effect.
  const club = new CountedClub({ ...options, logFormatMax: 5 });
  const built = await build(schemaOf(2, 0));
  const { row } = built.definition.codecs as Required<typeof built.definition.codecs>;
  const encode: typeof row.encode = (message, version) => {
    if (running.server.status().version === 1 && Object(message).row.id === 2_999) throw new Error("no space");
    return row.encode(message, version);
  };
  const codecs = { ...built.definition.codecs, row: { ...row, encode } };
  const running: RunningClub = await club.start({ ...built, definition: { ...built.definition, codecs } });
  await fill(running, 3_000);
  await expect(running.server.upgrade({ version: 1 })).rejects.toThrow(
    "the row [ 2999 ] of counts is still in version 2",
  );
  await running.stop();
  await expect(club.start(await build(schemaOf(1, 0)))).rejects.toThrow("it lacks version 2 of counts");
  const { reports } = await club.start(built);
  await until(() => reports.some(({ type }) => type === "versionIncomplete"));
});

test("a late row that the code cannot read stops the member, even if a handler catches the error", async () => {
  const club = new CountedClub(options);
  const built = await build(schemaOf(1, 0));
  const first = await club.start(built);
  await fill(first, 2_000);
  await first.run(({ tables }) => tables.counts.put(count(1_999, { paid: 500 })));
  await first.stop();
  const narrowed = schemaOf(1, 0).replace("paid: N", "paid: { type: u53, range: 0..9, example: 1, doc: Few. }");
  const { server, run } = await club.start(await build(narrowed));
  run(({ tables }) => {
    try {
      tables.counts.put(count(0, { owed: tables.counts.get(1_999)?.["paid"] }));
    } catch {
      tables.counts.delete(0);
    }
  }).catch(() => {});
  await expect(server.stopped).rejects.toMatchObject({
    code: "ERR_STATE_MACHINE_VERSION",
    message: expect.stringContaining("cannot read a stored row"),
  });
  await server.stop();
  expect(await (await club.start(built)).run(({ tables }) => tables.counts.get(0))).toMatchObject({ owed: 500 });
});

test.for([
  ["leaves a table alone", "", "", false],
  ["adds a field", "mail: Text?", "mail: Text?, note: { type: Text?, since: 2, ignorable: true }", false],
  ["removes a field", "owed: N", "owed: { type: N, removed: 2, default: 0 }", true],
  ["makes an index unique", "unique: true", "unique: true, since: 2", true],
] as const)("a dry run reads the rows only if they may not fit: a release that %s", async ([, from, to, reads]) => {
  // A new unique index would be checked at the start.
  serveOlderVersions();
  const club = new CountedClub(options);
  const first = await club.start(await build(schemaOf(1)));
  await fill(first, 1_000);
  await first.stop();
  const unchanged = schemaOf(2).replace(/, note: \{.*?\}/, "");
  const { server } = await club.start(await build(unchanged.replace(from, to)));
  club.reads = 0;
  await server.upgrade({ onlyTry: true });
  expect(club.reads >= 1_000).toBe(reads);
});

test("a release that adds a field is refused if the rows would outgrow their limit", async () => {
  const club = new CountedClub({ ...options, limits: { tablesBytesMax: 2 ** 20 } });
  const first = await club.start(await build(schemaOf(1)));
  await fill(first, 2_000);
  await first.stop();
  const note = `note: { type: Text, since: 2, default: ${"x".repeat(600)} }`;
  const { server } = await club.start(await build(schemaOf(2).replace(/note: \{.*?\}/, note)));
  await expect(server.upgrade()).rejects.toThrow("the tables would grow to");
});

test("a start with the same schema reads no failed job", async () => {
  const club = new CountedClub(options);
  const built = await build(schemaOf(1));
  const own = { work: { Mail: { done() {} } } };
  const first = await club.start(built, own);
  await first.run(({ work }) => Array.from({ length: 100 }, (_, id) => work.add(mail(id), { attemptsMax: 1 })));
  const fail = () => Promise.reject(new Error("no such address"));
  const members = { a: first.server.address };
  const worker = await connect({ members, codec: built.clientCodec(1), jobs: { Mail: fail } });
  await until(() => first.server.serviceStatus().workFailed === 100);
  await worker.close();
  await first.stop();
  club.reads = 0;
  await club.start(built, own);
  expect(club.reads).toBe(0);
});

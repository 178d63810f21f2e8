/** What a cursor shows, and how cursors cross restarts and the change to format 6 of the log. */
import { Readable } from "node:stream";
import * as fc from "fast-check";
import { restoreBackup, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { decodeCursorMessage } from "../../generated/page-cursor/codec.ts";
import { CursorCipher } from "../../runtime/service/machine/tables/cursor-cipher.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { type Build, Project, type Untyped } from "../support/short-project.ts";

const SCHEMA = `service: people
tables: { people: { row: Person, key: [mail], fields: { mail: string } } }
commands: { Add: { args: { mails: list<string> } }, First: { returns: { next: string? } }, Walk: { args: { cursor: string } } }
queries: { List: { pages: Person } }
timers: { walk: string }
`;
let build: Build;
beforeEach(async () => {
  build = await (await Project.released(SCHEMA)).build();
});

const MAILS = ["ann@example.com", "bob@hidden.example", "eve@example.com", "sam@example.com"];
const REFUSED = "the cursor is not one of this list";

const isShown = ({ mail }: Untyped): unknown => !mail.includes("hidden");

async function start(directory: string, logFormatMax?: 5, address = "tcp://127.0.0.1:0", filter = isShown) {
  const walked: unknown[] = [];
  const page = (request: Untyped, { tables }: Untyped) => tables.people.page(request, { filter, scanMax: 2 });
  const stateMachine = build.service({
    commands: {
      Add({ mails }: Untyped, { tables }: Untyped) {
        for (const mail of mails) tables.people.put({ mail });
      },
      First: (_: Untyped, context: Untyped) => ({ next: page({}, context).next }),
      Walk: ({ cursor }: Untyped, { timers, atUnixMs }: Untyped) => void timers.walk.set(cursor, atUnixMs),
    },
    queries: { List: page },
    timers: { walk: (cursor: string, context: Untyped) => void walked.push(...page({ cursor }, context).rows) },
  });
  const engine = lmdbEngine({ directory });
  const options = { memberId: "a", address, snapshotAtStop: false, onReport() {} };
  const server = await startServer({ ...options, engine, stateMachine, logFormatMax });
  const client: Untyped = await build.connect(server.address);
  const stop = () => client.$client.close().then(() => server.stop());
  onTestFinished(stop);
  return { server, client, walked, stop };
}

const rest = MAILS.slice(2).map((mail) => ({ mail }));

test("a cursor shows nothing of a hidden row, and holds after a replay, a snapshot and a restore", async () => {
  const [directory, restored] = [newDirectory(), newDirectory()];
  const first = await start(directory);
  await first.client.add({ mails: MAILS });
  const { next: cursor } = await first.client.first({});
  expect(Buffer.from(cursor, "base64url").toString("latin1").replaceAll("\0", "")).not.toContain("hidden");
  await first.stop();
  const replayed = await start(directory);
  expect((await replayed.client.list({})).next).toBe(cursor);
  await restoreBackup(lmdbEngine({ directory: restored }), Readable.from(replayed.server.backup()));
  await replayed.server.snapshot();
  await replayed.stop();
  for (const place of [directory, restored])
    expect((await (await start(place)).client.list({ cursor })).rows).toEqual(rest);
  await expect((await start(newDirectory())).client.list({ cursor })).rejects.toThrow(REFUSED);
});

test("a plain cursor of format 5 replays, and later serves a timer but no caller", async () => {
  const directory = newDirectory();
  const old = await start(directory, 5);
  await old.client.add({ mails: MAILS });
  const { next: cursor } = await old.client.first({});
  expect(decodeCursorMessage(Buffer.from(cursor, "base64url")).message.type).toBe("TextCursor");
  await old.stop();
  const { server, client, walked } = await start(directory);
  await expect.poll(() => server.status().logFormat).toBe(6);
  await expect(client.list({ cursor })).rejects.toThrow(REFUSED);
  await client.walk({ cursor });
  await expect.poll(() => walked).toEqual(rest);
});

test("an async filter shows no row, and fails a command from format 6 on", async () => {
  const directory = newDirectory();
  const filter = async (row: Untyped) => isShown(row);
  const old = await start(directory, 5, undefined, filter);
  await old.client.add({ mails: MAILS });
  await expect(old.client.list({})).rejects.toThrow("the service has a bug");
  expect(await old.client.first({})).toHaveProperty("next");
  await old.stop();
  const { server, client } = await start(directory, undefined, undefined, filter);
  await expect.poll(() => server.status().logFormat).toBe(6);
  await expect(client.first({})).rejects.toThrow("the service has a bug");
});

test("a live list loads again when the log adopts format 6", async () => {
  const directory = newDirectory();
  const address = `tcp://127.0.0.1:${await freePort()}`;
  const old = await start(directory, 5, address);
  await old.client.add({ mails: MAILS });
  const client = await build.connect(address);
  onTestFinished(() => client.$client.disconnect());
  const list = client.list.pages({ limit: 10 }, () => {});
  await expect.poll(() => list.state.rows).toHaveLength(3);
  await old.stop();
  const next = await start(directory, undefined, address);
  await expect.poll(() => next.server.status().logFormat).toBe(6);
  await next.client.add({ mails: ["tom@example.com"] });
  await expect.poll(() => list.state).toMatchObject({ rows: { length: 4 }, error: undefined, isStale: false });
});

test("any cursor opens to itself, and its length shows only a step of 64 bytes", () => {
  const cipher = new CursorCipher(new Uint8Array(16));
  const property = fc.property(fc.uint8Array({ maxLength: 300, size: "max" }), (frame) => {
    const sealed = cipher.seal(frame);
    const { message } = decodeCursorMessage(sealed);
    expect(message.type === "SealedCursor" && new Uint8Array(cipher.open(message.box))).toEqual(frame);
    expect(sealed).toHaveLength(cipher.seal(new Uint8Array(frame.length - (frame.length % 64))).length);
  });
  return fc.assert(property);
});

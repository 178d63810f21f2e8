/** Clients and servers of each release understand today's, in each version of the protocol that they have. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { connect } from "hawser/client";
import { expect, onTestFinished, test } from "vitest";
import { ChildServer } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { describeWithReleasedSources, e0564ad, fcb8afe, releases, runReleasedAsync } from "../support/released-code.ts";
import { copyKeys } from "./keys.ts";
import { converse, type Talk } from "./programs/conversation.ts";
import { bytesOf, textOf } from "./programs/ledger.ts";
import { type Service, serve } from "./programs/serving.ts";

const inAllVersions = ["the same session: true", "server request 1: hello", "server request 2: job N wall", "notes: 3"];
/** What `converse` returns with every server, by the version of the protocol. */
const inVersion1 = ["results: 1,2,3", ...inAllVersions];
const inLaterVersions = ["results: 1,2,3", "refused: ERR_INVALID_REQUEST, not-applied", ...inAllVersions];

for (const release of releases)
  describeWithReleasedSources(release, `the code of ${release.name}`, (sources) => {
    conversationTests(sources);
    if (release !== fcb8afe) webSocketTests(sources);
    if (release === fcb8afe || release === e0564ad) firstReleaseTests(sources);
  });

function conversationTests(sources: () => string): void {
  const expected = [...inVersion1, ...inLaterVersions, ...inLaterVersions];
  const talksWith = (open: string, closed: string, keys: string): readonly Talk[] => [
    { members: { a: open }, protocolVersionMax: 1 },
    { members: { a: open }, protocolVersionMax: 2 },
    { members: { a: closed }, keys },
  ];

  test("its client talks with today's servers", async () => {
    const keys = copyKeys();
    await using open = await serve({});
    await using closed = await serve({ keys });
    expect(await converseIn(sources(), talksWith(open.address, closed.address, keys))).toEqual(expected);
  });

  test("today's client talks with its servers", async () => {
    const keys = copyKeys();
    const [open, closed] = [await startServerIn(sources(), {}), await startServerIn(sources(), { keys })];
    const said: string[] = [];
    for (const talk of talksWith(open.address, closed.address, keys)) said.push(...(await converse(talk)));
    expect(said).toEqual(expected);
  });

  test("today's server takes its data directory, but not while it runs", async () => {
    const service = { directory: newDirectory(), snapshotEntries: 5 };
    const before = await startServerIn(sources(), service);
    await converse({ members: { a: before.address } });
    await expect(serve(service)).rejects.toMatchObject({ code: "ERR_DATA_DIRECTORY_IN_USE" });
    await before.child.end("SIGTERM");

    await using server = await serve(service);
    await converse({ members: { a: server.address } });
    await expect(startServerIn(sources(), service)).rejects.toThrow("ERR_DATA_DIRECTORY_IN_USE");
    await using client = await connect({ members: { a: server.address } });
    expect(textOf(await client.query(bytesOf("all"))).split("\n")).toHaveLength(6);
  });
}

function webSocketTests(sources: () => string): void {
  const service = { address: "ws://127.0.0.1:0/ledger" };
  const talksWith = (a: string): readonly Talk[] => ["anna", "nobody"].map((token) => ({ members: { a }, token }));
  const expected = [...inLaterVersions, "no session: ERR_UNAUTHORIZED"];

  test("its client talks with today's server over WebSocket, with a good and a bad token", async () => {
    await using server = await serve(service);
    expect(await converseIn(sources(), talksWith(server.address))).toEqual(expected);
  });

  test("today's client talks with its server over WebSocket", async () => {
    const { address } = await startServerIn(sources(), service);
    expect((await Promise.all(talksWith(address).map(converse))).flat()).toEqual(expected);
  });
}

/** These releases have only version 2 of the protocol, and format 1 of the log. */
function firstReleaseTests(sources: () => string): void {
  test("today's client says what its server cannot do, and goes on", async () => {
    const members = { a: (await startServerIn(sources(), {})).address };
    const unsupported = (feature: string) => ({
      code: "ERR_UNSUPPORTED",
      outcome: "not-applied",
      message: expect.stringContaining(`${feature} needs version 3 of the protocol`),
    });
    await expect(connect({ members, jobs: { job() {} } })).rejects.toMatchObject(unsupported("the option jobs"));
    await using client = await connect({ members });
    const note = bytesOf("note one");
    await expect(client.submit(note, { idempotencyKey: "k" })).rejects.toMatchObject(unsupported("idempotencyKey"));
    const answers = client.watch(bytesOf("all"))[Symbol.asyncIterator]();
    await expect(answers.next()).rejects.toMatchObject(unsupported("watch()"));
    expect(textOf(await client.submit(note))).toBe("1");
  });

  test("a refused command in its log keeps the job that it had added, as it did before the kill", async () => {
    const directory = newDirectory();
    const before = await startServerIn(sources(), { directory });
    const client = await connect({ members: { a: before.address } });
    await expect(client.submit(bytesOf("slip paint wall"))).rejects.toThrow("slipped");
    await client.submit(bytesOf("job paint door"));
    await client.close();
    await before.child.end("SIGKILL");

    await using server = await serve({ directory });
    await using painter = await connect({ members: { a: server.address }, capabilities: { paint: 2 } });
    const jobs: string[] = [];
    for await (const { payload } of painter.serverRequests) if (jobs.push(textOf(payload)) === 2) break;
    expect(jobs).toEqual(["job 1 wall", "job 2 door"]);
  });
}

/** Starts a server of a release, and ends it with the test. Rejects if the server does not start. */
async function startServerIn(sources: string, service: Service) {
  const child = new ChildServer(pathToFileURL(join(sources, "programs/serve.child.ts")), [JSON.stringify(service)]);
  const address = await child.start();
  onTestFinished(async () => void (await child.end("SIGKILL")));
  return { child, address };
}

async function converseIn(sources: string, talks: readonly Talk[]): Promise<readonly string[]> {
  const args = talks.map((talk) => JSON.stringify(talk));
  return (await runReleasedAsync(sources, "programs/converse.child.ts", ...args)).trim().split("\n");
}

/** Two processes continue one session with the same token. `test/transcript/server/shared-session.txt` has commands in flight. */
import { type Client, type ConnectOptions, connect } from "hawser/client";
import type { Server, ServerOptions } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { service } from "hawser/service";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { SessionClaim } from "../../runtime/client/session-claim.ts";
import { type AnyCodec, type AnyTypes, type BuiltService, buildService } from "../support/build-service.ts";
import { newDirectory } from "../support/directories.ts";
import { Notebook } from "../support/notebook.ts";
import { useLimits } from "../support/use-limits.ts";
import { open, serve, submit } from "./scenarios/stage.ts";

const USED = { name: "RequestError", code: "ERR_REQUEST_ID_USED", outcome: "unknown" };

/** Returns a token of a new session. Each client that continues it starts with the same request id, as another process would. */
async function sharedToken({ address }: Server, options: Partial<ConnectOptions> = {}) {
  const unaware = vi.spyOn(SessionClaim, "firstFreeId").mockReturnValue(1);
  onTestFinished(() => unaware.mockRestore());
  const tokens: Uint8Array[] = [];
  await (await open(address, { ...options, saveSession: (token) => void tokens.push(token) })).disconnect();
  return { session: tokens[0], saveSession() {} };
}

/** Submits one command in a process of its own. */
async function submitAlone({ address }: Server, options: Partial<ConnectOptions>, command: string): Promise<string> {
  const client = await open(address, options);
  try {
    return await submit(client, command);
  } finally {
    await client.disconnect();
  }
}

test("another command under a used id is refused, and the same one gets its answer", async () => {
  const stateMachine = new Notebook();
  const server = await serve({ stateMachine });
  const saved = await sharedToken(server);
  expect(await submitAlone(server, saved, "add one")).toBe("1");
  await expect(submitAlone(server, saved, "add other")).rejects.toMatchObject(USED);
  expect(await submitAlone(server, saved, "add one")).toBe("1");
  expect(stateMachine.notes).toEqual(["one"]);
});

test("a command is not called applied because the session is past its id", async () => {
  const server = await serve();
  const saved = await sharedToken(server);
  const first = await open(server.address, saved);
  for (const word of ["one", "two"]) await submit(first, `add ${word}`);
  await first.disconnect();
  await expect(submitAlone(server, saved, "add other")).rejects.toMatchObject(USED);
});

test("a result that was dropped for its size still belongs to its own command", async () => {
  useLimits({ cachedResponseBytesMax: 0 });
  const server = await serve();
  const saved = await sharedToken(server);
  await submitAlone(server, saved, "add one");
  await expect(submitAlone(server, saved, "add other")).rejects.toMatchObject(USED);
  const evicted = { code: "ERR_RESPONSE_EVICTED", outcome: "applied" };
  await expect(submitAlone(server, saved, "add one")).rejects.toMatchObject(evicted);
});

test.each([
  [6, { code: "ERR_UNSUPPORTED", outcome: "not-applied", message: expect.stringContaining("another process") }],
  [2, { code: "ERR_INVALID_REQUEST", outcome: "not-applied", message: expect.stringContaining("another process") }],
  [1, { code: "ERR_SESSION_EXPIRED", outcome: "unknown" }],
] as const)("a client of version %i gets no answer of another command", async (protocolVersionMax, error) => {
  const server = await serve();
  const saved = { ...(await sharedToken(server, { protocolVersionMax })), protocolVersionMax };
  await submitAlone(server, saved, "add one");
  await expect(submitAlone(server, saved, "add other")).rejects.toMatchObject(error);
});

describe("after a restart of the server", () => {
  async function restarted(options: Partial<ServerOptions>) {
    const directory = newDirectory();
    const start = () => serve({ engine: lmdbEngine({ directory }), ...options });
    const first = await start();
    const saved = await sharedToken(first);
    await submitAlone(first, saved, "add one");
    await first.stop();
    return { server: await start(), saved };
  }

  test.each([
    ["a snapshot", {}],
    ["the log", { snapshotAtStop: false }],
    ["a log in format 5", { snapshotAtStop: false, logFormatMax: 5 }],
  ] as const)("from %s, commands are still told apart", async (_, options) => {
    const { server, saved } = await restarted(options);
    await expect(submitAlone(server, saved, "add other")).rejects.toMatchObject(USED);
    expect(await submitAlone(server, saved, "add one")).toBe("1");
  });

  test("from a snapshot in format 5, which has no fingerprints, a retry still gets its answer", async () => {
    const { server, saved } = await restarted({ logFormatMax: 5 });
    expect(await submitAlone(server, saved, "add one")).toBe("1");
  });
});

const schema = (release: 1 | 2) => `
protocol: counter
doc: A counter.
versions:
  1: { status: frozen, packing: byte, doc: First. }
  ${release === 2 ? "2: { status: draft, packing: byte, doc: Second. }" : ""}
frame: { version: u8, tag: u8 }
types:
  Count: { type: u8, example: 1, doc: A number. }
  Total: { doc: The sum., struct: { id: Count, sum: Count } }
tables:
  totals: { tag: 1, row: Total, key: [id] }
messages:
  command:
    Add: { tag: 1, doc: Adds., fields: { count: Count${release === 2 ? ", times: { type: Count, since: 2, default: 1 }" : ""} } }
  result: { Added: { tag: 1, doc: Done., fields: { sum: Count } } }
flows:
  add: { ask: Add, answer: [Added] }
`;
type Release = BuiltService<AnyTypes<"totals">>;
const first = await buildService<AnyTypes<"totals">>(schema(1));
const second = await buildService<AnyTypes<"totals">>(schema(2));

describe("across versions of a service", () => {
  const counter = ({ definition }: Release) =>
    service(definition, {
      commands: {
        Add({ count }, { tables }) {
          const sum = Number(tables.totals.get(0)?.["sum"] ?? 0) + Number(count);
          tables.totals.put({ id: 0, sum });
          return { type: "Added", sum };
        },
      },
      queries: {},
      work: {},
    });

  test.each([
    ["the program", second, second, 1, 2],
    ["the service", first, second, 2, 2],
    ["both", first, second, 1, 2],
  ] as const)("the same command gets its answer after an upgrade of %s", async (_, before, after, from, to) => {
    const directory = newDirectory();
    const start = (release: Release) => serve({ engine: lmdbEngine({ directory }), stateMachine: counter(release) });
    const old = await start(before);
    const saved = await sharedToken(old);
    async function add({ address }: Server, version: number, fields: object): Promise<unknown> {
      const client: Client<AnyCodec> = await connect({
        members: { a: address },
        codec: second.clientCodec(version),
        ...saved,
      });
      try {
        return await client.submit({ type: "Add", times: 1, ...fields });
      } finally {
        await client.disconnect();
      }
    }
    expect(await add(old, from, { count: 5 })).toMatchObject({ sum: 5 });
    await old.stop();
    const upgraded = await start(after);
    expect(await add(upgraded, to, { count: 5 })).toMatchObject({ sum: 5 });
    await expect(add(upgraded, to, { count: 6 })).rejects.toMatchObject(USED);
    await expect(add(upgraded, to, { count: 5, times: 2 })).rejects.toMatchObject(USED);
  });
});

import { runInNewContext } from "node:vm";
import { connect } from "hawser/client";
import { prometheus } from "hawser/prometheus";
import { decodeServerMessage, encodeClientMessage, type ServerMessage } from "hawser/protocol";
import {
  type Application,
  type ConsensusEngine,
  createServer,
  EngineError,
  type EngineReport,
  limits,
  type Server,
  type ServerOptions,
  type ServerReport,
  startServer,
  UnavailableError,
} from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { afterEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { deliverEvents } from "../../runtime/server/member/event-delivery.ts";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { freePort } from "../support/child-server.ts";
import { Notebook } from "../support/notebook.ts";
import { slowed } from "../support/slowed-engine.ts";
import { until } from "../support/until.ts";

afterEach(() => void vi.useRealTimers());

describe("a server that stops", () => {
  test("and knows no successor closes a connection of version 1 without a word", async () => {
    const server = await start();
    const peer = await attachedPeer(server);
    await server.stop();
    expect(await peer.rest).toEqual([]);
  });

  test("because of an error says no word either", async () => {
    const server = await start({ onReport() {} });
    const peer = await attachedPeer(server);
    // The engine gives up its leadership, and then ends.
    applicationOf(server).onLeadership({ role: "follower" });
    applicationOf(server).onFatal(new Error("the disk is gone"));
    await expect(server.stopped).rejects.toThrow("the disk is gone");
    expect(await peer.rest).toEqual([]);
  });

  test.each([undefined, prometheus()])("answers what it has proposed, then names its successor", async (telemetry) => {
    let commit = Promise.resolve();
    let proposals = 0;
    const inner = slowed(memoryEngine(), () => {
      proposals += 1;
      return commit;
    });
    const server = await start({ telemetry }, Object.assign(inner, { handOver: async () => "b" }));
    const peer = await attachedPeer(server);
    let release = () => {};
    commit = new Promise((resolve) => {
      release = resolve;
    });
    peer.submit("add one");
    await until(() => proposals === 2);
    const stopped = server.stop();
    release();
    await stopped;
    expect(await peer.rest).toMatchObject([
      { type: "ClientResponse", requestId: 1 },
      { type: "SessionClosed", reason: "NotLeaderAnymore", leaderId: "b" },
    ]);
  });

  test("renews the lease of a client whose frames it no longer accepts", async () => {
    let commit = Promise.resolve();
    const engine = slowed(memoryEngine(), () => commit);
    const server = await start({}, engine);
    const peer = await attachedPeer(server);
    const leaseEndsAt = () => performance.now() + (server.sessions()[0]?.leaseLeftMs ?? 0);
    const released = deferred();
    onTestFinished(released.resolve);
    commit = released.promise;
    peer.submit("add one");
    await until(() => server.sessions()[0]?.requestsPending === 1);
    const stopped = server.stop();
    const before = leaseEndsAt();
    await until(() => {
      peer.submit("add one");
      return leaseEndsAt() > before + 20 || server.status().phase === "stopped";
    });
    expect(server.status().phase).toBe("draining");
    released.resolve();
    await stopped;
  });

  test("does not wait for a successor if it has no clients", async () => {
    const handOver = vi.fn(async () => "b");
    await (await start({}, Object.assign(memoryEngine(), { handOver }))).stop();
    expect(handOver).not.toHaveBeenCalled();
  });

  test("does not wait for ever for an engine whose hand-over hangs", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "performance"] });
    const handOver = vi.fn(() => new Promise<undefined>(() => {}));
    const server = await start({}, Object.assign(memoryEngine(), { handOver }));
    const peer = await attachedPeer(server);
    const stopped = server.stop();
    await vi.advanceTimersByTimeAsync(0);
    expect(handOver).toHaveBeenCalledWith(limits.handOverTimeoutMs);
    await vi.advanceTimersByTimeAsync(2 * limits.handOverTimeoutMs + TIMER_SLACK_MS);
    await stopped;
    expect(await peer.rest).toEqual([]);
  });
});

describe("a start", () => {
  test("that fails rejects with the cause, frees the address, and ends the server", async () => {
    const error = new EngineError("ERR_STORE_CORRUPT", "the log is damaged");
    const server = createServer(
      optionsWith({
        address: `tcp://127.0.0.1:${await freePort()}`,
        engine: Object.assign(memoryEngine(), { start: () => Promise.reject(error) }),
      }),
    );
    await expect(server.start()).rejects.toBe(error);
    await expect(server.stopped).rejects.toBe(error);
    await expect(server.start()).rejects.toMatchObject({ code: "ERR_INVALID_ARGUMENT" });
    await start({ address: server.address });
  });

  test("rejects if the engine ends meanwhile", async () => {
    const error = new Error("the lock is lost");
    const engine = Object.assign(memoryEngine(), { start: async ({ onFatal }: Application) => onFatal(error) });
    await expect(startServer(optionsWith({ engine, onReport() {} }))).rejects.toBe(error);
  });

  test("can be stopped before the server listens", async () => {
    const server = createServer(optionsWith({ address: `tcp://127.0.0.1:${await freePort()}` }));
    const started = server.start().catch((error: unknown) => error);
    await server.stop();
    expect(await started).toBeInstanceOf(UnavailableError);
    await start({ address: server.address });
  });

  test("is reported when it makes no progress, however long it has taken before", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setImmediate", "performance"] });
    const reports: ServerReport[] = [];
    let begun: (application: Application) => void = () => {};
    const loading = new Promise<Application>((resolve) => {
      begun = resolve;
    });
    const engine = Object.assign(memoryEngine(), {
      start: (given: Application) => new Promise<void>(() => begun(given)),
    });
    const server = createServer(optionsWith({ engine, onReport: (report) => reports.push(report) }));
    onTestFinished(() => server.stop());
    void server.start();
    const application = await loading;
    for (let doneBytes = 0; doneBytes < 5; doneBytes++) {
      application.onProgress?.({ step: "fetching", doneBytes });
      await vi.advanceTimersByTimeAsync(limits.loadSilenceMaxMs - 10);
    }
    expect(reports).toEqual([]);
    await vi.advanceTimersByTimeAsync(20);
    expect(reports).toMatchObject([{ type: "loadingStalls", step: "fetching" }]);
    expect(server.status().loading).toMatchObject({ doneBytes: 4, isStalled: true });
  });
});

describe("the engine's", () => {
  const reports: readonly EngineReport[] = [
    { type: "storeCreated", place: "data" },
    { type: "storageFillsUp", storageBytes: 88, storageQuotaBytes: 100 },
    { type: "storageStalls", waitedMs: 5_000 },
    { type: "compactionDenied", message: "permission denied" },
    { type: "cleanupFailed", error: new Error("EIO") },
    { type: "copiesMissing", storageBytes: 30 },
    { type: "snapshotMissing", problem: "ENOSPC" },
    { type: "snapshotDamaged", index: 7 },
    { type: "engineProblem", problem: "a file was replaced" },
  ];

  test("reports reach onReport, the logger and the metrics", async () => {
    const [heard, events, telemetry] = [[] as ServerReport[], [] as unknown[], prometheus()];
    const log = (fields: object) => void events.push(Reflect.get(fields, "event"));
    const logger = { debug: log, info: log, warn: log, error: log };
    const server = await start({ telemetry, logger, onReport: (report) => heard.push(report) });
    for (const report of reports) applicationOf(server).onReport?.(report);
    expect(heard.slice(1)).toEqual(reports);
    expect(events.slice(1)).toEqual(reports.map(({ type }) => type));
    for (const { type } of reports) {
      expect(telemetry.text()).toContain(`hawser_server_engine_reports_total{member="a",type="${type}"} 1\n`);
    }
  });

  test("problems reach standard error if nothing else takes them, once for each kind", () => {
    const lines: string[] = [];
    const deliver = deliverEvents(undefined, undefined, (line) => lines.push(line));
    for (const report of [...reports, ...reports]) deliver(report);
    deliver({ type: "engineProblem", problem: "no file can be made" });
    expect(lines).toHaveLength(reports.length);
    expect(lines.join()).toMatch(/permission denied.*EIO.*ENOSPC.*was replaced.*no file can be made/);
  });

  test("figures become metrics", async () => {
    const telemetry = prometheus();
    const figures = () => ({ storageBytes: 88, storageQuotaBytes: 100, lacksCopies: true, writeWaitMs: 9_000 });
    await start({ telemetry }, Object.assign(memoryEngine(), { figures }));
    expect(telemetry.text().split("\n")).toEqual(
      expect.arrayContaining([
        'hawser_server_storage_size_bytes{member="a"} 88',
        'hawser_server_storage_limit_bytes{member="a"} 100',
        'hawser_server_problems{member="a",problem="copies_missing"} 1',
        'hawser_server_problems{member="a",problem="storage_stalls"} 1',
        'hawser_server_problems{member="a",problem="storage_full"} 0',
      ]),
    );
  });

  test("wish for a snapshot is served without a further entry, and entries wait until the state is read", async () => {
    const stateMachine = new Notebook();
    const seen: string[] = [];
    let goOn: (() => void) | undefined;
    const snapshot = async function* () {
      await new Promise<void>((resolve) => {
        goOn = resolve;
      });
      seen.push(...stateMachine.notes);
      yield* [];
    };
    const inner = memoryEngine();
    const server = await start(
      { stateMachine: Object.assign(stateMachine, { snapshot }), snapshotAtStop: false },
      inner,
    );
    await using client = await connect({ members: { a: server.address } });
    await client.submit(Buffer.from("add one"));
    applicationOf(server).requestSnapshot?.();
    await until(() => goOn !== undefined);
    const propose = vi.spyOn(inner, "propose");
    const answer = client.submit(Buffer.from("add two"));
    await until(() => propose.mock.calls.some(([payload]) => Buffer.from(payload).includes("add two")));
    await Promise.all(propose.mock.results.map(({ value }) => value));
    goOn?.();
    await answer;
    expect(seen).toEqual(["one"]);
  });
});

describe("a new client at a full store", () => {
  const full = "ClusterUnavailable, the disk is full, or the store has reached its quota";

  test("is told the cause by a member that knows no leader", async () => {
    const leadership = { role: "follower" } as const;
    const engine: ConsensusEngine = {
      ...slowed(memoryEngine(), async () => {}),
      leadership,
      start: async (application) => application.onLeadership(leadership),
      figures: () => ({ isStorageFull: true }),
    };
    const server = await start({}, engine);
    const reasons: string[] = [];
    const log = (fields: object) => void reasons.push(String(Reflect.get(fields, "reason")));
    const abort = new AbortController();
    const logger = { debug: log, info: log, warn: log, error: log };
    const connecting = connect({ members: { a: server.address }, logger, signal: abort.signal }).catch(() => {});
    await until(() => reasons.some((reason) => reason !== "undefined"));
    abort.abort();
    await connecting;
    expect(reasons.join()).toContain(full);
  });

  test("is not told in version 1 that there is no leader", async () => {
    const propose = () => Promise.reject(new UnavailableError("no space", { isStorageFull: true }));
    const server = await start({ onReport() {} }, Object.assign(memoryEngine(), { propose }));
    const peer = peerOf(server);
    await until(() => server.status().commitProblem === "storageFull");
    await server.stop();
    expect(await peer.rest).toEqual([]);
  });
});

test("a retired store refuses an upgrade, so its final backup stays final", async () => {
  const versionChanged = vi.fn();
  const server = await start({
    stateMachine: Object.assign(new Notebook(), { version: 2, oldestVersion: 1, versionChanged }),
  });
  await server.retire();
  await expect(server.upgrade({ version: 1 })).rejects.toThrow("the service has moved");
  expect(versionChanged).not.toHaveBeenCalled();
});

test("an upgrade sees the members that were set just before it", async () => {
  const notes = { post: async () => {}, read: async () => new Map() };
  const server = await start({}, Object.assign(memoryEngine(), { notes }));
  server.setMembers({ absent: "tcp://127.0.0.1:1" });
  await expect(server.upgrade({ timeoutMs: 1 })).rejects.toThrow("no answer came from absent: all members must be up");
});

test("a state machine may return the byte arrays of another realm", async () => {
  const foreign = (): Uint8Array => runInNewContext("new Uint8Array(100).fill(7)");
  const reports: string[] = [];
  const engine = memoryEngine();
  const saveSnapshot = vi.spyOn(engine, "saveSnapshot");
  const stateMachine: ServerOptions["stateMachine"] = {
    apply(_command, { send, session, work }) {
      send(session.sessionId, foreign());
      work.add("job", foreign);
      return foreign();
    },
    query: foreign,
    snapshot: () => [foreign()],
    async restore() {},
  };
  const server = await start({ stateMachine, snapshotEntries: 2, onReport: ({ type }) => reports.push(type) }, engine);
  await using client = await connect({ members: { a: server.address } });
  expect([...(await client.submit(foreign()))]).toEqual([...foreign()]);
  expect([...(await client.query(foreign()))]).toEqual([...foreign()]);
  await expect(saveSnapshot.mock.results[0]?.value).resolves.toBeUndefined();
  expect(reports).toEqual(["leading", "sessionCreated"]);
});

function optionsWith(options: Partial<ServerOptions>): ServerOptions {
  return {
    memberId: "a",
    address: "tcp://127.0.0.1:0",
    engine: memoryEngine(),
    stateMachine: new Notebook(),
    ...options,
  };
}

const applications = new WeakMap<Server, Application>();

/** Starts a server that is stopped after the test. */
async function start(options: Partial<ServerOptions> = {}, engine: ConsensusEngine = memoryEngine()): Promise<Server> {
  const startEngine = vi.spyOn(engine, "start");
  const server = await startServer(optionsWith({ ...options, engine }));
  onTestFinished(() => server.stop());
  applications.set(server, startEngine.mock.calls[0]?.[0] as Application);
  return server;
}

/** The functions that the server has given to its engine. */
function applicationOf(server: Server): Application {
  return applications.get(server) as Application;
}

/** A client of version 1 that has asked for a session. */
interface Peer {
  readonly messages: ServerMessage[];
  /** Resolves with `messages` when the connection has ended. */
  readonly rest: Promise<readonly ServerMessage[]>;
  submit(command: string): void;
}

function peerOf({ address }: Server): Peer {
  const messages: ServerMessage[] = [];
  let lost = () => {};
  const rest = new Promise<readonly ServerMessage[]>((resolve) => {
    lost = () => resolve(messages);
  });
  const received = (frame: Uint8Array) => void messages.push(decodeServerMessage(frame).message);
  const connection = createZmtpTransport().connect(address, { received, lost });
  connection.send(encodeClientMessage({ type: "CreateSession", capabilities: { x: "1" }, nonce: 5n }, 1));
  const submit = (command: string): void => {
    const request = { requestId: 1, lowestPendingRequestId: 1, payload: Buffer.from(command), createdAt: 0 };
    connection.send(encodeClientMessage({ type: "ClientRequest", ...request }, 1));
  };
  return { messages, rest, submit };
}

async function attachedPeer(server: Server): Promise<Peer> {
  const peer = peerOf(server);
  await until(() => peer.messages.length > 0);
  expect(peer.messages.splice(0)).toMatchObject([{ type: "SessionCreated" }]);
  return peer;
}

/** An alarm rings a little after its deadline. */
const TIMER_SLACK_MS = 10;

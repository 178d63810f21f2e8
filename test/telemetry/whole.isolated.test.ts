import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { connect as connectTcp } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, type ConnectOptions, connect } from "hawser/client";
import { httpApi } from "hawser/http";
import { type PrometheusTelemetry, prometheus } from "hawser/prometheus";
import { startService } from "hawser/run";
import {
  type ConsensusEngine,
  type Limits,
  limits,
  type Server,
  type ServerOptions,
  type ServerReport,
  startServer,
} from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import type { Passes } from "hawser/service";
import { zmtp } from "hawser/transport/zmtp";
import { afterEach, describe, expect, test, vi } from "vitest";
import { encodeStoreMessage } from "../../generated/log/codec.ts";
import type { MetricName } from "../../runtime/shared/telemetry/metrics.ts";
import { metrics } from "../../runtime/shared/telemetry/metrics.ts";
import { changed } from "../support/admin-stage.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { build, clubOf, count, mail, REFUSE, runner, schemaOf, type Types } from "../support/club.ts";
import { bytes, desk } from "../support/desk.ts";
import { ClientEnd } from "../support/ends.ts";
import { followerEngine } from "../support/follower-engine.ts";
import { portIn } from "../support/interop.ts";
import { Notebook } from "../support/notebook.ts";
import { buildOffice, office } from "../support/office.ts";
import { Pinboard } from "../support/pinboard.ts";
import { ProtocolRelay } from "../support/protocol-relay.ts";
import { slowed } from "../support/slowed-engine.ts";
import { until } from "../support/until.ts";

const usual: Limits = { ...limits };
const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  Object.assign(limits, usual);
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

/** Names of metrics that had a value above 0 at some time. */
const moved = new Set<string>();

/** One telemetry for all servers and clients of a test. */
class Watch {
  readonly telemetry: PrometheusTelemetry = prometheus();

  async serve(options: Partial<ServerOptions> = {}): Promise<Server> {
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: memoryEngine(),
      stateMachine: new Notebook(),
      telemetry: this.telemetry,
      ...options,
    });
    cleanups.push(() => server.stop());
    return server;
  }

  async open(address: string, options: Partial<ConnectOptions> = {}): Promise<Client> {
    const client = await connect({ members: { a: address }, telemetry: this.telemetry, ...options });
    cleanups.push(() => client.close());
    return client;
  }

  /** The sum of a metric over all series with these attributes. For a histogram, the number of its values. */
  of(name: MetricName, attributes: Readonly<Record<string, string>> = {}): number {
    const { values, histograms } = this.telemetry.figures();
    let sum = 0;
    for (const [each, figures] of values) {
      for (const figure of figures) {
        if (figure.value > 0) moved.add(each);
        if (each === name && hasAll(figure.attributes, attributes)) sum += figure.value;
      }
    }
    for (const [each, figures] of histograms) {
      for (const figure of figures) {
        const count = figure.counts.reduce((total, ofBucket) => total + ofBucket);
        if (count > 0) moved.add(each);
        if (each === name && hasAll(figure.attributes, attributes)) sum += count;
      }
    }
    return sum;
  }

  /** Waits until a metric is above 0. */
  async see(name: MetricName, attributes: Readonly<Record<string, string>> = {}): Promise<void> {
    await until(() => this.of(name, attributes) > 0);
  }
}

function hasAll(attributes: Readonly<Record<string, string>>, wanted: Readonly<Record<string, string>>): boolean {
  return Object.entries(wanted).every(([name, value]) => attributes[name] === value);
}

function submit(client: Client, command: string): Promise<unknown> {
  return client.submit(Buffer.from(command));
}

/** A promise that a test resolves. */
function gate(): { readonly opened: Promise<void>; open: () => void } {
  let open = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  cleanups.push(() => open());
  return { opened, open };
}

describe("what servers and clients do is seen", () => {
  test("loading, and the reports and figures of an engine", async () => {
    const watch = new Watch();
    const { opened, open } = gate();
    const inner = memoryEngine();
    const engine: ConsensusEngine = {
      ...slowed(inner, async () => {}),
      async start(application) {
        application.onReport?.({ type: "snapshotDamaged", index: 7 });
        await opened;
        await inner.start(application);
      },
      figures: () => ({ storageBytes: 88, storageQuotaBytes: 100, isStorageFull: true }),
    };
    const serving = watch.serve({ engine, onReport() {} });
    await watch.see("hawser.server.loading");
    open();
    await serving;
    expect(watch.of("hawser.server.loading")).toBe(0);
    expect(watch.of("hawser.server.engine.reports", { type: "snapshotDamaged" })).toBe(1);
    expect(watch.of("hawser.server.problems", { problem: "storage_full" })).toBe(1);
    expect(watch.of("hawser.server.storage.size") / watch.of("hawser.server.storage.limit")).toBe(0.88);
  });

  test("work, timers, keys and watches", async () => {
    const watch = new Watch();
    const engine = memoryEngine();
    const { opened, open } = gate();
    let isHeld = false;
    const held = slowed(engine, async () => (isHeld ? opened : undefined));
    const server = await watch.serve({ engine: held, stateMachine: new Pinboard(), onReport() {} });
    const client = await watch.open(server.address);
    await client.submit(Buffer.from("timer a 3600000"), { idempotencyKey: "k" });
    await submit(client, "job b");
    await client.watch(Buffer.from("get a"))[Symbol.asyncIterator]().next();
    for (const name of ["timers", "idempotency_keys", "watches", "watches.runs", "watches.answers"] as const) {
      expect(watch.of(`hawser.server.${name}`), name).toBe(1);
    }
    expect(["delayed", "waiting", "running"].map((state) => watch.of("hawser.server.work", { state }))).toEqual([
      0, 1, 0,
    ]);
    const part = "idempotency_keys";
    expect(watch.of("hawser.server.memory.size", { part })).toBe(server.serviceStatus().keyBytes);
    expect(watch.of("hawser.server.memory.limit", { part })).toBe(limits.idempotencyKeysBytesMax);
    expect(watch.of("hawser.server.deadlines.overdue")).toBe(0);

    // The pause after the first attempt ends while the engine takes no entry.
    const job = () => Promise.reject(new Error("down"));
    const worker = await connect({ members: { a: server.address }, jobs: { job } });
    cleanups.push(() => worker.close());
    await watch.see("hawser.server.work", { state: "delayed" });
    isHeld = true;
    await watch.see("hawser.server.deadlines.overdue");
    open();
    await watch.see("hawser.server.work.failed");
    const attempts = (outcome: string) => watch.of("hawser.server.work.attempts", { outcome });
    expect(["retried", "failed", "done"].map(attempts)).toEqual([1, 1, 0]);
    expect(server.serviceStatus().failedAttempts).toMatchObject([
      { capability: "job", attempt: 2, isLast: true, problem: expect.stringContaining("down") },
      { capability: "job", attempt: 1, isLast: false },
    ]);
  });

  test("sessions, commands and queries", async () => {
    const watch = new Watch();
    const server = await watch.serve();
    const client = await watch.open(server.address, { keepAliveIntervalMs: 20 });
    await submit(client, "add one");
    await expect(submit(client, "refuse")).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
    await client.query(Buffer.from("count"));
    await expect(client.query(Buffer.from("refuse"))).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
    expect(watch.of("hawser.server.sessions", { state: "connected" })).toBe(1);
    expect(watch.of("hawser.server.table.sessions")).toBe(1);
    expect(watch.of("hawser.client.sessions", { state: "connected" })).toBe(1);
    expect(watch.of("hawser.server.requests", { outcome: "applied" })).toBe(1);
    expect(watch.of("hawser.server.requests", { outcome: "refused" })).toBe(1);
    expect(watch.of("hawser.server.queries", { outcome: "answered" })).toBe(1);
    expect(watch.of("hawser.server.queries", { outcome: "refused" })).toBe(1);
    expect(watch.of("hawser.client.calls", { kind: "command", outcome: "ok" })).toBe(1);
    expect(watch.of("hawser.client.calls", { kind: "query", outcome: "ERR_INVALID_REQUEST" })).toBe(1);
    expect(watch.of("hawser.client.call.duration", { kind: "command" })).toBe(2);
    await watch.see("hawser.client.keep_alive.duration");
    await client.disconnect();
    expect(watch.of("hawser.client.sessions", { state: "idle" })).toBe(1);
    await watch.see("hawser.server.sessions", { state: "detached" });
    await client.connect();
    expect(watch.of("hawser.server.sessions.continued")).toBe(1);
    expect(watch.of("hawser.client.connections", { session: "continued" })).toBe(1);
    await client.close();
    expect(watch.of("hawser.server.sessions.ended", { reason: "ClientShutdown" })).toBe(1);
    expect(watch.of("hawser.client.sessions.ended", { reason: "closed" })).toBe(1);
    const times = ["proposal", "commit", "apply", "read_barrier"] as const;
    for (const each of times) expect(watch.of(`hawser.server.${each}.duration`)).toBeGreaterThan(0);
    await server.stop();
    expect(watch.of("hawser.server.requests", { outcome: "applied" })).toBe(1);
    expect(watch.of("hawser.server.table.sessions")).toBe(0);
  });

  test("what waits, comes again and is answered once", async () => {
    const watch = new Watch();
    const { opened, open } = gate();
    let isSlow = false;
    const server = await watch.serve({
      engine: slowed(memoryEngine(), () => (isSlow ? opened : Promise.resolve())),
    });
    const client = await watch.open(server.address, { resendAfterMs: 20 });
    isSlow = true;
    const result = submit(client, "add one");
    result.catch(() => {});
    await watch.see("hawser.server.requests.pending");
    await watch.see("hawser.client.calls.pending");
    await watch.see("hawser.client.calls.resent");
    await watch.see("hawser.server.requests", { outcome: "under_way" });
    open();
    await result;
    expect(watch.of("hawser.server.requests", { outcome: "applied" })).toBe(1);
  });

  test("server requests, and their redelivery", async () => {
    const watch = new Watch();
    const server = await watch.serve({ resendAfterMs: 20 });
    const client = await watch.open(server.address, { acknowledge: "explicit" });
    await submit(client, `send ${client.sessionId} work`);
    await watch.see("hawser.server.server_requests.pending");
    await watch.see("hawser.server.server_requests.redelivered");
    await watch.see("hawser.client.server_requests");
    for await (const request of client.serverRequests) {
      request.ack();
      break;
    }
    await until(() => watch.of("hawser.server.server_requests.pending") === 0);
    expect(watch.of("hawser.client.server_requests")).toBe(1);
  });

  test("the way to the leader", async () => {
    const watch = new Watch();
    const leader = await watch.serve({ memberId: "b" });
    const follower = await watch.serve({ engine: followerEngine("b") });
    await watch.open(leader.address, { members: { a: follower.address, b: leader.address } });
    expect(watch.of("hawser.client.redirects")).toBe(1);
    expect(watch.of("hawser.server.handshakes.rejected", { reason: "NotLeader", member: "a" })).toBe(1);
    expect(watch.of("hawser.server.leader", { member: "a" })).toBe(0);
    expect(watch.of("hawser.server.leader", { member: "b" })).toBe(1);
    expect(watch.of("hawser.server.leadership.changes", { member: "b" })).toBe(1);
  });

  test("a member that is not there", async () => {
    const watch = new Watch();
    const members = { a: "tcp://127.0.0.1:1" };
    const gone = watch.open("", { members, connectTimeoutMs: 1_000 });
    gone.catch(() => {});
    await watch.see("hawser.client.circuits", { state: "open" });
    await watch.see("hawser.client.disconnections");
    await expect(gone).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
  });

  test("limits, unknown peers and invalid input", async () => {
    const watch = new Watch();
    const server = await watch.serve({
      authorize: ({ capabilities }) => capabilities["denied"] === undefined,
      admission: { perClient: { requestsPerSecond: 100, burstSeconds: 1 } },
    });
    const client = await watch.open(server.address);
    Object.assign(limits, { sessionProposalsMax: 2 });
    await Promise.all(["one", "two", "three", "four", "five"].map((note) => submit(client, `add ${note}`)));
    expect(watch.of("hawser.server.overloads", { limit: "sessionProposalsMax" })).toBeGreaterThan(0);
    Object.assign(limits, usual);
    await Promise.all(Array.from({ length: 120 }, (_, index) => submit(client, `add ${index}`)));
    await submit(client, "add one more");
    await watch.see("hawser.server.rate_limits", { rate: "requestsPerSecond", scope: "client" });
    await expect(watch.open(server.address, { capabilities: { denied: 1 } })).rejects.toMatchObject({
      code: "ERR_UNAUTHORIZED",
    });
    expect(watch.of("hawser.server.authorizations.refused", { reason: "denied" })).toBe(1);
    expect(watch.of("hawser.client.sessions.ended", { reason: "rejected" })).toBe(1);
    new ClientEnd(zmtp, server.address).connection.send(Buffer.from("nonsense"));
    await watch.see("hawser.server.faults", { source: "malformed_frame" });
    await watch.see("hawser.server.connections.dropped");
    const guest = connectTcp(portIn(server.address), "127.0.0.1");
    cleanups.push(() => guest.destroy());
    await watch.see("hawser.server.connections", { state: "handshaking" });
    guest.write("GET / HTTP/1.1\r\nHost: hawser\r\n\r\n".repeat(10));
    await watch.see("hawser.server.connections.refused");
  });

  test("sessions that end for want of a sign of life", async () => {
    const watch = new Watch();
    const { opened, open } = gate();
    let isSlow = false;
    const server = await watch.serve({
      engine: slowed(memoryEngine(), () => (isSlow ? opened : Promise.resolve())),
      sessionTimeoutMinMs: 50,
    });
    const client = await watch.open(server.address, { sessionTimeoutMs: 50, keepAliveIntervalMs: 60_000 });
    isSlow = true;
    await watch.see("hawser.server.sessions", { state: "ending" });
    open();
    await watch.see("hawser.server.sessions.ended", { reason: "Expired" });
    await until(() => watch.of("hawser.client.sessions.ended", { reason: "expired" }) === 1);
    await client.close();
  });

  test("snapshots, and how far a member lags behind while one is taken", async () => {
    const watch = new Watch();
    const { opened, open } = gate();
    const stateMachine = new Notebook();
    const server = await watch.serve({
      engine: Object.assign(memoryEngine(), { snapshotBytesMax: MiB }),
      snapshotEntries: 2,
      stateMachine: {
        apply: (command, context) => stateMachine.apply(command, context),
        query: (query) => stateMachine.query(query),
        async *snapshot() {
          await opened;
          yield* stateMachine.snapshot();
        },
        restore: (chunks) => stateMachine.restore(chunks),
      },
    });
    const client = await watch.open(server.address);
    const results = Promise.all([submit(client, "add one"), submit(client, "add two")]);
    await results;
    const last = submit(client, "add three");
    await watch.see("hawser.server.log.lag");
    open();
    await last;
    await watch.see("hawser.server.snapshot.duration", { outcome: "stored" });
    expect(watch.of("hawser.server.snapshot.size")).toBeGreaterThan("one".length + "two".length);
    expect(watch.of("hawser.server.snapshot.limit")).toBe(MiB);
    // The server adds an entry after the snapshot.
    await until(() => watch.of("hawser.server.log.committed") === watch.of("hawser.server.log.applied"));
  });

  test("a member that diverges names the entry, and is still counted when it has stopped", async () => {
    const directory = mkdtempSync(join(tmpdir(), "hawser-diverged-"));
    cleanups.push(() => rmSync(directory, { recursive: true }));
    const watch = new Watch();
    const first = await watch.serve({ engine: lmdbEngine({ directory }), stateMachine: desk(), snapshotAtStop: false });
    const client = await watch.open(first.address);
    const { index } = JSON.parse(Buffer.from(await client.submit(bytes("a"))).toString());
    await client.close();
    await first.stop();
    const stateMachine = desk({ apply: () => bytes("other") });
    let entry: unknown;
    const onReport = ({ type }: { readonly type: string }) => {
      if (type === "diverged") entry = watch.of("hawser.server.divergence.entry", { subject: "self" });
    };
    const second = watch.serve({ engine: lmdbEngine({ directory }), stateMachine, onReport });
    await expect(second).rejects.toMatchObject({ code: "ERR_DIVERGED" });
    expect(entry).toBe(index);
    expect(watch.of("hawser.server.divergences", { subject: "self" })).toBe(1);
  });

  test("a leader names the entry at which a follower has diverged and stopped", async () => {
    const abilities = { formatMax: 2, oldestVersion: 1, version: 1 };
    const note = encodeStoreMessage(
      { type: "MemberNote", ...abilities, index: 7, isStopped: true, divergedIndex: 7 },
      2,
    );
    const notes = { post: async () => {}, read: async () => new Map([["b", note]]) };
    const watch = new Watch();
    await watch.serve({ engine: changed(memoryEngine(), "notes", () => notes), onReport() {} });
    await watch.see("hawser.server.divergences", { subject: "other" });
    expect(watch.of("hawser.server.divergence.entry", { subject: "other" })).toBe(7);
  });

  test("clients that do not take their answers", async () => {
    Object.assign(limits, { connectionQueueBytesMax: 24 * MiB });
    const watch = new Watch();
    const { opened, open } = gate();
    const engine = memoryEngine();
    const server = await watch.serve({
      engine: withBarrier(engine, () => opened),
      stateMachine: {
        apply: (command) => command,
        query: () => new Uint8Array(MiB),
        snapshot: () => [],
        restore: async () => {},
      },
    });
    const relay = await ProtocolRelay.start(server.address);
    cleanups.push(() => relay.close());
    const client = await watch.open(relay.address);
    const answers = Array.from({ length: 23 }, () => client.query(new Uint8Array(1)));
    await until(() => watch.of("hawser.server.queries.pending") === answers.length);
    relay.cut();
    open();
    await watch.see("hawser.server.send_queue.throttled");
    expect(watch.of("hawser.server.send_queue.size")).toBeGreaterThan(12 * MiB);
    relay.heal();
    await Promise.all(answers);
    const before = watch.of("hawser.client.io", { direction: "received" });
    expect(before).toBeGreaterThan(23 * MiB);
    // The session sends at the end of the turn, and the transport a moment later.
    const short = client.query(new Uint8Array(KiB));
    const waitingBytes = await new Promise((resolve) => {
      process.nextTick(() => resolve(watch.of("hawser.client.send_queue.size")));
    });
    expect(waitingBytes).toBeGreaterThan(KiB);
    await short;
  });
});

test("a step of the wall clock shows", async () => {
  const watch = new Watch();
  await watch.serve({ onReport() {} });
  const real = Date.now;
  const clock = vi.spyOn(Date, "now").mockImplementation(() => real() - 60_000);
  cleanups.push(() => clock.mockRestore());
  expect(watch.of("hawser.server.time.ahead")).toBeCloseTo(60, -1);
});

test("backups show their age, and a place that cannot be written", async () => {
  const watch = new Watch();
  const to = mkdtempSync(join(tmpdir(), "hawser-archive-"));
  cleanups.push(() => rmSync(to, { recursive: true, force: true }));
  const server = await watch.serve({ continuousBackup: { to }, onReport() {} });
  rmSync(to, { recursive: true });
  writeFileSync(to, "");
  await watch.open(server.address);
  await until(() => watch.of("hawser.server.backup.problem") === 1);
  await until(() => watch.of("hawser.server.backup.age", { kind: "continuous" }) > 0);
  expect(watch.of("hawser.server.backup.age", { kind: "file" })).toBe(0);
  for await (const _bytes of server.backup());
  expect(watch.of("hawser.server.backup.age", { kind: "file" })).toBeGreaterThan(0);
});

test("an archive that is gone shows as a warning", async () => {
  const watch = new Watch();
  const to = mkdtempSync(join(tmpdir(), "hawser-archive-"));
  const usual = limits.archiveLookMs;
  Object.assign(limits, { archiveLookMs: 10 });
  cleanups.push(() => void Object.assign(limits, { archiveLookMs: usual }));
  // A later format records the archive, and the leader then waits for the directory.
  const server = await watch.serve({ continuousBackup: { to }, logFormatMax: 5, onReport() {} });
  await watch.open(server.address);
  await until(() => server.status().continuousBackup?.ageMs === 0);
  expect(watch.of("hawser.server.backup.warnings", { kind: "was_empty" })).toBe(0);
  rmSync(to, { recursive: true });
  await until(() => watch.of("hawser.server.backup.warnings", { kind: "was_empty" }) === 1);
  await server.stop();
  rmSync(to, { recursive: true, force: true });
});

test("the rewriting of rows shows until it has ended", async () => {
  Object.assign(limits, { rowsRewrittenPerEntryMax: 1 });
  const built = await build(schemaOf(2));
  const stateMachine = clubOf(built, {}, { oldestVersion: 1 });
  const watch = new Watch();
  const shown: number[] = [];
  const onReport = ({ type }: { readonly type: string }) => {
    if (type.startsWith("version")) shown.push(watch.of("hawser.server.state_machine.rewriting"));
  };
  const server = await watch.serve({ stateMachine, onReport });
  await server.upgrade({ version: 1 });
  const changes = [1, 2, 3].map((id) => ({ put: { id, paid: 0, owed: 0 } }));
  await server.order({ type: "ChangeRows", table: "counts", changes, onlyNew: false }, "ann");
  shown.length = 0;
  await server.upgrade();
  expect(shown).toEqual([1, 0]);
});

test("the tables, failures and handlers of a service", async () => {
  const built = await build(schemaOf(1));
  const codec = built.clientCodec(1);
  const watch = new Watch();
  const tick = () => {
    throw new Error("not yet");
  };
  const server = await watch.serve({
    stateMachine: clubOf(built, { timers: { tick }, sessionCreated() {} }),
    onReport() {},
  });
  const client = await connect({ members: { a: server.address }, codec });
  cleanups.push(() => client.close());
  const run = runner((command) => client.submit(command));
  await run(({ tables, timers, work, atUnixMs }) => {
    for (const id of [1, 2]) tables.counts.put(count(id));
    for (const id of [1, 2, 3]) timers.tick.set(id, atUnixMs);
    for (const to of ["a", "b", "c"]) work.inOrder("line", mail(to));
  });
  await run(() => REFUSE);
  await run(({ tables }) => tables.counts.range() && REFUSE);
  await expect(run(tick)).rejects.toThrow("not yet");
  await run(() => {
    for (const end = performance.now() + limits.handlerSlowMs; performance.now() < end;);
  });
  await client.query({ type: "Read", table: "counts" });
  await expect(client.query({ type: "Read", table: "of a user" })).rejects.toMatchObject({
    code: "ERR_INVALID_REQUEST",
  });
  const calls = (kind: string, message: string) =>
    ["answered", "refused", "threw"].map((outcome) =>
      watch.of("hawser.server.handlers.calls", { kind, message, outcome }),
    );
  expect(calls("command", "Run")).toEqual([2, 2, 1]);
  expect(calls("query", "Read")).toEqual([1, 0, 1]);
  expect(watch.of("hawser.server.handlers.time", { message: "Run" })).toBeGreaterThanOrEqual(0.02);
  expect(["counts", "users"].map((table) => watch.of("hawser.server.tables.rows", { table }))).toEqual([2, 0]);
  expect(watch.of("hawser.server.tables.size", { table: "counts" })).toBeGreaterThan(2 * 64);

  const work = { Mail: () => Promise.reject(new Error("down")) };
  const worker = await connect({ members: { a: server.address }, codec, jobs: work });
  cleanups.push(() => worker.close());
  await watch.see("hawser.server.memory.size", { part: "failed_jobs" });
  expect(watch.of("hawser.server.memory.limit", { part: "failed_jobs" })).toBe(limits.workPendingBytesMax);
  const kept = ["failed_timers", "failed_jobs", "lines", "queued_jobs", "handled_jobs", "errors"];
  expect(kept.map((table) => watch.of("hawser.server.system_tables.rows", { table }))).toEqual([3, 1, 1, 2, 0, 3]);
  const handler = "timers.tick";
  expect(watch.of("hawser.server.other_handlers.calls", { handler, outcome: "threw" })).toBeGreaterThanOrEqual(3);
  expect(watch.of("hawser.server.other_handlers.time", { handler })).toBeGreaterThan(0);
  await watch.see("hawser.server.other_handlers.calls", { handler: "sessionCreated", outcome: "returned" });
  expect(watch.of("hawser.server.handlers.rows", { handler: "commands.Run", access: "written" })).toBe(2);
  expect(watch.of("hawser.server.handlers.rows", { handler: "commands.Run", access: "read" })).toBe(2);
  expect(watch.of("hawser.server.handlers.slow_calls", { handler: "commands.Run" })).toBeGreaterThan(0);
  expect(watch.telemetry.text()).not.toContain("of a user");
});

test("a stalled migration that 0.5.0 has begun shows as a problem", async () => {
  const built = await build(schemaOf(2));
  const watch = new Watch();
  let isBroken = false;
  const users: Passes<Types>["users"] = (row, { tables }) => {
    if (isBroken) throw new Error("broken");
    tables.people.put(row);
  };
  const stateMachine = clubOf(built, { migrations: { 2: { up: { users } } } }, { oldestVersion: 1, hasBatches: true });
  const onReport = (report: ServerReport) => {
    isBroken = report.type === "versionChanged" ? report.version === 2 : isBroken;
  };
  const server = await watch.serve({ stateMachine, onReport, limits: { rowsRewrittenPerEntryMax: 1 } });
  await server.upgrade({ version: 1 });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  cleanups.push(() => client.close());
  await runner((command) => client.submit(command))(({ tables }) =>
    [1, 2, 3].map((id) => tables.users.put({ id, mail: `m${id}` })),
  );
  const stalls = () => watch.of("hawser.server.problems", { problem: "migration_stalls" });
  expect(stalls()).toBe(0);
  server.upgrade().catch(() => {});
  await until(() => stalls() === 1);
  isBroken = false;
  await until(() => stalls() === 0);
});

test("rules and shares count whom they refuse", async () => {
  const built = await buildOffice();
  const watch = new Watch();
  const claims = () => ({ role: "clerk" });
  const server = await watch.serve({ stateMachine: office(built), claims, limits: { queriesPendingMax: 4 } });
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1) });
  cleanups.push(() => client.close());
  await expect(client.submit({ type: "Add", kind: "Mail" })).rejects.toHaveProperty("code", "ERR_FORBIDDEN");
  expect(watch.of("hawser.server.rules.refusals", { rule: "Add" })).toBe(1);
  await Promise.allSettled([1, 2, 3].map(() => client.query({ type: "Who" })));
  expect(watch.of("hawser.server.shares.refused", { limit: "queriesPendingMax" })).toBe(1);
});

test("an event that its caller has not read", async () => {
  const built = await buildOffice();
  const watch = new Watch();
  const server = await watch.serve({ stateMachine: office(built), claims: () => ({ role: "clerk" }) });
  const http = httpApi({ server, api: built.api });
  cleanups.push(() => http.stop());
  const { body } = await http.fetch(new Request("http://localhost/watch/Who"), { address: "127.0.0.1" });
  expect(watch.of("hawser.server.http.unsent")).toBeGreaterThan(0);
  await body?.cancel();
  expect(watch.of("hawser.server.http.unsent")).toBe(0);
});

test("requests and watches over HTTP, and the certificate", async () => {
  const built = await build(schemaOf(1));
  const watch = new Watch();
  const data = mkdtempSync(join(tmpdir(), "hawser-whole-"));
  cleanups.push(() => rmSync(data, { recursive: true }));
  const authority = new Certificates();
  const { certFile: httpCert, keyFile: httpKey } = authority.sign("server");
  const addresses = { address: "tcp://127.0.0.1:0", httpAddress: "https://127.0.0.1:0", adminAddress: "off" };
  const settings = { ...addresses, data, httpCert, httpKey, logLevel: "error" };
  const started = await startService({
    stateMachine: clubOf(built),
    api: built.api,
    telemetry: watch.telemetry,
    settings,
  });
  cleanups.push(started.stop);
  get(`${started.httpAddress}/watch/Read?table=counts`, { ca: pemOf(authority.ca.certFile) });
  await watch.see("hawser.server.http.requests", { route: "/watch/Read", status: "200" });
  expect(watch.of("hawser.server.http.open", { kind: "watch" })).toBe(1);
  expect(watch.of("hawser.server.certificate.time_left", { use: "http" }) / 86_400).toBeCloseTo(30, 1);
});

test("every metric of the catalogue has moved", () => {
  expect(Object.keys(metrics).filter((name) => !moved.has(name))).toEqual([]);
});

/** An engine whose read barriers wait. */
function withBarrier(engine: ConsensusEngine, ready: () => Promise<void>): ConsensusEngine {
  return {
    get leadership() {
      return engine.leadership;
    },
    start: (application) => engine.start(application),
    propose: (payload) => engine.propose(payload),
    readBarrier: () => ready().then(() => engine.readBarrier()),
    saveSnapshot: (index, chunks) => engine.saveSnapshot(index, chunks),
    stop: () => engine.stop(),
  };
}

const KiB = 1024;
const MiB = 1024 * KiB;

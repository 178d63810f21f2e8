import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import { prometheus } from "hawser/prometheus";
import { createServer, limits, type StateMachine, startServer, UnavailableError } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { memoryEngine } from "hawser/server/memory";
import { expect, test } from "vitest";
import { ask, changed, cleanup, open, type Served, serve } from "../support/admin-stage.ts";
import { until } from "../support/until.ts";
import { connected } from "./raw-connection.ts";

const CHUNKS = 40;

function machine(restore: StateMachine["restore"]): StateMachine {
  const snapshot = () => Array.from({ length: CHUNKS }, () => new Uint8Array(200_000));
  return { apply: (command) => command, query: (query) => query, snapshot, restore };
}

/** A server with an endpoint that has not started yet. Its directory has a snapshot. */
async function prepared(restore: StateMachine["restore"]): Promise<Served> {
  const directory = mkdtempSync(join(tmpdir(), "hawser-admin-"));
  cleanup(() => rmSync(directory, { recursive: true }));
  const options = { memberId: "a", address: "tcp://127.0.0.1:0", stateMachine: machine(restore), onReport() {} };
  const before = prometheus();
  const first = await startServer({
    ...options,
    engine: lmdbEngine({ directory }),
    snapshotEntries: 1,
    telemetry: before,
  });
  const client = await connect({ members: { a: first.address } });
  await until(() => /snapshot_duration_seconds_count\{[^}]*"stored"\} 1/.test(before.text()));
  await client.disconnect();
  await first.stop();

  const telemetry = prometheus();
  const server = createServer({ ...options, engine: lmdbEngine({ directory }), telemetry });
  cleanup(() => server.stop());
  const admin = await startAdminEndpoint({ server, telemetry });
  cleanup(() => admin.stop());
  return { server, admin, telemetry };
}

test("the endpoint answers while a member loads, and tells progress from a hang", async () => {
  let goOn: (() => void) | undefined;
  const { server, admin } = await prepared(async (chunks) => {
    let count = 0;
    for await (const _ of chunks) {
      if (++count !== CHUNKS / 2) continue;
      await new Promise<void>((resolve) => {
        goOn = resolve;
      });
    }
  });
  const answerOf = async (path: string) => {
    const { status, body } = await ask(admin, path);
    return { status, ...JSON.parse(body) };
  };
  expect(await answerOf("/readyz")).toMatchObject({ status: 503 });
  const started = server.start();
  cleanup(() => goOn?.());
  await until(() => goOn !== undefined);

  const health = await answerOf("/healthz");
  expect(health).toMatchObject({ status: 200, phase: "starting", loading: { step: "restoring", isStalled: false } });
  expect(health.loading.doneBytes).toBeGreaterThan((CHUNKS / 2) * 200_000);
  expect(await answerOf("/readyz")).toMatchObject({
    status: 503,
    reason: expect.stringContaining("restores a snapshot"),
  });
  expect((await ask(admin, "/metrics")).body).toContain('hawser_server_loading{member="a"} 1');
  expect(await answerOf("/api/status")).toMatchObject({ status: 200, member: { phase: "starting" } });
  expect(await answerOf("/api/sessions")).toMatchObject({ status: 200 });

  const { loadSilenceMaxMs } = limits;
  Object.assign(limits, { loadSilenceMaxMs: health.loading.idleMs });
  const stalled = await answerOf("/healthz").finally(() => Object.assign(limits, { loadSilenceMaxMs }));
  expect(stalled).toMatchObject({ status: 503, loading: { isStalled: true } });

  goOn?.();
  await started;
  expect(await answerOf("/healthz")).toEqual({ status: 200, phase: "serving" });
  expect(await answerOf("/readyz")).toEqual({ status: 200, ready: true, reason: null });
});

test("a state machine that only computes while it restores does not keep probes waiting", async () => {
  let isAnswered = false;
  let answeredAt: number | undefined;
  const { server, admin } = await prepared(async (chunks) => {
    void ask(admin, "/healthz").then(() => {
      isAnswered = true;
    });
    let count = 0;
    for await (const _ of chunks) {
      count += 1;
      if (isAnswered) answeredAt ??= count;
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * limits.applyBurstMs);
    }
  });
  await server.start();
  expect(answeredAt).toBeLessThan(CHUNKS);
});

test("the endpoint ends with a start that fails", async () => {
  const { server, admin } = await prepared(() => Promise.reject(new Error("an unknown format")));
  await expect(server.start()).rejects.toThrow("an unknown format");
  await expect.poll(() => connected(admin.address).catch(({ code }) => code)).toBe("ECONNREFUSED");
});

test("/readyz names the problem while commands are refused", async () => {
  const engine = memoryEngine();
  let error: Error | undefined;
  const propose = (payload: Uint8Array) => (error === undefined ? engine.propose(payload) : Promise.reject(error));
  const served = await serve({}, { engine: changed(engine, "propose", () => propose), onReport() {} });
  const client = await open(served);
  const readiness = async () => {
    const { status, body } = await ask(served.admin, "/readyz");
    return { status, ...JSON.parse(body) };
  };

  const cause = Object.assign(new Error("/secret/place"), { code: "ENOSPC" });
  error = new UnavailableError(cause.message, { cause });
  const answer = client.submit(Buffer.from("add one"));
  const problem = "commands are refused: the disk is full, or the store has reached its quota";
  await expect.poll(readiness).toEqual({ status: 200, ready: true, reason: null, problem, problems: ["storage_full"] });
  error = new UnavailableError("no majority");
  await expect.poll(readiness).toMatchObject({ problem: expect.stringContaining("the last commit failed") });
  error = undefined;
  await answer;
  expect(await readiness()).toEqual({ status: 200, ready: true, reason: null });
});

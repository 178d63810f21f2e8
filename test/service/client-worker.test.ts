import { type Client, connect, limits, type Transport, type WorkAttempt } from "hawser/client";
import { decodeClientMessage } from "hawser/protocol";
import { startServer, type WorkOptions } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { createMemoryTransport } from "hawser/transport/memory";
import { expect, test } from "vitest";
import { positionOf } from "../support/ids.ts";
import { until } from "../support/until.ts";
import { bytesOf, openWorkshop, textOf, Workshop } from "./workshop.ts";

/** Adds a job whose time limit is beyond the test's own, unless the options set one. */
function addJob(client: Client, text: string, options: WorkOptions = {}): Promise<Uint8Array> {
  return client.submit(bytesOf(`work job ${text} ${JSON.stringify({ timeoutMs: 1e9, retryAfterMs: 0, ...options })}`));
}

/** A handler that ends when the test says so. */
function heldHandler() {
  const started: (WorkAttempt & { readonly text: string; finish(): void })[] = [];
  const job = (piece: Uint8Array, attempt: WorkAttempt) =>
    new Promise<void>((finish) => started.push({ ...attempt, text: textOf(piece), finish }));
  return { started, work: { job }, texts: () => started.map(({ text }) => text) };
}

test("a handler's result reaches the state machine, and a throw fails one attempt", async () => {
  const { open, machine } = await openWorkshop();
  await addJob(await open(), "a");
  const worker: Client = await open({
    jobs: {
      async job(piece, { attempt, workId }) {
        if (attempt < 3) throw new Error("not yet");
        return bytesOf(`${textOf(piece)} ${positionOf(workId)} ${worker.sessionId.length > 0}`);
      },
    },
  });
  await expect.poll(() => machine.ends).toEqual(["a done in attempt 3: a 1 true"]);
});

test("handlers that end in one turn report in one frame, even if their worker closes in that turn", async () => {
  const memory = createMemoryTransport();
  const reportsByFrame: number[] = [];
  const transport: Transport = {
    ...memory,
    connect(address, handlers) {
      const connection = memory.connect(address, handlers);
      const send = connection.send.bind(connection);
      connection.send = (frame) => {
        const { message } = decodeClientMessage(frame);
        const reports = (message.type === "Batch" ? message.items : [message]).filter(
          ({ type }) => type === "FinishWork",
        );
        if (reports.length > 0) reportsByFrame.push(reports.length);
        return send(frame);
      };
      return connection;
    },
  };
  const machine = new Workshop();
  const members = { a: "memory://a" };
  const options = { memberId: "a", address: members.a, engine: memoryEngine(), stateMachine: machine, transport };
  await using _server = await startServer(options);
  const { started, work } = heldHandler();
  await using worker = await connect({ members, transport, jobs: work, jobConcurrency: 30 });
  for (let job = 0; job < 30; job++) await addJob(worker, `${job}`);
  await until(() => started.length === 30);

  for (const { finish } of started.splice(0, 20)) finish();
  await until(() => machine.ends.length === 20);
  for (const { finish } of started) finish();
  for (let step = 0; step < 20; step++) await Promise.resolve();
  await worker.close();
  await until(() => machine.ends.length === 30);
  expect(reportsByFrame).toEqual([20, 10]);
  expect(machine.ends.filter((end) => !end.includes("done in attempt 1"))).toEqual([]);
});

test.each<[string, () => unknown, string | RegExp]>([
  ["an error", () => Promise.reject(new Error("the provider is down")), "the provider is down"],
  ["nothing", () => Promise.reject(undefined), "undefined"],
  ["an object without a text", () => Promise.reject(Object.create(null)), "no reason was given"],
  ["a long and broken text", () => Promise.reject(`\ud800${"😀".repeat(9_999)}`), /: \ufffd(😀){255}$/u],
])("the state machine learns why the last attempt failed: %s", async (_, job, problem) => {
  const { open, machine } = await openWorkshop();
  await addJob(await open({ jobs: { job: job as () => void } }), "a", { attemptsMax: 2 });
  await until(() => machine.ends.length > 0);
  expect(machine.ends[0]).toContain("a failed in attempt 2");
  expect(machine.ends[0]).toMatch(problem);
});

test.each<[string, () => unknown, string]>([
  ["is no bytes", () => "text", 'the payload is "text", it must be a Uint8Array'],
  ["is too long", () => new Uint8Array(limits.payloadBytesMax + 1), "the limit is 1048576"],
])("a job whose result %s is not done again", async (_, job, problem) => {
  const { open, machine } = await openWorkshop();
  await addJob(await open({ jobs: { job: job as () => void } }), "a", { attemptsMax: 2 });
  await until(() => machine.ends.length > 0);
  expect(machine.ends[0]).toContain("a failed in attempt 1");
  expect(machine.ends[0]).toContain(problem);
});

test.each([undefined, 3, 1_000])("a worker with a jobConcurrency of %s runs that many jobs", async (jobConcurrency) => {
  const { open, machine } = await openWorkshop();
  const count = jobConcurrency ?? 1;
  const { started, work } = heldHandler();
  const worker = await open({ jobs: work, jobConcurrency });
  await Promise.all(Array.from({ length: count + 1 }, (_, index) => addJob(worker, `p${index}`)));
  await worker.query(bytesOf("count"));
  await expect.poll(() => started.length).toBe(count);
  for (const { finish } of started) finish();
  await expect.poll(() => [machine.ends.length, started.length]).toEqual([count, count + 1]);
});

test("the successor of a cancelled job waits for its handler", async () => {
  const { open } = await openWorkshop();
  const { started, work, texts } = heldHandler();
  const worker = await open({ jobs: work });
  await Promise.all([addJob(worker, "a"), addJob(worker, "b")]);
  await until(() => started.length === 1);
  await worker.submit(bytesOf(`cancel ${started[0]?.workId}`));
  await worker.query(bytesOf("count"));
  expect(texts()).toEqual(["a"]);
  started[0]?.finish();
  await expect.poll(texts).toEqual(["a", "b"]);
});

test("a cancel fires the signal, and the next job goes to a worker with a free place in its first attempt", async () => {
  const { open, machine } = await openWorkshop();
  const { started, work, texts } = heldHandler();
  const busy = await open({ jobs: work });
  await Promise.all([addJob(busy, "a"), addJob(busy, "b", { attemptsMax: 1 })]);
  await until(() => started.length === 1);
  await busy.submit(bytesOf(`cancel ${started[0]?.workId}`));
  await open({ jobs: { job: (piece) => piece } });
  await expect.poll(() => machine.ends).toEqual(["b done in attempt 1: b"]);
  expect(started[0]?.signal.reason).toMatchObject({ code: "ERR_ABORTED", message: "the job was cancelled" });
  expect(texts()).toEqual(["a"]);
});

test("the signal fires at the time limit, and a handler that hangs blocks no other job", async () => {
  const { open, machine } = await openWorkshop({ sessionTimeoutMs: 900_000 });
  const { started, work, texts } = heldHandler();
  const worker = await open({ jobs: work, keepAliveIntervalMs: 800_000 });
  await Promise.all([addJob(worker, "hangs", { timeoutMs: 500, attemptsMax: 1 }), addJob(worker, "good")]);
  await expect.poll(texts).toContain("good");
  expect(started[0]?.signal.reason).toMatchObject({ code: "ERR_TIMEOUT" });
  for (const { finish } of started) finish();
  await expect
    .poll(() => machine.ends)
    .toEqual([expect.stringContaining("hangs failed in attempt 1"), "good done in attempt 1: "]);
});

test("a job runs once over lost connections, and its outcome waits for the next one", async () => {
  const { open, openBehindProxy, proxy, machine } = await openWorkshop();
  const { started, work, texts } = heldHandler();
  const worker = await openBehindProxy({ jobs: work });
  await addJob(await open(), "a");
  await until(() => started.length === 1);
  proxy.cut();
  await worker.query(bytesOf("count"));
  proxy.set("blackhole");
  started[0]?.finish();
  await worker.capacity();
  await worker.disconnect();
  proxy.set("pass");
  await worker.connect();
  await expect.poll(() => machine.ends).toEqual(["a done in attempt 1: "]);
  expect(texts()).toEqual(["a"]);
});

test("close() stops the handlers, and their attempts count", async () => {
  const { open, machine } = await openWorkshop();
  const { started, work } = heldHandler();
  const worker = await open({ jobs: work });
  await addJob(worker, "a", { attemptsMax: 1 });
  await until(() => started.length === 1);
  await worker.close();
  expect(started[0]?.signal.reason).toMatchObject({ code: "ERR_CLOSED" });
  await expect.poll(() => machine.ends).toEqual(["a failed in attempt 1: the worker was closed"]);
});

test("drain() lets the handlers end, and leaves the other jobs their attempts", async () => {
  const { open, machine, sessionCount } = await openWorkshop();
  const { started, work, texts } = heldHandler();
  const [worker, client] = [await open({ jobs: work, jobConcurrency: 2 }), await open()];
  await addJob(client, "a", { attemptsMax: 1 });
  await until(() => started.length === 1);
  const drained = worker.drain();
  for (const text of ["b", "c"]) await addJob(client, text, { attemptsMax: 1 });
  await worker.query(bytesOf("count"));
  started[0]?.finish();
  await drained;
  expect([texts(), sessionCount()]).toEqual([["a"], 1]);
  await open({ jobs: { job() {} } });
  await expect.poll(() => machine.ends).toEqual(["a", "b", "c"].map((text) => `${text} done in attempt 1: `));
});

test("the end of its session stops a handler, and the renewed session gets the next attempt", async () => {
  const { open, sessionCount } = await openWorkshop();
  const { started, work } = heldHandler();
  const worker = await open({ jobs: work, renewSession: true, sessionTimeoutMs: 1_000 });
  await addJob(worker, "a");
  await until(() => started.length === 1);
  await worker.disconnect();
  await until(() => sessionCount() === 0);
  await worker.connect();
  await expect.poll(() => started.map(({ attempt }) => attempt)).toEqual([1, 2]);
  expect(started[0]?.signal.reason).toMatchObject({ code: "ERR_SESSION_EXPIRED" });
});

test.each([
  [{ jobs: { job() {} }, workConcurrency: 2 }, "write jobConcurrency"],
  [{ jobs: {} }, "it must have a function for each job type"],
  [{ jobs: () => {} }, "it must have a function for each job type"],
  [{ jobs: { job: 1 } }, "it must have a function for each job type"],
  [{ jobConcurrency: 2 }, "jobs is undefined"],
  [{ work: { job() {} } }, 'there is no option "work"; write jobs'],
  [{ jobs: { job() {} }, jobConcurrency: 0 }, "jobConcurrency is 0"],
  [{ jobs: { job() {} }, jobConcurrency: 10_000 }, "the limit is 9999"],
  [{ jobs: { job() {} }, protocolVersionMax: 2 }, "the option jobs needs 3"],
  [{ jobs: { "zraft-x"() {} } }, "belong to the protocol"],
])("%j is refused", async (options, problem) => {
  await expect(connect({ members: { a: "tcp://127.0.0.1:1" }, ...(options as object) })).rejects.toThrow(problem);
});

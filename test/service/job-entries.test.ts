import { connect } from "hawser/client";
import { type CommandContext, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { useLimits } from "../support/use-limits.ts";
import { bytesOf, textOf, Workshop } from "./workshop.ts";

// An entry of the log is a flush of the disk, or a round trip to etcd.

const JOBS = 20;
const HOUR_MS = 3_600_000;

test("a lone job for a worker with handlers takes two entries", async () => {
  const { server, machine, members } = await start();
  const [producer, worker] = [await connect({ members }), await connect({ members, jobs: { job() {} } })];
  for (const client of [producer, worker]) onTestFinished(() => client.close());
  const before = server.appliedIndex;
  for (let count = 1; count <= JOBS; count++) {
    await producer.submit(bytesOf("work job text {}"));
    await expect.poll(() => machine.ends.length, { interval: 1 }).toBe(count);
  }
  expect(server.appliedIndex - before).toBe(2 * JOBS);
});

test.each(["before", "after"])(
  "a lone job without options takes two entries if it is acknowledged %s its last command",
  async (when) => {
    useLimits({ acknowledgementWaitMaxMs: HOUR_MS });
    const { server, members } = await start();
    const producer = await connect({ members });
    const worker = await connect({ members, capabilities: { job: "yes" }, acknowledge: "explicit" });
    for (const client of [producer, worker]) onTestFinished(() => client.close());
    const before = server.appliedIndex;
    let count = 0;
    await producer.submit(bytesOf("enqueue"));
    for await (const request of worker.serverRequests) {
      if (when === "before") request.ack();
      // The answer shows that the server has had the acknowledgement for a while.
      await worker.query(bytesOf("count"));
      expect(textOf(await worker.submit(request.payload))).toBe("true");
      if (when === "after") request.ack();
      await worker.query(bytesOf("count"));
      if (++count === JOBS) break;
      await producer.submit(bytesOf("enqueue"));
    }
    expect(server.appliedIndex - before).toBe(2 * JOBS);
  },
);

test("an acknowledgement that no other record follows gets an entry of its own", async () => {
  const { server, members } = await start();
  const worker = await connect({ members, capabilities: { job: "yes" }, acknowledge: "explicit" });
  onTestFinished(() => worker.close());
  const pending = () => server.sessions()[0]?.serverRequestsPending;
  await worker.submit(bytesOf("enqueue"));
  for await (const request of worker.serverRequests) {
    expect(pending()).toBe(1);
    request.ack();
    break;
  }
  await expect.poll(pending).toBe(0);
});

test("an acknowledgement that holds up a later one does not wait, so the next command finds the outbox empty", async () => {
  useLimits({ acknowledgementWaitMaxMs: HOUR_MS });
  const { server, members } = await start();
  const worker = await connect({ members, capabilities: { job: "yes" }, acknowledge: "explicit" });
  onTestFinished(() => worker.close());
  const pending = () => server.sessions()[0]?.serverRequestsPending;
  for (let count = 0; count < 10; count++) await worker.submit(bytesOf("enqueue"));
  let count = 0;
  for await (const request of worker.serverRequests) {
    request.ack();
    count += 1;
    await worker.query(bytesOf("count"));
    // Only the newest acknowledgement waits.
    await expect.poll(pending).toBe(10 - count + 1);
    if (count === 10) break;
  }
  await worker.submit(bytesOf("add"));
  expect(pending()).toBe(0);
});

test("a server that stops writes the acknowledgements that wait", async () => {
  useLimits({ acknowledgementWaitMaxMs: HOUR_MS });
  const { server, members } = await start();
  const worker = await connect({ members, capabilities: { job: "yes" } });
  onTestFinished(() => worker.close());
  await worker.submit(bytesOf("enqueue"));
  for await (const _ of worker.serverRequests) break;
  await worker.query(bytesOf("count"));
  expect(server.sessions()[0]?.serverRequestsPending).toBe(1);
  await server.stop();
  expect(server.sessions()[0]?.serverRequestsPending).toBe(0);
});

/** Also has work without options: `enqueue` adds a job, whose payload is the command that completes it. */
class JobShop extends Workshop {
  override apply(command: Uint8Array, context: CommandContext): Uint8Array {
    const [verb, workId] = textOf(command).split(" ");
    if (verb === "enqueue") return bytesOf(context.work.add("job", (id) => bytesOf(`complete ${id}`)));
    if (verb === "complete") return bytesOf(context.work.complete(Number(workId)));
    return super.apply(command, context);
  }
}

async function start() {
  // An idle leader adds an entry with its last check, so a short pause of this process would change the count.
  useLimits({ lastCheckAfterMs: HOUR_MS });
  const machine = new JobShop();
  const address = "tcp://127.0.0.1:0";
  const server = await startServer({ memberId: "a", address, engine: memoryEngine(), stateMachine: machine });
  onTestFinished(() => server.stop());
  return { server, machine, members: { a: server.address } };
}

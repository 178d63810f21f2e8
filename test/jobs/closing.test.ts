import { connect } from "hawser/client";
import { memoryEngine } from "hawser/server/memory";
import { expect, onTestFinished, test } from "vitest";
import { encodeClientMessage } from "../../generated/protocol/codec.ts";
import { newestVersion } from "../../generated/protocol/versions.ts";
import { deferred } from "../../runtime/shared/shell/deferred.ts";
import { resolveTransport } from "../../runtime/transport/named.ts";
import type { ClientConnection, Transport } from "../../runtime/transport/transport.ts";
import { mail, runner } from "../support/club.ts";
import { slowed } from "../support/slowed-engine.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { built, SENT, startPostOffice, withJobs } from "./post-office.ts";
import { workerKinds } from "./worker-kinds.ts";

/** A worker has finished a job, and the leader has refused the report because a command of that worker waits for the disk. */
async function refusedReport(retryAfterMs: number) {
  let disk = Promise.resolve();
  const office = await startPostOffice(withJobs({ attemptsMax: 2, retryAfterMs: 1 }), {
    engine: slowed(memoryEngine(), () => disk),
    limits: { sessionProposalsMax: 1, retryAfterMs },
  });
  const tcp = resolveTransport(undefined, undefined);
  const connections: ClientConnection[] = [];
  const transport: Transport = {
    name: tcp.name,
    authenticatesClients: tcp.authenticatesClients,
    checkAddress: (address) => tcp.checkAddress(address),
    listen: (...args) => tcp.listen(...args),
    connect(...args) {
      const connection = tcp.connect(...args);
      connections.push(connection);
      return connection;
    },
  };
  const [started, mailed, written] = [deferred(), deferred(), deferred()];
  async function Mail() {
    started.resolve();
    await mailed.promise;
    return SENT;
  }
  const members = { a: office.server.address };
  const worker = await connect({ members, transport, codec: built.clientCodec(1), jobs: { Mail } as never });
  onTestFinished(() => worker.close());
  await office.run(({ work }) => work.add(mail("ann")));
  await started.promise;
  disk = written.promise;
  runner((command) => worker.submit(command))(() => {}).catch(() => {});
  mailed.resolve();
  await until(() => office.reports.some(({ type }) => type === "overloaded"));
  return { office, worker, connections, resumeDisk: written.resolve };
}

test("close() sends a refused report again, so the job is done", async () => {
  useLimits({ closeTimeoutMs: 1e6 });
  const { office, worker, resumeDisk } = await refusedReport(1);
  const closed = worker.close();
  resumeDisk();
  await closed;
  expect(office.jobs()).toEqual([]);
  expect(office.reports).toContainEqual(expect.objectContaining({ type: "sessionEnded", reason: "ClientShutdown" }));
});

test("the attempt counts if a worker closes without its refused report, as those of 0.4.0 do", async () => {
  const { office, connections, resumeDisk } = await refusedReport(1e6);
  connections[0]?.send(encodeClientMessage({ type: "CloseSession", reason: "ClientShutdown" }, newestVersion));
  resumeDisk();
  await until(() => office.reports.some(({ type }) => type === "sessionEnded"));
  expect((await (await workerKinds.native(office)).next()).attempt).toBe(2);
});

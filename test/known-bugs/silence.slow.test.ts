/** A client of typed calls sends a message, and then hears nothing for minutes. */
import { expect } from "vitest";
import { ClientCore } from "../../runtime/calls/core/client-core.ts";
import { clientCalls } from "../calls/generated/shelf/calls.ts";
import { knownBug } from "./known-bug.ts";

/** Returns the number of unconfirmed messages at each end of a connection. */
function releasesAfterCallsOf(type: string): readonly number[] {
  const releases: number[] = [];
  const limits = { inFlightMax: 256, waitingMax: 256, lateAnswerMs: Number.POSITIVE_INFINITY, lostAfterMs: 30_000 };
  const core = new ClientCore(
    clientCalls,
    { ...limits, version: 2, reconnects: true, hidesConnections: false },
    {
      canWrite: () => true,
      write() {},
      wasEstablished: () => true,
      setReading: () => true,
      unclaimed: () => true,
      wake() {},
      report() {},
      release: (_, unconfirmed) => releases.push(unconfirmed),
    },
  );
  for (const [minute, each] of ["Note", type, type, type].entries()) {
    const [flow, message] = [clientCalls.flows.findLast(({ ask }) => ask === each), { type: each, key: "k" }];
    core.start({ flow, message, timeoutMs: 30_000, resolve() {}, reject() {} }, minute * 60_000);
    core.deadline(minute * 60_000 + 30_000);
  }
  return releases;
}

knownBug("stalled-sends", "calls without an id time out at a busy server", async () => {
  const releases = releasesAfterCallsOf("Peek");
  return () => expect(releases).not.toContain(1);
});

knownBug("silent-after-send", "calls with ids time out on a dead connection", async () => {
  const releases = releasesAfterCallsOf("Take");
  return () => expect(releases).not.toEqual([]);
});

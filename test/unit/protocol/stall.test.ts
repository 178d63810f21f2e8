import { expect, test } from "vitest";
import type { LogRecord } from "../../../generated/log/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import { ServerEndpoint } from "../../../runtime/protocol/server/server-endpoint.ts";
import { Notebook } from "../../support/notebook.ts";

/** A leader with sessions of the given leases in milliseconds, whose clients are silent. */
class Leader {
  readonly #replicated = new ReplicatedState(new Notebook());
  readonly #endpoint = new ServerEndpoint({
    table: this.#replicated,
    memberId: "node-1",
    members: [],
    protocolVersionMax: 2,
    sessionTimeoutMs: limits.sessionTimeoutMs,
    sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
    sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
    resendAfterMs: limits.resendAfterMs,
    unixMs: () => 0,
    newSessionId: () => "unused",
  });
  #now = 0;
  /** The time at which the end of each session was proposed. */
  readonly ends: Map<string, number> = new Map();

  constructor(leases: readonly number[]) {
    const capabilities = { a: "1" };
    const records = leases.map((sessionTimeout): LogRecord => {
      const nonce = BigInt(sessionTimeout);
      return { type: "CreateSession", sessionId: `lease ${sessionTimeout}`, nonce, capabilities, sessionTimeout };
    });
    this.#replicated.applyEntry({ index: 1, proposedAt: 0, records });
    this.#endpoint.step({ type: "leadership", leadership: { role: "leader", term: 1 } }, 0);
  }

  /** Advances the time, and wakes the endpoint at its deadlines. */
  live(untilMs: number, isBehind = false): void {
    for (let at = this.#endpoint.nextDeadline; at !== undefined && at <= untilMs; at = this.#endpoint.nextDeadline) {
      this.#wake(at, isBehind);
    }
    this.#now = untilMs;
  }

  /** Pauses the process, and wakes it late. */
  standStill(durationMs: number): void {
    this.#wake(this.#now + durationMs);
  }

  #wake(now: number, isBehind = false): void {
    this.#now = now;
    for (const effect of this.#endpoint.step({ type: "deadline", isBehind }, now)) {
      if (effect.type === "propose") this.ends.set(effect.record.sessionId, now);
    }
  }
}

test("a server that stood still for longer than a lease waits a whole lease more", () => {
  const leader = new Leader([2_000]);
  leader.live(1_900);
  leader.standStill(4_500);
  leader.live(60_000);
  expect([...leader.ends]).toEqual([["lease 2000", 1_900 + 4_500 + 2_000]]);
});

test("it does so for the sessions that may have suffered, and for no other", () => {
  const leader = new Leader([2_000, 90_000]);
  leader.live(1_900);
  leader.standStill(1_000);
  leader.live(100_000);
  expect(leader.ends.get("lease 2000")).toBe(1_900 + 1_000 + 2_000);
  expect(leader.ends.get("lease 90000")).toBe(90_000);
});

test("one that is late again and again, as a busy process is, still ends what nobody needs", () => {
  const leader = new Leader([2_000]);
  for (let now = 0; now < 2_000; now += 500) {
    leader.live(now);
    leader.standStill(400);
  }
  leader.live(2_000);
  expect([...leader.ends]).toEqual([["lease 2000", 2_000]]);
});

test("while clients wait to be heard no lease ends, and then each is a whole one", () => {
  const leader = new Leader([2_000, 10_000]);
  leader.live(60_000, true);
  expect([...leader.ends]).toEqual([]);
  leader.live(100_000);
  const [short, long] = [...leader.ends.values()];
  expect(short).toBeGreaterThan(62_000);
  expect(short).toBeLessThanOrEqual(62_200);
  expect(long).toBeGreaterThan(70_000);
  expect(long).toBeLessThanOrEqual(70_200);
});

test("that some wait for a moment, again and again, keeps nobody's session", () => {
  const leader = new Leader([2_000]);
  for (let now = 0; now < 2_000; now += 400) {
    leader.live(now + 200, true);
    leader.live(now + 400);
  }
  expect([...leader.ends]).toEqual([["lease 2000", 2_000]]);
});

test("a server without sessions is left to sleep", () => {
  const endpoint = new ServerEndpoint({
    table: new ReplicatedState(new Notebook()),
    memberId: "node-1",
    members: [],
    protocolVersionMax: 2,
    sessionTimeoutMs: limits.sessionTimeoutMs,
    sessionTimeoutMinMs: limits.sessionTimeoutMinMs,
    sessionTimeoutMaxMs: limits.sessionTimeoutMaxMs,
    resendAfterMs: limits.resendAfterMs,
    unixMs: () => 0,
    newSessionId: () => "unused",
  });
  endpoint.step({ type: "leadership", leadership: { role: "leader", term: 1 } }, 0);
  expect(endpoint.nextDeadline).toBeUndefined();
});

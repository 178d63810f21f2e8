/** Clients that come and go, and use their sessions up to the limits and beyond: `churn.child.ts SETTINGS`. */
import { setTimeout as delay } from "node:timers/promises";
import { type CallOptions, type Client, connect, limits } from "hawser/client";
import { Random } from "../shared/random.ts";
import type { ChurnCommand, ChurnMessage, ChurnSettings } from "./features/sessions.ts";
import { noticeMessageCodec } from "./generated/notices/codec.ts";
import { clientCodec } from "./generated/world/codec.ts";
import { now } from "./history.ts";
import { memoryUse } from "./memory-use.ts";
import { failureOf } from "./world.ts";

const codec = { ...clientCodec(1), serverRequest: noticeMessageCodec(1) };

const { members, seed, slots, isSoak, leaseMs, patienceMs }: ChurnSettings = JSON.parse(process.argv[2] ?? "");
const random = new Random(seed);
/** The age of each open call in seconds, without the time in which this process was paused. */
const openCalls = new Set<{ seconds: number }>();
let isStopped = false;

/** One session. Its tally counts its commands, so every answer can be checked. */
class ChurnSession {
  client!: Client<typeof codec>;
  isOver = false;
  isReading = true;
  #token: Uint8Array | undefined;
  #sessionId = "";
  #contactAt = now();
  #serial = 0;
  #answered = 0;
  #unknown = 0;
  #notices = 0;
  #wrongAnswers = 0;
  #wrongNotices = 0;
  #errors: string[] = [];
  #verdict = "";
  /** The newest command with an answer, and its count. */
  #newest = { serial: 0, count: 0 };

  /** Connects, or continues the session by its token as a restarted program does. */
  async connect(): Promise<void> {
    this.client = await connect({
      members,
      codec,
      capabilities: { churn: 1 },
      sessionTimeoutMs: leaseMs,
      connectTimeoutMs: patienceMs,
      session: this.#token,
      saveSession: (token) => {
        this.#token = token;
      },
    });
    this.#sessionId = this.client.sessionId;
    this.#read(this.client).catch(failureOf);
  }

  /** Sends a command `Count`. `expected` has the errors that this call is meant to provoke. */
  async count(bytes = 0, notices = 0, options: CallOptions = {}, ...expected: readonly string[]): Promise<void> {
    const [serial, sentAt] = [++this.#serial, now()];
    const filling = new Uint8Array(bytes).fill(serial);
    const call = this.client.submit({ type: "Count", serial, notices, filling }, options);
    // The caller may reuse its buffer after `submit`. If the client had not copied it, the handler would refuse it.
    filling.fill(serial + 1);
    try {
      const answer = await watched(call);
      const newest = this.#newest;
      if (answer.serial !== serial || answer.count > newest.count !== serial > newest.serial) this.#wrongAnswers += 1;
      if (serial > newest.serial) this.#newest = answer;
      this.#answered += 1;
      this.#verdict = "answered";
      this.#contactAt = Math.max(this.#contactAt, sentAt);
    } catch (error) {
      if (this.failed(error, ...expected) !== "not-applied") this.#unknown += 1;
    }
  }

  failed(error: unknown, ...expected: readonly string[]): string {
    const { code, outcome, detail } = failureOf(error);
    if (code === "ERR_SESSION_EXPIRED") this.isOver = true;
    else if (expected.includes(String(code))) this.#verdict = detail;
    else if (code !== "ERR_TIMEOUT") this.#errors.push(`${code}: ${detail}`);
    return outcome;
  }

  /** Compares the service's tally with the answers, waits for all notices, and tells the nemesis. */
  async report(act: string): Promise<void> {
    const fillingBytes = isSoak && random.oneIn(50) ? random.below(limits.payloadBytesMax - 64) : 0;
    const tally = await watched(this.client.query({ type: "OwnTally", fillingBytes })).catch(
      (error) => void this.failed(error),
    );
    const lacksNotices = () => !this.isOver && this.#notices < (tally?.notices ?? 0);
    for (let polls = 0; lacksNotices() && polls < patienceMs / 100; polls++) await delay(100);
    if (tally !== undefined && tally.filling.length !== fillingBytes) this.#wrongAnswers += 1;
    await tell({
      type: "act",
      act,
      sessionId: this.#sessionId,
      contactAt: this.#contactAt,
      answered: this.#answered,
      unknown: this.#unknown,
      tally: tally?.count,
      wrongAnswers: this.#wrongAnswers,
      wrongNotices: this.#wrongNotices + Number(lacksNotices()),
      errors: this.#errors,
      verdict: this.#verdict,
    });
    [this.#wrongAnswers, this.#wrongNotices, this.#errors, this.#verdict] = [0, 0, [], ""];
  }

  async #read(client: Client<typeof codec>): Promise<void> {
    let last: number | undefined;
    try {
      for await (const { payload } of client.serverRequests) {
        // A client that continues a session gets unacknowledged notices again.
        if (last === undefined ? payload.serial > this.#notices + 1 : payload.serial !== last + 1)
          this.#wrongNotices += 1;
        last = payload.serial;
        this.#notices = Math.max(this.#notices, last);
        while (!this.isReading) await delay(50);
      }
    } catch (error) {
      if (failureOf(error).code !== "ERR_CLOSED") this.failed(error);
    }
  }
}

interface Act {
  /** The frequency of this act in a normal run, and in the soak profile. */
  readonly weights: readonly [number, number];
  run(churn: ChurnSession): Promise<unknown>;
}

const acts: Readonly<Record<string, Act>> = {
  idle: { weights: [30, 90], run: () => delay(random.wholeBetween(500, 4_000)) },
  few: { weights: [10, 90], run: (churn) => several(5, () => churn.count(random.below(200))) },
  burst: { weights: [1, 36], run: (churn) => several(isSoak ? 1_000 : 100, () => churn.count(32)) },
  notices: { weights: [6, 36], run: (churn) => churn.count(0, random.wholeBetween(1, isSoak ? 300 : 20)) },
  long: { weights: [0, 3], run: (churn) => churn.count(random.wholeBetween(50_000, limits.payloadBytesMax - 64)) },
  oversize: { weights: [1, 6], run: (churn) => churn.count(limits.payloadBytesMax, 0, {}, "ERR_PAYLOAD_TOO_LARGE") },
  throwing: { weights: [2, 18], run: (churn) => churn.count(0, THROWING_NOTICES, {}, "ERR_INVALID_REQUEST") },
  overfill: {
    weights: [0, 1],
    run: (churn) =>
      Promise.all(
        Array.from({ length: limits.requestsInFlightMax + 200 }, () => churn.count(0, 0, {}, "ERR_OVERLOADED")),
      ),
  },
  flood: {
    weights: [0, 1],
    async run(churn) {
      const calls: Promise<void>[] = [];
      while (calls.length < limits.requestsInFlightMax + 2_000 && !churn.isOver) {
        await watched(churn.client.capacity());
        calls.push(churn.count());
      }
      await Promise.all(calls);
    },
  },
  impatience: {
    weights: [4, 24],
    run: (churn) =>
      several(isSoak ? 60 : 5, () => {
        const ms = random.wholeBetween(1, 40);
        const options = random.oneIn(2) ? { timeoutMs: ms } : { signal: AbortSignal.timeout(ms) };
        return churn.count(random.below(2_000), 0, options, "ERR_ABORTED");
      }),
  },
  slowReader: {
    weights: [0, 9],
    async run(churn) {
      churn.isReading = false;
      await churn.count(0, limits.serverRequestsBufferedMax + random.below(1_000));
      await delay(random.wholeBetween(500, 5_000));
      churn.isReading = true;
    },
  },
  /** Disconnects while calls are pending, usually for less than the lease. */
  leave: {
    weights: [4, 24],
    async run(churn) {
      const calls = several(5, () => churn.count(100, 0, {}, "ERR_DISCONNECTED"));
      await delay(random.below(10));
      await churn.client.disconnect();
      await Promise.all([calls, delay(random.below(random.oneIn(4) ? 2 * leaseMs : leaseMs / 4))]);
      await watched(churn.client.connect());
    },
  },
  restart: {
    weights: [3, 12],
    async run(churn) {
      const calls = several(5, () => churn.count(100, 0, {}, "ERR_CLOSED"));
      await Promise.all([calls, churn.connect()]);
    },
  },
};

const weighted = Object.entries(acts).flatMap((entry) =>
  Array<typeof entry>(entry[1].weights[isSoak ? 1 : 0]).fill(entry),
);

async function live(): Promise<void> {
  const churn = new ChurnSession();
  await churn.connect();
  for (let left = random.wholeBetween(1, 30); left > 0 && !churn.isOver && !isStopped; left--) {
    const [name, act] = random.pick(weighted);
    await act.run(churn).catch((error) => churn.failed(error));
    await churn.report(name);
  }
  await tell({ type: "closes", sessionId: churn.client.sessionId });
  await churn.client.close();
}

function several(countMax: number, call: () => Promise<void>): Promise<unknown> {
  return Promise.all(Array.from({ length: random.wholeBetween(1, countMax) }, call));
}

function watched<Result>(call: Promise<Result>): Promise<Result> {
  const age = { seconds: 0 };
  openCalls.add(age);
  return call.finally(() => openCalls.delete(age));
}

function tell(message: ChurnMessage): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, resolve));
}

/** More than the handler accepts. */
const THROWING_NOTICES = 1_000_000;

setInterval(() => {
  for (const call of openCalls)
    if (++call.seconds === Math.ceil((limits.requestTimeoutMs + patienceMs / 4) / 1_000)) void tell({ type: "hung" });
}, 1_000);
process.on("message", (order: ChurnCommand) => {
  if (order.type === "stop") isStopped = true;
  else void tell({ type: "memory", ...memoryUse() });
});
await Promise.all(
  Array.from({ length: slots }, async () => {
    // Failures are expected: a pause of this process can outlast the time limit of `connect`, or the new session.
    while (!isStopped) await live().catch(failureOf);
  }),
);
process.exit(0);

import { AssertionError } from "node:assert";
import { Writable } from "node:stream";
import pino from "pino";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { clientLog } from "../../runtime/client/client-log.ts";
import { limits } from "../../runtime/limits.ts";
import { serverLog } from "../../runtime/operations/monitoring/server-log.ts";
import { limitError } from "../../runtime/protocol/replicated/limits.ts";
import { eventOfThrown } from "../../runtime/protocol/replicated/state-machine-event.ts";
import type { ServerReport } from "../../runtime/protocol/server/server-events.ts";
import type { Logger } from "../../runtime/shared/telemetry/logging.ts";
import { WireError } from "../../runtime/wire/index.ts";

interface Line {
  readonly level: string;
  readonly message: string;
  readonly [field: string]: unknown;
}

/** A logger that records its lines. */
function keeping(): { logger: Logger; lines: Line[] } {
  const lines: Line[] = [];
  const write = (level: string) => (fields: object, message: string) => {
    lines.push({ ...fields, level, message });
  };
  return {
    lines,
    logger: { debug: write("debug"), info: write("info"), warn: write("warn"), error: write("error") },
  };
}

function serving(logger: Logger, logSessionIds = false, now = () => 0): (report: ServerReport) => void {
  return serverLog({ logger, fields: { member: "a" }, logSessionIds, now });
}

describe("a server's log", () => {
  test("names the limit that has refused a command", () => {
    const { logger, lines } = keeping();
    serving(logger)(eventOfThrown("apply", "s1", 7, limitError("tablesBytesMax", "the tables are full")));
    expect(lines).toMatchObject([
      { level: "warn", message: "a limit refused a command", limit: "tablesBytesMax", problem: "the tables are full" },
    ]);
  });

  test("says that a failure is kept and where, and lets few of them pass", () => {
    const { logger, lines } = keeping();
    const log = serverLog({ logger, fields: {}, logSessionIds: false, now: () => 0 });
    const thrown = { type: "stateMachineError", index: 7, sessionId: undefined, error: new Error("no") } as const;
    log({ ...thrown, event: "workDone", workId: 1, capability: "Mail", isKept: true });
    for (let id = 0; id < 1_500; id++) log({ ...thrown, event: "timerFired", timer: `["tick",${id}]`, isKept: true });
    log({ ...thrown, call: "apply" });
    log({
      type: "attemptFailed",
      workId: 2,
      capability: "Mail",
      attempt: 1,
      isLast: true,
      isKept: true,
      problem: "no",
    });
    log.flush();
    expect(lines.map(({ message, leftOut }) => leftOut ?? message)).toEqual([
      "a handler has thrown; the job is stored and will be retried, and hawser jobs --failed shows it",
      ...Array(9).fill(
        "a handler has thrown; the event is stored and will be retried, and hawser timers --failed shows it",
      ),
      "the state machine has a bug",
      "the last attempt at a job has failed; unless its type has the handler failed, the job is stored, and hawser jobs --failed shows it",
      1_491,
    ]);
  });

  test("lets no bug of one handler hide that of another", () => {
    const { logger, lines } = keeping();
    const log = serverLog({ logger, fields: {}, logSessionIds: false, now: () => 0 });
    const bug = {
      type: "stateMachineError",
      call: "apply",
      index: 7,
      sessionId: "s1",
      error: new TypeError("no"),
    } as const;
    for (const request of ["Buy", "Buy", "Sell"]) log({ ...bug, request });
    log.flush();
    expect(lines.map(({ request, leftOut }) => leftOut ?? request)).toEqual(["Buy", "Sell", 1]);
  });

  test("lets no bug hide one in another line of the same handler", () => {
    const { logger, lines } = keeping();
    const log = serverLog({ logger, fields: {}, logSessionIds: false, now: () => 0 });
    const first = new TypeError("no");
    const second = new TypeError("no");
    for (const error of [first, first, second])
      log({ type: "stateMachineError", call: "apply", request: "Buy", index: 7, sessionId: "s1", error });
    log.flush();
    expect(lines.map(({ request, leftOut }) => leftOut ?? request)).toEqual(["Buy", "Buy", 1]);
  });

  test("has the level, the words and the fields of what happens", () => {
    const { logger, lines } = keeping();
    const log = serving(logger);
    log({ type: "leading", term: 7 });
    log({ type: "sessionEnded", sessionId: "s1", reason: "Expired" });
    log({ type: "sessionEnded", sessionId: "s1", reason: "ClientShutdown" });
    log({ type: "requestRefused", call: "query", sessionId: "s1", error: new Error("no") });
    log({ type: "stateMachineError", call: "apply", index: 7, sessionId: "s1", error: new TypeError("no") });
    log({ type: "overloaded", limit: "sessionProposalsMax" });
    expect(lines).toEqual([
      { level: "info", message: "this member leads", member: "a", event: "leading", term: 7 },
      { level: "info", message: "a session has ended", member: "a", event: "sessionEnded", reason: "Expired" },
      { level: "debug", message: "a session has ended", member: "a", event: "sessionEnded", reason: "ClientShutdown" },
      {
        level: "info",
        message: "the state machine refused a request",
        member: "a",
        event: "requestRefused",
        call: "query",
        error: { name: "Error" },
      },
      {
        level: "error",
        message: "the state machine has a bug",
        member: "a",
        event: "stateMachineError",
        call: "apply",
        index: 7,
        error: { name: "TypeError", at: expect.stringContaining("logging.isolated.test.ts:") },
      },
      { level: "warn", message: "a limit was reached", member: "a", event: "overloaded", limit: "sessionProposalsMax" },
    ]);
  });

  test("names sessions, keys and addresses only for who wants them", () => {
    const client = { address: "192.0.2.7", publicKey: "Yne@$w-vo<fVvi]a<NY6T1ed:M$fCG*[IaLV{hID" };
    const reports: readonly ServerReport[] = [
      { type: "sessionCreated", sessionId: "the-session" },
      { type: "notOwner", sessionId: "the-session", client },
    ];
    const [silent, telling] = [keeping(), keeping()];
    for (const report of reports) {
      serving(silent.logger)(report);
      serving(telling.logger, true)(report);
    }
    expect(JSON.stringify(silent.lines)).not.toMatch(/the-session|192\.0\.2\.7|Yne@/);
    expect(telling.lines).toMatchObject([{ sessionId: "the-session" }, { sessionId: "the-session", ...client }]);
  });

  test("leaves the texts of errors out that may hold what a peer or the application put there", () => {
    const { logger, lines } = keeping();
    const log = serving(logger);
    const error = new RangeError("secret\n    at secret-payload");
    log({ type: "stateMachineError", call: "apply", index: 7, sessionId: "s1", error });
    log({ type: "authorizationFailed", error: Object.assign(new Error("secret"), { message: "another" }) });
    log({ type: "malformedFrame", error: new WireError("ERR_WIRE_INVALID_VALUE", "Query.payload", 9, "secret-bytes") });
    expect(JSON.stringify(lines)).not.toContain("secret");
    const told = { name: "WireError", code: "ERR_WIRE_INVALID_VALUE", path: "Query.payload", offset: 9 };
    expect(lines[2]).toMatchObject({ event: "malformedFrame", error: told });
  });

  test("tells what a peer can bring about at will once in a while, and how often it came", () => {
    const { logger, lines } = keeping();
    let now = 0;
    const log = serving(logger, false, () => now);
    for (let count = 0; count < 1_000; count++) log({ type: "protocolViolation", problem: "nonsense" });
    log({ type: "overloaded", limit: "queriesPendingMax" });
    now = limits.logIntervalMs;
    log({ type: "protocolViolation", problem: "nonsense" });
    now = 10 * limits.logIntervalMs;
    log({ type: "protocolViolation", problem: "nonsense" });
    expect(lines.map(({ event, leftOut }) => [event, leftOut])).toEqual([
      ["protocolViolation", undefined],
      ["overloaded", undefined],
      ["protocolViolation", 999],
      ["protocolViolation", undefined],
    ]);
  });

  test("names each limit that is reached, although another one is reached all the time", () => {
    const { logger, lines } = keeping();
    const log = serving(logger, false, () => 0);
    const reached = ["connectionQueueBytesMax", "backlogBytesMax"];
    for (const limit of [...reached, ...reached]) log({ type: "overloaded", limit });
    for (const limit of [...reached, ...reached])
      log({ type: "requestRefused", call: "apply", sessionId: "s", limit, error: "full" });
    expect(lines.map(({ limit }) => limit)).toEqual([...reached, ...reached]);
  });

  test("names each rate that is exceeded, although another one is exceeded all the time", () => {
    const { logger, lines } = keeping();
    const log = serving(logger, false, () => 0);
    const exceeded = ["requestsPerSecond", "bytesPerSecond"] as const;
    const client = { address: undefined, publicKey: undefined };
    for (const rate of [...exceeded, ...exceeded])
      log({ type: "rateLimited", rate, scope: "total", client, requests: 1 });
    expect(lines.map(({ rate }) => rate)).toEqual(exceeded);
  });
});

describe("errors without a caller", () => {
  const fired = (timer: string, error: unknown = new Error("no such invoice")): ServerReport => {
    return { type: "stateMachineError", event: "timerFired", timer, index: 7, sessionId: undefined, error };
  };
  const attempt = (workId: number, isLast: boolean, problem = "the hook answered 500"): ServerReport => {
    return { type: "attemptFailed", workId, capability: "Hook", attempt: 1, isLast, problem };
  };

  test("have their message and their kind, and a digest in place of their key", () => {
    const { logger, lines } = keeping();
    const log = serving(logger);
    for (const name of ['["remind","t1",8]', "hold 7", "[broken", '["a",{"b":1}]']) log(fired(name));
    log(fired("a", "a text"));
    log(fired("a", Object.create(null)));
    expect(lines).toMatchObject([
      {
        call: "timerFired",
        timer: "remind",
        timerDigest: expect.stringMatching(/^[0-9a-f]{16}$/),
        error: { message: "no such invoice" },
      },
      { timerDigest: expect.any(String) },
      { timerDigest: expect.any(String) },
      { timer: "a" },
      { error: { message: "a text" } },
      { error: { message: "something without a text" } },
    ]);
    expect(JSON.stringify(lines)).not.toMatch(/t1|hold 7|broken/);
  });

  test("have no message if a library has made them", () => {
    const { logger, lines } = keeping();
    serving(logger)(fired("a", new AssertionError({ actual: { mail: "bob@example.com" }, expected: {} })));
    expect(lines).toMatchObject([{ error: { name: "AssertionError" } }]);
    expect(JSON.stringify(lines)).not.toContain("bob@example.com");
  });

  test.each([
    ["one\n\u001b[2Jtwo\u202e", "one ?[2Jtwo?"],
    [
      "context.tables.invoices.get(...).total is not a function",
      "context.tables.invoices.get(...).total is not a function",
    ],
    ["cannot reach postgres://ann:hunter2@db/shop", "cannot reach postgres://(hidden)@db/shop"],
    [
      '401 for Bearer hunter2 at https://t1.example/hook?token=hunter2&t=1 {"password":"hunter2"}',
      '401 for Bearer (hidden) at https://t1.example/hook?token=(hidden)&t=1 {"password":"(hidden)"}',
    ],
    ["the key Yne@$w-vo<fVvi]a<NY6T1ed:M$fCG*[IaLV{hID", "the key (hidden)"],
    [`${"ab ".repeat(338)}0123456789abcdef0123456789abcdef`, `${"ab ".repeat(338)}…`],
  ])("stay one line of text without secrets: %#", (text, logged) => {
    const { logger, lines } = keeping();
    const log = serving(logger);
    log(attempt(1, false, text));
    log(fired("a", new Error(text)));
    expect(lines).toMatchObject([{ problem: logged }, { error: { message: logged } }]);
  });

  test("each get a line up to a limit, then a count, and retries hide no last attempt", () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { logger, lines } = keeping();
    const log = serving(logger);
    for (let workId = 1; workId <= limits.logSubjectLinesMax + 5; workId++) log(attempt(workId, false));
    log(attempt(0, true));
    expect(new Set(lines.map(({ workId }) => workId)).size).toBe(limits.logSubjectLinesMax + 1);
    expect(lines.at(-1)).toMatchObject({ level: "error", workId: 0, problem: "the hook answered 500" });
    vi.advanceTimersByTime(limits.logIntervalMs);
    expect(lines.at(-1)).toMatchObject({ level: "warn", event: "attemptFailed", leftOut: 5 });
  });
});

test("a client's log tells what becomes of it", () => {
  const { logger, lines } = keeping();
  const log = clientLog({ logger, fields: {}, logSessionIds: false, now: () => 0 });
  log({ type: "connecting", memberId: "a", address: "tcp://127.0.0.1:7000" });
  log({ type: "connected", sessionId: "the-session", memberId: "a", continued: false, protocolVersion: 2 });
  log({ type: "disconnected", reason: "the peer closed the connection", retryInMs: 100 });
  expect(lines).toMatchObject([
    { level: "debug", event: "connecting", memberId: "a" },
    { level: "info", event: "connected", continued: false, protocolVersion: 2 },
    { level: "warn", event: "disconnected", reason: "the peer closed the connection", retryInMs: 100 },
  ]);
  expect(JSON.stringify(lines)).not.toContain("the-session");
});

test("a logger of pino takes it", () => {
  let written = "";
  const sink = new Writable({
    write(chunk, _encoding, done) {
      written += String(chunk);
      done();
    },
  });
  serving(pino({ level: "info" }, sink))({ type: "leading", term: 3 });
  expect(JSON.parse(written)).toMatchObject({
    level: 30,
    member: "a",
    event: "leading",
    term: 3,
    msg: "this member leads",
  });
});

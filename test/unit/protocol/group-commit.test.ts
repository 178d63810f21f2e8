import { expect, onTestFinished, test, vi } from "vitest";
import { encodeLogMessage } from "../../../generated/log/codec.ts";
import type { LogEntry, LogRecord } from "../../../generated/log/messages.ts";
import { limits } from "../../../runtime/limits.ts";
import { UnavailableError } from "../../../runtime/protocol/member/engine-errors.ts";
import { EntryMaker } from "../../../runtime/protocol/member/entry-maker.ts";
import { GroupCommit } from "../../../runtime/protocol/member/group-commit.ts";
import { MemberContext } from "../../../runtime/protocol/member/member-context.ts";
import type { MemberOptions } from "../../../runtime/protocol/member/member-events.ts";
import { MemberNotes } from "../../../runtime/protocol/member/member-notes.ts";
import { ServiceTime } from "../../../runtime/protocol/member/service-time.ts";
import { versionsOf } from "../../../runtime/protocol/replicated/machine-versions.ts";
import { ReplicatedState } from "../../../runtime/protocol/replicated/replicated-state.ts";
import type { ServerEndpoint } from "../../../runtime/protocol/server/server-endpoint.ts";
import { testSeed } from "../../../runtime/service/testing/test-seed.ts";

test("what a leadership left behind goes nowhere, and nobody is told of it", () => {
  const stage = new Stage();
  stage.add(end("s1"));
  stage.commits.begin();
  stage.add(end("s2"));
  stage.commits.discard();
  stage.settle(new UnavailableError());
  expect(stage.entries).toHaveLength(1);
  expect(stage.failed).toEqual([]);

  stage.add(end("s3"));
  stage.settle(new UnavailableError());
  expect(stage.failed).toEqual([end("s3")]);
});

test("a batch that waits for earlier decisions writes no entry if the leadership ends meanwhile", () => {
  const awaitsDecisions = vi.spyOn(EntryMaker.prototype, "awaitsDecisions", "get").mockReturnValue(true);
  onTestFinished(() => awaitsDecisions.mockRestore());
  const stage = new Stage();
  stage.add(end("s1"));
  stage.settle();
  stage.commits.discard();
  awaitsDecisions.mockReturnValue(false);
  stage.settle();
  expect(stage.entries).toEqual([]);
});

test("a full store gets a second entry with the records of sessions that have no commands", () => {
  const stage = new Stage();
  const reserved = [creation(1, { "zraft-work-max": "1" }), end("s2")];
  const others = [command(1), end("s1")];
  for (const record of [...others, ...reserved]) stage.add(record);
  stage.settle(new UnavailableError("full", { isStorageFull: true }));
  expect(stage.entries.slice(1).map(({ records }) => records)).toEqual([reserved]);
  // Here the reserve is used up too, so each record fails, and only once.
  expect(stage.failed).toEqual([...others, ...reserved]);
});

test("a batch stays within its bound, and a record that is longer travels alone", () => {
  const stage = new Stage();
  // 700 KiB each: two exceed a batch, but all of them fit into an entry.
  for (const payloadBytes of [700, 700, 1024, 700, 200]) stage.add(command(payloadBytes * 1024));
  stage.settle();
  expect(stage.lengths.map((byteLength) => Math.floor(byteLength / 1024))).toEqual([700, 700, 1024, 900]);
  expect(Math.max(...stage.lengths)).toBeLessThanOrEqual(limits.entryBytesMax);
});

test("sessions that are created together share an entry, however many capabilities they may have", () => {
  const stage = new Stage();
  const count = 10_000;
  for (let number = 1; number <= count; number++) stage.add(creation(number, { role: "crowd" }));
  stage.settle();
  expect(stage.entries).toHaveLength(Math.ceil(count / limits.batchRecordsMax));

  const longest = { ["ä".repeat(100)]: "€".repeat(5_394) };
  for (let number = 1; number <= 200; number++) stage.add(creation(number, longest));
  stage.settle();
  expect(Math.max(...stage.lengths)).toBeLessThanOrEqual(limits.batchBytesMax);
  expect(stage.failed).toEqual([]);
});

test("a batch holds so many commands, whatever records they are in", () => {
  const stage = new Stage();
  const { batchRecordsMax, runCommandsMax } = limits;
  stage.add(end("s2"));
  for (let run = 0; run < batchRecordsMax / runCommandsMax; run++) stage.add(command(1, runCommandsMax));
  stage.settle();
  const counts = stage.entries.map(({ records }) =>
    records.reduce((sum, record) => sum + (record.type === "Commands" ? record.payloads.length : 1), 0),
  );
  expect(counts).toEqual([batchRecordsMax - runCommandsMax + 1, runCommandsMax]);
});

test("what has waited long enough does not wait for the end of the turn", () => {
  const stage = new Stage();
  stage.add(end("s1"), 1_000);
  stage.add(end("s2"), 1_000 + limits.batchWaitMaxMs - 0.1);
  expect(stage.entries).toHaveLength(0);
  stage.endStep(1_000 + limits.batchWaitMaxMs);
  expect(stage.entries).toHaveLength(1);
  // Records that arrive during a commit are proposed after it.
  stage.add(end("s3"), 1_010);
  stage.endStep(2_000);
  expect(stage.entries).toHaveLength(1);
  stage.settle();
  expect(stage.entries).toHaveLength(2);
});

test("a command waits for others of its turn, unless its session was alone in the batch before", () => {
  const stage = new Stage();
  for (const turn of ["a", "abc", "abc", "a", "bca"]) {
    for (const sessionId of turn) stage.add({ ...command(1), sessionId });
    stage.settle();
  }
  expect(stage.entries.map(({ records }) => records.length)).toEqual([1, 1, 2, 3, 1, 3]);
});

test("after a command without room, a later one of the same step fails too, although it would fit", () => {
  const stage = new Stage({ proposalQueueBytesMax: 1_000 });
  const [long, short] = [command(2_000), command(1)];
  stage.commits.add(long);
  stage.add(short);
  expect(stage.failed).toEqual([long, short]);
  stage.add(short);
  stage.settle();
  expect(stage.entries.map(({ records }) => records)).toEqual([[short]]);
});

test("the end of a session is revised when its entry is made", () => {
  const close: LogRecord = { type: "CloseSession", sessionId: "worker", reason: "ClientShutdown" };
  let hasJob = false;
  const stage = new Stage({}, { revisedEnd: (record) => (hasJob ? close : record) });
  stage.add(end("worker"));
  hasJob = true;
  stage.settle();
  expect(stage.entries.map(({ records }) => records)).toEqual([[close]]);
});

/** Group commit with an engine that the test plays. */
class Stage {
  readonly entries: LogEntry[] = [];
  readonly failed: LogRecord[] = [];
  readonly commits: GroupCommit;
  readonly #member: MemberContext;
  readonly #open: number[] = [];

  constructor(lowered = {}, endpoint?: Pick<ServerEndpoint, "revisedEnd">) {
    const stateMachine = { apply() {}, query: () => new Uint8Array(), snapshot: () => [], async restore() {} };
    const options = {
      replicated: new ReplicatedState(stateMachine as never),
      stateMachine,
      versions: versionsOf({}),
      memberIds: () => [],
      engine: { hasReserve: true },
      clocks: () => [0, 0],
      newEpoch: () => 1,
      newSeed: () => testSeed(1),
      limits: { ...limits, ...lowered },
      logFormatMax: 6,
    } as unknown as MemberOptions;
    this.#member = new MemberContext(options, (event) => "record" in event && this.failed.push(event.record));
    const maker = new EntryMaker(
      this.#member,
      new MemberNotes(this.#member),
      new ServiceTime(this.#member).clock,
      undefined,
    );
    this.commits = new GroupCommit(this.#member, maker, endpoint as ServerEndpoint | undefined);
  }

  get lengths(): readonly number[] {
    return this.entries.map((entry) => encodeLogMessage(entry, 6).length);
  }

  add(record: LogRecord, now = 0): void {
    this.#member.now = now;
    this.commits.add(record);
    this.endStep(now);
  }

  endStep(now: number): void {
    this.#member.now = now;
    do this.commits.stepEnded();
    while (this.#member.procedures.resumeOne(now));
    for (const effect of this.#member.take()) {
      if (effect.type !== "request") continue;
      if (effect.request.type === "append") this.entries.push(effect.request.entry);
      this.#open.push(effect.requestId);
    }
  }

  /** Ends the turn, and settles all proposals that follow. */
  settle(error?: Error): void {
    this.commits.begin();
    this.endStep(this.#member.now);
    for (let requestId = this.#open.shift(); requestId !== undefined; requestId = this.#open.shift()) {
      this.#member.settled(requestId, error === undefined ? { value: { index: this.entries.length } } : { error });
      this.endStep(this.#member.now);
    }
  }
}

function end(sessionId: string): LogRecord {
  return { type: "ExpireSession", sessionId, unlessActiveAfter: 1 };
}

function creation(number: number, capabilities: Readonly<Record<string, string>>): LogRecord {
  return { type: "CreateSession", sessionId: crypto.randomUUID(), nonce: BigInt(number), capabilities };
}

function command(payloadBytes: number, count = 1): LogRecord {
  const payloads = Array.from({ length: count }, () => new Uint8Array(payloadBytes));
  return { type: "Commands", sessionId: "s1", firstRequestId: 1, lowestPendingRequestId: 1, payloads };
}

import { beforeEach, describe, expect, test } from "vitest";
import { limits } from "../../runtime/limits.ts";
import type { Transaction } from "../../runtime/storage/engine/etcd/client/etcd-api.ts";
import { EtcdCore } from "../../runtime/storage/engine/etcd/core/etcd-core.ts";
import type { EtcdEffect, EtcdEvent, MemberSnapshots } from "../../runtime/storage/engine/etcd/core/etcd-events.ts";
import {
  encodeCopyRecord,
  encodeLogCut,
  type SnapshotCopy,
} from "../../runtime/storage/engine/etcd/store/copy-records.ts";
import { StoreKeys } from "../../runtime/storage/engine/etcd/store/store-keys.ts";
import { StoreTransactions, snapshotOf } from "../../runtime/storage/engine/etcd/store/store-transactions.ts";
import { encodeEntry, encodeHead } from "../../runtime/storage/engine/stored-records.ts";
import { ModelStore } from "./model-store.ts";

/** Tests one member step by step, with a store that answers at once unless the test changes this. */
class Harness {
  store: ModelStore = new ModelStore(() => {});
  readonly effects: EtcdEffect[] = [];
  readonly calls: { readonly callId: number; readonly transaction: Transaction }[] = [];
  answers = true;
  hasBadDisk = false;
  nowMs = 0;
  readonly member: EtcdCore;
  #watchId = 0;
  #position = 0;

  hosts: readonly { readonly memberId: string; readonly address: string }[] = [];
  /** Runs before a transaction takes effect. */
  beforeAnswer: (transaction: Transaction) => void = () => {};
  /** Returns why a holder does not confirm its snapshot. */
  probe: (effect: EtcdEffect & { readonly type: "probe" }) => string | undefined = () => undefined;

  constructor(memberId = "alice", randomValue = 0.5, snapshots?: MemberSnapshots) {
    this.member = new EtcdCore({
      memberId,
      hosts: () => this.hosts,
      hasBadDisk: () => this.hasBadDisk,
      prefix: "",
      electionTimeoutMs: 1_000,
      barrier: "write",
      newStoreId: () => "00000000-0000-4000-8000-000000000001",
      random: () => randomValue,
      snapshots,
    });
  }

  step(event: EtcdEvent): void {
    for (const effect of this.member.step(event, this.nowMs)) {
      this.effects.push(effect);
      if (effect.type === "call") this.calls.push(effect);
      if (effect.type === "probe") this.step({ type: "probed", probeId: effect.probeId, failure: this.probe(effect) });
      if (effect.type === "deliver") {
        for (const { index } of effect.entries) this.step({ type: "applied", index });
      }
      if (effect.type === "watch") {
        this.#watchId = effect.watchId;
        const position = this.store.positionOf(effect.fromRevision);
        this.#position = position === "compacted" ? 0 : position;
        this.step({ type: "progress", watchId: effect.watchId });
      }
    }
    while (this.answers && this.calls.length > 0) this.answer();
  }

  /** Answers the oldest call. */
  answer(): void {
    const call = this.calls.shift();
    if (call === undefined) throw new Error("there is no call to answer");
    this.beforeAnswer(call.transaction);
    const result = this.store.transact(call.transaction);
    if (result === "noSpace") {
      const failure = { outcome: "unknown", reason: "noSpace", message: "etcd at e: no space" } as const;
      this.step({ type: "failed", callId: call.callId, failure });
    } else {
      this.step({ type: "answered", callId: call.callId, result });
    }
  }

  /** Ends the oldest call without an answer. */
  lose(): void {
    const call = this.calls.shift();
    if (call === undefined) throw new Error("there is no call to lose");
    const failure = { outcome: "unknown", reason: "unavailable", message: "etcd at e: no answer" } as const;
    this.step({ type: "failed", callId: call.callId, failure });
  }

  /** Sends the latest writes to the watch. */
  watch(): void {
    for (; this.#position < this.store.puts; this.#position++) {
      const put = this.store.putAt(this.#position);
      if (put !== "compacted") this.step({ type: "watched", watchId: this.#watchId, events: [put] });
    }
  }

  pass(durationMs: number): void {
    const endMs = this.nowMs + durationMs;
    for (
      let dueMs = this.member.nextDeadline;
      dueMs !== undefined && dueMs <= endMs;
      dueMs = this.member.nextDeadline
    ) {
      this.nowMs = Math.max(this.nowMs, dueMs);
      this.step({ type: "deadline" });
      this.step({ type: "progress", watchId: this.#watchId });
    }
    this.nowMs = endMs;
  }

  lead(): void {
    this.step({ type: "start" });
    this.pass(200);
    this.watch();
  }

  /** Writes a value that no hawser member would write. */
  put(key: string, value: Uint8Array): void {
    this.store.transact({ compare: [], success: [{ type: "put", key, value }], failure: [] });
  }

  of<Type extends EtcdEffect["type"]>(type: Type): readonly (EtcdEffect & { readonly type: Type })[] {
    return this.effects.filter((effect): effect is EtcdEffect & { readonly type: Type } => effect.type === type);
  }
}

const keys = new StoreKeys("");
let harness: Harness;
beforeEach(() => {
  harness = new Harness();
});

test("a member that is alone starts, leads, and appends", () => {
  harness.lead();
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  harness.step({ type: "readBarrier", barrierId: 2 });
  expect(harness.of("started").length).toBe(1);
  expect(harness.of("leadership")).toMatchObject([{ leadership: { role: "leader", term: 4 } }]);
  expect(harness.of("settle")).toMatchObject([{ outcome: { type: "committed", position: { index: 1, term: 4 } } }]);
  expect(harness.of("settleBarrier")).toMatchObject([{ outcome: { type: "reached", index: 1 } }]);
});

describe("a member with a bad disk", () => {
  /** A member of the same store that has started. With 0 it has the shortest wait, and with 1 the longest. */
  function follower(memberId: string, randomValue: number, hasBadDisk: boolean): Harness {
    const member = Object.assign(new Harness(memberId, randomValue), { store: harness.store, hasBadDisk });
    member.step({ type: "start" });
    return member;
  }

  function msUntilLeading(member: Harness): number {
    member.watch();
    while (member.member.leadership.role !== "leader" && member.nowMs < 10_000) member.pass(10);
    return member.nowMs;
  }

  test.each([
    ["has resigned", "bob", true],
    ["is silent", "bob", false],
    ["was its own earlier process", "alice", false],
  ])("claims after the slowest healthy member if the leader %s", (_, memberId, resigns) => {
    const [healthyMs = 0, badMs = 0] = [false, true].map((hasBadDisk) => {
      harness = new Harness();
      harness.lead();
      const member = hasBadDisk ? follower(memberId, 0, true) : follower("carol", 0.999, false);
      if (resigns) harness.step({ type: "handOver", timeoutMs: 1_000 });
      return msUntilLeading(member);
    });
    expect(badMs).toBeGreaterThanOrEqual(healthyMs + 500);
    expect(badMs).toBeLessThanOrEqual(2_000);
  });

  test("follows an invitation only once its disk is good", () => {
    harness.lead();
    const member = follower("bob", 0, true);
    harness.step({ type: "invite", memberId: "bob", timeoutMs: 1_000 });
    member.watch();
    member.pass(100);
    expect(member.member.leadership.role).toBe("follower");
    member.hasBadDisk = false;
    member.pass(100);
    expect(member.member.leadership.role).toBe("leader");
  });
});

test("the log is not cut if a promise on which this relies is withdrawn meanwhile", () => {
  const place = { address: "http://127.0.0.1:1", certificate: undefined, secret: new Uint8Array(32) };
  harness = new Harness("alice", 0.5, { place, files: [], inEtcd: false });
  harness.lead();
  for (const proposalId of [1, 2, 3]) harness.step({ type: "propose", proposalId, payload: Buffer.from("a") });
  const transactions = new StoreTransactions(keys);
  const { storeId = "" } = harness.member;
  const file = { index: 2, digest: "00".repeat(32), byteLength: 1 };
  const copy: SnapshotCopy = { type: "copy", ...file, formerIndex: 1, isLost: false, place };
  const write = (memberId: string, record: SnapshotCopy) => {
    const revision = harness.store.get(keys.copy(memberId))?.modRevision ?? 0;
    harness.store.transact(transactions.writeCopy(storeId, memberId, revision, record));
  };
  const cutIndex = () => snapshotOf(harness.store.get(keys.snapshot)).cut?.index;
  for (const memberId of ["bob", "carol"]) write(memberId, copy);
  harness.beforeAnswer = ({ success }) => {
    if (success.some((operation) => operation.type === "put" && operation.key === keys.snapshot))
      write("bob", { ...copy, isLost: true });
  };
  harness.pass(2 * limits.etcdCutIntervalMs);
  expect(cutIndex()).toBe(0);
  harness.beforeAnswer = () => {};
  write("bob", copy);
  harness.pass(2 * limits.etcdCutIntervalMs);
  expect(cutIndex()).toBe(1);
  expect([1, 2].map((index) => harness.store.get(keys.entry(index)) !== undefined)).toEqual([false, true]);
});

describe("with promises of bob and carol", () => {
  const place = { address: "http://127.0.0.1:1", certificate: undefined, secret: new Uint8Array(32) };
  const promise = (memberId: string, index: number, formerIndex: number) => {
    const file = { index, digest: `0${index}`.repeat(32), byteLength: 1 };
    const copy: SnapshotCopy = {
      type: "copy",
      ...file,
      formerIndex,
      isLost: false,
      place: { ...place, address: memberId },
    };
    harness.put(keys.copy(memberId), encodeCopyRecord(copy));
  };
  const cutIndex = () => snapshotOf(harness.store.get(keys.snapshot)).cut?.index;
  const starting = () => {
    harness.pass(limits.etcdCutIntervalMs);
    const late = new Harness("dave", 0.5, { place, files: [], inEtcd: false });
    late.store = harness.store;
    late.step({ type: "start" });
    return late;
  };
  beforeEach(() => {
    harness = new Harness("alice", 0.5, { place, files: [], inEtcd: false });
    harness.lead();
    for (let id = 1; id <= 6; id++) harness.step({ type: "propose", proposalId: id, payload: Buffer.from("a") });
    for (const memberId of ["bob", "carol"]) promise(memberId, 2, 1);
  });

  test("the log is not cut while one of them finds its file damaged, unless a third member has one", () => {
    harness.probe = ({ copy, isThorough }) => (isThorough && copy.place.address === "bob" ? "damaged" : undefined);
    harness.pass(limits.etcdCutIntervalMs);
    expect([cutIndex(), harness.member.lackOfCopies]).toEqual([0, "some"]);
    promise("dave", 1, 0);
    harness.pass(limits.etcdCutIntervalMs);
    expect([cutIndex(), harness.member.lackOfCopies]).toEqual([1, undefined]);
  });

  test("the log is cut although they promise newer snapshots during each check", () => {
    harness.probe = ({ copy }) => void promise(copy.place.address, copy.index + 1, copy.index);
    harness.pass(limits.etcdCutIntervalMs);
    expect(cutIndex()).toBe(1);
  });

  test("copies lack if one of them answers, but stores no snapshots any more", () => {
    promise("carol", 5, 4);
    harness.pass(limits.etcdCutIntervalMs);
    expect([cutIndex(), harness.member.lackOfCopies]).toEqual([2, "some"]);
  });

  test.each([
    [true, "ERR_DATA_DIRECTORY_UNUSABLE"],
    [false, "ERR_SNAPSHOT_MISSING"],
  ])("a start whose fetches fail (own disk: %s) ends with %s, however often they begin", (isOwnDisk, code) => {
    const late = starting();
    while (late.of("fatal").length === 0 && late.nowMs < 2 * limits.etcdStartTimeoutMs) {
      late.step({ type: "fetchFailed", failure: "the reason", isOwnDisk });
      expect(late.effects).toContainEqual(expect.objectContaining({ problem: expect.stringContaining("the reason") }));
      late.pass(100);
    }
    expect(late.of("fatal")).toMatchObject([{ error: { code, message: expect.stringContaining("the reason") } }]);
    expect(late.nowMs - limits.etcdStartTimeoutMs).toBeGreaterThanOrEqual(0);
    expect(late.nowMs - limits.etcdStartTimeoutMs).toBeLessThan(2 * limits.etcdCopyRetryMs);
    expect(late.of("snapshotMissing")).toHaveLength(1);
  });

  test("a start goes on as long as its transfer advances, however slowly and however often it breaks", () => {
    const late = starting();
    for (let attempt = 0; attempt < 10; attempt++) {
      late.pass(2 * limits.etcdStartTimeoutMs);
      late.step({ type: "fetching" });
      late.step({ type: "fetchFailed", failure: "reset", isOwnDisk: false });
    }
    expect(late.of("fetch")).toHaveLength(10);
    expect(late.of("fatal")).toEqual([]);
  });
});

test("a member without snapshots of its own ends if the others take them over while it reads the log", () => {
  harness.lead();
  for (const proposalId of [1, 2, 3]) harness.step({ type: "propose", proposalId, payload: Buffer.from("a") });
  const late = new Harness("bob");
  late.store = harness.store;
  late.beforeAnswer = ({ success }) => {
    if (!success.some((operation) => operation.type === "range" && operation.limit !== undefined)) return;
    harness.put(keys.snapshot, encodeLogCut(2));
    const entries = { type: "delete", key: keys.entry(1), rangeEnd: keys.entry(3) } as const;
    harness.store.transact({ compare: [], success: [entries], failure: [] });
  };
  late.step({ type: "start" });
  expect(late.of("fatal")).toMatchObject([{ error: { code: "ERR_STORE_VERSION" } }]);
});

test("what the watch shows of one's own append is not delivered again", () => {
  harness.lead();
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  harness.watch();
  expect(harness.of("deliver").length).toBe(1);
});

test("a proposal that waits for a lost answer is settled by what the log shows", () => {
  harness.lead();
  harness.answers = false;
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  harness.store.transact(harness.calls[0]?.transaction ?? { compare: [], success: [], failure: [] });
  harness.lose();
  expect(harness.of("settle")).toEqual([]);
  harness.watch();
  expect(harness.of("settle")).toMatchObject([{ outcome: { type: "committed", position: { index: 1 } } }]);
});

test("a proposal that nobody can settle in time is ambiguous, and the member follows", () => {
  harness.lead();
  harness.answers = false;
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  for (let attempt = 0; harness.of("settle").length === 0 && attempt < 100; attempt++) {
    while (harness.calls.length > 0) harness.lose();
    harness.pass(500);
  }
  expect(harness.of("settle")).toMatchObject([
    { outcome: { type: "rejected", error: { code: "ERR_AMBIGUOUS_COMMIT", index: 1 } } },
  ]);
  expect(harness.nowMs).toBeLessThan(limits.etcdSettleTimeoutMs + 2_000);
  expect(harness.member.leadership).toEqual({ role: "follower", leader: undefined });
});

test("a full store refuses with a way out, and is used again when it has space", () => {
  harness.lead();
  harness.store.space = "full";
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  const [settled] = harness.of("settle");
  expect(settled?.outcome).toMatchObject({ type: "rejected", error: { code: "ERR_UNAVAILABLE" } });
  expect(settled?.outcome.type === "rejected" && settled.outcome.error.message).toMatch(
    /NOSPACE.*etcdctl alarm disarm/,
  );
  harness.pass(5_000);
  expect(harness.member.leadership.role).toBe("leader");
  harness.store.space = "free";
  harness.step({ type: "propose", proposalId: 3, payload: Buffer.from("b") });
  expect(harness.of("settle").at(-1)).toMatchObject({ outcome: { type: "committed", position: { index: 1 } } });
});

test("what etcd has written is committed, although it says that it has no space", () => {
  harness.lead();
  harness.store.space = "crossing";
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  expect(harness.of("settle")).toMatchObject([{ outcome: { type: "committed", position: { index: 1 } } }]);
});

test("a full store refuses at once, and answers those who read", () => {
  harness.lead();
  harness.store.space = "full";
  harness.answers = false;
  harness.step({ type: "readBarrier", barrierId: 1 });
  harness.step({ type: "propose", proposalId: 2, payload: Buffer.from("a") });
  harness.step({ type: "propose", proposalId: 3, payload: Buffer.from("b") });
  harness.step({ type: "readBarrier", barrierId: 4 });
  harness.answers = true;
  harness.step({ type: "deadline" });
  expect(harness.of("settle").map(({ outcome }) => outcome.type)).toEqual(["rejected", "rejected"]);
  expect(harness.of("settleBarrier").map(({ outcome }) => outcome.type)).toEqual(["reached", "reached"]);
  expect(harness.nowMs).toBeLessThan(1_000);
});

test("at etcd's quota every member knows of it, and a follower still names its leader", () => {
  harness.lead();
  const other = new Harness("bob");
  other.store = harness.store;
  other.step({ type: "start" });
  const areFull = () => [harness, other].map(({ member }) => member.isStorageFull);
  harness.store.space = "full";
  for (const each of [harness, other]) each.pass(20_000);
  expect(areFull()).toEqual([true, true]);
  expect(other.of("leadership")).toEqual([{ type: "leadership", leadership: { role: "follower", leader: "alice" } }]);
  harness.store.space = "free";
  harness.pass(200);
  other.watch();
  expect(areFull()).toEqual([false, false]);
});

test("a follower names its leader as long as it hears from it", () => {
  harness.lead();
  const other = new Harness("bob");
  other.store = harness.store;
  other.step({ type: "start" });
  expect(other.member.leadership).toEqual({ role: "follower", leader: "alice" });
  // etcd is gone: it shows and answers nothing.
  other.answers = false;
  other.pass(10_000);
  expect(other.member.leadership).toEqual({ role: "follower", leader: undefined });
  other.put(keys.heartbeat, new Uint8Array());
  other.watch();
  expect(other.member.leadership).toEqual({ role: "follower", leader: "alice" });
});

describe("two processes under one name", () => {
  let second: Harness;
  /** Advances the time for both members, and shows each the other's writes. */
  const pass = (durationMs: number) => {
    for (let at = 0; at < durationMs; at += 50) {
      for (const each of [harness, second]) {
        each.pass(50);
        each.watch();
      }
    }
  };
  beforeEach(() => {
    harness.lead();
    second = new Harness("alice", 0.25);
    second.store = harness.store;
  });

  test("the one that came second knows, and does not lead before the first one is gone", () => {
    second.step({ type: "start" });
    pass(5_000);
    expect(second.of("nameTaken")).toEqual([{ type: "nameTaken", isTaken: true }]);
    expect(harness.of("nameTaken")).toEqual([]);
    expect(harness.member.leadership.role).toBe("leader");
    harness.step({ type: "stop" });
    pass(900);
    expect(second.member.leadership.role).toBe("follower");
    pass(2_000);
    expect(second.of("nameTaken").map(({ isTaken }) => isTaken)).toEqual([true, false]);
    expect(second.member.leadership.role).toBe("leader");
  });

  test("one that was started again has its name", () => {
    harness = new Harness("alice", 0.75);
    harness.store = second.store;
    second.step({ type: "start" });
    pass(5_000);
    expect(second.of("nameTaken")).toEqual([]);
    expect(second.member.leadership.role).toBe("leader");
  });

  test("one gets it if both start at the same time", () => {
    harness = new Harness("alice", 0.75);
    harness.store = second.store;
    for (const each of [harness, second]) each.step({ type: "start" });
    pass(5_000);
    const told = [harness, second].map((each) => each.of("nameTaken").map(({ isTaken }) => isTaken));
    expect(told.toSorted()).toEqual([[], [true]]);
    expect([harness, second].map(({ member }) => member.leadership.role).toSorted()).toEqual(["follower", "leader"]);
  });
});

describe("another service under the same prefix", () => {
  const hostsOf = (...addresses: string[]) => addresses.map((address, at) => ({ memberId: `m${at}`, address }));
  const starting = (hosts: Harness["hosts"], store = harness.store) => {
    const other = new Harness("m1");
    other.hosts = hosts;
    other.store = store;
    other.step({ type: "start" });
    return other;
  };
  beforeEach(() => {
    harness.hosts = hostsOf("tcp://a:1", "tcp://b:1");
    harness.lead();
  });

  test("is refused at its start, also with the same names", () => {
    for (const hosts of [hostsOf("tcp://c:1", "tcp://d:1"), [{ memberId: "x", address: "tcp://a:1" }]]) {
      const [fatal] = starting(hosts).of("fatal");
      expect(fatal?.error).toMatchObject({ code: "ERR_STORE_UNSUITABLE" });
      expect(fatal?.error.message).toContain("another service, with the members m0 at tcp://a:1, m1 at tcp://b:1");
    }
  });

  test("a member that is replaced, one without a list, and one of before the list belong to it", () => {
    for (const hosts of [hostsOf("tcp://c:1", "tcp://b:1"), []]) expect(starting(hosts).of("started").length).toBe(1);
    const older = new Harness("m0");
    older.lead();
    expect(starting(hostsOf("tcp://c:1"), older.store).of("started").length).toBe(1);
  });

  test("a service that was stopped comes back at other addresses", () => {
    harness.step({ type: "stop" });
    expect(starting(hostsOf("tcp://c:1", "tcp://d:1")).of("started").length).toBe(1);
    expect(starting([{ memberId: "x", address: "tcp://c:1" }]).of("fatal").length).toBe(1);
  });

  test("a leader writes where its members are now, however much it has to do", () => {
    harness.hosts = hostsOf("tcp://c:1", "tcp://d:1");
    for (let at = 0; at < 10; at++) {
      harness.step({ type: "propose", proposalId: at, payload: Buffer.from("x") });
      harness.pass(50);
    }
    expect(starting(hostsOf("tcp://c:1", "tcp://d:1")).of("started").length).toBe(1);
    expect(starting(hostsOf("tcp://a:1", "tcp://b:1")).of("fatal").length).toBe(1);
  });

  test("one that came before the list was written ends when it sees it", () => {
    const older = new Harness("m0");
    older.lead();
    const foreign = starting([{ memberId: "x", address: "tcp://x:1" }], older.store);
    older.hosts = hostsOf("tcp://a:1");
    older.pass(400);
    foreign.watch();
    expect(foreign.of("fatal")).toMatchObject([{ error: { code: "ERR_STORE_UNSUITABLE" } }]);
  });

  test("one that may be another one lets those who know the last leader go first", () => {
    const older = new Harness("m0");
    older.lead();
    const foreign = starting([{ memberId: "x", address: "tcp://x:1" }], older.store);
    older.step({ type: "stop" });
    foreign.watch();
    foreign.pass(900);
    expect(foreign.member.leadership.role).toBe("follower");
    foreign.pass(2_000);
    expect(foreign.member.leadership.role).toBe("leader");
  });
});

test("stop settles, announces and resigns, in this order", () => {
  harness.lead();
  harness.answers = false;
  harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
  harness.step({ type: "stop" });
  harness.step({ type: "propose", proposalId: 2, payload: Buffer.from("b") });
  harness.answers = true;
  harness.step({ type: "deadline" });
  const told = harness.effects.map(({ type }) => type);
  expect(told.slice(told.indexOf("settle"))).toEqual([
    "settle",
    "settle",
    "deliver",
    "leadership",
    "call",
    "unwatch",
    "stopped",
  ]);
  expect(harness.store.get(keys.leader)?.modRevision).toBe(harness.store.revision);
});

describe("a leader that hands over", () => {
  const handOver = { type: "handOver", timeoutMs: 2_000 } as const;
  const successors = () => harness.of("handedOver").map(({ successor }) => successor);

  test("settles its proposals, resigns although the first attempt is lost, and names the member that takes over", () => {
    harness.lead();
    const other = new Harness("bob");
    other.store = harness.store;
    other.step({ type: "start" });
    harness.answers = false;
    harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
    harness.step(handOver);
    harness.step({ type: "propose", proposalId: 2, payload: Buffer.from("b") });
    expect(harness.member.leadership.role).toBe("leader");
    harness.answer();
    expect(harness.of("settle").map(({ outcome }) => outcome.type)).toEqual(["rejected", "committed"]);
    harness.lose();
    harness.answers = true;
    harness.pass(limits.etcdRetryPauseMs);
    other.watch();
    // This is much shorter than the time for which members wait for a silent leader.
    other.pass(100);
    expect(successors()).toEqual([]);
    harness.watch();
    expect(successors()).toEqual(["bob"]);
    expect(harness.member.leadership).toEqual({ role: "follower", leader: "bob" });
  });

  test("waits until its time is over if nobody takes over, and does not lead again", () => {
    harness.lead();
    harness.step(handOver);
    harness.watch();
    harness.pass(1_999);
    expect(successors()).toEqual([]);
    harness.pass(1);
    expect(successors()).toEqual([undefined]);
    harness.pass(10_000);
    expect(harness.of("leadership").map(({ leadership }) => leadership.role)).toEqual(["leader", "follower"]);
  });

  test.each<[string, () => unknown]>([
    ["it is the only member", () => Object.assign(harness, { hosts: [{ memberId: "alice", address: "tcp://a:1" }] })],
    ["etcd is full", () => Object.assign(harness.store, { space: "full" })],
  ])("does not wait if %s", (_name, arrange) => {
    harness.lead();
    arrange();
    harness.step(handOver);
    expect(successors()).toEqual([undefined]);
  });
});

describe("a store that is not what it was ends the member", () => {
  const code = () => harness.of("fatal")[0]?.error;

  test("emptied", () => {
    harness.lead();
    harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
    harness.store = new ModelStore(() => {});
    harness.step({ type: "propose", proposalId: 2, payload: Buffer.from("b") });
    expect(code()).toMatchObject({ code: "ERR_STORE_REPLACED" });
    expect(code()?.message).toContain("etcd was emptied");
    expect(harness.of("settle").at(-1)).toMatchObject({ outcome: { error: { code: "ERR_AMBIGUOUS_COMMIT" } } });
    expect(harness.store.get(keys.store)).toBeUndefined();
  });

  test("restored from before what was seen", () => {
    harness.lead();
    harness.step({ type: "propose", proposalId: 1, payload: Buffer.from("a") });
    harness.put(keys.head, encodeHead(0));
    harness.step({ type: "propose", proposalId: 2, payload: Buffer.from("b") });
    expect(code()).toMatchObject({ code: "ERR_STORE_REPLACED" });
    expect(code()?.message).toContain("the log in etcd ends with entry 0, this member has seen entry 1");
  });

  test("with an entry that is damaged", () => {
    harness.lead();
    const record = encodeEntry({ index: 2, term: 3, payload: Buffer.from("of another place") });
    harness.put(keys.entry(1), record);
    harness.watch();
    expect(code()).toMatchObject({ code: "ERR_STORE_CORRUPT" });
    expect(code()?.message).toContain(`the key ${keys.entry(1)} in etcd is damaged`);
  });

  test("with an entry of a newer hawser", () => {
    harness.lead();
    harness.put(keys.entry(1), Uint8Array.of(2, 1));
    harness.watch();
    expect(code()).toMatchObject({ code: "ERR_STORE_VERSION" });
  });

  test("with a hole in its log", () => {
    harness.lead();
    for (const proposalId of [1, 2]) harness.step({ type: "propose", proposalId, payload: Buffer.from("a") });
    harness.store.transact({ compare: [], success: [{ type: "delete", key: keys.entry(1) }], failure: [] });
    const late = new Harness();
    late.store = harness.store;
    late.step({ type: "start" });
    expect(late.of("fatal")).toMatchObject([{ error: { code: "ERR_STORE_CORRUPT" } }]);
    expect(late.of("deliver")).toEqual([]);
  });
});

import { describe, expect, test, vi } from "vitest";
import { UnavailableError } from "../../../runtime/protocol/member/engine-errors.ts";
import { moveLeadership } from "../../../runtime/protocol/member/leadership-transfer.ts";
import { MemberContext } from "../../../runtime/protocol/member/member-context.ts";
import { readNotes } from "../../../runtime/protocol/member/member-notes.ts";
import { SilentStateMachineError, Snapshots } from "../../../runtime/protocol/member/snapshots.ts";

describe("a member's state", () => {
  /** The snapshots of a leader that has applied one entry. `member.ask` throws its request. */
  function snapshotsOf({ isRestoring = false, divergedIndex = undefined as number | undefined, ...changes }) {
    const ask = ({ type }: { readonly type: string }) => {
      throw new Error(`asked for ${type}`);
    };
    const leader = {
      phase: "serving",
      isLeader: true,
      options: { engine: {} },
      replicated: { appliedIndex: 1, service: { version: 1 } },
      ask,
    };
    const snapshots = new Snapshots({ ...leader, ...changes } as never, { divergedIndex } as never, {} as never);
    snapshots.changed(1);
    return Object.assign(snapshots, { isRestoring });
  }

  test("is read for a backup if the member is a healthy leader", () => {
    expect(() => snapshotsOf({}).copy(1).next()).toThrow("asked for copyState");
  });

  test.each([
    ["has diverged", { divergedIndex: 1 }],
    ["is restoring a snapshot", { isRestoring: true }],
    ["has stopped", { phase: "stopped" }],
    ["follows, and only the leader stores snapshots", { isLeader: false }],
  ])("becomes neither a snapshot nor a backup if the member %s", (_, changes) => {
    expect(() => snapshotsOf(changes).save().next()).toThrow(UnavailableError);
    expect(() => snapshotsOf(changes).copy(1).next()).toThrow(UnavailableError);
  });

  test.each([
    [new Error("the store is closed"), []],
    [new SilentStateMachineError(1), ["snapshotFailed"]],
  ])("that fails with %s while the member stops gives the reports %j", (error, types) => {
    const report = vi.fn();
    function ask(this: { phase: string }): never {
      this.phase = "stopped";
      throw error;
    }
    const snapshots = snapshotsOf({ ask, report, replicated: { appliedIndex: 1, service: {} } });
    expect(() => snapshots.save().next()).toThrow(error);
    expect(report.mock.calls.map(([{ type }]) => type)).toEqual(types);
  });
});

test("an error says whether the store is full as the nearest UnavailableError among its causes does", () => {
  const noSpace = Object.assign(new Error(), { code: "ENOSPC" });
  for (const isStorageFull of [true, false]) {
    const cause = new Error("", { cause: new UnavailableError("", { isStorageFull, cause: noSpace }) });
    expect(new UnavailableError("", { cause }).isStorageFull).toBe(isStorageFull);
  }
});

test("a note that this release cannot read is skipped", () => {
  expect(readNotes(new Map([["b", Uint8Array.of(255, 255)]])).size).toBe(0);
});

test("a leader that is still preparing at the end of the timeout does not move its leadership", () => {
  const member = {
    now: 0,
    memberIds: ["a", "b"],
    options: { engine: { invites: true } },
    replicated: { service: {} },
    assertLeader() {},
  };
  const parts = { member, notes: { isShared: true }, leadership: { isPreparing: true } };
  const move = moveLeadership(parts as never, { type: "moveLeadership", from: "a", to: "b", timeoutMs: 5 });
  expect(move.next().value).toMatchObject({ endsAt: 5 });
  expect(() => move.next()).toThrow(UnavailableError);
});

test("a member that has failed reports no further error, and keeps the first one", () => {
  const member = new MemberContext({} as never, () => {});
  const first = new Error("the cause");
  for (const error of [first, new Error("a consequence")]) member.fail(error);
  expect([member.failure, member.take().map(({ type }) => type)]).toEqual([first, ["report", "stopped"]]);
});

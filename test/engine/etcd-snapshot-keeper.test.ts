import { expect, test } from "vitest";
import { SnapshotKeeper } from "../../runtime/storage/engine/etcd/core/snapshot-keeper.ts";
import type { Untyped } from "../support/short-project.ts";

test("the previous snapshot stays, even if the next one is written while etcd has yet to confirm it", () => {
  const files = new Map();
  const replies: ((reply: object) => void)[] = [];
  const keeper = new SnapshotKeeper({
    output: { now: 0, push() {}, call: (_: unknown, then: (reply: object) => void) => replies.push(then) },
    known: { appliedIndex: 100 },
    transactions: { promiseCopy() {} },
    files,
  } as Untyped);
  const write = (index: number) => keeper.has({ index, digest: `${index}`, byteLength: 1 }, index, {});
  write(10);
  for (const index of [10, 20, 30]) {
    keeper.tick();
    write(index + 10);
    replies.shift()?.({ type: "answered", result: { succeeded: true, revision: index } });
    expect(keeper.promisedIndex).toBe(index);
    expect([...files.keys()].map(Number)).toEqual([index - 10, index, index + 10].filter(Boolean));
  }
});

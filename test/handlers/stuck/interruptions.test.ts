import { Writable } from "node:stream";
import { expect, test } from "vitest";
import { watchdogThread } from "../../../runtime/operations/watchdog/watchdog-thread.ts";
import { newWatchedMember } from "../../support/watched-member.ts";

/** Makes a call that can be interrupted. `onInterruption` runs just before the termination. */
function call(cpuMsMax: number, run: () => unknown, onInterruption = () => {}): unknown {
  const thread = watchdogThread();
  const place = { member: newWatchedMember({ cpuMsMax }), handler: 0, index: 0, id: 0, epoch: 0 };
  const flags = { isDryRun: false, isReplaying: false, isInterruptible: true, isInQuery: false };
  const owner = {
    interrupted({ problem }: { readonly problem?: string }) {
      onInterruption();
      return new Error(problem);
    },
    beforeExit() {},
  };
  try {
    return thread.watch({ ...place, ...flags }, owner, { run, holder: undefined, args: [] });
  } finally {
    thread.findings = undefined;
  }
}

test("an interruption hits only its call, even if that ends at the last moment", () => {
  for (const endsItself of [false, true]) {
    const isDoomed = new Int32Array(new SharedArrayBuffer(4));
    const run = () => {
      while (!endsItself || Atomics.load(isDoomed, 0) === 0);
    };
    expect(() => call(1, run, () => void Atomics.store(isDoomed, 0, 1))).toThrow("did not end within 1 ms");
    expect(call(60_000, () => 7)).toBe(7);
  }
});

test("a stream still works after a loop that writes to it was interrupted", () => {
  let last = "";
  const stream = new Writable({
    write(chunk, _, done) {
      last = String(chunk);
      done();
    },
  });
  const run = () => {
    for (;;) stream.write("within");
  };
  for (let round = 0; round < 3; round++) expect(() => call(1, run)).toThrow("did not end");
  stream.write("afterwards");
  expect(last).toBe("afterwards");
});

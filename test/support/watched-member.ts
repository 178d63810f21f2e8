import { onTestFinished } from "vitest";
import type { MemberFacts } from "../../runtime/operations/watchdog/thread-messages.ts";
import { watchdogThread } from "../../runtime/operations/watchdog/watchdog-thread.ts";

/** Tells the watchdog's thread of a member that has no server, for this test. Returns its number. */
export function newWatchedMember(given: Partial<MemberFacts> = {}): number {
  const thread = watchdogThread();
  const member = thread.newMember();
  const facts = {
    memberId: "a",
    handlers: ["test"],
    cpuMsMax: 5_000,
    electionTimeoutMs: undefined,
    isSingleMember: true,
    ownsProcess: false,
    lineFormat: undefined,
    givenSkips: [],
    answeredIndex: 0,
    marking: undefined,
    ...given,
  };
  thread.post({ type: "member", member, facts });
  onTestFinished(() => thread.post({ type: "member", member, facts: undefined }));
  return member;
}

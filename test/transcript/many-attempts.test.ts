/** A conversation that is too long for a file. */
import { expect, test } from "vitest";
import { serverConversation } from "./server-conversation.ts";

test("one entry ends at most 4,096 attempts, and the next one ends the others", () => {
  const say = serverConversation();
  const jobCount = 4_100;
  const commit = (decision: string) => say("commit").filter((line) => line.includes(decision)).length;
  say("pinboard 4");
  say("lead 1");
  say("1 ->4 CreateSession capabilities=zraft-versions:1..4,job:1,zraft-work-max:9999 nonce=1");
  say("commit");
  for (let id = 1; id <= jobCount; id++) {
    const lowest = id - ((id - 1) % 100);
    say(`1 ->4 ClientRequest requestId=${id} lowestPendingRequestId=${lowest} payload="job a" createdAt=0`);
    if (id % 100 === 0) say("commit");
  }
  while (commit("WorkRequest") > 0);
  say("advance 5s");
  expect([commit("EndAttempt"), commit("EndAttempt")]).toEqual([4_096, jobCount - 4_096]);
});

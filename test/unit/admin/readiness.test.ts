import { expect, test } from "vitest";
import { readinessOf } from "../../../runtime/operations/admin/readiness.ts";
import { type ProblemFacts, problemsOf } from "../../../runtime/operations/monitoring/problems.ts";

const following: ProblemFacts = {
  nowUnixMs: 0,
  memberId: "a",
  address: "tcp://127.0.0.1:7000",
  phase: "serving",
  leadership: { role: "follower", leader: "b" },
  appliedIndex: 7,
  committedIndex: 7,
  sessionCount: 0,
};

test("a follower is ready while one of its members leads", () => {
  expect(readinessOf(problemsOf(following))).toEqual({ ready: true, reason: null });
  expect(readinessOf(problemsOf({ ...following, isLedByStranger: false }))).toEqual({ ready: true, reason: null });
});

test("it is not while an unknown member leads", () => {
  const { ready, reason } = readinessOf(problemsOf({ ...following, isLedByStranger: true }));
  expect(ready).toBe(false);
  expect(reason).toMatch(/another service that uses the same prefix, or the option members lacks it$/);
});

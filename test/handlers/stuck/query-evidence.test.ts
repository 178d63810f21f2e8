import { expect, test } from "vitest";
import type { QueryNote } from "../../../generated/log/messages.ts";
import { QueryEvidence } from "../../../runtime/protocol/member/query-evidence.ts";

const digest = (number: number) => Buffer.from(String(number).padStart(16));
const query = digest(1);
const noteOf = (author: string, fields: Partial<QueryNote>) =>
  new Map<string, QueryNote>([[author, { type: "QueryNote", waiting: [], refused: [], ...fields }]]);

function newLeader(notes: ReadonlyMap<string, QueryNote> = new Map()): QueryEvidence {
  const evidence = new QueryEvidence("self");
  evidence.tookOver(0);
  evidence.learn(notes, 0);
  return evidence;
}

test.each<[string, Partial<QueryNote>, string]>([
  ["self", { stuck: query }, "refuse refuse refuse run"],
  ["self", { slow: query }, "trial trial trial run"],
  ["other", { refused: [query] }, "refuse refuse refuse run"],
  ["other", { stuck: query, waiting: [query] }, "postpone refuse refuse run"],
  ["other", { slow: query }, "postpone trial trial run"],
  ["other", { waiting: [query] }, "trial trial run run"],
])("the verdicts over time on a note of %s, case %#", (author, fields, expected) => {
  const notes = noteOf(author, fields);
  const evidence = newLeader(notes);
  const verdicts = [0, 6_000, 599_999, 600_000].map((now) => {
    evidence.learn(notes, now);
    expect(evidence.verdictOn(digest(2), now)).toBe("run");
    return evidence.verdictOn(query, now);
  });
  expect(verdicts.join(" ")).toBe(expected);
  expect(evidence.isActive).toBe(false);
});

test("a query runs beside a slow run on another member, and again once a stuck run has ended", () => {
  const evidence = new QueryEvidence("self");
  const verdicts = [{ slow: query }, { stuck: query }, {}].map((fields) => {
    evidence.learn(noteOf("other", fields), 0);
    return evidence.verdictOn(query, 0);
  });
  expect(verdicts).toEqual(["run", "postpone", "run"]);
});

test("a process passes on only what has stopped its own member", () => {
  expect(newLeader(noteOf("self", { stuck: query })).note(0).refused).toEqual([query]);
  expect(newLeader(noteOf("other", { stuck: query })).note(5_000).refused).toEqual([]);
});

test.each([{ waiting: [query] }, { slow: query }])(
  "a member that is back before the election leaves its suspect to the next leader, case %#",
  (fields) => {
    const restarted = new QueryEvidence("other");
    restarted.learn(noteOf("other", fields), 0);
    expect(newLeader(noteOf("other", restarted.note(5_000))).verdictOn(query, 0)).toBe("trial");
    expect(restarted.note(60_000).waiting).toEqual([]);
    restarted.ended(query, "trial");
    expect(restarted.note(5_000).waiting).toEqual([]);
  },
);

test("a new leader notes a query until its first run has ended", () => {
  const evidence = newLeader();
  expect([evidence.arrived(query, 0), evidence.arrived(query, 0)]).toEqual([true, false]);
  expect(evidence.note(0).waiting).toEqual([query]);
  evidence.ended(query, "run");
  expect([evidence.arrived(query, 0), evidence.arrived(digest(2), 10_000)]).toEqual([false, false]);
  expect(evidence.note(0).waiting).toEqual([]);
});

test("each suspect gets one trial, a few for each barrier", () => {
  const waiting = Array.from({ length: 20 }, (_, number) => digest(number));
  const evidence = newLeader(noteOf("other", { waiting }));
  const countTrials = () => {
    evidence.barrierBegan();
    const tried = waiting.filter((suspect) => evidence.verdictOn(suspect, 0) === "trial");
    for (const suspect of tried) evidence.ended(suspect, "trial");
    return tried.length;
  };
  expect([countTrials(), countTrials(), countTrials()]).toEqual([16, 4, 0]);
});

import { expect, test } from "vitest";
import { type ChoreHistory, checkChores } from "./chore-verdict.ts";
import type { ChoreEvent } from "./generated/messages.ts";

const event = (kind: ChoreEvent["kind"], value: number): ChoreEvent => ({ serial: 1, kind, value });
const [planned, fired, done] = [event("Planned", 50), event("Fired", 50), event("Done", 2)];
const answer = { serial: 1, id: 7 };
const attempts = [false, true].map((succeeds, at) => ({ serial: 1, attempt: at + 1, succeeds }));

function brokenIn(change: Partial<ChoreHistory>): readonly string[] {
  const { events = [planned, fired, done] } = change;
  const history = { events, answers: [answer, answer], attempts, watched: [[0, 1, 1, events.length]], ...change };
  return checkChores(history).map(({ promise }) => promise);
}

test("good histories pass", () => {
  expect(brokenIn({})).toEqual([]);
  expect(brokenIn({ events: [planned, event("Cancelled", 49), event("Failed", 4)] })).toEqual([]);
});

test.each<[string, Partial<ChoreHistory>]>([
  ["a key lets its command be applied once", { events: [planned, planned, fired, done] }],
  ["a key gives the first answer", { answers: [answer, { serial: 1, id: 8 }] }],
  ["a key gives the first answer", { answers: [{ serial: 2, id: 8 }] }],
  ["a timer fires once", { events: [planned, done] }],
  ["a timer fires once", { events: [planned, event("Cancelled", 49), fired, done] }],
  ["no timer fires early", { events: [planned, event("Fired", 49), done] }],
  ["no timer fires early", { events: [planned, event("Cancelled", 50), done] }],
  ["a job ends once", { events: [planned, fired] }],
  ["a job ends once", { events: [planned, fired, done, event("Failed", 4)] }],
  ["work is done by a worker's result", { events: [planned, fired, event("Done", 1)] }],
  ["work is done by a worker's result", { events: [planned, fired, event("Failed", 3)] }],
  ["each attempt runs once", { attempts: [...attempts, ...attempts] }],
  ["each attempt runs once", { attempts: [...attempts, { serial: 1, attempt: 5, succeeds: true }] }],
  ["a watch never goes back", { watched: [[2, 1, 3]] }],
  ["a watch ends with the newest answer", { watched: [[2]] }],
])("a history can break: %s", (promise, change) => {
  expect(brokenIn(change)).toEqual([expect.stringContaining(promise)]);
});

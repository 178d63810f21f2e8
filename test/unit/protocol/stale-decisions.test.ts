/** A leader may write a decision that an entry whose outcome it never learned has overtaken. Such a decision does nothing. */
import { expect, test } from "vitest";
import type { JobDecisions } from "../../../generated/log/messages.ts";
import { ScriptedTable, session } from "../../support/scripted-table.ts";

/** A store in format 3 with two waiting jobs. The session `old` takes them as server requests. */
function begin() {
  const stage = new ScriptedTable({ serverRequestsPendingMax: 1 });
  const { replicated } = stage;
  const add = ["add", "mail", { attemptsMax: 3, timeoutMs: 500 }] as const;
  const records = [session("worker", ["mail"], 2), session("old", ["mail"]), stage.command("old", [add, add])];
  replicated.applyEntry({ ...stage.next(records), format: 3, service: [{ type: "Format", format: 3 }] });
  const decide = (decisions: Partial<JobDecisions>) => {
    const all = { ends: [], begins: [], limits: [], ...decisions };
    replicated.applyEntry({ ...stage.next([]), format: 3, decisions: all });
    return [1, 2].map((workId) => replicated.jobs.get(workId)?.stage);
  };
  const give = (sessionId: string, ...workIds: number[]) =>
    decide({ begins: [{ sessionId, isGateway: false, room: 2, workIds, offers: [] }] });
  return { decide, give, until: stage.now + 500 };
}

test("an attempt is ended only by a decision that names its job, its number and its time limit", () => {
  const { decide, give, until } = begin();
  give("worker", 1);
  const end = (changes: object) => decide({ ends: [{ workId: 1, attempt: 1, until, counts: false, ...changes }] });
  for (const changes of [{ workId: 9 }, { workId: 2, attempt: 0 }, { attempt: 2 }, { until: until - 1 }])
    expect(end(changes)).toEqual(["Held", "Waiting"]);
  expect(end({})).toEqual(["Waiting", "Waiting"]);
});

test("no attempt begins for a session that has ended, or whose outbox is full", () => {
  const { give } = begin();
  expect(give("gone", 1, 2)).toEqual(["Waiting", "Waiting"]);
  expect(give("old", 1, 2)).toEqual(["Held", "Waiting"]);
});

import { expect, onTestFinished, test } from "vitest";
import { entryHead } from "../../../runtime/protocol/member/release-rules.ts";
import { limits } from "../../../runtime/protocol/replicated/limits.ts";
import { versionsOf } from "../../../runtime/protocol/replicated/machine-versions.ts";
import { answersOf, ScriptedTable, session } from "../../support/scripted-table.ts";

/** A table with the limits of the process, like that of a server. `setTimer` writes an entry as its leader would. */
function opened() {
  const { timersBytesMax } = limits;
  onTestFinished(() => void Object.assign(limits, { timersBytesMax }));
  const stage = new ScriptedTable(limits);
  stage.format = 5;
  stage.replicated.applyEntry(stage.next([session("a")], [{ type: "Format", format: 5 }]));
  const service = () => entryHead(stage.replicated, versionsOf({}), 5, undefined).service;
  const setTimer = (name: string) => stage.next([stage.command("a", [["set", name, 100]])], service());
  return { stage, service, setTimer };
}

test("a member with a higher limit refuses what the leader has refused, after a snapshot too, until it leads", () => {
  const { stage, service, setTimer } = opened();
  const refusal = [expect.stringContaining("there is no room for another timer")];
  Object.assign(limits, { timersBytesMax: 200 });
  stage.replicated.applyEntry(setTimer("first"));
  expect(service()).toBeUndefined();
  const ofOldLeader = setTimer("second");
  Object.assign(limits, { timersBytesMax: Number.POSITIVE_INFINITY });
  stage.restart();
  expect(answersOf(stage.replicated.applyEntry(ofOldLeader))).toEqual(refusal);
  expect(answersOf(stage.replicated.applyEntry(setTimer("third")))).not.toEqual(refusal);
  expect([service(), stage.replicated.figures.timers]).toEqual([undefined, 2]);
});

test("a leader with the defaults writes no limits, and a member with a lower one follows it", () => {
  const { stage, setTimer } = opened();
  const entry = setTimer("first");
  Object.assign(limits, { timersBytesMax: 1 });
  stage.replicated.applyEntry(entry);
  expect([entry.service, stage.replicated.figures.timers]).toEqual([undefined, 1]);
});

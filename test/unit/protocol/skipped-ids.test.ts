import { expect, test } from "vitest";
import { answersOf, ScriptedTable, session } from "../../support/scripted-table.ts";

test("after a restore, context.id skips the ids that the lost history may have issued", () => {
  const stage = new ScriptedTable();
  const nextId = (sessionId: string) => {
    stage.entry(session(sessionId));
    const [answer = ""] = answersOf(stage.entry(stage.command(sessionId, [])));
    return Number(/\d+/.exec(answer));
  };
  const before = nextId("old");
  stage.service({ type: "EndSessions", idGap: 1_000 });
  expect(nextId("new")).toBeGreaterThan(before + 1_000);
});

import { expect, test } from "vitest";
import type { ApplyContext } from "../../../runtime/protocol/replicated/state-machine.ts";
import { answersOf, done, mistakesOf, ScriptedTable, session } from "../../support/scripted-table.ts";

const NOTHING = new Uint8Array(0);

const USES: Readonly<Record<string, (context: ApplyContext) => unknown>> = {
  changed: (context) => context.changed("topic"),
  discard: (context) => context.discard(),
  addToDigest: (context) => context.addToDigest(NOTHING),
};

test.each(Object.keys(USES).flatMap((name) => ([1, 2] as const).map((format) => [name, format] as const)))(
  "%s of an old context throws during a later call, in format %i",
  (name, format) => {
    let first: ApplyContext | undefined;
    const apply = (_: Uint8Array, context: ApplyContext) => {
      first ??= context;
      USES[name]?.(first);
      return NOTHING;
    };
    const stage = new ScriptedTable({}, { apply });
    stage.format = format;
    const effects = stage.entry(session("a"), stage.command("a", []), stage.command("a", []));
    expect(answersOf(effects)[0]).toBe("");
    expect(mistakesOf(effects)).toEqual([expect.stringContaining("a context works only during the call")]);
  },
);

test.each([
  ["half of a surrogate pair", "mail \ud83d"],
  ["bytes", new Uint8Array(1)],
])("a capability that is %s is refused, because no snapshot could store it", (_, capability) => {
  const apply = (_command: Uint8Array, { work }: ApplyContext) => {
    work.add(capability as string, () => NOTHING);
    return NOTHING;
  };
  const stage = new ScriptedTable({}, { apply });
  const effects = stage.entry(session("a"), stage.command("a", []));
  stage.restart();
  expect(mistakesOf(effects)).toEqual([expect.stringContaining("the name of a capability must")]);
});

test("workFailed gets no text of the JavaScript engine, which differs between versions of Node", () => {
  const workDone = () => void (undefined as unknown as { field: number }).field.toFixed();
  const stage = new ScriptedTable({}, { workDone });
  stage.entry(session("worker", ["mail"], 1), stage.command("worker", [["add", "mail", { attemptsMax: 1 }]]));
  const effects = stage.entry(stage.report("worker", 1, 1, done()));
  expect(stage.news()).toEqual(["failed 1: workDone has failed with a TypeError, which the server has reported"]);
  expect(effects).toContainEqual(expect.objectContaining({ event: "workDone", error: expect.any(TypeError) }));
});

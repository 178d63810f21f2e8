/** A handler of each kind does not end. */

import { expect, test } from "vitest";
import { someOf } from "../../support/effort.ts";
import { kinds } from "../hosts.ts";
import { HANDLER_LINE, Stage } from "./stage.ts";

/** What the operator finds of the input, where it is not the command `Run`. */
const inputs: Readonly<Record<string, object>> = {
  "allow.Task": { job: { type: "Task" }, result: { type: "TaskResult" } },
  "timers.ring": { timer: '["ring","only"]' },
  "jobs.Task.done": { job: { type: "Task", fails: false }, result: { type: "TaskResult" } },
  "jobs.Task.failed": { job: { type: "Task", fails: true } },
  "jobs.Task.combine": {},
  "changed.marks": { command: { type: "Mark" } },
  sessionCreated: {},
  sessionEnded: { sessionId: expect.any(String) },
  versionChanged: {},
  "migrations.2.up.sources": {},
};

const logged = kinds.filter(({ isLogged }) => isLogged);

test.each(someOf(logged))("$path is named, and the next start skips it", async (kind) => {
  const { path } = kind;
  const stage = new Stage();
  const member = await stage.startSingle();
  const host = await stage.host();
  await member.snapshot();
  stage.setFault({ path, isLogged: true });
  const outcome = kind.cause(host).catch(String);
  const { handler, index, at } = await member.logged("handlerStuck");
  expect({ handler, at }).toEqual({ handler: path, at: expect.stringMatching(HANDLER_LINE) });
  expect(await member.child.ended()).toMatchObject({ signal: "SIGKILL" });

  await member.start();
  const input = inputs[path] ?? { command: { type: "Run" } };
  expect(await stage.list("skipped")).toMatchObject([{ handler, index, ...input }]);
  expect(await host.query({ type: "Count" })).toMatchObject({ items: 1 });
  const answer = await outcome;
  const problem = `${path} did not end in entry ${index}`;
  if ("command" in input) expect(answer).toContain(problem);
  else if (path !== "jobs.Task.combine") {
    const [failure] = await stage.list("job" in input ? "jobs" : "timers", "--failed");
    expect(JSON.stringify(failure)).toContain(problem);
    expect(failure.retryAtUnixMs ?? failure.untilUnixMs).toBeUndefined();
  }
});

const runsOutsideToo = ["versionChanged", "migrations.2.up.sources"];

test.each(someOf(kinds.filter(({ path, isLogged }) => !isLogged || runsOutsideToo.includes(path))))(
  "outside of the log, $path fails alone",
  async ({ path, cause }) => {
    const stage = new Stage();
    const member = await stage.startSingle();
    const host = await stage.host();
    stage.setFault({ path, isLogged: false });
    const answer = await cause(host).catch(String);
    const printed = () => `${answer} ${member.child.lines}`;
    await expect.poll(printed).toContain(`${path} did not end within 300 ms of processor time`);
    await expect.poll(printed).toMatch(HANDLER_LINE);
    expect(await host.query({ type: "Count" })).toMatchObject({ items: 1 });
    expect(await stage.list("skipped")).toEqual([]);
  },
);

test("before a request is admitted, caller fails alone", async () => {
  const stage = new Stage();
  const member = await stage.startSingle();
  stage.setFault({ path: "caller", isLogged: false });
  expect(await member.run("first")).not.toMatchObject({ status: 200 });
  stage.setFault(undefined);
  expect(await member.run("second")).toMatchObject({ status: 200 });
});

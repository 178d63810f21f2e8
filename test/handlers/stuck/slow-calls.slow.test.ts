/** Correct calls that only look endless. */
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { startLoneEtcd } from "../../support/lone-etcd.ts";
import { describeWithEtcd } from "../../support/real-etcd.ts";
import { until } from "../../support/until.ts";
import { COMMAND, QUERY, Stage } from "./stage.ts";

const PATIENT = { settings: { handlerCpuMsMax: 600_000 } };

test("a command that waits beside a busy thread is only named, and runs again after a kill", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ hasBusyThread: true });
  stage.setFault({ ...COMMAND, behaviour: "waitsInSteps" });
  void member.run("slow");
  const { msg, cpuMs } = await member.logged("handlerStuck");
  expect(msg).toContain("It may be waiting for the disk");
  expect(cpuMs).toBeLessThan(300);
  // The search for the line has used more than that on the handler's thread.
  await delay(1_000);
  expect([member.hasEnded, member.events("handlerStuck").length]).toEqual([false, 1]);
  await member.launch();
  await member.logged("handlerStuck");
  stage.setFault(undefined);
  await member.child.said("serving");
  expect(await member.run("slow")).toMatchObject({ status: 200, body: { text: "done" } });
});

test("a query that waits beside a busy thread is not interrupted, nor refused after a kill", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ hasBusyThread: true });
  const client = await stage.connect();
  stage.setFault({ ...QUERY, behaviour: "waitsInSteps" });
  const answer = client.query({ type: "Ask" });
  await member.logged("handlerStuck");
  await member.child.kill();
  stage.setFault(undefined);
  await member.start();
  expect(await answer).toMatchObject({ type: "AskResult" });
});

test("a command that is killed before its limit runs again", async () => {
  const stage = new Stage();
  const member = await stage.startSingle(PATIENT);
  stage.setFault({ ...COMMAND, behaviour: "lasts" });
  void member.run("slow");
  await member.logged("handlerStuck");
  await member.launch();
  await member.logged("handlerStuck");
  stage.setFault(undefined);
  await member.child.said("serving");
  expect(await member.run("slow")).toMatchObject({ status: 200, body: { text: "done" } });
  expect(await stage.hawser("status")).toMatchObject({ exitCode: 0 });
});

test("a command that is killed before its limit is skipped once it reaches that limit in the replay", async () => {
  const stage = new Stage();
  const member = await stage.startSingle(PATIENT);
  stage.setFault(COMMAND);
  void member.run("endless");
  // On a busy machine the call is named before it has used enough processor time for a mark.
  await until(() => member.events("handlerStuck").some(({ msg }) => msg.includes("the next start skips this call")));
  await member.launch({ handlerCpuMsMax: 300 });
  expect(await member.child.ended()).toMatchObject({ signal: "SIGKILL" });
  await member.start();
  expect(await member.run("endless")).toMatchObject({ status: 500 });
});

test("the printed setting skips a command after one stop", async () => {
  const stage = new Stage();
  const member = await stage.startSingle(PATIENT);
  stage.setFault(COMMAND);
  void member.run("endless");
  const { skipCalls } = await member.logged("handlerStuck");
  await member.start({ skipCalls });
  expect(await member.run("endless")).toMatchObject({ status: 500 });
  // A setting that was left in place does no harm.
  await member.start({ skipCalls });
});

test.each(["at once", "after a replay"])("the printed setting is refused for a command answered %s", async (when) => {
  const stage = new Stage();
  const member = await stage.startSingle({ ...PATIENT, delaysChecks: true });
  stage.setFault({ ...COMMAND, behaviour: "lasts" });
  const answer = member.run("slow");
  const { index, skipCalls } = await member.logged("handlerStuck");
  if (when === "at once") {
    stage.setFault(undefined);
    expect(await answer).toMatchObject({ status: 200 });
    // The replay must give the same answer, which this behaviour does at once.
    stage.setFault({ ...COMMAND, behaviour: "breaks" });
  } else {
    await member.child.kill();
    stage.setFault(undefined);
    await member.start();
  }
  const refusal = `names commands.Run in entry ${index}, which this server has answered`;
  await expect(member.start({ skipCalls })).rejects.toThrow(refusal);
  await member.start();
  expect(await member.run("slow")).toMatchObject({ status: 200 });
  expect(await stage.list("skipped")).toEqual([]);
});

test("a query that is killed before its limit is answered", async () => {
  const stage = new Stage();
  const member = await stage.startSingle(PATIENT);
  const client = await stage.connect();
  stage.setFault({ ...QUERY, behaviour: "lasts" });
  const answer = client.query({ type: "Ask" });
  await member.logged("handlerStuck");
  await member.launch();
  await member.child.said("began");
  stage.setFault(undefined);
  expect(await answer).toMatchObject({ text: "done" });
});

test("without /proc, a loop is stopped only if Node tells the time of a thread", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ lacksProc: true });
  stage.setFault(COMMAND);
  void member.run("endless");
  const { msg } = await member.logged("handlerStuck");
  if ("threadCpuUsage" in process) expect(await member.child.ended()).toMatchObject({ signal: "SIGKILL" });
  else expect(msg).toContain("end the process with kill -9");
});

describeWithEtcd("in a cluster", () => {
  test("a query that waits for most of the election timeout is answered", async () => {
    const stage = new Stage();
    await stage.startCluster(await startLoneEtcd(undefined), {
      settings: { electionTimeoutMs: 3_000 },
    });
    const client = await stage.connect();
    stage.setFault({ ...QUERY, behaviour: "waitsInSteps" });
    const answer = client.query({ type: "Ask" });
    await until(() => stage.members.some(({ child }) => child.lines.includes("began")));
    await delay(2_700);
    stage.setFault(undefined);
    expect(await answer).toMatchObject({ type: "AskResult" });
  });
});

import { once } from "node:events";
import { cpSync, lstatSync, readdirSync, rmSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { someOf } from "../../support/effort.ts";
import { runHawser } from "../../support/run-hawser.ts";
import { eventually, until } from "../../support/until.ts";
import { COMMAND, HANDLER_LINE, longKey, QUERY, refusalIn, Stage } from "./stage.ts";

const fill = (from: number) => ({ type: "Fill", from, count: 1, text: "" });
const marksIn = (stage: Stage) => readdirSync(stage.path("data")).filter((name) => name.startsWith("call-"));

test("a key stays refused over restarts and restores, until the operator clears it", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ isEmbedded: true, settings: { backupTo: stage.path("archive") } });
  const first = await member.run("first");
  // The next process starts from a snapshot, and so does its archive. In a replay the fault would hit this call too.
  await member.stop();
  await member.start();
  await eventually(async () =>
    expect((await runHawser(["restore", stage.path("archive"), "--verify"])).exitCode).toBe(0),
  );
  stage.setFault(COMMAND);
  void member.run("endless");
  const { index, msg } = await member.logged("handlerStuck");
  expect(msg).toContain("end the process with kill -9. The next start skips this call");
  for (let starts = 0; starts < 3; starts++) {
    await member.start();
    expect(await member.run("endless")).toMatchObject(refusalIn(index));
    expect(await member.run("first")).toEqual(first);
    if (starts === 0) await member.stop();
  }
  expect(marksIn(stage)).toEqual([]);
  expect(await stage.hawser("status")).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining("1 call was skipped"),
  });
  expect(await stage.hawser("backup", "--out", stage.path("backup"))).toMatchObject({ exitCode: 0 });
  await member.stop();
  expect(await runHawser(["log", stage.path("data")])).toMatchObject({ exitCode: 0 });

  const sources = [[stage.path("backup")], [stage.path("archive")], [stage.path("archive"), "--at", String(index)]];
  for (const [number, source] of sources.entries()) {
    const data = stage.path(`restored-${number}`);
    expect(await runHawser(["restore", ...source, "--data", data])).toMatchObject({ exitCode: 0 });
    await member.start({ data, backupTo: "off" });
    expect(await member.run("endless")).toMatchObject(refusalIn(index));
  }

  stage.setFault(undefined);
  await member.start();
  expect(await stage.list("skipped", "--clear")).toMatchObject([{ index, idempotencyKey: longKey("endless") }]);
  await member.start();
  expect(await stage.list("skipped")).toEqual([]);
  expect(await member.run("endless")).toMatchObject({ status: 200 });
});

test("of several commands in a batch, only the endless ones are skipped", async () => {
  const stage = new Stage();
  const member = await stage.startSingle();
  const client = await stage.connect();
  stage.setFault(COMMAND);
  const commands = [fill(1), { type: "Run" }, fill(2), { type: "Run" }, fill(3)];
  const outcomes = Promise.allSettled(commands.map((command) => client.submit(command)));
  await member.child.ended();
  await member.launch();
  await member.child.ended();
  await member.start();
  expect((await outcomes).map(({ status }) => status === "fulfilled")).toEqual([true, false, true, false, true]);
  expect(await client.query({ type: "Count" })).toMatchObject({ items: 3 });
  expect(await stage.list("skipped")).toHaveLength(2);
});

test("in an own program, a call beyond its limit is not ended, and is not skipped once it was answered", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ isEmbedded: true });
  stage.setFault({ ...COMMAND, behaviour: "lasts" });
  const answer = member.run("slow");
  await member.logged("handlerStuck");
  expect(marksIn(stage)).toHaveLength(1);
  await delay(1_000);
  stage.setFault(undefined);
  expect(await answer).toMatchObject({ status: 200, body: { text: "done" } });
  expect(marksIn(stage)).toEqual([]);
});

test("new code that loops in an answered command cannot skip it", async () => {
  const stage = new Stage();
  const member = await stage.startSingle();
  const answer = await member.run("answered");
  await stage.connect();
  stage.setFault(COMMAND);
  await member.launch();
  const { msg, index, skipCalls } = await member.logged("handlerStuck");
  expect([msg, skipCalls]).toEqual([
    expect.stringContaining("This call was answered, so it cannot be skipped"),
    undefined,
  ]);
  await expect(member.start({ refuseEntries: index })).rejects.toThrow(
    `names entry ${index}, which this server has answered`,
  );
  // After a power cut the note may be missing. The log's check of outcomes then still shows the answer.
  rmSync(stage.path("data/last-answered"));
  await member.launch();
  const unsure = await member.logged("handlerStuck");
  expect(unsure.msg).toContain("it may have been answered, so let a slow call finish");
  await expect(member.start({ skipCalls: unsure.skipCalls })).rejects.toThrow(/diverges.*start without that/);
  expect(marksIn(stage)).toEqual([]);
  stage.setFault(undefined);
  await member.start();
  expect(await member.run("answered")).toEqual(answer);
});

test("a store that has lost its mark starts with the printed setting", async () => {
  const stage = new Stage();
  const member = await stage.startSingle();
  stage.setFault(COMMAND);
  await member.run("endless");
  const data = stage.path("copy");
  const isKept = (path: string) => !lstatSync(path).isSocket() && !path.includes("/call-");
  cpSync(stage.path("data"), data, { recursive: true, filter: isKept });
  await member.launch({ data });
  const { index, msg, skipCalls } = await member.logged("handlerStuck");
  expect(msg).toContain(`start once with SKIP_CALLS=${skipCalls}`);
  await member.start({ data, skipCalls });
  await member.start({ data });
  expect(await member.run("endless")).toMatchObject(refusalIn(index));
});

test("a loop that fills the heap is named before the process aborts", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ heapMiB: 256, settings: { handlerCpuMsMax: 60_000 } });
  stage.setFault({ ...COMMAND, behaviour: "allocates" });
  void member.run("endless");
  await member.child.ended();
  const [{ index }] = member.events("handlerStuck");
  await member.start();
  expect(await member.run("endless")).toMatchObject(refusalIn(index));
});

test("a pause is not taken for a loop", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ settings: { handlerCpuMsMax: 2_000 } });
  stage.setFault({ ...COMMAND, behaviour: "lasts" });
  const answer = member.run("slow");
  await member.child.said("began");
  await delay(150);
  member.child.process.kill("SIGSTOP");
  await delay(6_000);
  member.child.process.kill("SIGCONT");
  await delay(150);
  stage.setFault(undefined);
  expect(await answer).toMatchObject({ status: 200 });
  expect(member.events("handlerStuck")).toEqual([]);
  expect(member.child.errors).not.toContain("handlerStuck");
});

test("with an open inspector port, an endless query fails and an endless command is skipped", async () => {
  const stage = new Stage();
  const member = await stage.startSingle({ isDebugged: true });
  const client = await stage.connect();
  stage.setFault(QUERY);
  await expect(client.query({ type: "Ask" })).rejects.toThrow("queries.Ask did not end");
  stage.setFault(COMMAND);
  expect(await member.run("endless")).toBeUndefined();
  const { index } = await member.logged("handlerStuck");
  await member.start();
  expect(await member.run("endless")).toMatchObject(refusalIn(index));
});

test.each(someOf([COMMAND, QUERY]))("$path is only named while it waits at a breakpoint", async (fault) => {
  const stage = new Stage();
  const member = await stage.startSingle({ isDebugged: true });
  const client = await stage.connect();
  const inspector = new WebSocket((await member.child.said("inspector")).split(" ")[1] as string);
  onTestFinished(() => inspector.close());
  const events: string[] = [];
  inspector.addEventListener("message", ({ data }) => events.push(JSON.parse(data).method ?? "answer"));
  await once(inspector, "open");
  inspector.send(JSON.stringify({ id: 1, method: "Debugger.enable" }));
  await until(() => events.includes("answer"));

  stage.setFault({ ...fault, behaviour: "breaks" });
  const answer = fault === COMMAND ? client.submit({ type: "Run" }) : client.query({ type: "Ask" });
  expect(await member.logged("handlerStuck")).toMatchObject({ msg: expect.stringContaining("It may be waiting") });
  expect(events.filter((event) => /paused|resumed/.test(event))).toEqual(["Debugger.paused"]);
  inspector.send(JSON.stringify({ id: 2, method: "Debugger.resume" }));
  expect(await answer).toMatchObject({ text: "done" });
});

test.each(someOf(["sleeps", "waitsNatively"] as const))("a handler that %s is named", async (behaviour) => {
  const stage = new Stage();
  const member = await stage.startSingle();
  stage.setFault({ ...COMMAND, behaviour });
  void member.run("blocked");
  const { child } = member;
  await eventually(() =>
    expect(child.lines + child.errors).toMatch(/"handlerStuck","handler":"commands.Run","index":\d/),
  );
});

test.each(someOf(["loops", "backtracks", "allocates"] as const))(
  "a query or watch that %s fails alone",
  async (behaviour) => {
    const stage = new Stage();
    const handlerCpuMsMax = behaviour === "allocates" ? 60_000 : 300;
    const member = await stage.startSingle({ heapMiB: 256, settings: { handlerCpuMsMax } });
    const client = await stage.connect();
    stage.setFault({ ...QUERY, behaviour });
    await expect(client.query({ type: "Ask" })).rejects.toThrow("queries.Ask did not end");
    expect(JSON.stringify(await member.logged("stateMachineError"))).toMatch(HANDLER_LINE);
    await expect(client.watch({ type: "Ask" })[Symbol.asyncIterator]().next()).rejects.toThrow(
      "queries.Ask did not end",
    );
    await client.submit(fill(1));
    expect(await client.query({ type: "Count" })).toMatchObject({ items: 1 });
    await member.stop();
    expect(member.child.errors).toBe("");
  },
);

test("no interruption is lost while the heap is so small that the probe measures it", async () => {
  const stage = new Stage();
  await stage.startSingle({ heapMiB: 192, settings: { handlerCpuMsMax: 10 } });
  const client = await stage.connect();
  stage.setFault({ ...QUERY, behaviour: "loops" });
  for (let count = 0; count < 200; count++)
    await expect(client.query({ type: "Ask" })).rejects.toThrow("queries.Ask did not end");
});

test("a query that fills a heap which is hardly larger than its young generation fails alone", async () => {
  const stage = new Stage();
  await stage.startSingle({ heapMiB: 192, settings: { handlerCpuMsMax: 60_000 } });
  const client = await stage.connect();
  stage.setFault({ ...QUERY, behaviour: "allocates" });
  await expect(client.query({ type: "Ask" })).rejects.toThrow("most of the free heap");
});

test("the garbage of an interrupted query does not hide the growth of the next one", async () => {
  const stage = new Stage();
  await stage.startSingle({ heapMiB: 256, settings: { handlerCpuMsMax: 60_000 } });
  const client = await stage.connect();
  for (const behaviour of ["allocates", "growsOneArray"] as const) {
    stage.setFault({ ...QUERY, behaviour });
    await expect(client.query({ type: "Ask" })).rejects.toThrow("most of the free heap");
  }
});

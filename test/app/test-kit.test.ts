import { extendAttempt } from "hawser/client";
import { testApp, testService } from "hawser/testing";
import { expect, test } from "vitest";
import { until } from "../support/until.ts";
import type { AppOptions } from "./generated/server.ts";
import { post } from "./post.ts";
import { Barrier, routes } from "./stage.ts";

async function begin(options: AppOptions) {
  const machine = await testService(post);
  return { machine, app: await testApp(machine, { runAs: { role: "System" }, routes, ...options }) };
}

test("routes and jobs run as on a server", async () => {
  const { machine, app } = await begin({
    jobs: {
      async Deliver({ text }, { attempt, client }) {
        if (attempt === 1) throw new Error("closed today");
        return { receipt: `${(await client.read({ text })).by}` };
      },
    },
  });
  const receipt = app.fetch("/receipt?a");
  expect(await (await app.fetch("/send?a")).json()).toEqual(await (await app.fetch("/send?a")).json());
  expect([await app.runJobs(), machine.jobs().length]).toEqual([1, 1]);
  await machine.advance(10);
  expect(await app.runJobs()).toBe(1);
  expect(await (await receipt).text()).toBe("app as System");
  expect((await app.fetch("/other")).status).toBe(404);
});

test("the rules apply, and the test gets their errors", async () => {
  const asUser = await begin({ runAs: { role: "User" }, jobs: { Deliver: () => ({ receipt: "" }) } });
  await expect(asUser.app.runJobs()).rejects.toMatchObject({ code: "ERR_FORBIDDEN" });
  const { app } = await begin({
    routes: { "public /": async (_, { client }) => Response.json(await client.ban({ owner: "", isOn: true })) },
  });
  await expect(app.fetch("/")).rejects.toMatchObject({ code: "ERR_FORBIDDEN" });
});

test("a misspelt option of a command fails the test", async () => {
  const options = { key: "event 1", timeoutMs: 60_000 };
  const { app } = await begin({
    routes: {
      "public /": async (_, { client }) => Response.json(await client.ban({ owner: "", isOn: true }, options)),
    },
  });
  await expect(app.fetch("/")).rejects.toThrow('there is no option "key"');
});

test("a result that no server would take fails the test", async () => {
  const { app } = await begin({ jobs: { Deliver: () => ({ receipt: "x".repeat(2 ** 21) }) } });
  await app.fetch("/send?a");
  await expect(app.runJobs()).rejects.toMatchObject({ code: "ERR_PAYLOAD_TOO_LARGE" });
});

test("a job that hangs is aborted when the clock reaches its extended time limit", async () => {
  const barrier = new Barrier();
  const { machine, app } = await begin({
    jobs: {
      Deliver: (_, attempt) => extendAttempt(attempt, 7_200_000).then(() => barrier.wait(attempt, { receipt: "" })),
    },
  });
  await app.fetch("/send?a");
  const running = app.runJobs();
  await until(() => barrier.signals.length === 1);
  await machine.advance(3_600_000);
  expect(barrier.signals[0]?.aborted).toBe(false);
  await machine.advance(3_600_000);
  expect([await running, barrier.signals[0]?.aborted]).toEqual([1, true]);
});

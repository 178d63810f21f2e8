/** Mistakes in handlers, on a server in its own process. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import { sourceFlags } from "../support/node-flags.ts";
import { post } from "../support/post.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { Project } from "../support/short-project.ts";
import { knownBug } from "./known-bug.ts";

async function newTill() {
  const project = await Project.released(`service: till
caller: { role: string }
tables: { payments: { fields: { id: id } } }
commands: { Pay: {}, Leave: { args: { what: string } } }
queries: { Count: { returns: { count: int } } }
`);
  const slowFile = project.path("slow");
  const args = [...sourceFlags, join(import.meta.dirname, "till.child.ts"), await project.generate(), slowFile];
  const settings = {
    DATA: project.path("data"),
    ADDRESS: "tcp://127.0.0.1:0",
    HTTP_ADDRESS: "http://127.0.0.1:0",
    ADMIN_ADDRESS: "off",
    HANDLER_CPU_MS_MAX: "600000",
  };
  return {
    launch: (more = {}) => new ServiceProcess(args, { ...settings, ...more }),
    slowDown: () => writeFileSync(slowFile, ""),
  };
}

/** Resolves with `undefined` if the server ends first. */
async function call(server: ServiceProcess, path: string, body = {}) {
  const { httpAddress } = await server.serving();
  const headers = { authorization: "Bearer ann", ...(path === "/commands/Pay" && { "idempotency-key": "pay" }) };
  return post(httpAddress + path, body, headers).catch(() => undefined);
}

/** What the server prints as it exits, or `undefined` if it still runs much later. */
async function crashOf(server: ServiceProcess): Promise<string | undefined> {
  const ended = await Promise.race([server.ended, sleep(60_000, undefined, { ref: false })]);
  return ended?.stderr;
}

knownBug("skipped-answer", "the replay of an answered command is slow", async () => {
  const { launch, slowDown } = await newTill();
  const first = launch();
  expect(await call(first, "/commands/Pay")).toMatchObject({ status: 200 });
  await first.end("SIGKILL");
  slowDown();
  const second = launch();
  const { skipCalls } = await second.logs("handlerStuck");
  await second.end("SIGKILL");
  const answer = await call(launch({ SKIP_CALLS: skipCalls }), "/queries/Count").catch(() => undefined);
  return () => expect([1, undefined]).toContainEqual(answer?.body?.["count"]);
});

for (const what of ["a timer", "a second promise"]) {
  knownBug("late-failure", `${what} fails`, async () => {
    const server = (await newTill()).launch();
    await call(server, "/commands/Leave", { what });
    const crash = await crashOf(server);
    return () => expect(crash).toBeUndefined();
  });
}

knownBug("own-listener", "a route does not await a call as its caller", async () => {
  const server = (await newTill()).launch();
  await call(server, "/forget");
  const crash = await crashOf(server);
  expect(server.log.map(({ event }) => event)).toContain("requestFailed");
  return () => expect(crash).toBeUndefined();
});

import { once } from "node:events";
import { rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { HttpApi } from "hawser/http";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { installPackages } from "../support/npm-packages.ts";
import { useLimits } from "../support/use-limits.ts";
import { post, startBank, watch } from "./stage.ts";

/** The API inside the servers of frameworks, each in the way that docs/services/embedding.md shows. */
const PROGRAMS = `
import { serve } from "@hono/node-server";
import compression from "compression";
import express from "express";
import Fastify from "fastify";
import { Hono } from "hono";

export function withExpress(http) {
  const app = express();
  app.use(compression({ threshold: 0 }));
  app.use(http.handle);
  app.use(express.json());
  app.get("/own", (_, response) => response.send("own"));
  return app.listen(0, "127.0.0.1");
}

export function withExpressParserFirst(http) {
  return express().use(express.json()).use(http.handle).listen(0, "127.0.0.1");
}

export async function withFastify(http) {
  const app = Fastify();
  app.addHook("onRequest", (request, reply, done) => void http.handle(request.raw, reply.raw, done));
  app.get("/own", () => "own");
  await app.listen({ host: "127.0.0.1", port: 0 });
  return app.server;
}

export function withHono(http) {
  const app = new Hono();
  app.all("/api/*", (c) => http.fetch(c.req.raw, { address: c.env.incoming.socket.remoteAddress }));
  app.get("/own", (c) => c.text("own"));
  return serve({ fetch: app.fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false });
}
`;

let folder = "";
let programs: Record<string, (http: HttpApi) => Server | Promise<Server>>;

beforeAll(async () => {
  const hono = ["hono@5.0.9", "@hono/node-server@2.2.0"];
  folder = await installPackages(["express@5.3.0", "compression@1.8.2", "fastify@5.12.10", ...hono]);
  writeFileSync(join(folder, "programs.mjs"), PROGRAMS);
  programs = {
    ...(await import(pathToFileURL(join(folder, "programs.mjs")).href)),
    withNode: (http) =>
      createServer((request, response) => http.handle(request, response, () => response.end("own"))).listen(
        0,
        "127.0.0.1",
      ),
  };
});
afterAll(() => rmSync(folder, { recursive: true }));

async function serve(program: string): Promise<string> {
  const server = (await programs[program]?.((await startBank({ basePath: "/api" })).http)) as Server;
  if (!server.listening) await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each(["Node", "Express", "Fastify", "Hono"])("the API runs inside %s", async (name) => {
  useLimits({ httpCallerWatchesMax: 1, httpHeartbeatMs: 3_600_000 });
  const url = await serve(`with${name}`);
  expect(await (await fetch(`${url}/own`)).text()).toBe("own");
  const { next, close } = await watch(`${url}/api/watch/GetMine`);
  expect(await next()).toEqual({ type: "Funds", balance: 0 });
  expect((await post(`${url}/api/commands/Deposit`, { account: "nobody", amount: 5 })).status).toBe(200);
  expect(await next()).toEqual({ type: "Funds", balance: 5 });
  expect((await post(`${url}/api/commands/Deposit`, "{")).body).toMatchObject({ status: 400 });
  expect((await post(`${url}/api/commands/Deposit`, " ".repeat(5_000_000))).body).toMatchObject({ status: 413 });
  expect((await post(`${url}/api/work/Letter?waitMs=0`)).status).toBe(204);
  close();
  await expect.poll(async () => (await watch(`${url}/api/watch/GetMine`)).response.status).toBe(200);
});

test("a parser of bodies before the API is named as the cause", async () => {
  const { body } = await post(`${await serve("withExpressParserFirst")}/api/commands/Sign`, {});
  expect(body).toMatchObject({ status: 500, outcome: "not-applied", detail: expect.stringContaining("parsers") });
});

import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type StartedService, type StartServiceOptions, startService } from "hawser/run";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { Certificates } from "../support/certificates.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { nginxPath, nginxProblem, startNginx } from "../support/nginx.ts";
import { installPackages } from "../support/npm-packages.ts";
import { root } from "../support/run-program.ts";
import { useLimits } from "../support/use-limits.ts";
import { bank } from "./bank.ts";
import { api } from "./generated/http.ts";

/** Runs the lines for pages and for nginx that the manual shows. */
const manual = ["docs/services/http.md", "docs/services/other-machines.md"]
  .map((path) => readFileSync(join(root, path), "utf8"))
  .join("\n");
const blockOf = (language: string): string => new RegExp(`\`\`\`${language}\\n([^]*?)\`\`\``).exec(manual)?.[1] ?? "";

let browser: Browser;

async function openPage(url: string): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  onTestFinished(() => page.close());
  await expect.poll(() => page.goto(url).then((response) => response?.status())).toBe(200);
  return page;
}

/** Returns a function that starts the bank, each time with the same data. */
function bankWith(
  settings: StartServiceOptions["settings"],
  options: Partial<StartServiceOptions> = {},
): () => Promise<StartedService> {
  const data = newDirectory();
  return async () => {
    const started = await startService({
      stateMachine: bank(),
      api,
      user: () => "ann",
      onRequest: (_, response) => response.setHeader("content-type", "text/html").end("<main></main>"),
      settings: { data, address: "tcp://127.0.0.1:0", adminAddress: "off", logLevel: "error", ...settings },
      ...options,
    });
    onTestFinished(() => started.stop());
    return started;
  };
}

const DEPOSIT = `fetch("/commands/Deposit", {
  method: "POST", headers: { "content-type": "application/json" }, body: '{"account": "ann", "amount": 1}',
}).then(({ status }) => status)`;

const BARE = `globalThis.seen = [];
  globalThis.source = new EventSource("/watch/GetMine");
  source.onmessage = ({ data }) => seen.push(JSON.parse(data).balance);
  source.addEventListener("problem", ({ data }) => seen.push(JSON.parse(data).code));
  source.onerror = () => seen.push("stale");`;

const BY_MANUAL = `globalThis.seen = [];
  ${blockOf("js")}
  void watch("/watch/GetMine", ({ balance }) => seen.push(balance), () => seen.push("stale"));`;

test("a token with many groups passes the lines for nginx", async ({ skip }) => {
  if (nginxPath === undefined && process.env["CI"] === undefined) skip(nginxProblem);
  const { httpAddress = "" } = await bankWith({ httpAddress: "http://127.0.0.1:0", httpProxies: 1 })();
  const { url, ca } = await startNginx(blockOf("nginx"), new URL(httpAddress).host);
  const headers = { authorization: `Bearer ${"a".repeat(15_000)}` };
  const status = async () =>
    (await once(get(`${url}/openapi.json`, { ca, headers }), "response"))[0].resume().statusCode;
  await expect.poll(status).toBe(200);
});

describeWithBrowser("EventSource", () => {
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  test.for([
    ["by the lines for nginx", blockOf("nginx"), BARE],
    ["by the lines for the page", blockOf("nginx").replace(/^ *error_page.*$/m, ""), BY_MANUAL],
  ] as const)("comes back after a restart behind nginx, %s", async ([, site, script], { skip }) => {
    if (nginxPath === undefined && process.env["CI"] === undefined) skip(nginxProblem);
    const port = await freePort();
    const { url, ca } = await startNginx(site, `127.0.0.1:${port}`);
    const start = bankWith({ httpAddress: `http://127.0.0.1:${port}`, httpProxies: 1, httpOrigins: url });
    const first = await start();
    const page = await openPage(url);
    const seen = () => page.evaluate<unknown[]>("seen");
    await page.evaluate(script);
    await expect.poll(seen).toEqual([0]);

    await first.stop();
    // The first notice is of the stream's end, and the second of nginx's own answer.
    await expect.poll(async () => (await seen()).filter((news) => news === "stale").length).toBeGreaterThan(1);
    const [answer] = await once(
      get(`${url}/watch/GetMine`, { ca, headers: { accept: "text/event-stream" } }),
      "response",
    );
    expect(answer.resume().statusCode).toBe(502);
    await start();
    await expect.poll(() => page.evaluate(DEPOSIT)).toBe(200);
    await expect.poll(async () => (await seen()).at(-1)).toBe(1);
  });

  test("is told of a limit, and tries again until it has its watch", async () => {
    useLimits({ httpCallerWatchesMax: 1 });
    const { httpAddress = "" } = await bankWith({ httpAddress: "http://127.0.0.1:0" })();
    const page = await openPage(httpAddress);
    await page.evaluate(
      'new Promise((open) => { (globalThis.other = new EventSource("/watch/GetMine")).onopen = open })',
    );
    await page.evaluate(BARE);
    await expect.poll(() => page.evaluate("seen.slice(0, 2)")).toEqual(["ERR_OVERLOADED", "stale"]);
    expect(
      await page.evaluate(
        'fetch("/watch/GetMine", { headers: { accept: "text/event-stream" } }).then((r) => r.status)',
      ),
    ).toBe(429);
    await page.evaluate("other.close()");
    await expect.poll(() => page.evaluate("seen.at(-1)")).toBe(0);
  });

  test("has 200 watches over TLS, beside commands, a WebSocket and an application of Express", async () => {
    const folder = await installPackages(["express@5.3.0"]);
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const program = `import express from "express";
      export default express().use(express.json())
        .get("/", (request, response) => response.send("<main></main>"))
        .post("/own", ({ body, hostname, protocol, ip }, response) => response.json({ body, hostname, protocol, ip }));`;
    writeFileSync(join(folder, "app.mjs"), program);
    const { default: onRequest } = await import(pathToFileURL(join(folder, "app.mjs")).href);
    const { certFile, keyFile } = new Certificates().sign("server");
    const httpAddress = `https://127.0.0.1:${await freePort()}`;
    const start = bankWith({ httpAddress, httpCert: certFile, httpKey: keyFile }, { onRequest, webSocket: true });
    const first = await start();
    const page = await openPage(httpAddress);
    expect(await page.evaluate('performance.getEntriesByType("navigation")[0].nextHopProtocol')).toBe("h2");
    await page.evaluate(`globalThis.balances = Array.from({ length: 200 }, (_, at) => {
      new EventSource("/watch/GetMine").onmessage = ({ data }) => { balances[at] = JSON.parse(data).balance };
    })`);
    const balances = () => page.evaluate("[...new Set(balances)]");
    await expect.poll(balances).toEqual([0]);
    expect(await page.evaluate(DEPOSIT)).toBe(200);
    await expect.poll(balances).toEqual([1]);
    const own = 'fetch("/own", { method: "POST", headers: { "content-type": "application/json" }, body: "[1]" })';
    expect(await page.evaluate(`${own}.then((response) => response.json())`)).toEqual({
      body: [1],
      hostname: "127.0.0.1",
      protocol: "https",
      ip: "127.0.0.1",
    });
    const socket = `new WebSocket("${httpAddress.replace("https", "wss")}/hawser", "hawser.1")`;
    const opens = `new Promise((told) => Object.assign(${socket}, { onopen: told, onerror: told })).then(({ type }) => type)`;
    expect(await page.evaluate(opens)).toBe("open");

    await first.stop();
    await start();
    await expect.poll(() => page.evaluate(DEPOSIT)).toBe(200);
    await expect.poll(balances).toEqual([2]);
  });
});

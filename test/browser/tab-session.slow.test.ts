import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { build } from "esbuild";
import { type Server, startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { webSocketServer } from "hawser/transport/websocket/server";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { chromiumPath } from "../support/chromium.ts";
import { Notebook } from "../support/notebook.ts";
import { root } from "../support/run-program.ts";
import { openPlainTab, type PlainTab } from "./plain-tab.ts";

/**
 * What a browser does with pages: it loads them again, copies, freezes and hides them, and brings them back. The server's
 * answers count all commands, so a result that belongs to another command shows.
 */
describeWithBrowser("the session of a tab", () => {
  let browser: Browser;
  let server: Server;
  let site = "";
  const http = createServer((request, response) => {
    const isScript = request.url === "/page.js";
    response.setHeader("content-type", isScript ? "text/javascript" : "text/html");
    response.end(isScript ? script : `<!doctype html><title>${request.url}</title><script src="/page.js"></script>`);
  });
  let script = "";
  let context: BrowserContext;

  beforeAll(async () => {
    const contents = `
      import { connect, tabSession } from "hawser/client";
      import { webSocket } from "hawser/transport/websocket";
      globalThis.begin = async (address, options) => {
        const saved = await tabSession();
        if (options.isNew) saved.session = undefined;
        globalThis.client = await connect({ members: { a: address }, transport: webSocket(), ...saved, ...options.more });
        return client.sessionId;
      };
      Object.assign(globalThis, { connect, tabSession, webSocket });
      globalThis.add = async (count) => {
        const results = await Promise.all(Array.from({ length: count }, () => client.submit(new TextEncoder().encode("add x"))));
        return results.map((result) => Number(new TextDecoder().decode(result)));
      };`;
    const { outputFiles } = await build({
      stdin: { contents, resolveDir: root },
      bundle: true,
      write: false,
      conditions: ["hawser-source"],
    });
    script = outputFiles[0]?.text ?? "";
    server = await startServer({
      memberId: "a",
      address: "ws://127.0.0.1:0/hawser",
      transport: webSocketServer({ user: ({ token }) => ({ name: token || "guest" }) }),
      engine: memoryEngine(),
      stateMachine: new Notebook(),
      sessionTimeoutMinMs: 1_000,
    });
    await new Promise<void>((resolve) => http.listen(0, "127.0.0.1", resolve));
    site = `http://127.0.0.1:${(http.address() as AddressInfo).port}`;
    // Playwright's own arguments keep a browser from treating pages as it does for users.
    const unusual = ["back-forward-cache", "background-timer-throttling", "renderer-backgrounding"];
    browser = await launchBrowser({
      executablePath: chromiumPath ?? "",
      ignoreDefaultArgs: unusual.map((name) => `--disable-${name}`),
    });
  });
  afterEach(() => context?.close());
  afterAll(async () => {
    await browser?.close();
    await server?.stop();
    http.closeAllConnections();
    http.close();
  });

  async function newTab(): Promise<Page> {
    context = await browser.newContext();
    const page = await context.newPage();
    await page.goto(site);
    return page;
  }

  /** Begins or continues the session of a tab, and returns its id. */
  function open(page: Page, options: { readonly isNew?: boolean; readonly more?: object } = {}): Promise<string> {
    return page.evaluate(`begin(${JSON.stringify(server.address)}, ${JSON.stringify(options)})`);
  }

  /** Submits commands, and checks that no result was there before. */
  async function add(page: Page, count = 3): Promise<void> {
    const before = server.appliedIndex;
    const results = await page.evaluate<number[]>(`add(${count})`);
    expect(Math.min(...results)).toBeGreaterThan(highest);
    highest = Math.max(...results);
    expect(server.appliedIndex).toBeGreaterThan(before);
  }
  let highest = 0;

  test("survives that the page is loaded again", async () => {
    const page = await newTab();
    const session = await open(page);
    for (let reload = 0; reload < 5; reload++) {
      await add(page);
      await page.reload();
      expect(await open(page)).toBe(session);
    }
    await add(page);
  });

  test("is not shared with a copy of the tab", async () => {
    const page = await newTab();
    const session = await open(page);
    const [copy] = await Promise.all([context.waitForEvent("page"), page.evaluate("void window.open('/')")]);
    await copy.waitForLoadState();
    expect(await copy.evaluate("sessionStorage.hawser")).toBe(await page.evaluate("sessionStorage.hawser"));
    expect(await open(copy)).not.toBe(session);
    for (const tab of [page, copy, page, copy]) await add(tab);
  });

  test("is continued by an old copy where the closed tab ended", async () => {
    const page = await newTab();
    const session = await open(page);
    const [copy] = await Promise.all([context.waitForEvent("page"), page.evaluate("void window.open('/')")]);
    await copy.waitForLoadState();
    // So many commands need more than one token.
    for (let round = 0; round < 3; round++) await add(page, 4_000);
    await page.close();
    expect(await open(copy)).toBe(session);
    await add(copy);
  });

  test("survives going to another page and back", async () => {
    const page = await newTab();
    const session = await open(page);
    await add(page);
    await page.goto(`${site}/next`);
    const next = await open(page);
    await add(page);
    await page.goBack();
    // A browser may bring back the page as it was, or load it again.
    const isAsItWas = await page.evaluate("globalThis.client !== undefined");
    const back = isAsItWas ? await page.evaluate("client.sessionId") : await open(page);
    expect(back).toBe(isAsItWas ? session : next);
    // A page that the browser keeps also keeps its session, so the next page needs another one.
    expect(next === session).toBe(!isAsItWas);
    await add(page);
  });

  /** Runs statements in a page, where `go(tab)` connects with a result of `tabSession`. Returns the id of the session. */
  function run(page: Page, statements: string): Promise<string> {
    return page.evaluate(`(async () => {
      const go = (tab, more) => connect({ ...tab, members: { a: "${server.address}" }, ...more });
      ${statements};
      return client.sessionId;
    })()`);
  }

  test.each([
    ["once", "globalThis.kept ??= await tabSession(); globalThis.client = await go(kept)"],
    ["each time", "globalThis.client = await go(await tabSession())"],
    [
      "once, with a saveSession of its own",
      `globalThis.kept ??= await tabSession();
       const session = kept.session ?? globalThis.first;
       const saveSession = (token) => ((globalThis.first ??= token.slice()), kept.saveSession(token));
       globalThis.client = await go({ session, saveSession })`,
    ],
  ])("continues in a page that connects again and again, and calls tabSession %s", async (_name, mount) => {
    const page = await newTab();
    const sessions = new Set<string>();
    for (let load = 0; load < 2; load++) {
      for (const unmount of ["client.disconnect()", "'the client stays connected'", "client.disconnect()"]) {
        sessions.add(await run(page, mount));
        await add(page);
        await page.evaluate(unmount);
      }
      await page.reload();
    }
    expect(sessions.size).toBe(1);
  });

  test("goes to the last of several calls at once", async () => {
    const page = await newTab();
    const before = server.sessionCount;
    const mount = "globalThis.all = await Promise.all([1, 2, 3].map(async () => go(await tabSession())))";
    const session = await run(page, `${mount}; globalThis.client = all[2]`);
    await add(page);
    const older = "all[0].submit(new Uint8Array()).catch(({ code, outcome }) => [code, outcome, all[0].sessionId])";
    expect(await page.evaluate(older)).toEqual(["ERR_CLOSED", "not-applied", session]);
    await page.evaluate("all[1].close()");
    await page.reload();
    expect(await open(page)).toBe(session);
    expect(server.sessionCount).toBeLessThanOrEqual(before + 1);
  });

  test("goes to a later call if the earlier one hangs", async () => {
    const page = await newTab();
    await run(
      page,
      `const transport = webSocket({ token: () => new Promise(() => {}) });
       globalThis.hung = go(await tabSession(), { transport, connectTimeoutMs: 3600000 }).catch(({ code }) => code);
       globalThis.client = await go(await tabSession())`,
    );
    expect(await page.evaluate("hung")).toBe("ERR_CLOSED");
    await add(page);
  });

  test("is a new one after close(), with or without a reload", async () => {
    const page = await newTab();
    const mount = "globalThis.kept ??= await tabSession(); globalThis.client = await go(kept)";
    const sessions = [await run(page, mount)];
    await page.reload();
    expect(await run(page, mount)).toBe(sessions[0]);
    sessions.push(await run(page, `void client.close(); ${mount}`));
    await add(page);
    await page.evaluate("void client.close()");
    await page.reload();
    sessions.push(await open(page));
    await add(page);
    // A cleanup that closes, as under React's strict mode.
    sessions.push(await run(page, `void go(await tabSession()).then((first) => first.close()); ${mount}`));
    await add(page);
    expect(new Set(sessions).size).toBe(4);
    await page.reload();
    expect(await open(page)).toBe(sessions[3]);
  });

  test("is a new one for another user, and after sessionStorage was cleared", async () => {
    const page = await newTab();
    const as = (token: string) =>
      run(page, `globalThis.client = await go(await tabSession(), { transport: webSocket({ token: "${token}" }) })`);
    const sessions = [await as("ann"), await as("bob")];
    await add(page);
    await page.reload();
    expect(await as("bob")).toBe(sessions[1]);
    await page.reload();
    sessions.push(await as("ann"));
    await add(page);
    await page.evaluate("sessionStorage.clear()");
    sessions.push(await as("ann"));
    expect(new Set(sessions).size).toBe(4);
  });

  test("is refused in a worker, with the reason", async () => {
    const page = await newTab();
    const program = `importScripts("${site}/page.js"); tabSession().catch(({ message }) => postMessage(message))`;
    const worker = `new Worker(URL.createObjectURL(new Blob([${JSON.stringify(program)}])))`;
    expect(await page.evaluate(`new Promise((done) => { ${worker}.onmessage = ({ data }) => done(data) })`)).toMatch(
      /^tabSession needs a web page/,
    );
  });

  /** A tab with a session that ends three seconds after its last sign of life. */
  async function plainTab(): Promise<PlainTab> {
    const tab = await openPlainTab(browser, site);
    await expect.poll(() => tab.evaluate("globalThis.begin !== undefined")).toBe(true);
    await tab.evaluate(`begin("${server.address}", { more: { sessionTimeoutMs: 3000 } })`);
    await tab.hide();
    await expect.poll(() => tab.evaluate("document.visibilityState")).toBe("hidden");
    return tab;
  }
  const outcome = "add(1).then(() => 'applied', ({ code }) => code)";

  test("survives in a hidden tab", async () => {
    const tab = await plainTab();
    await new Promise((resolve) => setTimeout(resolve, 6_000));
    expect(await tab.evaluate(outcome)).toBe("applied");
  });

  test("survives a short freeze, and says that it has ended after a long one", async () => {
    const tab = await plainTab();
    const session = await tab.evaluate("client.sessionId");
    await tab.freeze(500);
    expect(await tab.evaluate(outcome)).toBe("applied");
    await tab.freeze(6_000);
    await tab.show();
    expect(await tab.evaluate(outcome)).toBe("ERR_SESSION_EXPIRED");
    await tab.evaluate("location.reload()");
    await expect
      .poll(() => tab.evaluate("globalThis.begin !== undefined && globalThis.client === undefined"))
      .toBe(true);
    const begin = (options: string) => tab.evaluate(`begin("${server.address}", ${options}).catch(({ code }) => code)`);
    expect(await begin("{}")).toBe("ERR_SESSION_EXPIRED");
    // This page has no client either, so only `begin` tells it from the next one.
    await tab.evaluate("globalThis.begin = undefined; location.reload()");
    await expect
      .poll(() => tab.evaluate("globalThis.begin !== undefined && globalThis.client === undefined"))
      .toBe(true);
    expect(await begin("{ isNew: true }")).toMatch(/^[\da-f-]{36}$/);
    expect(await tab.evaluate("client.sessionId")).not.toBe(session);
    expect(await tab.evaluate(outcome)).toBe("applied");
  });
});

import { connect } from "hawser/client";
import { limits } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { pageOpener, violations } from "../support/admin-page.ts";
import { changed, cleanup, open, type Served, serve, token } from "../support/admin-stage.ts";
import { describeWithBrowser } from "../support/browser.ts";
import { freePort } from "../support/child-server.ts";
import { Pinboard } from "../support/pinboard.ts";

/** Tests of the page in a browser. */
describeWithBrowser("the page", () => {
  const { look, newContext } = pageOpener();

  async function crowded(count: number): Promise<Served> {
    const served = await serve();
    for (let number = 0; number < count; number++) {
      await open(served, { capabilities: { zone: number % 3 === 0 ? "eu" : "us" } });
    }
    return served;
  }

  test("shows who the member is, and draws what it does", async () => {
    const served = await serve();
    const client = await open(served);
    const page = await look(served);
    await page.getByRole("heading", { level: 1, name: "a", exact: true }).waitFor();
    expect(await page.locator(".badge").textContent()).toBe("ready");
    const facts = await page.locator("#member .facts > div").allTextContents();
    expect(facts).toEqual([
      "Roleleader",
      "Leadera",
      "Term1",
      `Applied${served.server.appliedIndex}`,
      `Committed${served.server.appliedIndex}`,
      "Sessions1",
    ]);
    for (let count = 0; count < 50; count++) await client.submit(Buffer.from("add x"));
    const chart = page.locator("figure", { has: page.getByRole("heading", { name: "Bytes of frames" }) });
    // A line needs at least two samples.
    await chart.locator("path.line-1[d*=L]").waitFor();
    const drawn = chart.getByRole("img", { name: /^Bytes of frames: received [\d.,]+ (KiB|B)\/s, sent / });
    await drawn.waitFor();
    const sessions = page.getByRole("img", { name: "Sessions: connected 1, detached 0, ending 0" });
    await sessions.waitFor();
    const cutOff = "[...document.querySelectorAll('figure text')].filter((text) => text.getBBox().x < 0).length";
    expect(await page.evaluate(cutOff)).toBe(0);
    expect(await page.locator("figure").count()).toBe(21);
    expect(await page.locator("figure svg:not(:has(text))").count()).toBe(0);
  });

  test("shows timers, keys, watches, unfinished work and failed attempts, with a worker's text as text", async () => {
    const served = await serve({}, { stateMachine: new Pinboard() });
    const client = await open(served);
    await client.submit(Buffer.from("timer a 7200000"), { idempotencyKey: "k" });
    await client.watch(Buffer.from("get a"))[Symbol.asyncIterator]().next();
    await client.submit(Buffer.from("job a"));
    const page = await look(served);
    await page.getByRole("row", { name: "job 0 1 0" }).waitFor();
    const worker = await connect({
      members: { a: served.server.address },
      jobs: { job: () => Promise.reject<Uint8Array>(new Error("<b>down</b>")) },
    });
    cleanup(() => worker.close());
    await page.getByText("The last attempt at a job has failed.").waitFor();
    expect(await page.locator(".failures li").allTextContents()).toEqual([
      expect.stringMatching(/job \d+ · attempt 2, the last.*<b>down<\/b>$/),
      expect.stringMatching(/job \d+ · attempt 1, not the last.*<b>down<\/b>$/),
    ]);
    expect(await page.locator("#service .facts > div").allTextContents()).toEqual([
      "Timers1",
      "Next deadlinein 1 h 59 min",
      "Unfinished jobs0",
      "Failed jobs1 so far",
      "Idempotency keys1",
      "Watches1",
    ]);
  });

  test("is read at an earlier moment, with the keyboard and the pointer", async () => {
    const served = await serve();
    const page = await look(served);
    const slider = page.getByRole("slider", { name: "Moment" });
    // At least three samples; a busy machine may need more.
    await page.locator("#moment:not([max='0'], [max='1'])").waitFor();
    await slider.focus();
    await page.keyboard.press("ArrowLeft");
    const moment = page.locator("output");
    expect(await moment.textContent()).toMatch(/^\d\d:\d\d:\d\d, \d+ s ago$/);
    expect(await page.locator("figure .cursor").count()).toBe(21);
    await page.getByRole("button", { name: "Back to now" }).click();
    expect(await moment.textContent()).toBe("now");
    const box = await page.locator("figure svg").first().boundingBox();
    await page.mouse.move((box?.x ?? 0) + (box?.width ?? 0) / 2, (box?.y ?? 0) + (box?.height ?? 0) / 2);
    await page.locator("figure .cursor").first().waitFor({ state: "attached" });
    await page.mouse.move(1, 1);
    await page.locator("figure .cursor").first().waitFor({ state: "detached" });
  });

  test("has no sessions at first, and then has", async () => {
    const served = await serve();
    const page = await look(served);
    await page.getByText("No sessions. A client that connects gets one, and is shown here.").waitFor();
    const { sessionId } = await open(served);
    await page.getByRole("rowheader", { name: sessionId.slice(0, 8) }).waitFor();
    expect(await page.locator(".summary").textContent()).toBe("1–1 of 1");
  });

  test("sorts, filters and pages through sessions", async () => {
    const served = await crowded(60);
    const page = await look(served);
    const ids = served.server.sessions().map(({ sessionId }) => `${sessionId.slice(0, 8)}…`);
    const shown = () => page.locator("tbody th").allTextContents();
    const summary = page.locator(".summary");
    await summary.getByText("1–25 of 60", { exact: true }).waitFor();
    expect(await shown()).toEqual(ids.slice(0, 25));

    await page.getByRole("button", { name: "Next" }).click();
    await summary.getByText("26–50 of 60").waitFor();
    expect(await shown()).toEqual(ids.slice(25, 50));
    expect(await page.getByRole("button", { name: "Previous" }).isEnabled()).toBe(true);

    await page.getByRole("columnheader", { name: "Session" }).getByRole("button").click();
    await page.locator("th[aria-sort=ascending]", { hasText: "Session" }).waitFor();
    await summary.getByText("1–25 of 60").waitFor();
    expect(await shown()).toEqual([...ids].sort().slice(0, 25));
    await page.getByRole("columnheader", { name: "Session" }).getByRole("button").click();
    await page.locator("th[aria-sort=descending]", { hasText: "Session" }).waitFor();
    await page
      .locator("tbody th")
      .first()
      .getByText([...ids].sort().at(-1) ?? "")
      .waitFor();

    await page.getByLabel("Filter").fill("zone=eu");
    await summary.getByText("1–20 of 20, 60 in all").waitFor();
    expect(await page.getByRole("button", { name: "Next" }).isDisabled()).toBe(true);
    await page.getByRole("combobox", { name: "State" }).selectOption("detached");
    await page.getByText("No session matches.").waitFor();
    await page.getByRole("combobox", { name: "State" }).selectOption("connected");
    await summary.getByText("1–20 of 20, 60 in all").waitFor();
  });

  test("opens a session, and copies its whole id", async () => {
    const served = await serve();
    const { sessionId } = await open(served, { capabilities: { zone: "eu", resize: 1 } });
    const page = await look(served, { permissions: ["clipboard-read", "clipboard-write"] });
    await page.getByRole("cell", { name: /^zone=eu, resize=1/ }).waitFor();
    const session = page.getByRole("button", { name: sessionId.slice(0, 8), expanded: false });
    await session.focus();
    await page.keyboard.press("Enter");
    const copy = page.getByRole("button", { name: "Copy session" });
    await copy.focus();
    await page.keyboard.press("Enter");
    await copy.getByText("copied").waitFor();
    expect(await page.evaluate("navigator.clipboard.readText()")).toBe(sessionId);
    expect(await page.getByRole("button", { name: "Copy owner" }).isVisible()).toBe(false);
  });

  test("selects it where there is no clipboard", async () => {
    const served = await serve();
    const { sessionId } = await open(served);
    const page = await look(served);
    await page.evaluate("Object.defineProperty(navigator, 'clipboard', { value: undefined })");
    await page.getByRole("button", { name: sessionId.slice(0, 8) }).click();
    await page.getByRole("button", { name: "Copy session" }).click();
    expect(await page.evaluate("getSelection().toString()")).toBe(sessionId);
  });

  test("explains every chart and every column, by mouse, keyboard and touch", async () => {
    const served = await crowded(1);
    const page = await look(served, { viewport: { width: 1500, height: 800 } });
    const opened = page.locator("details.explained[open]");
    await page.locator("summary", { hasText: "Read barrier" }).click();
    await opened.getByText("How long a read barrier took, which queries wait for.").waitFor();
    await page.locator("summary", { hasText: "Propose to commit" }).focus();
    await page.keyboard.press("Enter");
    await opened.getByText("How long the engine took to commit one entry, or to say that it did not.").waitFor();
    const phone = await look(served, { hasTouch: true, isMobile: true, viewport: { width: 390, height: 800 } });
    await phone.getByText("What the columns mean").tap();
    await phone.getByText("Requests of the service that the client has not acknowledged.").waitFor();

    const explanations = await page.locator("figure .meaning").allTextContents();
    expect(explanations).toHaveLength(21);
    for (const text of explanations) expect(text.length).toBeGreaterThan(40);
    const heads = await page.getByRole("columnheader").allTextContents();
    expect(await page.locator(".columns dt").allTextContents()).toEqual(heads);
  });

  test("shows trouble first, and a session that is full", async () => {
    Object.assign(limits, { serverRequestsPendingMax: 3 });
    cleanup(() => Object.assign(limits, usual));
    const served = await crowded(2);
    const page = await look(served);
    const trouble = page.getByRole("region", { name: "Problems" });
    await trouble.getByRole("listitem").first().waitFor();
    expect(await trouble.getByRole("button").count()).toBe(0);
    const order = await page.locator("h1, h2").allTextContents();
    expect(order.slice(1, 5)).toEqual(["a", "Problems", "Service", "Load"]);
    const client = await open(served, { acknowledge: "explicit" });
    for (let count = 0; count < 3; count++) await client.submit(Buffer.from(`send ${client.sessionId} news`));
    await trouble.getByText("1 session has reached the limit of unacknowledged requests").waitFor();
    const item = trouble.getByRole("listitem").filter({ hasText: "1 session has reached" });
    await item.getByText("What to do").click();
    await item.getByText("Data at risk: a full session").waitFor();
    await item.getByText("problems.md#clients").waitFor();
    await trouble.getByRole("button", { name: "Show" }).click();
    await page.locator("th[aria-sort=descending]", { hasText: "To client" }).waitFor();
    const first = page.locator("tbody").first();
    await first.getByRole("rowheader", { name: client.sessionId.slice(0, 8) }).waitFor();
    await first.getByText("3 full").first().waitFor();
  });

  test("draws what the service refuses apart from mistakes of its state machine", async () => {
    const served = await serve();
    const client = await open(served);
    const page = await look(served);
    const trouble = page.getByRole("region", { name: "Problems" });
    const refusing = setInterval(() => void client.submit(Buffer.from("refuse")).catch(() => {}), 20);
    cleanup(() => clearInterval(refusing));
    await page.getByRole("img", { name: /^Refused: by the service [1-9]/ }).waitFor();
    await page.getByRole("img", { name: /^Faults: state machine 0\/s/ }).waitFor();
    expect(await trouble.getByText("The state machine has a bug").count()).toBe(0);
  });

  test("is light or dark as the system is, or as one likes", async () => {
    const served = await serve();
    const brightness = async (page: Page): Promise<number> => {
      const color = String(await page.evaluate("getComputedStyle(document.body).backgroundColor"));
      return Math.max(...(color.match(/\d+/g) ?? []).slice(0, 3).map(Number));
    };
    const dark = await look(served, { colorScheme: "dark" });
    expect(await brightness(dark)).toBeLessThan(40);
    const page = await look(served, { colorScheme: "light" });
    expect(await brightness(page)).toBeGreaterThan(215);
    await page.getByRole("radio", { name: "Dark" }).check();
    expect(await brightness(page)).toBeLessThan(40);
    await page.reload();
    expect(await page.getByRole("radio", { name: "Dark" }).isChecked()).toBe(true);
    expect(await brightness(page)).toBeLessThan(40);
    await page.getByRole("radio", { name: "System" }).check();
    expect(await brightness(page)).toBeGreaterThan(215);
  });

  test.each([360, 768, 1_440])("fits into %i pixels", async (width) => {
    for (const count of [0, 30]) {
      const page = await look(await crowded(count), { viewport: { width, height: 900 } });
      await page
        .locator(count === 0 ? ".empty:visible" : "tbody tr")
        .first()
        .waitFor();
      const [needed, there] = (await page.evaluate(
        "[document.documentElement.scrollWidth, document.documentElement.clientWidth]",
      )) as [number, number];
      expect(needed).toBeLessThanOrEqual(there);
      expect(await page.getByLabel("Sort by").isVisible()).toBe(width === 360);
    }
  });

  test("is short on a phone", async () => {
    const page = await look(await crowded(30), { viewport: { width: 390, height: 844 } });
    await page.locator("tbody tr").first().waitFor();
    expect(await page.evaluate("document.documentElement.scrollHeight")).toBeLessThan(2_800);
    await page.getByText("1–10 of 30").waitFor();
    await page.locator("summary", { hasText: "Latency" }).click();
    await page.getByRole("img", { name: /^Read barrier/ }).waitFor();
  });

  test.each(["light", "dark"] as const)("can be used by everybody, %s", async (colorScheme) => {
    const served = await crowded(3);
    for (const width of [360, 1_440]) {
      const page = await look(served, { colorScheme, viewport: { width, height: 900 } });
      await page.locator("tbody tr").first().waitFor();
      expect(await violations(page)).toEqual([]);
    }
    const closed = await look(await serve({ token }), { colorScheme });
    await closed.getByLabel("Token").waitFor();
    expect(await violations(closed)).toEqual([]);
    const gone = await look(served, { colorScheme });
    await gone.locator("tbody tr").first().waitFor();
    await served.admin.stop();
    await gone.getByText("The server has not answered since").waitFor();
    expect(await violations(gone)).toEqual([]);
  });

  test("moves nothing for those who do not want that", async () => {
    const page = await look(await serve(), { reducedMotion: "reduce" });
    const moving =
      "[...document.querySelectorAll('*')].filter((one) => getComputedStyle(one).transitionDuration !== '0s').length";
    expect(await page.evaluate(moving)).toBe(0);
  });

  test("says that the server is gone, since when, and shows it when it is back", async () => {
    const served = await serve({ address: `http://127.0.0.1:${await freePort()}` });
    const page = await look(served);
    await page.getByRole("heading", { level: 1, name: "a", exact: true }).waitFor();
    await served.server.stop();
    const notice = page
      .getByRole("status")
      .getByText(/has not answered since \d\d:\d\d:\d\d, for \d+ s\. The page shows/);
    await notice.waitFor();
    expect(await page.title()).toBe("no answer · hawser");
    expect(await page.locator(".badge").textContent()).toBe("no answer");
    expect((await page.locator("#member .facts > div").allTextContents()).slice(0, 2)).toEqual([
      "Rolewas leader",
      "Leaderwas a",
    ]);
    expect(await page.locator("output").textContent()).toMatch(/^\d\d:\d\d:\d\d, \d+ s ago$/);
    // The last known state remains visible.
    expect(await page.getByRole("heading", { level: 1, name: "a", exact: true }).isVisible()).toBe(true);

    await serve({ address: served.admin.address }, { memberId: "b" });
    await page.getByRole("heading", { level: 1, name: "b", exact: true }).waitFor();
    await notice.waitFor({ state: "detached" });
    expect(await page.locator("output").textContent()).toBe("now");
    expect(await page.title()).toBe("b, leader · hawser");
  });

  test("says that it asks, until it knows", async () => {
    const served = await serve();
    const context = await newContext();
    cleanup(() => context.close());
    const page = await context.newPage();
    let answer = () => {};
    const held = new Promise<void>((resolve) => {
      answer = resolve;
    });
    await page.route("**/api/status*", async (route) => {
      await held;
      await route.continue();
    });
    await page.goto(served.admin.address);
    expect(await page.getByText("Asking the server…").isVisible()).toBe(true);
    answer();
    await page.getByText("Asking the server…").waitFor({ state: "hidden" });
  });

  test("the page of a follower names the leader", async () => {
    const engine = memoryEngine();
    let leader: string | undefined = "b";
    const following = changed(engine, "leadership", () => ({ role: "follower", leader }));
    const page = await look(await serve({}, { engine: following }));
    await page.getByText("This member follows b.").waitFor();
    expect(await page.locator(".badge").textContent()).toBe("ready");
    leader = undefined;
    await page.getByText("Not ready: no leader is known, because the members are electing one, or").waitFor();
    expect(await page.locator(".badge").textContent()).toBe("not ready");
  });

  test("asks for the token, and keeps it in its tab", async () => {
    const page = await look(await serve({ token }));
    const field = page.getByLabel("Token");
    const accent = "getComputedStyle(document.querySelector('.bar a')).color";
    const button = "getComputedStyle(document.querySelector('#token-form button')).backgroundColor";
    expect(await page.evaluate(button)).toBe(await page.evaluate(accent));
    await field.fill("not the token at all");
    await page.getByRole("button", { name: "Show the server" }).click();
    await page.getByText("This is not the token.").waitFor();
    expect(await page.evaluate("sessionStorage.length")).toBe(0);
    await field.fill(token);
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { level: 1, name: "a", exact: true }).waitFor();
    expect(await field.isVisible()).toBe(false);
    expect(page.url()).not.toContain(token);
    expect(await page.evaluate("JSON.stringify(localStorage) + document.cookie")).not.toContain(token);
    await page.reload();
    await page.getByRole("heading", { level: 1, name: "a", exact: true }).waitFor();
    const other = await page.context().newPage();
    await other.goto(page.url());
    await other.getByLabel("Token").waitFor();
  });

  test("without a telemetry says what is missing", async () => {
    const page = await look(await serve({ telemetry: undefined }));
    await page.getByText("There is nothing to draw").waitFor();
    await page.getByText("Unknown: there are no metrics").waitFor();
    await page.getByRole("heading", { level: 2, name: "Sessions" }).waitFor();
  });

  test("shows what clients call themselves as text", async () => {
    const served = await serve();
    await open(served, { capabilities: { "<img src=x onerror=alert(1)>": "<script>alert(1)</script>" } });
    const page = await look(served);
    await page.getByRole("cell", { name: "<script>alert(1)</script>" }).waitFor();
    expect(await page.locator("img").count()).toBe(0);
  });

  test("knows the bounds of the server", async () => {
    const served = await serve();
    const page = await look(served);
    expect(await page.getByLabel("Filter").getAttribute("maxlength")).toBe(String(limits.adminFilterCharactersMax));
  });
});

const usual = { ...limits };

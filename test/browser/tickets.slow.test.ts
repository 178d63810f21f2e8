import axe from "axe-core";
import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { clientCodec } from "../../examples/tickets/generated/codec.ts";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { Child } from "../support/child-process.ts";

/** The example `npm run tickets`, as its users see it. */
describeWithBrowser("the ticket shop", () => {
  let browser: Browser | undefined;
  let program: Child;
  let site = "";

  beforeAll(async () => {
    program = new Child("../examples/tickets/start.ts", ["--port", "0"]);
    const [ready, launched] = await Promise.all([program.said("Open "), launchBrowser()]);
    browser = launched;
    site = /http:\S+/.exec(ready)?.[0] ?? "";
  });
  afterAll(async () => {
    await browser?.close();
    program.process.kill("SIGTERM");
    expect((await program.ended()).code).toBe(0);
  });

  async function look(name: string, colorScheme: "light" | "dark", width: number): Promise<Page> {
    if (browser === undefined) throw new Error("the browser was not started");
    const page = await browser.newPage({ colorScheme, viewport: { width, height: 800 } });
    page.setDefaultTimeout(120_000);
    await page.goto(`${site}/?name=${name}`);
    await page.locator("#connection[data-tone=good]").waitFor();
    await page.locator(".row [data-state=Free]").first().waitFor();
    return page;
  }

  const shows = (page: Page, seat: string, state: string) =>
    page.locator(`#seat-${seat}[data-state=${state}]`).waitFor();
  const order = (page: Page, seat: string, state: string) =>
    page.locator(".order", { hasText: seat }).getByText(state).waitFor();

  async function buy(page: Page, seat: string): Promise<void> {
    await page.locator(`#seat-${seat}`).click();
    await page.locator(".hold", { hasText: seat }).getByRole("button", { name: "Buy" }).click();
    await page.locator(".order", { hasText: seat }).waitFor();
  }

  test("sells each seat once and ends holds while its server is killed, and each tab sees it all", async () => {
    const pages = [await look("ada", "light", 1280), await look("bob", "dark", 1280), await look("cy", "dark", 360)];
    const [ada, bob, cy] = pages as [Page, Page, Page];
    await cy.locator("#seat-H1").click();
    await shows(ada, "H1", "Held");
    // The provider fails the second and the fourth order at first, and always declines the fifth.
    const seats = ["A1", "A2", "A3", "A4", "A5"];
    for (const seat of seats) await buy(ada, seat);

    await ada.getByRole("button", { name: "Kill the server" }).click();
    for (const page of [ada, bob]) await page.locator("#connection[data-tone=warn]").waitFor();
    await Promise.all([ada, bob].map((page) => page.locator("#seat-D8").dispatchEvent("click")));
    for (const page of pages) await page.locator("#connection[data-tone=good]").waitFor();
    await shows(cy, "D8", "Held");
    const owns = (page: Page) => page.locator("#seat-D8[data-mine]").count();
    await expect.poll(async () => (await owns(ada)) + (await owns(bob))).toBe(1);

    for (const seat of seats.slice(0, 4)) await order(ada, seat, "Paid");
    await order(ada, "A5", "Declined");
    expect(await ada.locator(".order").first().textContent()).toContain("your card was not charged");
    expect(program.lines.filter((line) => line.startsWith("The provider charges"))).toHaveLength(4);
    expect(await bob.locator(".order").count()).toBe(0);

    await cy.locator(".hold", { hasText: "H1" }).getByText("Your hold has ended.").waitFor();
    for (const page of pages) {
      // The timer of this hold was set before the kill.
      await shows(page, "H1", "Free");
      await shows(page, "A5", "Free");
      expect(await page.locator("#count-Sold").textContent()).toBe("4");
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate<{ violations: { id: string }[] }>("axe.run()");
      expect(violations.map(({ id }) => id)).toEqual([]);
      await page.close();
    }
  });

  test("says why it refuses a seat, works by keyboard, and keeps the holds over a reload", async () => {
    const page = await look("dee", "light", 800);
    await page.locator("#seat-F1").focus();
    for (let count = 0; count < 5; count++) {
      await page.keyboard.press("Enter");
      await page.keyboard.press("ArrowRight");
    }
    await page.getByRole("alert").getByText("You can hold 4 seats at a time.").waitFor();
    await page.reload();
    await page.locator(".hold", { hasText: "F4" }).getByRole("button", { name: "Release" }).click();
    await shows(page, "F4", "Free");
    await page.getByLabel("Let a crowd in").check();
    await page.locator(".row [data-state=Paying]").first().waitFor();
    await page.close();
  });

  test.each([1_300, 390])(
    "prints the tokens of its admin page, which names the customers at %i pixels",
    async (width) => {
      const name = `Augusta Ada King, Countess of Lovelace ${width}`;
      const shop = await look(name, "light", width);
      const admin = await look(name, "light", width);
      await admin.goto(/operators is at (\S+)/.exec(await program.said("Open "))?.[1] ?? "");
      for (const [label, variable] of [
        ["Token", "HAWSER_ADMIN_TOKEN"],
        ["Operator's token", "HAWSER_OPERATOR_TOKEN"],
      ] as const) {
        const line = program.lines.find((line) => line.includes(variable));
        await admin.getByLabel(label).fill(line?.split("=")[1] ?? "");
        await admin.keyboard.press("Enter");
      }
      await admin.getByRole("heading", { name: "Pending timers" }).waitFor();
      await admin.getByLabel("Filter").fill(name);
      const owner = admin.locator("td.of-owner", { hasText: `user ${name}` }).first();
      await owner.waitFor();
      const cutOff =
        "[...document.querySelectorAll('td.of-owner')].filter((cell) => cell.scrollWidth > cell.clientWidth)";
      expect(await admin.evaluate(`${cutOff}.length`)).toBe(0);
      await Promise.all([shop.close(), admin.close()]);
    },
  );

  test("lets only its own page kill the server", async () => {
    const kill = (headers: Record<string, string>) => fetch(`${site}/kill`, { method: "POST", headers });
    expect((await kill({})).status).toBe(403);
    expect((await kill({ origin: "https://example.com" })).status).toBe(403);
  });

  test("is an HTTP API too, in which a key gives the first answer", async () => {
    const headers = { authorization: "Bearer fay", "idempotency-key": "first", "content-type": "application/json" };
    const hold = async () =>
      (await fetch(`${site}/commands/Hold`, { method: "POST", headers, body: '{"seat":"H1"}' })).text();
    const first = await hold();
    expect(first).toMatch(/Held|SeatTaken/);
    expect(await hold()).toBe(first);
  });

  test("answers the release of a seat that is not held with the status of its schema", async () => {
    const headers = { authorization: "Bearer gus", "content-type": "application/json" };
    const response = await fetch(`${site}/commands/Release`, { method: "POST", headers, body: '{"seat":"H2"}' });
    expect([response.status, await response.json()]).toMatchObject([404, { refusal: { type: "NotHeld" } }]);
  });

  test("gives no work to a customer", async () => {
    const poll = await fetch(`${site}/work/Charge`, { method: "POST", headers: { authorization: "Bearer eve" } });
    expect(poll.status).toBe(403);
    const connecting = connect({
      members: { "node-1": `${site.replace("http", "ws")}/hawser` },
      transport: webSocket({ token: "eve" }),
      codec: clientCodec(1),
      jobs: { Charge: () => ({ type: "Charged", receipt: "none" }) },
    });
    await expect(connecting).rejects.toMatchObject({ code: "ERR_UNAUTHORIZED" });
  });
});

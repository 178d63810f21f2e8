import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { Child } from "../support/child-process.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { startLoneEtcd } from "../support/lone-etcd.ts";
import { describeWithEtcd } from "../support/real-etcd.ts";

/** Starts the shop's server with these settings, and resolves when it answers. */
async function startServer(site: string, settings: Readonly<Record<string, string>>): Promise<Child> {
  const all = { ADDRESS: "tcp://127.0.0.1:0", ADMIN_ADDRESS: "off", HTTP_ADDRESS: site, ...settings };
  const variables = Object.entries(all).map(([name, value]) => `${name}='${value}'`);
  const server = new Child("../examples/tickets/server.ts", [], `${variables.join(" ")} exec "$@"`);
  onTestFinished(() => server.kill());
  await expect.poll(() => server.lines.join("\n") + server.errors).toContain('"event":"serving"');
  return server;
}

/** A shop whose server the test kills and starts. By default its provider charges every order at once. */
async function openShop(provide: RequestListener = (_, response) => response.end("receipt 1")) {
  const provider = createServer(provide).listen(0, "127.0.0.1");
  onTestFinished(() => provider.close().closeAllConnections());
  await once(provider, "listening");
  const site = await freeSite();
  const settings = {
    DATA: newDirectory(),
    PROVIDER_URL: `http://127.0.0.1:${(provider.address() as AddressInfo).port}`,
  };
  let server = await startServer(site, settings);
  return {
    site,
    async kill(page: Page) {
      await server.kill();
      await page.locator("#connection[data-tone=warn]").waitFor();
    },
    async start() {
      server = await startServer(site, settings);
    },
  };
}

const freeSite = async () => `http://127.0.0.1:${await freePort()}`;
const seat = (page: Page, name: string) => page.locator(`#seat-${name}`);
const holdRow = (page: Page, name: string) => page.locator(".hold", { hasText: name });
const buyButton = (page: Page, name: string) => holdRow(page, name).getByRole("button", { name: "Buy" });
const orders = (page: Page) => page.locator(".order .seat-name").allTextContents();
const alerts = async (page: Page) => (await page.getByRole("alert").allTextContents()).join("").trim();

async function hold(page: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) {
    await seat(page, name).click();
    await buyButton(page, name).waitFor();
  }
}

/** Holds one more seat. Commands are answered in their order, so all earlier clicks have had their effect afterwards. */
const settled = (page: Page) => hold(page, "H16");

describeWithBrowser("the ticket shop in trouble", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser.close());

  async function newPage(width = 1_300): Promise<Page> {
    const page = await browser.newPage({ viewport: { width, height: 900 } });
    onTestFinished(() => page.close());
    page.setDefaultTimeout(60_000);
    return page;
  }

  async function visit(site: string, name: string, width?: number): Promise<Page> {
    const page = await newPage(width);
    await page.goto(`${site}/?${new URLSearchParams({ name })}`);
    await page.locator("#connection[data-tone=good]").waitFor();
    await page.locator(".row [data-state=Free]").first().waitFor();
    return page;
  }

  test.each([1_300, 390])("a double click acts once, even if the answer comes between, at %i pixels", async (width) => {
    const page = await visit((await openShop()).site, "ada", width);
    await seat(page, "G5").click();
    await buyButton(page, "G5").waitFor();
    await page.mouse.down();
    await page.mouse.up();
    await hold(page, "A1");
    // This button gets only the second half of a double click, as if the first had closed a notice above it.
    await buyButton(page, "A1").hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    await buyButton(page, "G5").click();
    await page.locator(".order", { hasText: "G5" }).waitFor();
    await page.mouse.down();
    await page.mouse.up();
    await settled(page);
    expect([await orders(page), await alerts(page)]).toEqual([["G5"], ""]);
    const { width: seatWidth = 0, height = 0 } = (await seat(page, "A8").boundingBox()) ?? {};
    expect(Math.min(seatWidth, height)).toBeGreaterThanOrEqual(30);
  });

  test("a seat whose click waits takes no second one, and a second tab's refusal is true", async () => {
    const shop = await openShop();
    const [page, other] = [await visit(shop.site, "ada"), await newPage()];
    let isOtherAway = false;
    await other.routeWebSocket("**/hawser", (socket) => (isOtherAway ? socket.close() : socket.connectToServer()));
    await other.goto(`${shop.site}/?name=ada`);
    await hold(page, "G5");
    await buyButton(other, "G5").waitFor();
    await other.locator("#seat-A2[data-state=Free]").waitFor();
    await shop.kill(page);
    for (const button of [seat(page, "A2"), buyButton(page, "G5")]) await button.dblclick();
    // The second tab stays away until the first one has its answers.
    isOtherAway = true;
    for (const button of [seat(other, "A2"), buyButton(other, "G5")]) await button.click();
    await shop.start();
    await page.locator(".order", { hasText: "G5" }).getByText("Paid").waitFor();
    await settled(page);
    expect([await orders(page), await alerts(page)]).toEqual([["G5"], ""]);
    isOtherAway = false;
    await other.getByText("You have already ordered G5.").waitFor();
    expect(await alerts(other)).not.toContain("A2");
  });

  test("each refusal after an outage is shown, until the customer closes it", async () => {
    const shop = await openShop();
    const page = await visit(shop.site, "ada", 390);
    await shop.kill(page);
    for (const name of ["C5", "C6", "C7", "C8", "C9", "C10"]) await seat(page, name).click();
    await shop.start();
    const notice = (name: string) => page.locator(".notice", { hasText: `You did not get ${name}.` });
    for (const name of ["C9", "C10"]) {
      await notice(name).waitFor();
      const { y = Number.NaN, height = 0 } = (await notice(name).boundingBox()) ?? {};
      expect(y + height).toBeLessThanOrEqual(900);
    }
    await notice("C10").getByRole("button", { name: "Close" }).click();
    expect(await page.locator(".notice").count()).toBe(1);
  });

  test("a click that waits outlives a reload", async () => {
    const shop = await openShop();
    const page = await visit(shop.site, "ada");
    await shop.kill(page);
    await seat(page, "B3").click();
    await expect(page.reload()).rejects.toThrow("ERR_CONNECTION_REFUSED");
    await shop.start();
    await page.goto(shop.site);
    await buyButton(page, "B3").waitFor();
  });

  test("any name works, and one that is too long is refused and not kept", async () => {
    const { site } = await openShop();
    const names = [
      "Zoë",
      "Ada Lovelace",
      "O'Brien (100%)",
      "李小龍 🐉",
      "<img src=x>",
      "W".repeat(100),
      "é".repeat(50),
    ];
    for (const [at, name] of names.entries()) {
      const page = await visit(site, name);
      await hold(page, `A${at + 1}`);
      expect(await page.locator("#customer").textContent()).toBe(name);
    }
    const page = await newPage();
    await page.goto(`${site}/?name=${"x".repeat(101)}`);
    await page.getByText("A name has at most 100 bytes.").waitFor();
    await page.goto(site);
    await page.locator("#connection[data-tone=good]").waitFor();
  });

  test("no seat looks free before the server has said so", async () => {
    const { site } = await openShop();
    const page = await newPage();
    await page.routeWebSocket("**/hawser", () => {});
    await page.goto(site);
    await seat(page, "H16").waitFor();
    expect(await page.locator(".row [data-state=Free], .row [aria-disabled=false]").count()).toBe(0);
    expect(await page.locator("#count-Free").textContent()).toBe("–");
  });

  test("a provider that charges but answers too late charges once, and the customer gets the seat", async () => {
    const requests: string[] = [];
    const shop = await openShop((request, response) => {
      // The worker gives up each of the first attempts without an answer.
      if (requests.push(request.url ?? "") > 5) response.end("receipt 7");
    });
    const page = await visit(shop.site, "ada");
    await hold(page, "A1");
    await buyButton(page, "A1").click();
    const order = page.locator(".order");
    await order.locator(".state:not([data-tone=warn])").waitFor({ timeout: 0 });
    expect(await order.locator("> *").allTextContents()).toEqual(["A1", "receipt 7", "Paid"]);
    await page.locator("#seat-A1[data-state=Sold][data-mine]").waitFor();
    expect([requests.length, new Set(requests).size]).toEqual([6, 1]);
  });

  describeWithEtcd("in a cluster", () => {
    test("a follower's page connects", async () => {
      const members = { a: await freePort(), b: await freePort() };
      const sites = { a: await freeSite(), b: await freeSite() };
      const cluster = {
        ETCD: await startLoneEtcd(undefined),
        MEMBERS: `a=tcp://127.0.0.1:${members.a},b=tcp://127.0.0.1:${members.b}`,
        SHOP_URLS: `${sites.b},${sites.a}`,
        HTTP_ORIGINS: `${sites.b},${sites.a}`,
      };
      const start = (name: "a" | "b") =>
        startServer(sites[name], { ...cluster, MEMBER: name, ADDRESS: `tcp://127.0.0.1:${members[name]}` });
      const leader = await start("a");
      await expect.poll(() => leader.lines.join("\n")).toContain('"event":"leading"');
      await start("b");
      const page = await visit(sites.b, "ada");
      await hold(page, "A1");
    });
  });
});

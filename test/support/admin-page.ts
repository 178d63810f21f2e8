import axe from "axe-core";
import type { Browser, BrowserContext, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";
import { cleanup, type Served } from "./admin-stage.ts";
import { launchBrowser } from "./browser.ts";

interface PageOpener {
  look(served: Pick<Served, "admin">, options?: BrowserContextOptions): Promise<Page>;
  newContext(options?: BrowserContextOptions): Promise<BrowserContext>;
}

/** Starts a browser for a group of tests of the admin page. `expected`: further errors that its console may have. */
export function pageOpener(expected?: RegExp): PageOpener {
  let browser: Browser | undefined;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(() => browser?.close());

  function newContext(options: BrowserContextOptions = {}): Promise<BrowserContext> {
    if (browser === undefined) throw new Error("the browser was not started");
    return browser.newContext(options);
  }

  /** Opens the page, and checks that its console has no errors and that it loads nothing from other servers. */
  async function look({ admin }: Pick<Served, "admin">, options: BrowserContextOptions = {}): Promise<Page> {
    const context = await newContext(options);
    const page = await context.newPage();
    const { origin } = new URL(admin.address);
    const trouble: string[] = [];
    page.on("console", (message) => trouble.push(message.text()));
    page.on("pageerror", (error) => trouble.push(error.message));
    page.on("request", (request) => {
      const { origin: asked, protocol } = new URL(request.url());
      if (asked !== origin && protocol !== "data:") trouble.push(`asked ${request.url()}`);
    });
    cleanup(async () => {
      await context.close();
      // The browser itself logs an error if the server is down or requires a token.
      expect(
        trouble.filter((text) => !/ERR_CONNECTION_REFUSED|status of 401/.test(text) && !expected?.test(text)),
      ).toEqual([]);
    });
    await page.goto(admin.address);
    return page;
  }

  return { look, newContext };
}

/** What axe finds wrong with a page. */
export async function violations(page: Page): Promise<unknown> {
  await page.evaluate(axe.source);
  const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice"];
  const run = `axe.run(document, { runOnly: ${JSON.stringify(tags)} })`;
  const found = (await page.evaluate(`${run}.then(({ violations }) => violations)`)) as readonly Violation[];
  return found.map(({ id, nodes }) => ({ id, nodes: nodes.map(({ html }) => html) }));
}

interface Violation {
  readonly id: string;
  readonly nodes: readonly { readonly html: string }[];
}

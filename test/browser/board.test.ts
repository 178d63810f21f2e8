import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import axe from "axe-core";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { describeWithBrowser, launchBrowser } from "../support/browser.ts";
import { Child } from "../support/child-process.ts";

/** The example `npm run board`, as its users see it. */
describeWithBrowser("the shared board", () => {
  const directory = mkdtempSync(join(tmpdir(), "hawser-board-"));
  let browser: Browser | undefined;
  let program: Child;
  let site = "";

  beforeAll(async () => {
    program = new Child("../examples/board/serve.ts", ["--port", "0", "--data", directory]);
    const [ready, launched] = await Promise.all([program.said("Open "), launchBrowser()]);
    browser = launched;
    site = /http:\S+/.exec(ready)?.[0] ?? "";
  });
  afterAll(async () => {
    await browser?.close();
    program.process.kill("SIGTERM");
    expect((await program.ended()).code).toBe(0);
    rmSync(directory, { recursive: true });
  });

  async function look(colorScheme: "light" | "dark", width: number): Promise<Page> {
    if (browser === undefined) throw new Error("the browser was not started");
    const page = await browser.newPage({ colorScheme, viewport: { width, height: 800 } });
    await page.goto(site);
    await connected(page);
    return page;
  }

  const connected = (page: Page) => page.locator("#connection[data-tone=good]").waitFor();
  const noteWith = (page: Page, text: string) => page.locator(".note:not(.draft)", { hasText: text });
  const votes = async (page: Page) => (await page.locator(".votes").allTextContents()).map(Number);
  const sum = (numbers: readonly number[]) => numbers.reduce((before, number) => before + number, 0);

  async function write(page: Page, text: string): Promise<void> {
    await page.getByLabel("A new note").fill(text);
    await page.getByRole("button", { name: "Add note" }).click();
  }

  test("loses nothing and does nothing twice while its server is killed, and each tab sees it all", async () => {
    const pages = [await look("light", 1280), await look("dark", 1280), await look("dark", 360)];
    const [first, second] = pages as [Page, Page];
    const hostile = `<img src=x onerror="document.title='run'">`;
    await write(first, hostile);
    await noteWith(second, hostile).waitFor();

    for (const page of pages) await page.getByLabel("Vote 10 times a second").check();
    for (const _kill of [1, 2]) {
      await first.locator("#bars i").nth(10).waitFor();
      await first.getByRole("button", { name: "Kill the server" }).click();
      await first.locator("#connection[data-tone=warn]").waitFor();
      await second.locator("#verdict[data-tone=warn]").waitFor();
      await write(second, "written without a server");
      await Promise.all(pages.map(connected));
    }
    for (const page of pages) await page.getByLabel("Vote 10 times a second").uncheck();
    for (const page of pages) await page.locator("#verdict", { hasText: "None lost, none twice" }).waitFor();

    const changes = (await first.locator("#tabs b").allTextContents()).map(Number);
    const notes = await first.locator(".note").count();
    expect(notes).toBe(3);
    expect(changes).toHaveLength(3);
    // Each change is a note or a vote.
    const expected = await votes(first);
    expect(sum(expected)).toBe(sum(changes) - notes);
    for (const page of pages) {
      expect(await votes(page)).toEqual(expected);
      expect(await page.title()).toBe("Shared board");
      expect(await page.locator("#connection").textContent()).toBe("Connected again, in the same session");
      expect(await page.evaluate("document.documentElement.scrollWidth <= innerWidth")).toBe(true);
      await page.evaluate(axe.source);
      const { violations } = await page.evaluate<{ violations: { id: string }[] }>("axe.run()");
      expect(violations.map(({ id }) => id)).toEqual([]);
      await page.close();
    }
  });

  test("tells a tab that its change was refused", async () => {
    const page = await look("light", 800);
    await write(page, "to be removed");
    const note = noteWith(page, "to be removed");
    await note.waitFor();
    // Both commands are under way before the first answer.
    await note.evaluate((item) => {
      for (const name of [".remove", ".vote"]) item.querySelector(name)?.click();
    });
    await page.getByRole("alert").getByText("somebody has removed this note").waitFor();
    await page.locator("#verdict", { hasText: "2 changes applied. None lost, none twice" }).waitFor();
    await page.close();
  });

  test("lets only its own page kill the server", async () => {
    const kill = (headers: Record<string, string>) => fetch(`${site}/kill`, { method: "POST", headers });
    expect((await kill({})).status).toBe(403);
    expect((await kill({ origin: "https://example.com" })).status).toBe(403);
    const page = await look("light", 800);
    await page.close();
  });
});

import { connect } from "hawser/client";
import { service } from "hawser/service";
import type { BrowserContextOptions, Page } from "playwright-core";
import { expect, test } from "vitest";
import { pageOpener, violations } from "../support/admin-page.ts";
import { ask, cleanup, serve, token } from "../support/admin-stage.ts";
import { describeWithBrowser } from "../support/browser.ts";
import { type AnyTypes, buildService } from "../support/build-service.ts";
import { build, clubOf, count, mail, type Own, REFUSE, runner, schemaOf } from "../support/club.ts";
import { ISO, MS, schemas } from "../support/type-cases.ts";

const built = await build(schemaOf(1));
const MARKUP = "<img src=x onerror=alert(1)>";

/** A service with 60 rows, a failed timer, and a failed job that holds up another. */
async function troubled() {
  const world = { isMended: false, sent: [] as unknown[] };
  const own: Own = {
    timers: {
      tick(id, { tables }) {
        if (!tables.users.has(id)) throw new Error(`no user ${MARKUP}`);
      },
    },
  };
  const served = await serve({ operatorToken: token }, { stateMachine: clubOf(built, own), onReport() {} });
  const Mail = async ({ to }: Record<string, unknown>) => {
    if (!world.isMended) throw new Error(`no mailbox ${MARKUP}`);
    world.sent.push(to);
    return { type: "Sent" };
  };
  const client = await connect({ members: { a: served.server.address }, codec: built.clientCodec(1), jobs: { Mail } });
  cleanup(() => client.close());
  const run = runner((command) => client.submit(command));
  await run(({ tables, timers, work, atUnixMs }) => {
    for (let id = 1; id <= 58; id++) tables.counts.put(count(id, { paid: id * 7, mail: `m${100 - id}@example.com` }));
    tables.counts.put(count(59, { mail: MARKUP }));
    tables.counts.put(count(60, { mail: `${"long ".repeat(60)}end` }));
    timers.tick.set(7, atUnixMs);
    for (const to of ["ann", "bob"]) work.inOrder("news", mail(to));
  });
  await run(() => REFUSE);
  await expect.poll(() => served.server.serviceStatus().systemTables).toMatchObject({ failedJobs: 1, failedTimers: 1 });
  return { ...served, world, run };
}

describeWithBrowser("the page of a service", () => {
  const { look } = pageOpener(/status of 40[03]/);

  async function unlocked(served: Parameters<typeof look>[0], options: BrowserContextOptions = {}): Promise<Page> {
    const page = await look(served, options);
    await page.getByLabel("Operator's token").fill(token);
    await page.keyboard.press("Enter");
    await page.getByText("Rows 1–25").or(page.getByText("No rows")).waitFor();
    return page;
  }

  test("begins with tables, calls and failures, and has no row or error without the operator's token", async () => {
    const served = await troubled();
    const page = await look(served);
    await page.getByRole("row", { name: /^counts 60 [\d.]+ KiB$/ }).waitFor();
    await page.getByRole("row", { name: /^Run 2 1 0 [\d.,]+ [mµ]?s [\d.,]+ [mµ]?s 0 0$/ }).waitFor();
    await page.getByRole("row", { name: /^timers\.tick \d+ 0 [1-9]/ }).waitFor();
    await page.getByRole("row", { name: "Read 0 0 0 – – 0 0" }).waitFor();
    await page.getByText("Ordered queues: 1 · Queued jobs: 1 · Repeating timers: 0").waitFor();
    expect(await page.locator("#service .facts > div").allTextContents()).toEqual(
      expect.arrayContaining(["Unfinished jobs1", "Failed jobs1", "Timers1", "Failed timers1"]),
    );
    await page.getByText("1 job has failed.").waitFor();
    await page.getByText("1 timer has failed.").waitFor();
    await page.getByLabel("Operator's token").fill("not the token at all");
    await page.keyboard.press("Enter");
    await page.getByText("This is not the operator's token.").waitFor();
    const secret = /example\.com|no mailbox|no user/;
    expect(await page.locator("main").textContent()).not.toMatch(secret);
    for (const path of ["/api/status", "/metrics"]) expect((await ask(served.admin, path)).body).not.toMatch(secret);

    await page.getByLabel("Operator's token").fill(token);
    await page.keyboard.press("Enter");
    await page.getByText("no mailbox").waitFor();
    await page.reload();
    await page.getByText("no mailbox").waitFor();
    await page.getByRole("button", { name: "Forget the operator's token" }).click();
    expect(await page.locator("main").textContent()).not.toMatch(secret);
    expect(await page.evaluate("sessionStorage.length")).toBe(0);
  });

  test("shows a time in ISO 8601, and finds a row by it", async () => {
    const { definition } = await buildService<AnyTypes<"things">>(schemas.short);
    const handlers = { queries: {}, work: {}, commands: { Run: () => ({ type: "RunResult" }) } };
    const served = await serve({ operatorToken: token }, { stateMachine: service(definition, handlers) });
    const changes = Array.from({ length: 25 }, (_, id) => ({ put: { id, at: MS + id, wait: 30_000 } }));
    await served.server.order({ type: "ChangeRows", table: "things", changes, onlyNew: false }, "test");
    const rows = (await unlocked(served)).locator("#rows");
    await rows.getByRole("combobox", { name: "Search by" }).selectOption("byAt");
    await rows.getByLabel("at", { exact: true }).fill(ISO);
    await rows.getByRole("button", { name: "Search" }).click();
    await rows.getByText("Rows 1–1").waitFor();
    expect(await rows.locator("td").allTextContents()).toEqual(["0", ISO, "30000"]);
  });

  test("pages through rows, and searches by key and by index", async () => {
    const page = await unlocked(await troubled());
    const rows = page.locator("#rows");
    const shows = (ids: readonly number[]) =>
      expect.poll(() => rows.locator("td:first-child").allTextContents(), { timeout: 10_000 }).toEqual(ids.map(String));
    const from = (first: number, length: number) => Array.from({ length }, (_, at) => first + at);
    const press = (name: string) => rows.getByRole("button", { name }).click();
    const choose = (name: string, option: string) => rows.getByRole("combobox", { name }).selectOption(option);
    await choose("Table", "counts");
    await shows(from(1, 25));
    await press("Next");
    await shows(from(26, 25));
    await press("Next");
    await rows.getByText("Rows 51–60").waitFor();
    expect(await rows.getByRole("button", { name: "Next" }).isDisabled()).toBe(true);
    await rows.getByRole("cell", { name: MARKUP }).waitFor();
    expect(await page.locator("img").count()).toBe(0);
    await rows.locator("summary").click();
    expect(await rows.locator("details[open]").textContent()).toMatch(/long end$/);
    await press("Previous");
    await shows(from(26, 25));

    await rows.getByLabel("id", { exact: true }).fill("30");
    await press("Search");
    await shows([30]);
    await choose("Match", "equal or later");
    await press("Search");
    await shows(from(30, 25));
    await press("Next");
    await shows(from(55, 6));
    await rows.getByLabel("id", { exact: true }).fill("thirty");
    await press("Search");
    await rows.getByText(/^id of counts is .*, it must be/).waitFor();
    await shows([]);

    await choose("Search by", "index byMail");
    await choose("Match", "equal");
    await rows.getByLabel("mail", { exact: true }).fill("m90@example.com");
    await press("Search");
    await shows([10]);
  });

  test("says which fields a search lacks, instead of finding no rows", async () => {
    const { definition } = await buildService<AnyTypes<"things">>(schemas.short);
    const handlers = { queries: {}, work: {}, commands: { Run: () => ({ type: "RunResult" }) } };
    const served = await serve({ operatorToken: token }, { stateMachine: service(definition, handlers) });
    const changes = Array.from({ length: 25 }, (_, id) => ({ put: { id, at: MS, wait: 30_000 } }));
    await served.server.order({ type: "ChangeRows", table: "things", changes, onlyNew: false }, "test");
    const rows = (await unlocked(served)).locator("#rows");
    await rows.getByRole("combobox", { name: "Search by" }).selectOption("byAt");
    await rows.getByLabel("id", { exact: true }).fill("7");
    await rows.getByRole("button", { name: "Search" }).click();
    await rows.getByText("To search by id, fill in at too").waitFor();
    expect(await rows.locator("td").count()).toBe(0);
    await rows.getByLabel("at", { exact: true }).fill(ISO);
    await rows.getByRole("button", { name: "Search" }).click();
    await rows.getByText(/^Rows 1–1, as of \d\d:\d\d:\d\d$/).waitFor();
  });

  test("shows the errors of a job and a timer as text, and retries both", async () => {
    const served = await troubled();
    const page = await unlocked(served);
    const job = page.getByRole("list", { name: "Failed jobs" });
    expect(await job.textContent()).toMatch(/blocks the ordered queue news.*"to":"ann".*no mailbox <img src=x/);
    const timer = page.getByRole("list", { name: "Failed timers" });
    expect(await timer.textContent()).toMatch(/^tick 7.*no user <img src=x/);
    expect(await page.locator("img").count()).toBe(0);
    served.world.isMended = true;
    await job.getByRole("button", { name: /^Retry Mail \d+$/ }).click();
    await job.waitFor({ state: "detached" });
    await expect.poll(() => served.world.sent).toEqual(["ann", "bob"]);
    await timer.getByRole("button", { name: "Retry tick 7" }).click();
    await page.getByText("tick 7 is tried again.").waitFor();
    await served.run(({ tables }) => tables.users.put({ id: 7, mail: "a" }));
    await timer.waitFor({ state: "detached" });
  });

  test("says so if the endpoint has no operator's token", async () => {
    const page = await look(await serve({}, { stateMachine: clubOf(built) }));
    await page.getByLabel("Operator's token").fill(token);
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("has no operatorToken: start it with HAWSER_OPERATOR_TOKEN").waitFor();
  });

  test.each([
    ["light", 1_440],
    ["dark", 360],
  ] as const)("can be used by everybody, %s and %i pixels wide", async (colorScheme, width) => {
    const page = await unlocked(await troubled(), { colorScheme, viewport: { width, height: 900 } });
    await page.getByRole("combobox", { name: "Table" }).selectOption("counts");
    await page.getByRole("combobox", { name: "Search by" }).selectOption("index byMail");
    await page.locator("#rows details").waitFor();
    await page.getByText("no mailbox").waitFor();
    expect(await violations(page)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(width);
  });
});

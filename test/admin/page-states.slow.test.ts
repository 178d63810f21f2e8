import { cpSync } from "node:fs";
import { join } from "node:path";
import { startAdminEndpoint } from "hawser/admin";
import { connect } from "hawser/client";
import { prometheus } from "hawser/prometheus";
import { createServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import type { Page } from "playwright-core";
import { expect, test } from "vitest";
import { pageOpener } from "../support/admin-page.ts";
import { cleanup, open, type Served, serve, token } from "../support/admin-stage.ts";
import { describeWithBrowser } from "../support/browser.ts";
import { freePort } from "../support/child-server.ts";
import { build, clubOf, count, DAY_MS, mail, type Own, runner, schemaOf } from "../support/club.ts";
import { newDirectory } from "../support/directories.ts";
import { runHawser } from "../support/run-hawser.ts";
import { writeSecret } from "../support/secret-file.ts";

const built = await build(schemaOf(1));
const fixedAddress = async () => `http://127.0.0.1:${await freePort()}`;
const facts = (page: Page) => page.locator("#service .facts > div").allTextContents();
const titles = (page: Page, name: string) => page.getByRole("list", { name }).locator("b").allTextContents();

async function runnerOf({ server }: Served, jobs?: { Mail(): Promise<{ readonly type: "Sent" }> }) {
  const client = await connect({ members: { a: server.address }, codec: built.clientCodec(1), jobs });
  cleanup(() => client.disconnect());
  return runner((command) => client.submit(command));
}

async function enter(page: Page, label: string, text: string): Promise<void> {
  await page.getByLabel(label).fill(text);
  await page.keyboard.press("Enter");
}

/** The lines that `hawser jobs` or `hawser timers` prints. */
async function listed({ admin }: Served, command: string): Promise<{ readonly state: string }[]> {
  const tokenFile = join(newDirectory(), "token");
  writeSecret(tokenFile, token);
  const { stdout, exitCode } = await runHawser([command, admin.address, "--token-file", tokenFile]);
  expect(exitCode).toBe(0);
  return stdout.split("\n").flatMap((line) => (line === "" ? [] : JSON.parse(line)));
}

describeWithBrowser("what the page says about its server", () => {
  const { look } = pageOpener(/status of (403|503)|ERR_CONNECTION_RESET|ERR_EMPTY_RESPONSE/);

  test.each([390, 1_300])("a lost server is in view at the end of the page, %i pixels wide", async (width) => {
    const served = await serve();
    await open(served, { sessionTimeoutMs: 600_000 });
    const page = await look(served, { viewport: { width, height: 700 } });
    await page.locator("td.of-state").getByText("connected").waitFor();
    await page.locator("footer").scrollIntoViewIfNeeded();
    await served.admin.stop();
    const notice = page.getByText("The server has not answered since");
    await notice.waitFor();
    expect(await page.evaluate("scrollY")).toBeGreaterThan(700);
    const { x = 0, y = -1 } = (await notice.boundingBox()) ?? {};
    const onTop = await page.evaluate(`document.elementFromPoint(${x + 20}, ${y + 20})?.textContent`);
    expect(onTop).toContain("has not answered");
    expect(await page.locator("td.of-state").allTextContents()).toEqual(["unknown"]);
    expect(await page.locator("#trouble .none").allTextContents()).not.toContain("None");
  });

  test("lists pending timers by their times, and unfinished jobs", async () => {
    const served = await serve({ operatorToken: token }, { stateMachine: clubOf(built) });
    const firstAtUnixMs = Date.UTC(2100, 0, 1, 12);
    const run = await runnerOf(served);
    await run(({ timers, work }) => {
      for (let key = 30; key > 0; key--) timers.tick.set(key, firstAtUnixMs + key * DAY_MS);
      timers.tick.repeat(0, { everyMs: DAY_MS, firstAtUnixMs });
      work.add(mail("ann"), { delayMs: DAY_MS });
      for (const to of ["bob", "cy"]) work.inOrder("news", mail(to));
    });
    const page = await look(served, { timezoneId: "UTC" });
    await enter(page, "Operator's token", token);
    const timers = page.getByRole("list", { name: "Pending timers" }).getByRole("listitem");
    await timers.first().waitFor();
    expect(await titles(page, "Pending timers")).toEqual(Array.from({ length: 25 }, (_, key) => `tick ${key}`));
    expect((await timers.allTextContents()).slice(0, 2)).toEqual([
      "tick 0due 1 Jan 2100, 12:00:00 · repeats every 24 h",
      "tick 1due 2 Jan 2100, 12:00:00",
    ]);
    await page.getByText("25 of 31. hawser timers lists all.").waitFor();
    expect(await page.getByRole("list", { name: "Unfinished jobs" }).getByRole("listitem").allTextContents()).toEqual([
      expect.stringMatching(/^Mail \d+delayed until .*"to":"ann"/),
      expect.stringMatching(/^Mail \d+waiting · in the ordered queue news.*"to":"bob"/),
      expect.stringMatching(/^Mail \d+queued · in the ordered queue news.*"to":"cy"/),
    ]);
    expect([(await listed(served, "timers")).length, (await listed(served, "jobs")).length]).toEqual([31, 3]);
    expect(await facts(page)).toEqual(expect.arrayContaining(["Timers31", "Unfinished jobs3"]));
  });

  test("counts no internal timer, and no handled job as failed", async () => {
    const own: Own = {
      work: {
        Mail: {
          attemptsMax: 1,
          failed({ to }) {
            if (to === "ann") throw new Error("no fallback");
          },
        },
      },
    };
    const served = await serve({ operatorToken: token }, { stateMachine: clubOf(built, own), onReport() {} });
    const run = await runnerOf(served, { Mail: () => Promise.reject(new Error("no mailbox")) });
    await run(({ work }) => ["ann", "bob", "cy"].map((to) => work.add(mail(to))));
    const states = async () => (await listed(served, "jobs")).map(({ state }) => state);
    await expect.poll(states).toEqual(["failed", "handled", "handled"]);
    const page = await look(served);
    await enter(page, "Operator's token", token);
    await page.getByText("no fallback").waitFor();
    expect(await listed(served, "timers")).toEqual([]);
    expect((await facts(page)).slice(0, 4)).toEqual(["Timers0", "Failed timers0", "Unfinished jobs0", "Failed jobs1"]);
    expect(served.telemetry.text()).toMatch(/^hawser_server_timers\{.*\} 0$/m);
    expect(await titles(page, "Failed jobs")).toHaveLength(1);
    expect(await titles(page, "Failures that a handler has dealt with")).toHaveLength(2);
  });

  test("counts the timers and jobs that wait for a migration, as the commands do", async () => {
    const directory = newDirectory();
    const first = await serve({}, { engine: lmdbEngine({ directory }), stateMachine: clubOf(built) });
    const prepare = await runnerOf(first);
    await prepare(({ tables }) => [1, 2, 3].map((id) => tables.users.put({ id, mail: `m${id}` })));
    await first.server.stop();

    let isActive = false;
    const own: Own = {
      migrations: {
        2: {
          up: {
            users(row, { tables }) {
              if (isActive) throw new Error("not now");
              tables.people.put(row);
            },
          },
        },
      },
      timers: { tick: (_, { tables }) => void tables.people.size },
      work: { Mail: { done: (_, __, { tables }) => void tables.people.size } },
    };
    const served = await serve(
      { operatorToken: token },
      {
        engine: lmdbEngine({ directory }),
        stateMachine: clubOf(await build(schemaOf(2)), own, { oldestVersion: 1, hasBatches: true }),
        limits: { rowsRewrittenPerEntryMax: 1 },
        onReport({ type }) {
          isActive ||= type === "versionChanged";
        },
      },
    );
    await expect(served.server.upgrade()).rejects.toThrow("its migration is incomplete");
    const run = await runnerOf(served, { Mail: async () => ({ type: "Sent" }) });
    await run(({ timers, work, atUnixMs }) => {
      for (const key of [1, 2]) timers.tick.set(key, atUnixMs);
      timers.tick.set(3, atUnixMs + DAY_MS);
      work.add(mail("ann"));
    });
    const waits = { waitsForMigration: true };
    await expect.poll(() => listed(served, "jobs")).toMatchObject([waits]);
    await expect.poll(() => listed(served, "timers")).toMatchObject([{ kind: "migration" }, waits, waits, { key: 3 }]);
    const page = await look(served);
    await page.getByRole("heading", { name: "Tables" }).waitFor();
    expect(await facts(page)).toEqual(expect.arrayContaining(["Timers4", "Failed timers1", "Unfinished jobs1"]));
  });

  test.each([
    ["curly quotes", `“${token}”`],
    ["20,000 characters", token.repeat(625)],
  ])("a token with %s is wrong, and the page asks again", async (_, wrong) => {
    const operatorToken = token.toUpperCase();
    const page = await look(await serve({ token, operatorToken }, { stateMachine: clubOf(built) }));
    await enter(page, "Token", wrong);
    await page.getByText("This is not the token.").waitFor();
    await page.reload();
    await enter(page, "Token", token);
    await enter(page, "Operator's token", wrong);
    await page.getByText("This is not the operator's token.").waitFor();
    await enter(page, "Operator's token", operatorToken);
    await page.getByText("No rows").waitFor();
  });

  test("a server that refuses the page has answered, and the page gives its reason", async () => {
    const page = await look(await serve(), { extraHTTPHeaders: { "X-Forwarded-For": "192.0.2.7" } });
    await page
      .getByText(/has refused to give its status .* set HAWSER_ADMIN_TOKEN.*\. The page keeps retrying\./)
      .waitFor();
  });

  test("the problems are known again when a server with metrics is back", async () => {
    const address = await fixedAddress();
    const first = await serve({ address, telemetry: undefined });
    const page = await look(first);
    await page.getByText("Unknown: there are no metrics").waitFor();
    await first.server.stop();
    await first.admin.stop();
    await serve({ address });
    await page.getByText("Unknown: there are no metrics").waitFor({ state: "detached" });
    await page.getByRole("heading", { name: "Bytes of frames" }).waitFor();
    expect(await page.getByText("There is nothing to draw").isVisible()).toBe(false);
  });

  test("a restart shows no counts while the state loads, and keeps the operator's token", async () => {
    const [address, running, killed] = [await fixedAddress(), newDirectory(), newDirectory()];
    const store = (directory: string) => ({ engine: lmdbEngine({ directory }), stateMachine: clubOf(built) });
    const first = await serve({ address, operatorToken: token }, store(running));
    const run = await runnerOf(first);
    await run(({ tables }) => tables.counts.put(count(1)));
    const page = await look(first);
    await enter(page, "Operator's token", token);
    await page.getByText("No rows").waitFor();
    // A clean stop writes a snapshot, and leaves no log to replay.
    cpSync(running, killed, { recursive: true });
    await first.server.stop();
    await first.admin.stop();

    const telemetry = prometheus();
    const server = createServer({ memberId: "a", address: "tcp://127.0.0.1:0", telemetry, ...store(killed) });
    cleanup(() => server.stop());
    const refused = page.waitForResponse((response) => response.status() === 503);
    const admin = await startAdminEndpoint({ server, telemetry, address, operatorToken: token });
    cleanup(() => admin.stop());
    await refused;
    expect(await page.getByRole("row", { name: /^counts 0/ }).isVisible()).toBe(false);
    await page.getByText("This member is loading its state.").waitFor();

    await server.start();
    await page.getByRole("row", { name: /^counts 1/ }).waitFor();
    await page.getByText("No rows").waitFor();
    await page.getByText("has not loaded its state yet").waitFor({ state: "detached" });
    // The one call of `Run` is from the log.
    const calls = page.getByRole("table", { name: "including its replay of the log" });
    await calls.getByRole("row", { name: /^Run 1 / }).waitFor();
  });
});

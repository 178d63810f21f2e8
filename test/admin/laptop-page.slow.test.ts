import { expect, test } from "vitest";
import { pageOpener } from "../support/admin-page.ts";
import { cleanup, serve, token } from "../support/admin-stage.ts";
import { describeWithBrowser } from "../support/browser.ts";
import { Project, type Untyped } from "../support/short-project.ts";

const SCHEMA = `service: studio
edition: 2
tables:
  recurringClassSessions: { fields: { id: id, title: string, startsAt: time, note: string? } }
timers: { sendBookingReminder: id }
commands:
  ScheduleRecurringClass: { args: { title: string } }
queries:
  CountUpcomingSessions: { returns: { count: int } }
jobs:
  SendBookingConfirmation: { args: { to: string } }
`;

const handlers = {
  commands: {
    ScheduleRecurringClass({ title }: Untyped, { tables, jobs, timers, newId, atUnixMs }: Untyped) {
      for (let week = 0; week < 4; week++)
        tables.recurringClassSessions.insert({ id: newId(), title, startsAt: atUnixMs });
      timers.sendBookingReminder.set(1, atUnixMs);
      jobs.add({ type: "SendBookingConfirmation", to: "ann@example.com" });
    },
  },
  queries: {
    CountUpcomingSessions: (_: unknown, { tables }: Untyped) => ({ count: tables.recurringClassSessions.size }),
  },
  timers: { sendBookingReminder() {} },
  jobs: { SendBookingConfirmation: { attemptsMax: 1, failed() {} } },
};

/** The names that are broken over several lines, and the tables that are wider than their place. */
const FLAWS = `[
  ...[...document.querySelectorAll(".service-details tbody th")].filter((cell) => {
    const text = document.createRange();
    text.selectNodeContents(cell);
    return text.getClientRects().length > 1;
  }),
  ...[...document.querySelectorAll("table")].filter((table) => table.offsetWidth > table.parentElement.offsetWidth),
].map(({ textContent }) => textContent.slice(0, 60))`;

describeWithBrowser("the page on a laptop", () => {
  const { look } = pageOpener();

  test("has whole names and columns, and the release of each session", async () => {
    const project = await Project.released(SCHEMA);
    const first = await project.build();
    project.edit("{ title: string } }", "{ title: string, room: string? } }");
    await project.release();
    const second = await project.build();
    const served = await serve({ operatorToken: token }, { stateMachine: second.service(handlers), onReport() {} });
    const jobs = { SendBookingConfirmation: () => Promise.reject(new Error("the mailbox is full")) };
    const { address } = served.server;
    const clients = [
      await first.connect(address),
      await second.connect(address),
      await second.connect(address, { jobs }),
    ];
    for (const client of clients) cleanup(() => client.$close());
    await clients[0].scheduleRecurringClass({ title: "Morning yoga" });
    await clients[1].countUpcomingSessions();

    const page = await look(served, { viewport: { width: 1300, height: 800 } });
    await page.getByLabel("Operator's token").fill(token);
    await page.keyboard.press("Enter");
    await page.getByText("Morning yoga").first().waitFor();
    await page.getByRole("rowheader", { name: "jobs.SendBookingConfirmation.failed" }).waitFor();
    await expect.poll(() => page.locator("td.of-release").allTextContents()).toEqual(["1", "2", "–"]);
    expect(await page.evaluate(FLAWS)).toEqual([]);
  });
});

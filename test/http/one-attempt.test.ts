import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { DONE, office } from "../support/office.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { built, type Member, pendingAt, startOffices } from "./offices.ts";
import { workIdOf } from "./stage.ts";

/** The attempts that polls at these members get within a short time, as `workId/attempt`. */
async function taken(...members: readonly Member[]): Promise<readonly string[]> {
  const polls = await Promise.all(members.map((member) => member.call("mailer", "work/Mail?waitMs=500")));
  return polls.flatMap(({ status, headers }) =>
    status === 200 ? `${headers.get("work-id")}/${headers.get("work-attempt")}` : [],
  );
}

test("a job whose hand-back is lost with the leader goes to one worker", async () => {
  useLimits({ httpReservationMs: 300 });
  const { a, b, c, log } = await startOffices();
  await a.call("boss", "commands/Add", { kind: "Mail" });
  await c.call("boss", "queries/Who");
  const { body } = await b.call("mailer", "work/Mail/reserve?count=1");
  const [{ workId }] = (body as { jobs: [{ workId: number }] }).jobs;
  a.proposals.close();
  await until(() => pendingAt(a) >= 2);
  const pendingCount = pendingAt(a);
  const polls = taken(b, b, c);
  await until(() => pendingAt(a) >= pendingCount + 2);
  await log.lead("c");
  a.proposals.open();
  expect([...(await polls), ...(await taken(b, c))]).toEqual([`${workId}/1`]);
});

test("an attempt that an outage has kept open beyond its time limit is not given out again", async () => {
  let timeoutMs = 2_000;
  const Add = (_: unknown, { work }: { work: { add(job: { type: string }, options: object): unknown } }) => {
    work.add({ type: "Mail" }, { timeoutMs });
    return DONE;
  };
  const commands = { Add, Put: () => DONE, Dismiss: () => DONE };
  const { a, b, c, log } = await startOffices(() => ({ stateMachine: office(built, { commands }) }));
  const addAndTake = async () => {
    await b.call("boss", "commands/Add", { kind: "Mail" });
    const job = await b.call("mailer", "work/Mail");
    expect(job.status).toBe(200);
    await until(() => [a, b].every(({ server }) => server.appliedIndex === c.server.appliedIndex));
    return workIdOf(job);
  };
  const first = await addAndTake();
  await log.lead("c");
  await delay(timeoutMs);
  timeoutMs = 3_600_000;
  await addAndTake();
  await log.lead("a");
  await b.call("boss", "commands/Put", { note: { id: "", user: "", text: "" } });
  expect(await taken(b, c)).not.toContain(`${first}/1`);
});

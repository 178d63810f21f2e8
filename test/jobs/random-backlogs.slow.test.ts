/**
 * Mails flood a service in random ways, and after each step another job type and a row must still fit. The twin restarts from
 * a snapshot after each entry, so it diverges if the sizes of the job types depend on anything but the state.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { begin, build, type Club, type Context, count, mail, REFUSE, schemaOf } from "../support/club.ts";
import { tries } from "../support/effort.ts";
import { combining, SENT, sms, withJobs, withSms } from "./post-office.ts";

const strict = await build(`${withSms(schemaOf(2))}strict: { since: 1 }`);
const limits = { workPendingMax: 20, workPendingBytesMax: 4_000, tablesBytesMax: 30_000 };

const steps = fc.record({
  action: fc.constantFrom("add", "queue", "undo", "fail", "fail", "finish", "retry", "cancel", "migrate"),
  length: fc.constantFrom(1, 100, 600),
  times: fc.integer({ min: 1, max: 12 }),
});
type Step = typeof steps extends fc.Arbitrary<infer Value> ? Value : never;

const refusals = new Set<string>();

/** Adds mails until a limit refuses one. */
function flood({ work }: Context, { action, length, times }: Step): void {
  const job = mail("x".repeat(length));
  try {
    for (let added = 0; added < 1_000; added++) {
      if (action === "add") work.add(job);
      else work.inOrder(`queue ${added % Math.ceil(times / 4)}`, job);
    }
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    refusals.add(error.message.replace(/:.*/, ""));
    return;
  }
  throw new Error("no limit has stopped the mails");
}

async function perform({ run, take, jobs, machine }: Club, step: Step): Promise<void> {
  const { action, times } = step;
  if (action === "migrate") await machine.upgrade(1 + (times % 2));
  else if (action === "fail" || action === "finish") {
    for (let ended = 0; ended < times; ended++) {
      const attempt = await take();
      await (action === "fail" ? attempt?.fail("x".repeat(step.length)) : attempt?.done(SENT));
    }
  } else if (action === "retry" || action === "cancel") {
    for (const { workId } of jobs().slice(0, times))
      await run(({ work }) => work[action](workId)).catch((error) => expect(error.message).toContain("too much work"));
  } else {
    await run((context) => {
      flood(context, step);
      return action === "undo" ? REFUSE : undefined;
    });
  }
}

function useOtherCapacity({ work, tables }: Context): symbol {
  work.add(sms("alone"));
  work.inOrder("texts", sms("first"));
  work.inOrder("texts", sms("second"));
  tables.counts.put(count(1));
  return REFUSE;
}

test("no backlog of one job type refuses another type or a row", async () => {
  const property = fc.property(fc.array(steps, { minLength: 15, maxLength: 30 }), async (all) => {
    const club = await begin(strict, withJobs({ ...combining, combineMax: 2, splitOnFailure: true }), { limits });
    for (const step of all) {
      await perform(club, step);
      await club.run(useOtherCapacity);
    }
  });
  await fc.assert(property, { numRuns: tries(40) });
  expect([...refusals].toSorted()).toEqual([
    "too many jobs have failed",
    "too many jobs of the type Mail wait in ordered queues",
    "too much work is waiting",
  ]);
});

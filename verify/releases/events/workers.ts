import { setTimeout as delay } from "node:timers/promises";
import type { Fields } from "../history/forms.ts";
import { STAFF } from "../service/shop.ts";
import { type Outcome, outcomeOfMessage, outcomeOfResponse } from "../world/callers.ts";
import { differenceOf } from "../world/difference.ts";
import { hasGap, isReshaped, isTooRich } from "../world/reasons.ts";
import { Violation } from "../world/violation.ts";
import { eventually, GLANCE_MS, PATIENCE_MS, type World } from "../world/world.ts";
import { describe } from "./calls.ts";
import { randomFacts } from "./random-facts.ts";

/** A worker takes one job over HTTP, and reports a result or a failure. */
export async function workByJson(world: World, release: number): Promise<void> {
  if (world.reference.charges.size === 0) return;
  const post = (path: string, body?: Fields) =>
    world.callers.post(`work/v${release}/${world.history.recordName("Charge", release)}${path}`, STAFF, body, {
      timeoutMs: 2 * PATIENCE_MS,
    });
  const isOwed = release <= world.deployment.code.release && isJobOwed(world, release);
  const response = await post(`?waitMs=${isOwed ? PATIENCE_MS : GLANCE_MS}`);
  const taken = await outcomeOfResponse(response);
  world.log(`a worker by json v${release} gets ${describe(taken)}`);
  if (response.status !== 200) {
    if (isOwed) throw new Violation("confirmed refusals", `a worker of v${release} gets no job`);
    return;
  }
  const job = checkJob(world, taken, release);
  const workId = String(response.headers.get("work-id"));
  const attempt = `/${workId}/${response.headers.get("work-attempt")}`;
  const report = async (kind: string, body: Fields, refusals: readonly string[]) => {
    const outcome = await outcomeOfResponse(await post(`${attempt}/${kind}`, body));
    world.log(`it reports ${kind} ${JSON.stringify(body)} -> ${describe(outcome)}`);
    if (typeof outcome.answer !== "string") return true;
    if (refusals.includes(outcome.answer)) return false;
    throw new Violation("confirmed refusals", `a report gets ${describe(outcome)}`);
  };
  const result = randomFacts(world, "ChargeResult", release);
  const refusals = canCross(world, "ChargeResult", release) ? [] : ["Outdated", "Ahead"];
  const isDone =
    !world.random.oneIn(4) && (await report("done", world.history.write("ChargeResult", result, release), refusals));
  if (!isDone) await report("failed", { problem: "declined" }, []);
  const code = world.deployment.code.release;
  if (isDone && hasGap(world.history, "ChargeResult", release, code)) await dropStoredResult(world, job, workId);
  else endJob(world, job, isDone ? [result] : []);
}

/** A result that cannot reach `done` must be stored as a failure, and leave no receipt. */
async function dropStoredResult({ deployment, reference, checked }: World, job: Fields, workId: string): Promise<void> {
  const failed = await deployment.hawser("jobs", "--failed");
  if (typeof failed === "string" || !failed.some((listed) => String(listed["workId"]) === workId))
    throw new Violation("right jobs", `job ${workId} is not listed as failed: ${JSON.stringify(failed)}`);
  await deployment.hawser("jobs", "--drop", workId);
  reference.charges.delete(job["ticket"]);
  checked.push("stored results");
}

/** The generated client runs all jobs that it gets. */
export async function workByFrames(world: World, release: number): Promise<void> {
  if (world.reference.charges.size === 0) return;
  const result = randomFacts(world, "ChargeResult", release);
  // A client does not say whether its result was accepted, so only the worker over HTTP tries one that may be refused.
  const isDone = !world.random.oneIn(4) && canCross(world, "ChargeResult", release);
  const taken: Outcome[] = [];
  const Charge = (job: Fields) => {
    taken.push(outcomeOfMessage(job));
    if (!isDone) throw new Error("declined");
    return world.history.write("ChargeResult", result, release);
  };
  const checkTaken = () => {
    for (const outcome of taken.splice(0)) {
      world.log(`a worker by frames v${release} gets ${describe(outcome)}, and ${isDone ? "finishes" : "fails"}`);
      endJob(world, checkJob(world, outcome, release), isDone ? [result] : []);
    }
    return isJobOwed(world, release) ? `a worker by frames v${release} gets no job` : undefined;
  };
  world.log(`a worker by frames v${release} connects`);
  const client = await world.callers.connect(release, STAFF, {
    jobs: { [world.history.recordName("Charge", release)]: Charge },
  });
  try {
    await eventually("confirmed refusals", checkTaken);
    if (world.reference.charges.size > 0) await delay(GLANCE_MS);
  } finally {
    await client.$client.drain();
  }
  checkTaken();
}

/** Whether a job waits that a worker of the release must get. */
function isJobOwed(world: World, release: number): boolean {
  const jobs = [...world.reference.charges.values()];
  const canWork = canCross(world, "Charge", release) && canCross(world, "ChargeResult", release);
  return canWork && jobs.some((job) => !isTooRich(world.history, "Charge", job, release));
}

/** Whether a record has a way between a worker, the store and the handlers. */
function canCross({ history, deployment: { active, code } }: World, record: string, release: number): boolean {
  if (release < history.oldest(code.release) || active < history.oldest(release)) return false;
  if (release > code.release) return !isReshaped(history, record, active, release);
  return !hasGap(history, record, Math.min(release, active), code.release);
}

/** Returns the reference's facts of the job. */
function checkJob(world: World, { answer }: Outcome, release: number): Fields {
  const job = typeof answer === "string" ? undefined : world.reference.charges.get(answer["ticket"]);
  if (job === undefined) throw new Violation("right jobs", `the reference has no job ${JSON.stringify(answer)}`);
  const difference = differenceOf(world, "Charge", answer, job, release);
  if (difference !== undefined) throw new Violation("right jobs", difference);
  if (world.history.misfits("Charge", job, release).includes("name"))
    throw new Violation("right jobs", `v${release} cannot hold the name in ${JSON.stringify(job)}`);
  return job;
}

function endJob({ reference, receipts, checked }: World, job: Fields, results: readonly Fields[]): void {
  reference.charges.delete(job["ticket"]);
  receipts.expect(job["ticket"], [job, ...results], reference);
  checked.push("jobs");
}

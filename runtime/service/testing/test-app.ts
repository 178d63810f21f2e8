import { problemOf, type WorkHandler } from "../../client/worker.ts";
import { appOwner } from "../../protocol/shared/client-identity.ts";
import { InvalidArgumentError, RequestError } from "../../protocol/shared/errors.ts";
import { describe } from "../../shared/shell/check-options.ts";
import { offerCaller } from "../app/as-caller.ts";
import { type AppOptions, checkApp } from "../app/options.ts";
import { StateMachineFault } from "./fault.ts";
import type { TestAttempt } from "./test-attempt.ts";
import { testClient } from "./test-client.ts";
import { Machine, type TestMachine, type TestSessionOptions } from "./test-machine.ts";
import { admitSender, answerRefusal } from "./test-sender.ts";
import type { Session } from "./test-session.ts";

/** The workers and routes of a service under test. */
export interface TestApp {
  /**
   * Calls the route of a path such as `/hooks/pay`. Rejects with the error that the route throws. `caller` stands for the token
   * that a server checks, and a refusal of that caller gives the HTTP API's status.
   */
  fetch(
    input: string | Request,
    init?: RequestInit,
    caller?: Pick<TestSessionOptions, "user" | "claims">,
  ): Promise<Response>;
  /**
   * Runs jobs, one after the other, until none is ready. Resolves with the number of attempts. A job that throws fails its
   * attempt, and `advance` ends the pause before the next one.
   */
  runJobs(): Promise<number>;
}

/**
 * Runs the options `jobs` and `routes` of `run` against a service under test, with the claims of `runAs`. Their `client` has
 * commands, queries and `watch`.
 *
 * @example
 * ```ts
 * const machine = await testService(warehouse);
 * const app = await testApp(machine, { routes: { "public GET /hello": () => new Response("hello") } });
 * console.log((await app.fetch("/hello")).status);
 * ```
 */
export async function testApp(machine: Omit<TestMachine, "session">, options: AppOptions): Promise<TestApp> {
  if (!(machine instanceof Machine))
    throw new InvalidArgumentError(`the first argument must be a machine under test, not ${describe(machine)}`);
  if (typeof options !== "object" || options === null)
    throw new InvalidArgumentError(`the options of testApp are ${describe(options)}, they must be an object`);
  const { calls, jobs, routes } = checkApp(options, machine.stateMachine);
  const caller = { owner: appOwner, claims: options.runAs };
  const session = (await machine.sessionWith(calls.codec, caller)) as unknown as Session;
  const client = testClient(session, calls);
  return {
    async fetch(input, init, sender) {
      const request = new Request(typeof input === "string" ? new URL(input, "http://localhost") : input, init);
      const { pathname } = new URL(request.url);
      const route = routes.find(request.method, pathname);
      if (route === undefined) return routes.miss(pathname);
      const admit = () => admitSender(machine, calls.codec, sender);
      try {
        const admitted = route.access === "public" ? undefined : await admit();
        offerCaller(request, calls, async () => admitted ?? admit());
        return await route.answer(request, { client, address: "127.0.0.1" });
      } catch (error) {
        return answerRefusal(error);
      }
    },
    async runJobs() {
      let count = 0;
      while (count < ATTEMPTS_MAX) {
        const countBefore = count;
        for (const [jobType, handler] of jobs) {
          const attempt = await session.takeJob(jobType);
          if (attempt === undefined) continue;
          count += 1;
          await runAttempt(attempt, handler, session, client);
        }
        if (count === countBefore) return count;
      }
      throw new StateMachineFault(
        `jobs are still ready after ${ATTEMPTS_MAX} attempts: they may add each other for ever`,
      );
    },
  };
}

/** Resolves when the attempt has ended: by the handler's outcome, its time limit, or a cancellation. */
async function runAttempt(
  attempt: TestAttempt<unknown, unknown>,
  handler: WorkHandler<unknown, unknown>,
  session: Session,
  client: object,
): Promise<void> {
  const { piece, done, fail, ...fields } = attempt;
  const abort = new AbortController();
  const context = { ...fields, signal: abort.signal, client };
  let isSettled = false;
  const result = (async () => handler(piece, context))().finally(() => {
    isSettled = true;
  });
  const settled = result.catch(() => {});
  while (!isSettled && session.isRunning(attempt)) await Promise.race([settled, session.nextEntry()]);
  if (isSettled) await result.then(done, (error) => fail(problemOf(error)));
  else abort.abort(new RequestError("ERR_ATTEMPT_OVER", "unknown", "the attempt has timed out, or was cancelled"));
}

const ATTEMPTS_MAX = 10_000;

/** Runs the client of one stack in its own process: `client.child.ts STACK PORT`. */
import type { Shape, StackName } from "../show/calls.ts";
import { answerRequests } from "../transport/requests.ts";
import { loadStack } from "./load-stack.ts";
import { type CallsRequest, cpuUs, type Turn, type TurnMeasurements } from "./requests.ts";

const [, , name, port] = process.argv;
const client = await (await loadStack(name as StackName)).connect(Number(port));
let lastNumber = 0;
answerRequests<CallsRequest>({}, (request) => (request.kind === "turn" ? measure(request) : client.list !== undefined));

async function measure({ shape, until }: Turn): Promise<TurnMeasurements> {
  const callers = Array.from({ length: shape.inFlight }, () => callerOf(shape));
  const cpuBeforeUs = cpuUs();
  const startedAt = performance.now();
  let answers = 0;
  // A timer ends the turn, because reading the clock would be a good part of the fastest stacks' time.
  let answersMax = "answers" in until ? until.answers : Number.POSITIVE_INFINITY;
  if ("durationMs" in until) setTimeout(() => (answersMax = 0), until.durationMs);
  await Promise.all(
    callers.map(async (call) => {
      while (answers < answersMax) {
        await call(++lastNumber);
        answers += shape.answers;
      }
    }),
  );
  return { answers, elapsedMs: performance.now() - startedAt, cpuUs: cpuUs() - cpuBeforeUs };
}

function callerOf({ accounts, answers }: Shape): (number: number) => Promise<void> {
  return answers === 1 ? client.echoes(accounts) : (number) => client.list!(number, answers);
}

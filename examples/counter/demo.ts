/**
 * A replicated counter whose payloads are generated from a schema. The program explains each step and checks it. It
 * exits with 0, or with 1 if a check fails:
 *
 *     npm run example examples/counter/demo.ts
 */
import { connect, isRequestError } from "hawser";
import { startServer, typed } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { Counter } from "./counter.ts";
import { clientCodec, serverCodec } from "./generated/codec.ts";

/** Each client adds the numbers from 1 to this one. */
const ADDITIONS = 100;

let isAllSo = true;
function check(isSo: boolean, claim: string): void {
  console.log(`  ${isSo ? "✓" : "✗ FAILED:"} ${claim}`);
  isAllSo &&= isSo;
}

await using server = await startServer({
  memberId: "node-1",
  address: "tcp://127.0.0.1:0",
  engine: memoryEngine(),
  stateMachine: typed(serverCodec, new Counter()),
});
console.log(`A counter listens at ${server.address}. It forgets everything when it ends.`);

const members = { "node-1": server.address };
await using anna = await connect({ members, codec: clientCodec });
await using ben = await connect({ members, codec: clientCodec });

console.log(`\nTwo clients add 1 to ${ADDITIONS} each, at the same time.`);
const amounts = Array.from({ length: ADDITIONS }, (_, index) => index + 1);
const totals = await Promise.all(
  [anna, ben].flatMap((client) => amounts.map((amount) => client.submit({ type: "Add", amount }))),
);
const sum = 2 * amounts.reduce((before, amount) => before + amount, 0);
check(new Set(totals.map(({ total }) => total)).size === totals.length, "every command had a result of its own");
check(Math.max(...totals.map(({ total }) => total)) === sum, `the last result is ${sum}`);
const { total } = await ben.query({ type: "Read" });
check(total === sum, `a query that follows reads ${total}`);

console.log("\nOne adds more than can be counted.");
const refusal: unknown = await anna.submit({ type: "Add", amount: Number.MAX_SAFE_INTEGER }).catch((error) => error);
check(isRequestError(refusal) && refusal.outcome === "not-applied", `it is refused: ${String(refusal)}`);
check((await anna.query({ type: "Read" })).total === sum, "the counter is what it was");

console.log(`\n${isAllSo ? "All checks passed." : "A check failed."}`);
process.exitCode = isAllSo ? 0 : 1;

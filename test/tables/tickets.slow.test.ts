import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { type Handlers, type ServiceQueryContext, service } from "hawser/service";
import { testMachine, testService } from "hawser/testing";
import { expect, expectTypeOf, test } from "vitest";
import { clientCodec } from "../../examples/tickets/generated/codec.ts";
import type {
  AlreadyOrdered,
  Held,
  SeatMap,
  SeatTaken,
  TooManyHeld,
} from "../../examples/tickets/generated/messages.ts";
import { definition, type Types } from "../../examples/tickets/generated/service.ts";
import { HOLD_MS } from "../../examples/tickets/hall.ts";
import { tickets } from "../../examples/tickets/tickets.ts";

/** The state machine of the example `npm run tickets`, and the types that its schema gives. */
async function shop() {
  const machine = testMachine(tickets, { codec: clientCodec(1) });
  const [ann, bob] = [await machine.session(customer("ann")), await machine.session(customer("bob"))];
  return { machine, ann, bob, worker: await machine.session(WORKER), seats: await bob.watch({ type: "GetSeats" }) };
}

const customer = (name: string) => ({ user: name, claims: { role: "Customer" as const, name } });
const WORKER = { claims: { role: "Worker" as const, name: "worker" } };

test("only customers hold seats and see them, and only a worker's payment counts", async () => {
  const { machine, ann, worker, seats } = await shop();
  const forbidden = { code: "ERR_FORBIDDEN", outcome: "not-applied" };
  for (const other of [worker, await machine.session({ user: "eve" })]) {
    for (const type of ["Hold", "Release", "Buy"] as const)
      await expect(other.submit({ type, seat: "C7" })).rejects.toMatchObject(forbidden);
    for (const type of ["GetSeats", "GetAccount"] as const)
      await expect(other.query({ type })).rejects.toMatchObject(forbidden);
  }
  await ann.submit({ type: "Hold", seat: "C7" });
  await ann.submit({ type: "Buy", seat: "C7" });
  const pay = async () => (await ann.takeWork("Charge"))?.done({ type: "Charged", receipt: "none" });
  await Promise.allSettled([pay()]);
  expect(seats.latest.taken).toEqual([{ seat: "C7", state: "Paying" }]);
});

test("of two customers in one entry the first gets the seat, until the hold ends", async () => {
  const { machine, ann, bob, seats } = await shop();
  const answers = await Promise.all([ann, bob].map((one) => one.submit({ type: "Hold", seat: "C7" })));
  expectTypeOf(answers).toEqualTypeOf<(Held | SeatTaken | TooManyHeld | AlreadyOrdered)[]>();
  expectTypeOf(seats.latest).toEqualTypeOf<SeatMap>();
  expect(answers.map(({ type }) => type)).toEqual(["Held", "SeatTaken"]);
  expect(await bob.submit({ type: "Buy", seat: "C7" })).toEqual({ type: "NotHeld" });
  await machine.advance(HOLD_MS - 1);
  expect(seats.latest.taken).toEqual([{ seat: "C7", state: "Held" }]);
  await machine.advance(1);
  expect(seats.latest.taken).toEqual([]);
});

test("a payment whose order is missing is booked when an operator has put the order back", async () => {
  const machine = await testService(tickets, { codec: clientCodec(1), expectedErrors: /has lost its row/ });
  const [ann, worker] = [await machine.session(customer("ann")), await machine.session(WORKER)];
  await ann.submit({ type: "Hold", seat: "A1" });
  await ann.submit({ type: "Buy", seat: "A1" });
  const orders = machine.tables.orders.range();
  for (const { id } of orders) await machine.operator.delete("orders", id);
  await (await worker.takeWork("Charge"))?.done({ type: "Charged", receipt: "r1" });
  expect(machine.jobs()).toMatchObject([{ state: "failed", result: { receipt: "r1" } }]);
  for (const order of orders) await machine.operator.put("orders", order);
  for (const job of machine.jobs()) await machine.operator.retry(job);
  await machine.advance(1);
  expect(machine.tables.orders.range()).toMatchObject([{ state: "Paid", receipt: "r1" }]);
});

test("a repeated command changes nothing, and its answer says why", async () => {
  const { machine, ann, bob } = await shop();
  const held = await ann.submit({ type: "Hold", seat: "A1" });
  await machine.advance(1_000);
  expect(await ann.submit({ type: "Hold", seat: "A1" })).toEqual(held);
  await ann.submit({ type: "Buy", seat: "A1" });
  for (const type of ["Hold", "Buy", "Release"] as const)
    expect(await ann.submit({ type, seat: "A1" })).toEqual({ type: "AlreadyOrdered" });
  expect(await bob.submit({ type: "Release", seat: "A1" })).toEqual({ type: "NotHeld" });
});

test("a seat is sold at the second attempt, and free again after a declined card", async () => {
  const { machine, ann, bob, worker, seats } = await shop();
  for (const [seat, result] of [
    ["A1", { type: "Charged", receipt: "r1" }],
    ["H16", { type: "CardDeclined" }],
  ] as const) {
    await ann.submit({ type: "Hold", seat });
    await ann.submit({ type: "Buy", seat });
    await (await worker.takeWork("Charge"))?.fail("busy");
    await machine.advance(HOLD_MS);
    await (await worker.takeWork("Charge"))?.done(result);
  }
  expect(seats.latest.taken).toEqual([{ seat: "A1", state: "Sold" }]);
  expect((await ann.query({ type: "GetAccount" })).orders).toMatchObject([
    { seat: "H16", state: "Declined" },
    { seat: "A1", state: "Paid", receipt: "r1" },
  ]);
  expect(await bob.query({ type: "GetAccount" })).toEqual({ type: "Account", claims: [], orders: [] });
});

test("an order without the provider's answer keeps its seat, until an operator retries the payment", async () => {
  const machine = await testService(tickets, { codec: clientCodec(1), expectedErrors: /no answer/ });
  const [ann, worker] = [await machine.session(customer("ann")), await machine.session(WORKER)];
  await ann.submit({ type: "Hold", seat: "A1" });
  await ann.submit({ type: "Buy", seat: "A1" });
  for (let attempt = await worker.takeWork("Charge"); attempt; attempt = await worker.takeWork("Charge")) {
    await attempt.fail("no answer");
    await machine.advance(3_600_000);
  }
  expect([machine.jobs(), machine.tables.claims.range()]).toMatchObject([[{ state: "failed" }], [{ state: "Paying" }]]);
  for (const job of machine.jobs()) await machine.operator.retry(job);
  await machine.advance(1);
  await (await worker.takeWork("Charge"))?.done({ type: "Charged", receipt: "r1" });
  expect(machine.tables.orders.range()).toMatchObject([{ state: "Paid", receipt: "r1" }]);
});

test("wrong handlers do not compile", () => {
  // @ts-expect-error The handlers are missing.
  expect(() => service(definition, {})).toThrow("the handler commands.Buy is missing");
  const commands: Partial<Handlers<Types>["commands"]> = {
    // @ts-expect-error Released answers another command.
    Hold: () => ({ type: "Released" }),
    Buy(_, { tables }) {
      // @ts-expect-error The key of an order is a number.
      tables.orders.get("1");
      // @ts-expect-error The second part of this index is a state.
      tables.claims.byUser.range({ prefix: ["ann", "C7"] });
      return { type: "NotHeld" };
    },
  };
  // @ts-expect-error A handler is synchronous.
  const timers: Handlers<Types>["timers"] = { holdEnds: async () => {} };
  // @ts-expect-error A query cannot write.
  const write = ({ tables }: ServiceQueryContext<Types>) => tables.claims.delete("C7");
  expect([commands, timers, write]).toHaveLength(3);
});

test("an absent part of a bound does not compile without exactOptionalPropertyTypes either", () => {
  const tsc = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc");
  const options = ["--ignoreConfig", "--noEmit", "--strict", "--skipLibCheck", "--allowImportingTsExtensions"];
  const modules = ["--module", "nodenext", "--customConditions", "hawser-source", "--types", "node"];
  const args = [tsc, ...options, ...modules, join(import.meta.dirname, "bounds.ts")];
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  // hawser's own sources need the option, and programs see only their declarations.
  expect(`${stdout}${stderr}`.split("\n").filter((line) => !/^(runtime\/|generated\/|\s|$)/.test(line))).toEqual([]);
});

import { randomUUID } from "node:crypto";
import type { StateMachine } from "hawser/server";
import { testMachine } from "hawser/testing";
import { expect, test } from "vitest";
import { codec, json, shop } from "./shop.ts";

type Seats = Map<string, string>;
type Flaw = (seats: Seats, good: StateMachine) => Partial<StateMachine>;

/** Uses every part of the shop with a flaw. */
async function tryOut(flaw: Flaw): Promise<void> {
  const make = (): StateMachine => {
    const seats: Seats = new Map();
    const good = shop(seats);
    return { ...good, ...flaw(seats, good) };
  };
  const machine = testMachine(make, { codec });
  const ann = await machine.session({ user: "ann" });
  await ann.watch({ type: "Seat", seat: "A1" });
  for (const seat of ["A1", "A2"]) await ann.submit({ type: "Hold", seat });
  // A flaw that is found here is thrown again by the next call.
  const code = expect.stringMatching(/^ERR_(INVALID_REQUEST|STATE_MACHINE_FAULT)$/);
  await expect(ann.submit({ type: "Hold", seat: "A1" })).rejects.toMatchObject({ code });
  await ann.query({ type: "Me" });
  await machine.advance(60_000);
}

/** A flaw that runs before each command. */
function before(act: (seats: Seats) => unknown): Flaw {
  return (seats, good) => ({
    apply(command, context) {
      act(seats);
      return good.apply(command, context);
    },
  });
}

/** A flaw that counts the commands, and leaves the count out of snapshots. */
function forgetting(use: (count: number, good: StateMachine) => Partial<StateMachine>): Flaw {
  return (_seats, good) => {
    let count = 0;
    const now = () => ({ ...good, ...use(count, good) });
    return {
      apply(command, context) {
        count += 1;
        return now().apply(command, context);
      },
      query: (query, context) => now().query(query, context),
    };
  };
}

const flaws: Record<string, readonly [Flaw, string]> = {
  "a forgotten field in a result": [
    forgetting((count) => ({ apply: () => json().encode(count) })),
    "a command gives 2, and on a restarted member 1",
  ],
  "a forgotten field in an answer": [
    forgetting((count, good) => ({
      query: (query, context) => (query.length < 20 ? json().encode(count) : good.query(query, context)),
    })),
    "a query gives 3, and on a restarted member 0",
  ],
  "a forgotten field in a timer": [
    forgetting((count, good) => ({
      apply(command, context) {
        context.timers.set(`t${count}`, context.atUnixMs + 1e9);
        return good.apply(command, context);
      },
    })),
    "a restarted member makes other server requests, jobs, timers or rows",
  ],
  "Math.random": [before(() => Math.random()), "calls Math.random()"],
  "Date.now": [before(() => Date.now()), "calls Date.now()"],
  "new Date()": [before(() => new Date()), "calls new Date()"],
  "Date()": [before(() => Date()), "calls Date()"],
  "a format of the present time": [before(() => new Intl.DateTimeFormat().format()), "calls Intl.DateTimeFormat"],
  "its parts": [before(() => new Intl.DateTimeFormat().formatToParts()), "calls Intl.DateTimeFormat"],
  "Temporal.Now": [before(() => Temporal.Now.instant()), "calls Temporal.Now.instant()"],
  "performance.now": [before(() => performance.now()), "calls performance.now()"],
  "a clock in a query": [() => ({ query: () => json().encode(Date.now()) }), "calls Date.now()"],
  "a clock in a timer": [() => ({ timerFired: () => void Date.now() }), "calls Date.now()"],
  "a random id in the state": [
    before((seats) => seats.set("id", randomUUID())),
    "a restarted member reaches another state",
  ],
  "a restore that reads nothing": [() => ({ restore: async () => {} }), "does not bring back all"],
  "a restore that throws": [() => ({ restore: () => Promise.reject(new Error("no")) }), "restore() fails"],
  "a restore that only adds": [
    (seats) => ({
      async restore(chunks) {
        for await (const chunk of chunks) seats.set(...json<[string, string]>().decode(chunk));
      },
    }),
    "keeps parts of the state that it must replace",
  ],
  "a view that reads late": [
    (_seats, good) => ({
      snapshotView: () => ({ [Symbol.iterator]: () => (good.snapshot() as Uint8Array[]).values() }),
    }),
    "snapshotView() reads the state after it has returned",
  ],
  "a change before a throw": [
    before((seats) => seats.set("log", `${seats.get("log")}.`)),
    "changed the state and then thrown",
  ],
  "a query that changes the state": [
    (seats) => ({ query: () => json().encode(seats.set("asked", "yes").has("asked")) }),
    "the state has changed in a query",
  ],
  "a change without its topic": [
    (seats) => ({ timerFired: (seat) => void seats.delete(seat) }),
    "its watchers would not hear of it",
  ],
  "a change of the wrong key": [
    (seats) => ({ timerFired: (seat, { changed }) => changed("seats", `${seats.delete(seat)}`) }),
    "its watchers would not hear of it",
  ],
  "an error in a timer": [() => ({ timerFired: () => JSON.parse("{") }), "timerFired has thrown an error"],
};

test.each(Object.entries(flaws))("it finds %s", async (_name, [flaw, message]) => {
  await expect(tryOut(flaw)).rejects.toMatchObject({
    code: "ERR_STATE_MACHINE_FAULT",
    message: expect.stringContaining(message),
  });
});

const harmless: Record<string, Flaw> = {
  "the plain shop": () => ({}),
  "a date from the entry's time": before(() => new Date(5).toISOString()),
  "the runner's console": before(() => console.debug()),
  "chunks in any order": (_seats, good) => ({ snapshot: () => (good.snapshot() as Uint8Array[]).reverse() }),
  "a view": (_seats, good) => ({ snapshotView: () => good.snapshot() }),
};

test.each(Object.entries(harmless))("it accepts %s", (_name, flaw) => tryOut(flaw));

test("the error points at the line that reads the clock, and the clock is put back", async () => {
  const [date, now, random] = [Date, Date.now, Math.random];
  const error = await tryOut(before(() => Date.now())).catch((thrown: Error) => thrown);
  expect(error?.stack?.split("\n")[1]).toContain("faults.test.ts");
  expect([Date, Date.now, Math.random]).toEqual([date, now, random]);
});

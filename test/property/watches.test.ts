import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Intervals } from "../../runtime/protocol/collections/intervals.ts";
import { WatchStage } from "../support/watch-stage.ts";

const connection = fc.nat(2);
const watchId = fc.nat(2);
const key = fc.constantFrom("a", "b", "c");
const query = fc.constantFrom("get a", "get a", "get b", "range a b", "range b c", "size");
const value = fc.constantFrom("1", "2", "none", "mine", "mine", "broken");
type Action = (stage: WatchStage) => unknown;
const action = fc.oneof(
  fc.tuple(key, value).map(
    (words): Action =>
      (stage) =>
        stage.submit(`set ${words.join(" ")}`),
  ),
  fc.tuple(connection, watchId, query, fc.integer({ min: 1, max: 4 })).map(
    (all): Action =>
      (stage) =>
        stage.watch(...all),
  ),
  fc.tuple(connection, watchId).map(
    (all): Action =>
      (stage) =>
        stage.credit(...all),
  ),
  fc.tuple(connection, watchId).map(
    (all): Action =>
      (stage) =>
        stage.unwatch(...all),
  ),
  connection.map(
    (id): Action =>
      (stage) =>
        stage.sending.delete(id) || stage.sending.add(id),
  ),
  { weight: 3, arbitrary: fc.constant<Action>((stage) => stage.step({ type: "watchTurn" })) },
  fc.constantFrom<Action[]>(
    (stage) => stage.read(),
    (stage) => stage.wait(),
    (stage) => stage.settle(),
  ),
);

test("each answer is its watcher's present one, a watch with credit ends up current, and no memory stays behind", async () => {
  const property = fc.property(fc.array(action, { maxLength: 200, size: "max" }), (actions) => {
    const stage = new WatchStage(3);
    for (const act of actions) act(stage);
    stage.settle();
    for (const watch of stage.watches.values()) if (watch.credit > 0) expect(watch.answer).toBe(stage.truth(watch));
    expect(stage.endpoint.watchLoad.watches).toBe(stage.watches.size);
    for (const connectionId of [0, 1, 2]) stage.step({ type: "connectionLost", connectionId });
    expect(stage.endpoint.watchLoad).toEqual({ watches: 0, watchBytes: 0 });
  });
  await fc.assert(property, { numRuns: 200 });
});

test("intervals find what a scan finds", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "b", "\uffff"), maxLength: 3 });
  const change = fc.oneof(fc.nat(), fc.record({ from: text, to: fc.option(text, { nil: undefined }) }));
  const property = fc.property(fc.array(fc.tuple(change, text), { maxLength: 60, size: "max" }), (steps) => {
    const intervals = new Intervals<number>();
    const all: ReturnType<typeof intervals.add>[] = [];
    for (const [number, [what, key]] of steps.entries()) {
      if (typeof what !== "number") all.push(intervals.add(what.from, what.to, number));
      else for (const interval of all.splice(what % (all.length + 1), 1)) intervals.delete(interval);
      const expected = all.filter(({ from, to = key }) => from <= key && key <= to).map(({ value }) => value);
      expect(intervals.find(key).sort((one, other) => one - other)).toEqual(expected);
    }
    expect(intervals.find(undefined)).toHaveLength(all.length);
  });
  await fc.assert(property);
});

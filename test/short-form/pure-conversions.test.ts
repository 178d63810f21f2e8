/** The rules for conversions in a log before format 6. */
import { expect, test, vi } from "vitest";
import { callAsPure } from "../../runtime/service/machine/old-formats/pure-conversions.ts";
import { withoutRandomness } from "../../runtime/service/testing/randomness-traps.ts";

const DUE = Date.UTC(2030, 0, 2);
const convert = (up: (value: { due: string; tags: string[] }) => unknown) =>
  callAsPure("conversions.toTime.up", up as never, () => ({ due: "2030-01-02", tags: ["a"] })).result();

test("a conversion may read the clock if its result does not depend on it", () => {
  const result = convert(({ due, tags }) => {
    tags.push("changed");
    return { due: Date.parse(due) + 0 * Date.now(), tags };
  });
  expect(result).toEqual({ due: DUE, tags: ["a", "changed"] });
});

test("a conversion that does not read the clock runs once", () => {
  const up = vi.fn(() => 7);
  expect([convert(up), up.mock.calls.length]).toEqual([7, 1]);
});

test.each<(value: { due: string }) => unknown>([
  ({ due }) => Math.abs(Date.parse(due) - Date.now()) < 86_400_000,
  () => Date.now(),
  () => DUE < Date.now(),
  () => new Date(Date.now()).getUTCDay(),
  () => new Intl.DateTimeFormat("en", { month: "long" }).format(),
  () => (Date.now() > DUE ? JSON.parse("{") : 1),
])("%s depends on the clock", (up) => {
  expect(() => convert(up)).toThrow(/conversions.toTime.up calls .* and gives another result/);
});

test("in a test, new Date() counts too", () => {
  const age = () => convert(() => new Date().getUTCFullYear() - 1990);
  expect(() => withoutRandomness(age, 0)).toThrow("calls new Date() and gives another result");
});

test("an error that does not depend on the clock is the conversion's own", () => {
  const cause = new RangeError("no date");
  const up = () => {
    if (Date.now() > 0) throw cause;
  };
  expect(() => convert(up)).toThrow(expect.objectContaining({ message: "conversions.toTime.up throws", cause }));
});

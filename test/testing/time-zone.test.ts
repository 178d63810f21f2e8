import { format, inspect } from "node:util";
import { type TestMachineOptions, testMachine } from "hawser/testing";
import { afterEach, describe, expect, test, vi } from "vitest";

/** Runs a command whose result is the text of what `compute` makes of the time. */
async function submit(compute: (at: number) => unknown, options: TestMachineOptions = {}): Promise<unknown> {
  const machine = testMachine(
    () => ({
      apply: (_, { atUnixMs }) => Buffer.from(String(compute(atUnixMs))),
      query: (query) => query,
      snapshot: () => [],
      async restore() {},
    }),
    options,
  );
  return (await machine.session()).submit(new Uint8Array(1));
}

const NEW_YEAR = new Date(2030, 0, 1);
afterEach(() => void vi.useRealTimers());

describe.each([false, true])("with fake timers: %s", (isFake) => {
  test.each<(at: number) => unknown>([
    (at) => new Date(at).getHours(),
    (at) => new Date(at).getDay(),
    (at) => new Date(at).getFullYear(),
    (at) => new Date(at).getTimezoneOffset(),
    (at) => new Date(at).setHours(0, 0, 0, 0),
    (at) => new Date(at),
    (at) => new Date(at).toDateString(),
    (at) => new Date(at).toLocaleString("en-US"),
    (at) => new Date(at).toLocaleDateString(undefined, { timeZone: "UTC" }),
    (at) => new Intl.DateTimeFormat("en-US").format(at),
    (at) => at.toLocaleString(),
    (at) => Intl.NumberFormat().format(at),
    () => new Date(2030, 5, 1).getTime(),
    () => new Date("2030-06-01T12:00").getTime(),
    () => Date.parse("June 1, 2030"),
  ])("the twin finds %s", async (compute) => {
    if (isFake) vi.useFakeTimers();
    await expect(submit(compute)).rejects.toThrow("the time zone or locale of its machine");
    await submit(compute, { sameTimeZone: true });
  });

  test.each<(at: number) => unknown>([
    (at) => [
      new Date(at).getUTCHours(),
      new Date(at).toISOString(),
      new Date(at).toUTCString(),
      new Date(at).getSeconds(),
    ],
    (at) => new Date(at).toLocaleString("fr-FR", { timeZone: "Asia/Tokyo" }),
    (at) => new Intl.DateTimeFormat("en-GB", { timeZone: "UTC" }).format(at),
    (at) => new Date(new Date(at).toLocaleString("en-US", { timeZone: "Asia/Tokyo" })).getHours(),
    (at) => new Date(at + new Date(at).getTimezoneOffset() * 60_000).getHours(),
    (at) => at.toLocaleString("en-IN"),
    () => [
      new Date(2032, 2, 0).getDate(),
      new Date(2030, 0, 5).toDateString(),
      new Date("2030-06-01T12:00").getHours(),
    ],
    () => [NEW_YEAR.getFullYear(), new Date(NEW_YEAR).getDate()],
    () =>
      ["2030", "2030-06-01", "2030-06-01T12:00Z", "2030-06-01T12:00:00.5-02:00", "1 Jun 2030 12:00 EST"].map(
        Date.parse,
      ),
    () => /(\d+)-(\d+)/.test("2030-06") && [new Date("2030-06-01T12:00").toDateString(), RegExp.$2],
    () => [new Date("no date"), new Date(Number.NaN).getHours(), new Date(0) instanceof Date],
  ])("the twin agrees on %s", async (compute) => {
    if (isFake) vi.useFakeTimers();
    await expect(submit(compute)).resolves.toBeInstanceOf(Uint8Array);
  });
});

test("the twin agrees on dates that node:util has formatted", async () => {
  await expect(submit((at) => inspect(new Date(at)) + format("%s", new Date(at)))).resolves.toBeInstanceOf(Uint8Array);
});

test("a logger may show the local time, and the process keeps its own Date and Intl", async () => {
  const parts = () => [Date, Date.parse, Date.prototype.getHours, Intl.DateTimeFormat, Number.prototype.toLocaleString];
  const [before, lines] = [parts(), new Set<string>()];
  await submit((at) => void lines.add(new Date(at).toString()));
  expect([lines.size, parts()]).toEqual([2, before]);
});

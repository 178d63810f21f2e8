/** Each rule for handlers, for every kind of handler, on a server and in the test kit. */
import { randomUUID } from "node:crypto";
import { limits } from "hawser/server";
import { describe, expect, onTestFinished, test } from "vitest";
import { placeOf } from "../../runtime/shared/telemetry/error-location.ts";
import { until } from "../support/until.ts";
import { type Host, ITEMS, inKit, type Kind, kinds, onServer } from "./hosts.ts";
import { Probe, type ProbeContext } from "./probe.ts";

const readers = kinds.filter(({ access }) => access !== "none");
const writers = kinds.filter(({ access }) => access === "write");
const logged = kinds.filter(({ isLogged }) => isLogged);
const THIS_FILE = /rules\.gate\.test\.ts:\d+/;

const readAll = ({ tables }: ProbeContext) => tables.items.range().length;
function writeFive({ tables }: ProbeContext) {
  for (let number = 100; number < 105; number++) tables.items.put({ number, text: "ten bytes." });
}
const overruns = [
  ...readers.map((kind) => ({ kind, limit: "rowsRead", value: 9, words: "9 rows", action: readAll })),
  ...readers.map((kind) => ({ kind, limit: "bytesRead", value: 99, words: "99 bytes", action: readAll })),
  ...writers.map((kind) => ({ kind, limit: "rowsWritten", value: 4, words: "4 rows", action: writeFive })),
  ...writers.map((kind) => ({ kind, limit: "bytesWritten", value: 49, words: "49 bytes", action: writeFive })),
];

/** Lets the handler run `action`. Returns its results, and all errors that callers and the operator got, with their causes. */
async function attempt(probe: Probe, host: Host, kind: Kind, action: Probe["action"]) {
  const results: unknown[] = [];
  const errors: unknown[] = [];
  let hasRun = false;
  probe.path = kind.path;
  probe.action = (context) => {
    hasRun = true;
    results.push(action(context));
    return results.at(-1);
  };
  await kind.cause(host).catch((error) => errors.push(error));
  // The rule of a job type runs before the worker gets the job, and again in the entry of its result.
  const hasFailed = () => host.reports.some((report) => "error" in report);
  const awaitsResult = () => kind.path === "allow.Task" && !hasFailed() && host.server?.serviceStatus().work[0];
  await until(() => hasRun && !awaitsResult());
  probe.path = "";
  for (const report of host.reports) if ("error" in report) errors.push(report.error);
  for (const error of errors) if (error instanceof Error && error.cause instanceof Error) errors.push(error.cause);
  // A dry run has the line in its message, and the log takes it from the stack.
  const fault = errors.map((error) => `${error} ${Object(error).name === "HandlerFault" && placeOf(error).at}`).join();
  return { results, errors, fault };
}

/** After a failed event the test kit refuses all calls, so only a server is asked. */
async function expectUnchanged(host: Host) {
  if (host.server !== undefined) expect(await host.query({ type: "Count" })).toMatchObject({ items: ITEMS });
}

describe.each([
  ["on a server", onServer],
  ["in the test kit", inKit],
])("%s", (_, start) => {
  test.each(overruns)("$kind.path fails past $limit, even if it catches the error", async (overrun) => {
    const { kind, limit, value, words, action } = overrun;
    const payer = kind.payer ?? kind.path;
    const probe = new Probe(1, { [payer]: { [limit]: value } });
    const host = await start(probe);
    const { fault } = await attempt(probe, host, kind, (context) => expect(() => action(context)).toThrow(words));
    expect(fault).toContain(kind.path);
    expect(fault).toContain(`budget of ${words}`);
    expect(fault).toContain(`budgets: { "${payer}": { ${limit}: `);
    expect(fault).toMatch(THIS_FILE);
    await expectUnchanged(host);
  });

  test.each(readers)("$path may use all of its budget", async (kind) => {
    const probe = new Probe(1, { [kind.payer ?? kind.path]: { rowsRead: ITEMS } });
    const { results, errors } = await attempt(probe, await start(probe), kind, readAll);
    expect(errors).toEqual([]);
    expect(results).toContain(ITEMS);
  });

  test.each(logged)("$path gets the entry's time from Date", async (kind) => {
    const probe = new Probe(1);
    const { results, errors } = await attempt(probe, await start(probe), kind, ({ atUnixMs }) => {
      const first = atUnixMs ?? Date.now();
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
      return [Date.now() - first, Date.parse(new Date().toISOString()) - first];
    });
    expect(errors).toEqual([]);
    expect(results).toContainEqual([0, 0]);
  });

  test.each(logged)("$path fails with its line if it uses the platform's randomness", async (kind) => {
    const probe = new Probe(1);
    const host = await start(probe);
    const { fault } = await attempt(probe, host, kind, (context) => {
      if (kind.access === "write") writeFive(context);
      return randomUUID();
    });
    expect(fault).toContain(`${kind.path} calls crypto.randomUUID()`);
    expect(fault).toMatch(THIS_FILE);
    await expectUnchanged(host);
  });

  test.each(writers)("$path can store values of context.random", async (kind) => {
    const probe = new Probe(1);
    const host = await start(probe);
    const { errors } = await attempt(probe, host, kind, ({ tables, random }) =>
      tables.items.put({ number: 100, text: random.uuid() }),
    );
    expect(errors).toEqual([]);
    expect(await host.query({ type: "Count" })).toMatchObject({ items: ITEMS + 1 });
  });

  test.each(kinds)("$path must not be async", async (kind) => {
    const probe = new Probe(1);
    const { errors } = await attempt(probe, await start(probe), kind, async () => {});
    expect(errors.join()).toContain("must not be async");
  });
});

test.each(kinds)("what $path leaves behind is reported, and its call succeeds", async (kind) => {
  const probe = new Probe(1);
  const host = await onServer(probe);
  const { results } = await attempt(probe, host, kind, () => {
    setTimeout(() => JSON.parse("{"));
    void Promise.resolve().then(() => void fetch("data:,"));
    return "returned";
  });
  const leftover = { type: "handlerLeftover", handler: kind.path, at: expect.stringMatching(THIS_FILE) };
  await expect
    .poll(() => host.reports.filter((report) => "error" in report))
    .toMatchObject([
      { ...leftover, problem: expect.stringContaining("calls fetch()") },
      { ...leftover, error: { name: "SyntaxError" } },
    ]);
  expect(results).toContain("returned");
});

describe("measurements", () => {
  test.each(kinds)("$path is reported and measured if it is slow", async (kind) => {
    const { handlerSlowMs } = limits;
    const probe = new Probe(undefined);
    const host = await onServer(probe);
    onTestFinished(() => void Object.assign(limits, { handlerSlowMs }));
    Object.assign(limits, { handlerSlowMs: 1 });
    await attempt(probe, host, kind, (context) => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
      if (kind.access !== "none") readAll(context);
    });
    const rowsRead = kind.access === "none" ? 0 : ITEMS;
    expect(host.reports).toContainEqual(expect.objectContaining({ type: "handlerSlow", handler: kind.path, rowsRead }));
    const { handlers = [], otherHandlers = [] } = host.server?.serviceStatus() ?? {};
    const measured = [...handlers, ...otherHandlers].find(({ handler }) => handler === kind.path);
    expect(measured?.rowsReadMax).toBe(rowsRead);
    expect(measured?.slow).toBeGreaterThan(0);
  });
});

import type { ConnectOptions } from "hawser/client";
import type { ServerOptions } from "hawser/server";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Telemetry } from "../../runtime/shared/telemetry/telemetry.ts";
import { Notebook } from "../support/notebook.ts";
import { open, serve, submit } from "./scenarios/stage.ts";

/** An unhandled error would end the process, and with it these tests. */
const thrown = vi.fn((): never => {
  throw new Error("a mistake of the application");
});
const rejected = vi.fn(async () => {
  throw new Error("a mistake of the application");
});
let warnings: string[];

beforeEach(() => {
  thrown.mockClear();
  rejected.mockClear();
  warnings = [];
  vi.spyOn(process, "emitWarning").mockImplementation((text) => void warnings.push(String(text)));
});
afterEach(() => {
  vi.restoreAllMocks();
});

const loggerOf = (write: () => unknown) => ({ debug: write, info: write, warn: write, error: write });
const quiet = () => {};
const span = { context: undefined, end: quiet };
const telemetryOf = (parts: object): Telemetry => ({
  attach: () => ({ tracer: { startSpan: () => span }, histogram: () => quiet, detach: quiet, ...parts }),
});

/**
 * Functions that a server or a client calls, but whose result affects no answer. Errors of one object are reported
 * once.
 */
const watchers = (): readonly [what: string, options: Pick<ServerOptions, "logger" | "telemetry">][] => [
  ["a logger", { logger: loggerOf(thrown) }],
  ["an async logger", { logger: loggerOf(rejected) }],
  ["attach of a telemetry", { telemetry: { attach: thrown } }],
  ["histogram of a telemetry", { telemetry: telemetryOf({ histogram: thrown }) }],
  ["what takes the values of a histogram", { telemetry: telemetryOf({ histogram: () => thrown }) }],
  ["what takes them, and is async", { telemetry: telemetryOf({ histogram: () => rejected }) }],
  ["startSpan of a telemetry", { telemetry: telemetryOf({ tracer: { startSpan: thrown } }) }],
  ["end of a span", { telemetry: telemetryOf({ tracer: { startSpan: () => ({ ...span, end: thrown }) } }) }],
  ["detach of a telemetry", { telemetry: telemetryOf({ detach: thrown }) }],
];

test.each(watchers())("%s that throws harms no client", async (_, options) => {
  await worksWith({}, options as Partial<ConnectOptions>);
  expect(thrown.mock.calls.length + rejected.mock.calls.length).toBeGreaterThan(0);
  expect(warnings).toEqual([expect.stringContaining("a mistake of the application")]);
});

test.each<[string, Partial<ServerOptions>]>([
  ...watchers().filter(([what]) => !/span/i.test(what)),
  ["onReport", { onReport: thrown }],
  ["an async onReport", { onReport: rejected }],
])("%s that throws harms no server", async (_, options) => {
  await worksWith(options, {});
  expect(thrown.mock.calls.length + rejected.mock.calls.length).toBeGreaterThan(0);
  expect(warnings).toEqual([expect.stringContaining("a mistake of the application")]);
});

test.each(["sessionCreated", "sessionEnded", "snapshot", "query"] as const)(
  "%s of a state machine that throws is reported, and the server goes on",
  async (method) => {
    const reports: string[] = [];
    const stateMachine = Object.assign(new Notebook(), { [method]: thrown });
    const server = await worksWith(
      { stateMachine, snapshotEntries: 1, onReport: ({ type }) => reports.push(type) },
      {},
      async (client) => {
        if (method === "query") await expect(client.query(Buffer.from("q"))).rejects.toThrow("a mistake");
      },
    );
    await server.stop();
    expect(thrown).toHaveBeenCalled();
    const expected = { snapshot: "snapshotFailed", query: "requestRefused" }[method as string] ?? "stateMachineError";
    expect(reports).toContain(expected);
  },
);

/** Each of these errors is caused by an entry in the log, so it could end the server at every start. */
test.each<[string, () => unknown]>([
  ["nothing", () => undefined],
  ["an object without a prototype", () => Object.create(null)],
  ["a symbol", () => Symbol("no")],
  ["an error whose message throws", () => Object.defineProperty(new Error(), "message", { get: thrown })],
  ["an error whose class throws", () => Object.defineProperty(new Error(), "constructor", { get: thrown })],
  ["what throws whatever is asked", () => new Proxy({}, { get: thrown, getPrototypeOf: thrown, has: thrown })],
])("a state machine may throw %s", async (_, make) => {
  const reports: string[] = [];
  const stateMachine = new Notebook();
  const { apply } = stateMachine;
  stateMachine.apply = (command, context) => {
    if (Buffer.from(command).toString() === "throw") throw make();
    return apply.call(stateMachine, command, context);
  };
  stateMachine.query = () => {
    throw make();
  };
  const client = await open((await serve({ stateMachine, onReport: ({ type }) => reports.push(type) })).address);
  await expect(submit(client, "throw")).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
  await expect(client.query(Buffer.from("q"))).rejects.toMatchObject({ code: "ERR_INVALID_REQUEST" });
  expect(await submit(client, "add one")).toBe("1");
  expect(reports.filter((type) => type === "requestRefused" || type === "stateMachineError")).toHaveLength(2);
});

test("onReport may call its server", async () => {
  const members = { a: "tcp://127.0.0.1:1" };
  const server = await serve({
    members,
    onReport: ({ type }) => {
      if (type === "sessionCreated") server.setMembers({ ...members, b: "tcp://127.0.0.1:2" });
    },
  });
  const client = await open(server.address);
  for await (const status of client.status()) {
    if (status.type === "members" && status.members.some(({ memberId }) => memberId === "b")) break;
  }
});

test("an authorize that throws lets nobody in, and the next one is asked again", async () => {
  let isBroken = true;
  const reports: string[] = [];
  const authorize = () => (isBroken ? thrown() : { allow: true as const });
  const server = await serve({ authorize, onReport: ({ type }) => reports.push(type) });
  const attempt = open(server.address);
  await expect.poll(() => reports).toContain("authorizationFailed");
  isBroken = false;
  expect(await submit(await attempt, "add one")).toBe("1");
});

test("a saveSession that throws is called again", async () => {
  const saveSession = vi.fn(async () => {}).mockImplementationOnce(thrown);
  await worksWith({}, { saveSession });
  expect(saveSession.mock.calls.length).toBeGreaterThan(1);
});

/** Runs two clients, one after the other, whose commands must be answered. */
async function worksWith(
  serverOptions: Partial<ServerOptions>,
  clientOptions: Partial<ConnectOptions>,
  use: (client: Awaited<ReturnType<typeof open>>) => Promise<void> = async () => {},
) {
  const server = await serve(serverOptions);
  for (const count of [1, 2]) {
    const client = await open(server.address, clientOptions);
    expect(await submit(client, `add ${count}`)).toBe(String(count));
    await use(client);
    await client.close();
  }
  await server.stop();
  return server;
}

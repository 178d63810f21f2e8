import { expect, test } from "vitest";
import { serverLog } from "../../runtime/operations/monitoring/server-log.ts";
import type { ServerReport } from "../../runtime/protocol/server/server-events.ts";
import { loggedError } from "../../runtime/shared/telemetry/logged-errors.ts";

const caused = (cause: unknown) => new Error("outer", { cause });

test("a chain of causes and the errors of an AggregateError are logged", () => {
  const refused = Object.assign(new Error("refused"), { code: "ECONNREFUSED" });
  expect(loggedError(caused(new AggregateError([refused, caused("Migrating")], "all failed")))).toMatchObject({
    cause: {
      name: "AggregateError",
      message: "all failed",
      errors: [
        { code: "ECONNREFUSED", message: "refused", at: expect.stringContaining("logged-errors.test.ts") },
        { message: "outer", cause: { name: "string", message: "Migrating" } },
      ],
    },
  });
});

test("a circle ends, and so does a long chain or list", () => {
  const circle = new Error("round");
  circle.cause = caused(circle);
  expect(loggedError(circle)).toMatchObject({ cause: { message: "outer", cause: "(circular)" } });
  let chain = new Error("first");
  for (let count = 0; count < 20_000; count++) chain = caused(chain);
  expect(JSON.stringify(loggedError(chain)).match(/"cause":(\{|"\(left out\)")/g)).toHaveLength(11);
  const { errors, errorsLeftOut } = loggedError(new AggregateError(Array.from({ length: 500 }, () => new Error())));
  expect([errors, errorsLeftOut]).toEqual([expect.objectContaining({ length: 10 }), 490]);
});

test("a cause shows no secret and no property that the log does not know, and cannot make the logger throw", () => {
  const request = { headers: { authorization: "private" }, toString: () => "private" };
  const unreadable = Object.defineProperty(new Error(), "cause", { get: () => JSON.parse("private") });
  const causes = [
    new Error("password=private"),
    Object.assign(new Error(), { request, code: 1n }),
    request,
    unreadable,
  ];
  for (const cause of causes) expect(JSON.stringify(loggedError(caused(cause)))).not.toContain("private");
});

test.each<[report: object, message: string | undefined]>([
  [{ type: "stateMachineError", call: "apply" }, undefined],
  [{ type: "stateMachineError", call: "query" }, undefined],
  [{ type: "stateMachineError", event: "timer" }, "ann's address"],
  [{ type: "authorizationFailed" }, undefined],
  [{ type: "failed" }, undefined],
  [{ type: "commitFailed" }, undefined],
])("a cause has its message only where no caller's data can be in it: %j", (report, message) => {
  const lines: object[] = [];
  const write = (fields: object) => void lines.push(fields);
  const logger = { debug: write, info: write, warn: write, error: write };
  const log = serverLog({ logger, fields: {}, logSessionIds: false, now: () => 0 });
  log({ ...report, error: caused(new RangeError("ann's address")) } as ServerReport);
  expect(lines[0]).toHaveProperty("error.cause", { name: "RangeError", message, at: expect.any(String) });
});

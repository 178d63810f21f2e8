import { expect, test } from "vitest";
import { JobRoutes } from "../../../runtime/protocol/replicated/jobs/job-routes.ts";

test("a gateway is never stored as a silent worker, which a restored member could not wake", () => {
  const gateway = { sessionId: "g", capabilities: {} };
  const parts = { sessions: new Map([["g", gateway]]), service: { format: 2 } };
  const routes = new JobRoutes(parts as never, () => true);
  routes.demand(gateway as never, "Mail", 1);
  // A rollback to format 2 does this to every session.
  routes.silence("g");
  routes.demand(gateway as never, "Mail", 0);
  const records = [...routes.snapshot()];
  routes.restore(records, []);
  routes.heardFrom("g");
  expect(records).toEqual([]);
});

test("a silent worker whose route ended with a change of format gets jobs again", () => {
  const worker = { sessionId: "w", capabilities: { Mail: "1" } };
  const parts = { sessions: new Map([["w", worker]]), service: { format: 3 }, limits: { workHeldMax: 1 } };
  const given: string[] = [];
  const routes = new JobRoutes(parts as never, (_, { load }) => given.push(load.sessionId) > 0);
  // The change drops the demands of gateways, and only such a record named the route.
  routes.restore([{ type: "SilentWorker", sessionId: "w" }], []);
  routes.heardFrom("w");
  routes.enqueue({ workId: 1, capability: "Mail" } as never);
  routes.assign("Mail");
  expect(given).toEqual(["w"]);
});

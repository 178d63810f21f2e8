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

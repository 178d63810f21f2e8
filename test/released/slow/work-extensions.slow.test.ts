import { join } from "node:path";
import { extendAttempt, type WorkAttempt } from "hawser/client";
import { expect, test } from "vitest";
import { newDirectory } from "../../support/directories.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { clientOf, order, rowsOf, workerOf } from "../programs/stock/busy-day.ts";
import { commit8c7fee1, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit8c7fee1, "an extension of a time limit meets 8c7fee1", (sources) => {
  // After a kill the next start replays the log, and stops if its digests differ from the logged ones.
  test.each([
    ["old", "new"],
    ["new", "old"],
  ] as const)("the %s code refuses it without harm, and the %s code computes the same digests", async (...codes) => {
    const DATA = newDirectory();
    const events: string[] = [];
    for (const code of codes) {
      const folder = code === "old" ? sources() : join(import.meta.dirname, "..");
      const settings = {
        VERSION: "1",
        LOG_FORMAT_MAX: "2",
        DATA,
        ADDRESS: "tcp://127.0.0.1:0",
        HTTP_ADDRESS: "http://127.0.0.1:0",
        ADMIN_ADDRESS: "off",
      };
      const process = new ServiceProcess(
        [...sourceFlags, join(folder, "programs/stock/stock-member.child.ts")],
        settings,
      );
      const members = { "node-1": (await process.serving()).address };
      const refusals: unknown[] = [];
      const Ship = async (_: unknown, attempt: WorkAttempt) => {
        await extendAttempt(attempt, 1_000).catch(({ code }) => refusals.push(code));
        return { type: "Shipped" } as const;
      };
      const [client, worker] = [await clientOf(members), await workerOf(members, { Ship })];
      await order(client, code);
      events.push(`done ${code}`);
      await expect.poll(async () => (await rowsOf(client)).events).toEqual(events);
      expect(refusals).toEqual(["ERR_UNSUPPORTED"]);
      await Promise.all([client.close(), worker.close()]);
      await process.end("SIGKILL");
    }
  });
});

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import fc from "fast-check";
import { expect, test } from "vitest";
import { refusedError } from "../../../runtime/protocol/client/call-errors.ts";
import { invalidRequest } from "../../../runtime/protocol/server/invalid-request.ts";
import { overloadRefusal } from "../../../runtime/protocol/shared/overload.ts";
import { refusalOf } from "../../../runtime/protocol/shared/refusal.ts";
import { freePort } from "../../support/child-server.ts";
import { sourceFlags } from "../../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../../support/real-etcd.ts";
import { ServiceProcess } from "../../support/running-service.ts";
import { misleadingTexts, thrownTexts } from "../../support/thrown-texts.ts";
import { clientOf, post, rowsOf } from "../programs/stock/busy-day.ts";
import { commit04a4acd8, describeWithReleasedSources } from "../released-code.ts";

describeWithReleasedSources(commit04a4acd8, "refusals beside 0.3.0", (sources) => {
  const released = (path: string) => import(pathToFileURL(join(sources(), path)).href);

  test("its client makes the same error of each kind as today's, whatever the words", async () => {
    const old = await released("runtime/protocol/client/call-errors.ts");
    const { versionInRefusal } = await released("runtime/service/service-messages.ts");
    const kind = fc.constantFrom("Declined", "Forbidden", "Migrating", "Bug", "HandlerFault", "AnswerTooNew", "Full");
    const limit = fc.constantFrom("requestsPerSecond", "idempotencyKeysBytesMax");
    const overloads = fc.record({ limit, isQuota: fc.boolean(), retryAfterMs: fc.nat() }).map(overloadRefusal);
    const refusals = fc.oneof(fc.record({ kind, detail: thrownTexts().map(refusalOf) }), overloads);
    const property = fc.property(refusals, (refusal) => {
      const reason = invalidRequest(refusal);
      const { code, cause, retryAfterMs } = refusedError("command", reason);
      const error = old.refusedError("command", reason);
      expect([error.code, error.cause, error.retryAfterMs]).toEqual([code, cause, retryAfterMs]);
      expect(versionInRefusal(error.message)).toBeUndefined();
    });
    fc.assert(property, { numRuns: 3_000 });
  });

  describeWithEtcd("in one cluster", () => {
    /** `statusOf` asks the follower, so that its gateway speaks with the other release. */
    async function startCluster(leaderName: "old" | "new", format: number) {
      const { endpoints } = await startEtcd(1);
      const members = { old: `tcp://127.0.0.1:${await freePort()}`, new: `tcp://127.0.0.1:${await freePort()}` };
      function start(name: "old" | "new") {
        const folder = name === "old" ? sources() : join(import.meta.dirname, "..");
        return new ServiceProcess([...sourceFlags, join(folder, "programs/stock/throwing-member.child.ts")], {
          ...(name === "new" && { LOG_FORMAT_MAX: String(format) }),
          ETCD: endpoints.join(),
          MEMBERS: `old=${members.old},new=${members.new}`,
          MEMBER: name,
          HTTP_ADDRESS: "http://127.0.0.1:0",
          ADMIN_ADDRESS: "http://127.0.0.1:0",
        });
      }
      const leader = start(leaderName);
      await leader.serving();
      await expect.poll(() => leader.leads).toBe(true);
      const { httpAddress } = await start(leaderName === "old" ? "new" : "old").serving();
      const statusOf = async (name: string, text: string) =>
        (await post(`${httpAddress}/commands/Mark`, "ann", { name, text })).status;
      return { members, statusOf };
    }

    test.each([2, 3])("no thrown text misleads its gateway or its client, in format %i", async (format) => {
      const { members, statusOf } = await startCluster("new", format);
      const old: { clientOf: typeof clientOf } = await released("programs/stock/busy-day.ts");
      await using client = await old.clientOf(members);
      for (const text of misleadingTexts) {
        expect([await statusOf("error", text), await statusOf("bug", text)], text).toEqual([409, 500]);
        const error = await client.submit({ type: "Mark", name: "error", text }).catch((thrown) => thrown);
        expect([error.code, error.cause], text).toEqual(["ERR_INVALID_REQUEST", undefined]);
      }
      expect((await rowsOf(client)).events).toEqual(misleadingTexts.flatMap((text) => [text, text, text]));
    });

    test("today's gateway and client understand its leader", async () => {
      const { members, statusOf } = await startCluster("old", 3);
      const text = "no item is not valid in the schema s up to version 1, which is in force";
      expect([await statusOf("error", text), await statusOf("bug", text)]).toEqual([409, 500]);
      await using client = await clientOf(members);
      const bug = { cause: "Mistake", message: "the command was refused: oops" };
      await expect(client.submit({ type: "Mark", name: "bug", text: "oops" })).rejects.toMatchObject(bug);
      expect((await rowsOf(client)).events).toEqual([text, text, "oops"]);
    });
  });
});

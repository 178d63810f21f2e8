import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { refusedError } from "../../runtime/protocol/client/call-errors.ts";
import { invalidRequest } from "../../runtime/protocol/server/invalid-request.ts";
import { overloadRefusal } from "../../runtime/protocol/shared/overload.ts";
import { refusalOf } from "../../runtime/protocol/shared/refusal.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithReleasedSources, generateReleased, release030 } from "../support/released-code.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { misleadingTexts, thrownTexts } from "../support/thrown-texts.ts";
import { clientOf, rowsOf } from "./programs/stock/stock-client.ts";

describeWithReleasedSources(release030, "refusals beside 0.3.0", (sources) => {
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
    await fc.assert(property, { numRuns: 3_000 });
  });

  test("no thrown text misleads its client of today's server", async () => {
    await generateReleased(sources(), "stock/stock.yaml");
    const members = await serveThrowing(import.meta.dirname);
    const old: { clientOf: typeof clientOf } = await released("programs/stock/stock-client.ts");
    await using client = await old.clientOf(members);
    for (const text of misleadingTexts) {
      const error = await client.submit({ type: "Mark", name: "error", text }).catch((thrown) => thrown);
      expect([error.code, error.cause], text).toEqual(["ERR_INVALID_REQUEST", undefined]);
    }
    expect((await rowsOf(client)).events).toEqual(misleadingTexts);
  });

  test("today's client understands its server", async () => {
    await generateReleased(sources(), "stock/stock.yaml");
    await using client = await clientOf(await serveThrowing(sources()));
    const bug = { cause: "Mistake", message: "the command was refused: oops" };
    await expect(client.submit({ type: "Mark", name: "bug", text: "oops" })).rejects.toMatchObject(bug);
    expect((await rowsOf(client)).events).toEqual(["oops"]);
  });
});

async function serveThrowing(folder: string): Promise<Readonly<Record<string, string>>> {
  const server = new ServiceProcess([...sourceFlags, join(folder, "programs/stock/throwing-member.child.ts")], {
    DATA: newDirectory(),
    ADDRESS: "tcp://127.0.0.1:0",
    HTTP_ADDRESS: "http://127.0.0.1:0",
    ADMIN_ADDRESS: "off",
    ADMIT_ANONYMOUS: "1",
  });
  return { "node-1": (await server.serving()).address };
}

import { testService } from "hawser/testing";
import { expect, test } from "vitest";
import { withBatchedMigrations } from "../../verify/shared/batched-migrations.ts";
import { courier } from "./programs/courier/courier.ts";
import { clientCodec } from "./programs/courier/generated/codec.ts";

test("a result that has waited with the claims of the new version reaches its handler in the former one", async () => {
  const limits = { rowsRewrittenPerEntryMax: 1 };
  const options = { codec: clientCodec(1), version: 1, limits, expectedErrors: /broken pass/ };
  const machine = await testService(() => withBatchedMigrations(courier(3)), options);
  const session = await machine.session({ claims: { depot: "north" } });
  for (const name of ["ann", "bob", "eve"]) await machine.operator.put("customers", { name, parcels: 1 });
  await session.submit({ type: "Send", name: "parcel" });
  await expect(machine.upgrade(3)).rejects.toThrow("broken pass");
  const worker = await machine.session({ claims: { depot: "north" } });
  await (await worker.takeWork("Carry"))?.done({ type: "Receipt", signature: "ann" });
  expect(machine.jobs()).toMatchObject([{ waitsForMigration: true }]);
  await machine.upgrade(1);
  expect(machine.tables.events.range()).toEqual([{ text: "done parcel: ann of north", times: 1 }]);
});

import { expect, test } from "vitest";
import { storedDefinition } from "../../cli/state/stored-definition.ts";
import { StoredInspection } from "../../cli/state/stored-inspection.ts";
import { linesOf, stateList } from "../../runtime/operations/admin/state-lists.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { ServiceInspection } from "../../runtime/service/machine/inspection/service-inspection.ts";
import { ServiceMessages } from "../../runtime/service/machine/messages/service-messages.ts";
import { Database } from "../../runtime/service/machine/tables/database.ts";
import { textOf } from "../../runtime/service/machine/tables/row-text.ts";
import type { Untyped } from "../support/short-project.ts";
import { shopBuild, shopHandlers } from "./shop.ts";

const rows = {
  1: { id: 1, buyer: { name: "Ann Lee" }, euros: 2 },
  2: { id: 1, buyer: { name: "Ann Lee" }, cents: 200 },
  3: { id: 1, buyer: { first: "Ann", last: "Lee" }, cents: 200 },
};

test.each([1, 2, 3] as const)(
  "a row that is stored in release %i is exported in release 2, or marked offline",
  async (release) => {
    const { definition } = (await shopBuild(3)).service(shopHandlers(3));
    const stored = await storedDefinition({ ...(definition.catalog as Untyped), layouts: [] }, undefined);
    const frame = new Database(stored).table("orders").encode(rows[release], release);
    const databaseOf = (code: ServiceDefinition) => {
      const database = Object.assign(new Database(code), { activeVersion: 2 });
      const table = database.table("orders");
      table.replace(table.keyOf(rows[release]), undefined, textOf(frame));
      return database;
    };
    const exported = (inspection: ServiceInspection) => ({
      row: JSON.parse([...linesOf(stateList("rows", inspection, new URLSearchParams("table=orders")))].join("")),
      isMixed: inspection.tables().find(({ name }) => name === "orders")?.isClosed,
    });
    const scheduled = { timerAt: () => undefined, timers: () => [], jobs: () => [] };
    const online = new ServiceInspection(databaseOf(definition), new ServiceMessages(definition), scheduled);
    expect(exported(online)).toEqual({ row: rows[2], isMixed: false });
    const offline = new StoredInspection(databaseOf(stored), stored, scheduled);
    expect(exported(offline)).toEqual({ row: rows[release], isMixed: release !== 2 });
  },
);

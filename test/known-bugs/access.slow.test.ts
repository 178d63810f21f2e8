/** Code that runs before its manual upgrade. A migration is about to move each ban from `users` into the new table `bans`. */
import { testService } from "hawser/testing";
import { expect } from "vitest";
import type { Build, Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";
import { knownBug } from "./known-bug.ts";

const schema = `service: shop
edition: 2
caller: { id: id }
tables:
  users: { fields: { id: id, isBanned: boolean } }
commands: { Buy: { returns: { isSold: boolean } } }
`;
const withBans = (migration: string) => [
  "commands:",
  `  bans: { fields: { id: id } }\nmigrations: { fill: ${migration} }\ncommands:`,
];
const fill = ({ id, isBanned }: Untyped, { tables }: Untyped) => void (isBanned && tables.bans.put({ id }));
const checkInRule = {
  allow: { Buy: ({ id }: Untyped, _: Untyped, { tables }: Untyped) => !tables.bans.has(id) },
  commands: { Buy: () => ({ isSold: true }) },
  migrations: { fill },
};

async function sellsToBannedUser(build: Build, handlers: object): Promise<boolean> {
  const make = () => build.service(handlers, { upgrade: "manual" });
  const shop: Untyped = await testService(make, { version: 1, rows: { users: [{ id: 1, isBanned: true }] } });
  const eve = await shop.session({ claims: { id: 1 } });
  const answer = await eve.submit({ type: "Buy" }).catch(() => undefined);
  return answer?.isSold ?? false;
}

knownBug("unfilled-rule", "fills leaves the table out", async () => {
  const { second } = await twoReleases(schema, ...withBans("{ table: users, fills: [] }"));
  const isSold = await sellsToBannedUser(second, checkInRule);
  return () => expect(isSold).toBe(false);
});

knownBug("unfilled-rule", "0.4.0 has made the release, and the step is wrapped", async () => {
  const { project } = await twoReleases(schema.replace("edition: 2", "strict: true"), ...withBans("users"));
  project.write(project.read("schema.history.yaml").replace("  guardedSince: 2\n", ""), "schema.history.yaml");
  await project.release();
  const wrapped = (row: Untyped, ...rest: [Untyped]) => fill(row, ...rest);
  const isSold = await sellsToBannedUser(await project.build(), { ...checkInRule, migrations: { fill: wrapped } });
  return () => expect(isSold).toBe(false);
});

knownBug("unfilled-command", "a command reads the new table", async () => {
  const { second } = await twoReleases(schema, ...withBans("users"));
  const Buy = (_: Untyped, { tables, caller }: Untyped) => ({ isSold: !tables.bans.has(caller.id) });
  const isSold = await sellsToBannedUser(second, { ...checkInRule, allow: { Buy: () => true }, commands: { Buy } });
  return () => expect(isSold).toBe(false);
});

/** Code that runs before its manual upgrade. A migration is about to move each ban from `users` into the new table `bans`. */
import { startServer } from "hawser/server";
import { testService } from "hawser/testing";
import { expect, onTestFinished } from "vitest";
import { LocalCluster } from "../../examples/own-engine/local-cluster.ts";
import { freePort } from "../support/child-server.ts";
import type { Build, Untyped } from "../support/short-project.ts";
import { twoReleases } from "../support/two-releases.ts";
import { eventually } from "../support/until.ts";
import { knownBug } from "./known-bug.ts";

const schema = `service: shop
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

knownBug("unfilled-rule", "a member runs the previous release", async () => {
  const { first, second } = await twoReleases(schema, ...withBans("users"));
  const cluster = new LocalCluster(["a", "b"]);
  const members = { a: `tcp://127.0.0.1:${await freePort()}`, b: `tcp://127.0.0.1:${await freePort()}` };
  async function start(memberId: "a" | "b", stateMachine: Untyped) {
    const own = { memberId, address: members[memberId], members, engine: cluster.engine(memberId), stateMachine };
    const server = await startServer({ ...own, claims: () => ({ id: 1 }), onReport() {} });
    onTestFinished(() => server.stop().catch(() => {}));
    return server;
  }
  const previous = () =>
    first.service({
      allow: { Buy: ({ id }: Untyped, _: Untyped, { tables }: Untyped) => !tables.users.get(id)?.isBanned },
      commands: checkInRule.commands,
      sessionCreated: (_: Untyped, { tables }: Untyped) => void tables.users.put({ id: 1, isBanned: true }),
    });
  const [a, b] = await Promise.all([start("a", previous()), start("b", previous())]);
  const eve = await first.connect(Object.values(members));
  onTestFinished(() => eve.$client.disconnect());
  await expect(eve.buy()).rejects.toMatchObject({ refusal: { kind: "Forbidden" } });

  // Otherwise the new code would apply that call too, and diverge.
  await eventually(() => expect(a.status().appliedIndex).toBeGreaterThanOrEqual(b.status().appliedIndex));
  await a.stop();
  const renewed = await start("a", second.service(checkInRule, { upgrade: "manual" }));
  await eventually(async () => {
    if (b.leadership.role === "leader") await b.moveLeadership();
    expect(renewed.leadership.role).toBe("leader");
  });
  const answer = await eve.buy().catch(() => undefined);
  return () => expect(answer?.isSold ?? false).toBe(false);
});

knownBug("unfilled-command", "a command reads the new table", async () => {
  const { second } = await twoReleases(schema, ...withBans("users"));
  const Buy = (_: Untyped, { tables, caller }: Untyped) => ({ isSold: !tables.bans.has(caller.id) });
  const isSold = await sellsToBannedUser(second, { ...checkInRule, allow: { Buy: () => true }, commands: { Buy } });
  return () => expect(isSold).toBe(false);
});

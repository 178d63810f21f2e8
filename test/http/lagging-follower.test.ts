import { connect } from "hawser/client";
import { expect, test } from "vitest";
import { DONE, office } from "../support/office.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { built, type Member, startOffices } from "./offices.ts";
import { watch } from "./stage.ts";

/** In this office `Dismiss` bans a user, and lifts the ban at the next call. */
function withToggledBans() {
  const Dismiss = ({ user }: Record<string, unknown>, { tables }: { tables: { bans: Bans } }) => {
    if (!tables.bans.delete(user)) tables.bans.put({ user });
    return DONE;
  };
  return { stateMachine: office(built, { commands: { Dismiss, Put: () => DONE, Add: () => DONE } }) };
}

type Bans = { delete(user: unknown): boolean; put(row: Record<string, unknown>): unknown };

const toggleBan = (leader: Member, user: string) => leader.call("boss", "commands/Dismiss", { user });

/** Lets the follower miss what `change` does, until it has asked the leader for something. */
async function behind<Result>(
  leader: Member,
  follower: Member,
  change: () => Promise<unknown>,
  ask: () => Promise<Result>,
) {
  await follower.call("boss", "queries/Who");
  await until(() => follower.server.appliedIndex === leader.server.appliedIndex);
  follower.entries.close();
  await change();
  const { appliedIndex } = leader.server;
  let isAnswered = false;
  const answer = ask().finally(() => (isAnswered = true));
  await until(() => isAnswered || leader.server.appliedIndex > appliedIndex);
  follower.entries.open();
  return answer;
}

test.each([
  ["queries/Who", 200],
  ["work/Mail?waitMs=0", 204],
  ["work/Mail/reserve?count=1&waitMs=0", 204],
  ["work/Mail/9/1/done", 409],
])("a follower admits a caller to %s whose ban it has not seen lifted", async (path, status) => {
  const { a, b } = await startOffices(withToggledBans);
  await toggleBan(a, "mailer");
  expect((await b.call("mailer", path)).status).toBe(403);
  const answer = await behind(
    a,
    b,
    () => toggleBan(a, "mailer"),
    () => b.call("mailer", path),
  );
  expect(answer.status).toBe(status);
});

test("a follower that cannot catch up says try again", async () => {
  useLimits({ httpLeaderWaitMs: 200 });
  const { a, b } = await startOffices(withToggledBans);
  await toggleBan(a, "eve");
  await until(() => b.server.appliedIndex === a.server.appliedIndex);
  b.entries.close();
  await toggleBan(a, "eve");
  expect((await b.call("eve", "queries/Who")).body).toMatchObject({ status: 503, code: "ERR_NO_LEADER" });
});

test("a ban that was lifted before a watch began does not end it with 403", async () => {
  const { a, b } = await startOffices(withToggledBans);
  await b.call("boss", "queries/Who");
  await until(() => b.server.appliedIndex === a.server.appliedIndex);
  b.entries.close();
  await toggleBan(a, "eve");
  await toggleBan(a, "eve");
  const watching = await watch(`${b.url}/watch/Who`, { authorization: "Bearer eve" });
  await watching.next();
  b.entries.open();
  expect(await watching.next()).toMatchObject({ status: 503 });
});

test("a follower admits claims that only a version can hold which it has not seen yet", async () => {
  const { a, b } = await startOffices();
  await a.call("boss", "queries/Who");
  await a.server.upgrade({ version: 1 });
  const answer = await behind(
    a,
    b,
    () => a.server.upgrade(),
    () => b.call("clerk@7", "queries/Who"),
  );
  expect(answer.body).toMatchObject({ text: "clerk at 7" });
});

test("a leader that was replaced without knowing it sends no client away for good", async () => {
  const own = () => ({ ...withToggledBans(), claims: () => ({ role: "clerk" }), admitAnonymous: true });
  const { a, b, log } = await startOffices(own);
  await toggleBan(a, "");
  a.entries.close();
  log.replaceUnnoticed("b");
  await until(() => b.server.leadership.role === "leader");
  await toggleBan(b, "");
  const members = { a: a.server.address };
  const connecting = connect({ members, codec: built.clientCodec(2) });
  connecting.catch(() => {});
  await until(() => a.reports.some(({ type }) => type === "authorizationFailed" || type === "unauthorized"));
  a.entries.open();
  await log.lead("b");
  await (await connecting).close();
});

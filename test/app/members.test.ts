/** Only a member of the same store acts for other callers, and a copy of a cluster sends nobody to its original. */
import { connect } from "hawser/client";
import type { ConsensusEngine } from "hawser/server";
import { createZmtpTransport } from "hawser/transport/zmtp";
import { describe, expect, test } from "vitest";
import { connectGateway } from "../../runtime/client/gateway.ts";
import { encodeIntroduction } from "../../runtime/security/access/app-identity.ts";
import { encodeMembership } from "../../runtime/security/access/member-proof.ts";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { freePort } from "../support/child-server.ts";
import { newDirectory } from "../support/directories.ts";
import { SharedLog } from "../support/shared-log.ts";
import { until } from "../support/until.ts";
import { useLimits } from "../support/use-limits.ts";
import { post } from "./post.ts";
import { routes, type Stage, type StageOptions, start } from "./stage.ts";

async function membersSetting(): Promise<string> {
  const [a, b] = [await freePort(), await freePort()];
  return `a=tcp://127.0.0.1:${a},b=tcp://127.0.0.1:${b}`;
}

function startMember(log: SharedLog, member: string, settings: object, options: StageOptions = {}): Promise<Stage> {
  return start({
    routes,
    engine: log.member(member),
    ...options,
    settings: { address: undefined, shutdownDrainMs: 0, member, ...settings },
  });
}

function send({ url }: Stage, text: string, signal: AbortSignal | null = null): Promise<Response> {
  const headers = { authorization: "Bearer ann", "content-type": "application/json" };
  return fetch(`${url}/commands/Send`, { method: "POST", headers, body: JSON.stringify({ text }), signal });
}

describe.each([true, false])("a copy with the members of production (keys: %s)", (hasKeys) => {
  async function startBoth(options: StageOptions = {}) {
    const [server, client, directory] = [generateKeyPair(), generateKeyPair(), newDirectory()];
    const keys = {
      curveKeys: writeKeyFiles(server, { directory, name: "server", force: false }).secretPath,
      curveClients: writeKeyFiles(client, { directory, name: "client", force: false }).publicPath,
    };
    const settings = { members: await membersSetting(), ...(hasKeys && keys), ...options.settings };
    const [original, copy] = [new SharedLog("a"), new SharedLog("a")];
    const production = await startMember(original, "a", settings, options);
    const follower = await startMember(original, "b", settings, options);
    const elsewhere = { ...settings, address: "tcp://127.0.0.1:0" };
    await startMember(copy, "a", elsewhere, options);
    const staging = await startMember(copy, "b", elsewhere, options);
    const curve = hasKeys ? { keys: client, serverKey: server.publicKey } : undefined;
    return { production, follower, staging, curve };
  }

  test.each([
    ["API", (stage: Stage, signal: AbortSignal) => send(stage, "test", signal)],
    ["routes", (stage: Stage, signal: AbortSignal) => fetch(`${stage.url}/send?test`, { signal })],
  ])("passes on no call of its %s", async (_, call) => {
    // The calls of the copy never end, so its stop must not wait for them.
    useLimits({ httpStopTimeoutMs: 1 });
    const reasons: string[] = [];
    const { production, follower, staging } = await startBoth({
      onReport: (report) => void (report.type === "connectionRefused" && reasons.push(report.reason)),
    });
    const giveUp = new AbortController();
    expect((await call(follower, giveUp.signal)).status).toBe(200);
    const { sessionCount } = production.server;
    // The checks of addresses have been refused already.
    reasons.length = 0;
    const calling = call(staging, giveUp.signal).catch(() => {});
    await until(() => reasons.length > 1);
    giveUp.abort();
    await calling;
    expect([reasons[0], production.server.sessionCount]).toEqual([
      expect.stringContaining("another store"),
      sessionCount,
    ]);
  });

  test("directs no client there", async () => {
    const options = { claims: () => ({ role: "User" }), settings: { admitAnonymous: true } };
    const { production, follower, staging, curve } = await startBoth(options);
    await expect(connect({ members: { b: staging.address }, curve, connectTimeoutMs: 300 })).rejects.toMatchObject({
      code: "ERR_CONNECT_TIMEOUT",
    });
    expect([production.server.sessionCount, staging.logged("addressTaken").length]).toEqual([0, 1]);
    await (await connect({ members: { b: follower.address }, curve })).close();
  });
});

test("a member that listens at another address than it announces finds itself there", async () => {
  const [log, members] = [new SharedLog("a"), await membersSetting()];
  const named = { members: members.replaceAll("127.0.0.1", "localhost"), admitAnonymous: true };
  const options = { claims: () => ({ role: "User" }) };
  const [a, b] = members.split(",").map((item) => item.slice(2));
  await startMember(log, "a", { ...named, address: a }, options);
  const follower = await startMember(log, "b", { ...named, address: b }, options);
  await (await connect({ members: { b: follower.address } })).close();
  expect([follower.logged("addressTaken"), follower.logged("connectionRefused")]).toEqual([[], []]);
});

describe("in a cluster with users and without keys", () => {
  const capabilities = { client: "hawser-http" };

  test("an unknown peer cannot pass for the API or the app of a member", async () => {
    const leader = await startMember(new SharedLog("a"), "a", { members: await membersSetting() });
    const options = { members: { a: leader.address }, capabilities, connectTimeoutMs: 200 };
    await expect(connectGateway(options, () => {})).rejects.toMatchObject({ code: "ERR_CONNECT_TIMEOUT" });
    const transport = createZmtpTransport();
    for (const frame of [encodeMembership("a guess"), encodeIntroduction(post(), { role: "System" })]) {
      const introducing = {
        ...transport,
        connect(...parameters: Parameters<typeof transport.connect>) {
          const connection = transport.connect(...parameters);
          connection.send(frame);
          return connection;
        },
      };
      await expect(connect({ ...options, capabilities: {}, transport: introducing })).rejects.toMatchObject({
        code: "ERR_CONNECT_TIMEOUT",
      });
    }
    expect(leader.server.sessionCount).toBe(0);
  });

  test("members call the leader without a proof while the log has format 5", async () => {
    const [log, settings] = [new SharedLog("a"), { members: await membersSetting(), logFormatMax: 5 }];
    await startMember(log, "a", settings);
    const follower = await startMember(log, "b", settings);
    expect([(await send(follower, "a")).status, (await fetch(`${follower.url}/send?b`)).status]).toEqual([200, 200]);
  });

  test("an engine without a secret is refused", async () => {
    const log = new SharedLog("a");
    const engine: ConsensusEngine = Object.assign(log.member("a"), { secret: undefined });
    const starting = startMember(log, "a", { members: await membersSetting() }, { engine });
    await expect(starting).rejects.toThrow("give them keys (settings.curveKeys), or give the engine the method secret");
  });
});

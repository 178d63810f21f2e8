import { join } from "node:path";
import { expect, test } from "vitest";
import { freePorts } from "../../examples/cluster/etcd-process.ts";
import { writeKeyFiles } from "../../runtime/security/keys/key-file-writing.ts";
import { generateKeyPair } from "../../runtime/security/keys/key-pair.ts";
import { newDirectory } from "../support/directories.ts";
import { sourceFlags } from "../support/node-flags.ts";
import { describeWithEtcd, startEtcd } from "../support/real-etcd.ts";
import { ServiceProcess } from "../support/running-service.ts";
import { writeSecret } from "../support/secret-file.ts";
import { eventually } from "../support/until.ts";
import { type Answer, post, watch } from "./stage.ts";

const ELECTION_TIMEOUT_MS = 20_000;
const [ann, mailer] = ["a", "m"].map((letter) => ({ authorization: `Bearer ${letter.repeat(16)}` }));

/**
 * On a busy machine a leader can be silent for longer than the default election timeout, and an election in the middle
 * of a test would change its outcome. So the members wait for long. A test that kills the leader sets `successorWaitsMs`,
 * which is the election timeout of one follower.
 */
async function startMembers(
  hasKeys: boolean,
  times: { letterTimeoutMs?: number; successorWaitsMs?: number; httpLeaderWaitMs?: number } = {},
) {
  const { letterTimeoutMs, successorWaitsMs = ELECTION_TIMEOUT_MS, httpLeaderWaitMs } = times;
  const etcd = await startEtcd(1);
  const directory = newDirectory();
  writeSecret(join(directory, "users"), `ann ${"a".repeat(16)}\nmailer ${"m".repeat(16)}\n`);
  const ports = await freePorts(3);
  const settings = {
    ETCD: etcd.endpoints.join(","),
    MEMBERS: ports.map((port, at) => `m${at}=tcp://127.0.0.1:${port}`).join(","),
    HTTP_USERS: join(directory, "users"),
    HTTP_WORKERS: "mailer",
    LIMITS: JSON.stringify({ httpLeaderWaitMs }),
    ELECTION_TIMEOUT_MS: `${ELECTION_TIMEOUT_MS}`,
    ...(letterTimeoutMs !== undefined && { LETTER_TIMEOUT_MS: `${letterTimeoutMs}` }),
    CURVE_KEYS: hasKeys ? writeKeyFiles(generateKeyPair(), { directory, name: "server", force: false }).secretPath : "",
  };
  const program = [...sourceFlags, join(import.meta.dirname, "bank.child.ts")];
  const start = (memberId: string, more: object = {}) =>
    new ServiceProcess(program, { ...settings, MEMBER: memberId, ...more });
  const serving = async (memberId: string, more?: object) => {
    const process = start(memberId, more);
    const { httpAddress: url, adminAddress } = await process.serving();
    return { process, url, adminAddress, memberId };
  };
  const members = await Promise.all([serving("m0"), serving("m1")]);
  await eventually(() => expect(members.filter(({ process }) => process.leads)).toHaveLength(1));
  const leader = members.find(({ process }) => process.leads);
  const all = [...members, await serving("m2", { ELECTION_TIMEOUT_MS: `${successorWaitsMs}` })];
  return { etcd, members: all, leader, directory, start };
}

/** Does what a caller should: it repeats a request that may succeed later, at the next member. */
async function repeated(urls: readonly string[], path: string, body: unknown, headers = {}): Promise<Answer> {
  for (let attempt = 0; ; attempt += 1) {
    const answer = await post(`${urls[attempt % urls.length]}/${path}`, body, headers).catch(() => undefined);
    if (answer !== undefined && ![429, 503, 504].includes(answer.status)) return answer;
  }
}

describeWithEtcd("the HTTP API of three members", () => {
  test.each([
    ["with keys", "SIGKILL", true],
    ["without keys", "SIGTERM", false],
  ] as const)("%s keeps commands, keys, watches and work when the leader gets %s", async (_, signal, hasKeys) => {
    // By default a watch ends after 5 s without a leader, and an election on a busy machine can take longer.
    const times = signal === "SIGKILL" ? { successorWaitsMs: 3_000, httpLeaderWaitMs: 120_000 } : {};
    const { members, leader } = await startMembers(hasKeys, times);
    const [follower = "", other = ""] = members.filter((member) => member !== leader).map(({ url }) => url);
    const urls = [leader?.url ?? "", follower, other];
    const deposit = (key: number, first = key % 3) =>
      repeated(
        [...urls.slice(first), ...urls],
        "commands/Deposit",
        { account: "ann", amount: 1 },
        { ...ann, "idempotency-key": `${key}` },
      );
    for (const url of urls) expect((await post(`${url}/commands/Sign`, {}, ann)).body).toMatchObject({ user: "ann" });
    const { next } = await watch(`${follower}/watch/GetMine`, ann);
    await post(`${other}/commands/Post`, { account: "ann" }, ann);
    const job = await post(`${leader?.url}/work/Letter`, undefined, mailer);
    const waiting = repeated([other], "work/Letter?waitMs=300000", undefined, mailer);

    const balances = new Map<number, unknown>();
    const caller = async (from: number) => {
      for (let key = from; key < from + 20; key += 1) {
        balances.set(key, (await deposit(key)).body?.["balance"]);
        if (balances.size === 60) leader?.process.signal(signal);
      }
    };
    await Promise.all(Array.from({ length: 10 }, (_, at) => caller(20 * at)));

    expect((await leader?.process.ended)?.code).toBe(signal === "SIGTERM" ? 0 : null);
    expect(new Set(balances.values())).toEqual(new Set(Array.from({ length: 200 }, (_, at) => at + 1)));
    for (const [key, balance] of balances) expect((await deposit(key, 1 + (key % 2))).body).toMatchObject({ balance });
    await expect.poll(next, { interval: 1 }).toEqual({ type: "Funds", balance: 200 });
    const attempt = `${job.headers.get("work-id")}/${job.headers.get("work-attempt")}`;
    expect((await post(`${follower}/work/Letter/${attempt}/done`, { postage: 2 }, mailer)).status).toBe(204);
    await post(`${follower}/commands/Post`, { account: "later" }, ann);
    expect((await waiting).body).toEqual({ type: "Letter", account: "later" });
  });

  test("a member with another key than the leader's says so, and is not ready until it has a link", async () => {
    const { members, directory, start } = await startMembers(true);
    const [changed, other] = members.filter(({ process }) => !process.leads);
    await Promise.all([changed?.process.end("SIGTERM"), other?.process.end("SIGTERM")]);
    const { secretPath } = writeKeyFiles(generateKeyPair(), { directory, name: "new", force: false });
    const restarted = start(changed?.memberId ?? "", { CURVE_KEYS: secretPath });
    const { httpAddress, adminAddress } = await restarted.serving();
    expect((await post(`${httpAddress}/commands/Sign`, {}, ann)).status).toBe(503);
    const leader = members.find(({ process }) => process.leads);
    expect(await restarted.logs("leaderUnreachable")).toMatchObject({
      leader: leader?.memberId,
      problem: expect.stringContaining("no session"),
    });
    const readiness = async () => (await fetch(`${adminAddress}/readyz`)).json();
    expect(await readiness()).toEqual({ ready: false, reason: expect.stringContaining("cannot reach the leader") });
    await leader?.process.end("SIGTERM");
    await expect.poll(readiness).toMatchObject({ ready: true });
    expect((await repeated([httpAddress], "commands/Sign", {}, ann)).status).toBe(200);
  });

  test.each([
    ["follower", "SIGKILL"],
    ["follower", "SIGSTOP"],
    ["leader", "SIGKILL"],
  ] as const)("loses no attempt to the open poll of a %s that gets %s", async (role, signal) => {
    const { members, leader } = await startMembers(false, {
      letterTimeoutMs: 2_000,
      ...(role === "leader" && { successorWaitsMs: 3_000 }),
    });
    const victim = role === "leader" ? leader : members[2];
    const urls = members.filter((member) => member !== victim).map(({ url }) => url);
    // The answer to a later poll shows that the cluster knows of the first.
    const polls = ["300000", "0"].map((ms) => post(`${victim?.url}/work/Letter?waitMs=${ms}`, undefined, mailer));
    polls[0]?.catch(() => {});
    await polls[1];
    victim?.process.signal(signal);
    await repeated(urls, "commands/Post", { account: "ann" }, { ...ann, "idempotency-key": "letter" });
    const job = await repeated(urls, "work/Letter?waitMs=300000", undefined, mailer);
    victim?.process.signal("SIGKILL");
    expect(job.headers.get("work-attempt")).toBe("1");
  });

  test.each(["SIGKILL", "SIGSTOP"] as const)(
    "takes a result that was ready while the leader had got %s",
    async (signal) => {
      // The job's time limit passes during the outage, but not while a busy machine delays the signal.
      const { members, leader } = await startMembers(false, { letterTimeoutMs: 5_000, successorWaitsMs: 6_000 });
      const urls = members.filter((member) => member !== leader).map(({ url }) => url);
      await post(`${urls[0]}/commands/Post`, { account: "ann" }, ann);
      const job = await post(`${urls[0]}/work/Letter`, undefined, mailer);
      leader?.process.signal(signal);
      await eventually(() => expect(members.some((member) => member !== leader && member.process.leads)).toBe(true));
      await repeated(urls, `work/Letter/${job.headers.get("work-id")}/1/done`, { postage: 2 }, mailer);
      leader?.process.signal("SIGKILL");
      expect((await repeated(urls, "queries/GetBalance", { account: "postage" }, ann)).body).toMatchObject({
        balance: 2,
      });
    },
  );

  test("says that no leader is there while etcd is down", async () => {
    const { etcd, members } = await startMembers(false);
    const { url = "" } = members.find(({ process }) => !process.leads) ?? {};
    await post(`${url}/commands/Sign`, {}, ann);
    await etcd.end();
    const unavailable = { status: 503, code: "ERR_NO_LEADER", outcome: "not-applied" };
    await expect.poll(async () => (await post(`${url}/commands/Sign`, {}, ann)).body).toMatchObject(unavailable);
  });
});

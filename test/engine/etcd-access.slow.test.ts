import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { watchdogThread } from "../../runtime/operations/watchdog/watchdog-thread.ts";
import type { EtcdEngineOptions, EtcdEngineReport } from "../../runtime/storage/engine/etcd/index.ts";
import type { QueryNoteStore } from "../../runtime/storage/engine/query-notes.ts";
import { Certificates, pemOf } from "../support/certificates.ts";
import { describeWithEtcd, enableUsers, startEtcd } from "../support/real-etcd.ts";
import { newWatchedMember } from "../support/watched-member.ts";
import { checkRules, leaderOf, leading, type StartedMember, startMember, startMembers } from "./etcd-members.ts";
import { rejectionOf } from "./recorder.ts";

// Tests the engine with an etcd that requires credentials.

describeWithEtcd("an etcd that does not trust everybody", () => {
  test("two members with certificates on both sides", async () => {
    const certificates = new Certificates();
    const { certFile, keyFile } = certificates.sign("etcd");
    const trusted = ["--trusted-ca-file", certificates.ca.certFile, "--client-cert-auth"];
    const flags = ["--cert-file", certFile, "--key-file", keyFile, ...trusted];
    const { endpoints } = await startEtcd(1, { clientScheme: "https", flags });
    const own = certificates.sign("hawser");
    const tls = { ca: pemOf(certificates.ca.certFile), cert: pemOf(own.certFile), key: pemOf(own.keyFile) };
    const members = await startMembers(["a", "b"], { endpoints, tls });
    const leader = await leaderOf(members);
    await leader.engine.propose(Buffer.from("x"));
    await Promise.all(members.map(({ application }) => application.until(() => application.payloads.includes("x"))));
    checkRules(members);
    await checkQueryNotes(leader);
  });

  test("a user of the prefix alone, whose tokens expire: everything works, snapshots and all", async () => {
    const { endpoints } = await startEtcd(1, { flags: ["--auth-token-ttl", "1"] });
    await enableUsers(endpoints[0] ?? "", "hawser/");
    const reports: EtcdEngineReport[] = [];
    const options: Partial<EtcdEngineOptions> & Pick<EtcdEngineOptions, "endpoints"> = {
      endpoints,
      username: "hawser",
      password: "secret",
      onReport: (report) => reports.push(report),
    };
    const member = await startMember(options);
    const { engine, application } = member;
    await leading(member);
    for (const round of [1, 2, 3]) {
      await commitAndSave(member, `round ${round}`);
      // The leader's heartbeats keep its token valid. A token expires after a second without use.
      await delay(1_500);
    }
    expect(application.payloads).toEqual(["round 1", "round 2", "round 3"]);
    // Newer versions of etcd only allow administrators to compact.
    expect(reports.filter(({ type }) => type !== "compactionDenied")).toMatchObject([{ type: "storeCreated" }]);
    expect(reports.length).toBeLessThanOrEqual(2);
    const other = await startMember({ ...options, memberId: "b" });
    await engine.stop();
    await leading(other);
    await commitAndSave(other, "round 4");
    expect(other.application.payloads).toEqual(["round 1", "round 2", "round 3", "round 4"]);
    await checkQueryNotes(other);
    const elsewhere = rejectionOf(startMember({ ...options, memberId: "c", prefix: "elsewhere/" }));
    expect(await elsewhere).toMatchObject({ code: "ERR_STORE_DENIED" });
  });
});

/** The watchdog's thread has its own connection, which needs the credentials too. */
async function checkQueryNotes({ engine }: StartedMember): Promise<void> {
  const store = engine.queryNotes as QueryNoteStore;
  const thread = watchdogThread();
  const author = newWatchedMember();
  const note = Buffer.from("note");
  await thread.write(author, store.prepare(note));
  await expect.poll(async () => [...(await store.read()).values()].map((value) => Buffer.from(value))).toEqual([note]);
  await thread.write(author, store.prepare(undefined));
  await expect.poll(async () => (await store.read()).size).toBe(0);
}

async function commitAndSave({ engine, application }: StartedMember, payload: string): Promise<void> {
  const { index } = await engine.propose(Buffer.from(payload));
  await engine.readBarrier();
  await engine.saveSnapshot(index, application.chunks());
}

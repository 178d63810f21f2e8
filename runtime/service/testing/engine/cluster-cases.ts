import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import type { MemberNotes } from "../../../storage/engine/consensus.ts";
import { type CaseDefinition, type CaseRun, GRACE_MS, lacking, REFUSED } from "./case-run.ts";
import { bytesOf, numbered, type RecordedMember, textOf } from "./recorded-member.ts";

/** The cases with several members. A majority of them always runs and is connected. */
export const clusterCases: readonly CaseDefinition[] = [
  {
    name: "rules 1, 4 and 5: all members apply the same entries under three leaders",
    async check(run) {
      let { leader, followers } = await run.startCluster(["a", "b", "c", "d", "e"]);
      const texts = [];
      for (const round of ["first", "second", "third"]) {
        if (texts.length > 0) {
          await leader.engine.stop();
          ({ leader, followers } = await run.elected(followers));
        }
        const added = numbered(round, 100);
        texts.push(...added);
        await leader.commit(...added);
        await run.applied(followers, `${round} 99`);
        for (const member of [leader, ...followers]) assert.deepEqual(member.texts, texts);
      }
    },
  },
  {
    name: "rule 5: a slow member applies its predecessor's entries before it leads",
    async check(run) {
      const { leader, followers } = await run.startCluster();
      for (const follower of followers) follower.beforeApply = () => delay(GRACE_MS);
      const texts = numbered("entry", 10);
      await leader.commit(...texts);
      await leader.engine.stop();
      assert.deepEqual((await run.elected(followers)).leader.texts, texts);
    },
  },
  {
    name: "rules 2 and 7: a follower refuses proposals and read barriers, and names the leader",
    async check(run) {
      const { leader, followers } = await run.startCluster();
      const index = await leader.commit("first");
      await run.applied(followers, "first");
      const error = { code: "ERR_NOT_LEADER", leader: leader.memberId };
      for (const follower of followers) {
        await assert.rejects(follower.propose(`from ${follower.memberId}`), error);
        await assert.rejects(follower.engine.readBarrier(), error);
        if (follower.engine.savesOnEveryMember) await follower.saveSnapshot(index);
        else await assert.rejects(follower.saveSnapshot(index), error);
      }
      await leader.commit("second");
      assert.deepEqual(leader.texts, ["first", "second"]);
    },
  },
  { name: "rule 1: a member that starts late catches up", check: (run) => checkLateMember(run, false) },
  {
    name: "saveSnapshot: a member that starts after a snapshot catches up",
    check: (run) => checkLateMember(run, true),
  },
  {
    name: "rule 1: entries survive a restart of all members",
    needs: "durability",
    async check(run) {
      await (await run.startCluster()).leader.commit("first");
      await Promise.all(run.members.map(({ engine }) => engine.stop()));
      const { leader, followers } = await run.startCluster();
      await leader.commit("second");
      await run.applied(followers, "second");
      assert.deepEqual(leader.texts, ["first", "second"]);
    },
  },
  {
    name: "rules 2, 4 and 8: the late messages of a deposed leader change nothing",
    needs: "partitions",
    async check(run) {
      const { leader: deposed, followers } = await run.startCluster();
      await deposed.commit("first");
      await run.block(deposed, "outgoing");
      const late = deposed.propose("late");
      // An engine with leases may pass this barrier, because no other member leads yet.
      const barrier = deposed.engine.readBarrier();
      const settled = Promise.allSettled([late, barrier]);
      await (await run.elected(followers)).leader.commit("second");
      await run.block(deposed, "none");
      await settled;
      await run.applied([deposed], "second");
      assert.deepEqual(deposed.texts, ["first", "second"]);
      if (!run.isStrict) return;
      await assert.rejects(late, { code: /^ERR_(NOT_LEADER|AMBIGUOUS_COMMIT)$/ });
      await assert.rejects(barrier, REFUSED);
      await assert.rejects(deposed.engine.readBarrier(), { leader: (await run.elected(followers)).leader.memberId });
    },
  },
  {
    name: "rule 7: a deposed leader passes no read barrier",
    needs: "partitions",
    async check(run) {
      const { leader: deposed, followers } = await run.startCluster();
      await deposed.commit("first");
      await run.block(deposed, "both");
      await (await run.elected(followers)).leader.commit("second");
      await assert.rejects(deposed.engine.readBarrier(), REFUSED);
    },
  },
  {
    name: "rules 2 and 3: a proposal whose answer is lost is in the log at most once, at its index",
    needs: "partitions",
    async check(run) {
      const { leader: deposed, followers } = await run.startCluster();
      await deposed.commit("first");
      await run.block(deposed, "incoming");
      const settled = Promise.allSettled([deposed.propose("unanswered")]);
      await (await run.elected(followers)).leader.commit("third");
      await run.block(deposed, "none");
      await settled;
      await run.applied([deposed], "third");
      if (run.isStrict) assert.deepEqual(deposed.texts, ["first", "unanswered", "third"]);
    },
  },
  {
    name: "onLeadership: a leader that is cut off steps down, so that its clients move on",
    needs: "partitions",
    async check(run) {
      const { leader } = await run.startCluster();
      await leader.commit("first");
      await run.block(leader, "both");
      await run.until("the leader to step down", () => !leader.leads);
      assert.equal(leader.engine.leadership.role, "follower");
      await assert.rejects(leader.propose("refused"), { code: "ERR_NOT_LEADER" });
    },
  },
  {
    name: "notes: every leader reads the last note of each member",
    needs: "notes",
    async check(run) {
      const { leader, followers } = await run.startCluster();
      await exchangeNotes(run, leader, run.members, "first");
      await exchangeNotes(run, leader, run.members, "second");
      await leader.engine.stop();
      const successor = (await run.elected(followers)).leader;
      await exchangeNotes(run, successor, followers, "third");
      assert.deepEqual(successor.texts, [], "notes were delivered as entries");
    },
  },
  {
    name: "handOver: it settles the outstanding proposals, and names the successor",
    needs: "handOver",
    async check(run) {
      const { leader, followers } = await run.startCluster();
      if (leader.engine.handOver === undefined) throw lacking("handOver");
      await leader.commit("first");
      await run.applied(followers, "first");
      void leader.propose("outstanding");
      const successorId = await leader.engine.handOver(TRANSFER_TIMEOUT_MS);
      assert.deepEqual(leader.texts, ["first", "outstanding"]);
      const successor = (await run.elected(followers)).leader;
      assert.equal(successorId, successor.memberId);
      await successor.commit("third");
    },
  },
  {
    name: "invite: the invited member leads, and the former leader can lead again",
    needs: "invite",
    async check(run) {
      const roles = await run.startCluster();
      let { leader } = roles;
      for (const invited of [...roles.followers, roles.leader]) {
        if (leader.engine.invite === undefined) throw lacking("invite");
        const text = `from ${leader.memberId}`;
        await leader.commit(text);
        await run.applied(run.members, text);
        assert.equal(await leader.engine.invite(invited.memberId, TRANSFER_TIMEOUT_MS), invited.memberId);
        ({ leader } = await run.elected(run.members));
        assert.equal(leader.memberId, invited.memberId);
      }
    },
  },
  {
    name: "invite: the leader stays if the invited member is down",
    needs: "invite",
    async check(run) {
      const { leader } = await run.startCluster(["a", "b", "c"], ["a", "b"]);
      if (leader.engine.invite === undefined) throw lacking("invite");
      assert.equal(await leader.engine.invite("c", GRACE_MS), undefined);
      await leader.commit("first");
    },
  },
];

async function checkLateMember(run: CaseRun, savesSnapshot: boolean): Promise<void> {
  const { leader, followers } = await run.startCluster(["a", "b", "c"], ["a", "b"]);
  const texts = numbered("entry", 100);
  const index = await leader.commit(...texts);
  if (savesSnapshot) await leader.saveSnapshot(index);
  await leader.commit("before");
  const late = await run.create("c");
  await late.start();
  if (!run.isStrict) await run.applied([late], "before");
  assert.deepEqual(late.texts, [...texts, "before"]);
  await leader.engine.stop();
  await (await run.elected([...followers, late])).leader.commit("after");
  await run.applied([late], "after");
}

async function exchangeNotes(
  run: CaseRun,
  leader: RecordedMember,
  members: readonly RecordedMember[],
  round: string,
): Promise<void> {
  for (const member of members) {
    const note = `${round} note of ${member.memberId}`;
    await run.until(`the leader to read the ${note}`, async () => {
      // A note may be lost, so it is repeated, as in the server's roll call.
      await notesOf(member).post(bytesOf(note));
      return textOf((await notesOf(leader).read()).get(member.memberId)) === note;
    });
  }
}

function notesOf({ engine }: RecordedMember): MemberNotes {
  if (engine.notes === undefined) throw lacking("notes");
  return engine.notes;
}

const TRANSFER_TIMEOUT_MS = 10_000;

import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { nextTurn } from "../../../shared/shell/next-turn.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { limits } from "../../../storage/engine/limits.ts";
import { type CaseDefinition, type CaseRun, GRACE_MS, REFUSED } from "./case-run.ts";
import { bytesOf, numbered, type RecordedMember } from "./recorded-member.ts";

/** The cases with one member. */
export const memberCases: readonly CaseDefinition[] = [
  {
    name: "rule 1: proposals in a row become entries in that order",
    async check(run) {
      const member = await run.startAlone();
      const texts = numbered("entry", 20);
      for (const text of texts) await member.propose(text);
      await member.engine.readBarrier();
      assert.deepEqual(member.texts, texts);
    },
  },
  {
    name: "rule 1: overlapping proposals of all sizes keep the order of the calls",
    async check(run) {
      const member = await run.startAlone();
      const texts = numbered("entry", 300).map((text, number) => text.padEnd((number * 137) % 5000, "x"));
      await member.commit(...texts);
      assert.deepEqual(member.texts, texts);
    },
  },
  {
    name: "committedIndex: an idle leader has received the entry that it names",
    async check(run) {
      const { engine, events } = await run.startAlone();
      await engine.readBarrier();
      const { committedIndex = 0 } = engine;
      await engine.readBarrier();
      const lastIndex = events.findLast((event) => event.type === "entry")?.index ?? 0;
      assert.ok(
        committedIndex <= lastIndex,
        `committedIndex counts entry ${committedIndex}, which the engine has left out`,
      );
    },
  },
  {
    name: "rule 1: nothing is applied inside propose",
    async check(run) {
      const member = await run.startAlone();
      const proposal = member.propose("a");
      assert.deepEqual(member.texts, []);
      await proposal;
    },
  },
  {
    name: "rule 1: each entry waits for the promise of the one before",
    async check(run) {
      const member = await run.startAlone();
      member.beforeApply = () => delay(2);
      await member.commit(...numbered("entry", 50));
      assert.equal(member.texts.length, 50);
    },
  },
  {
    name: "rules 1 and 5: a restarted member applies all entries before it leads",
    needs: "durability",
    async check(run) {
      const first = await run.startAlone();
      await first.commit("a", "b");
      await first.engine.stop();
      const second = await run.create();
      second.beforeApply = () => delay(GRACE_MS);
      await second.start();
      await run.elected([second]);
      await second.commit("c");
      assert.deepEqual(second.texts, ["a", "b", "c"]);
    },
  },
  {
    name: "rule 2: calls before the start are refused",
    async check(run) {
      const member = await run.create();
      await assertRefuses(member, run.isStrict ? { code: "ERR_NOT_LEADER" } : REFUSED);
      await member.start();
      await run.elected([member]);
      await member.commit("b");
      assert.deepEqual(member.texts, ["b"]);
    },
  },
  {
    name: "rule 2: calls after the stop are refused",
    async check(run) {
      const member = await run.startAlone();
      await member.commit("a");
      await member.engine.stop();
      await assertRefuses(member, run.isStrict ? { code: "ERR_UNAVAILABLE" } : REFUSED);
    },
  },
  {
    name: "rule 3: stop settles all outstanding proposals",
    async check(run) {
      const member = await run.startAlone();
      const texts = numbered("entry", 100);
      for (const text of texts) void member.propose(text);
      await member.engine.stop();
      if (run.isStrict) {
        assert.equal(member.outcomes.filter((outcome) => "position" in outcome).length, texts.length);
        assert.deepEqual(member.texts, texts);
        assert.equal(member.events.at(-1)?.type, "follower");
      }
      await nextTurn();
      assert.equal(member.outcomes.length, texts.length, "some proposals are still pending");
    },
  },
  {
    name: "rule 4: entries carry the term that was announced",
    async check(run) {
      const member = await run.startAlone();
      const { term } = await member.propose("a");
      await member.engine.readBarrier();
      assert.deepEqual(member.engine.leadership, { role: "leader", term });
      assert.equal(member.events.findLast((event) => event.type === "leader")?.term, term);
    },
  },
  {
    name: "rule 5: leadership is announced once, and stop gives it up",
    async check(run) {
      const member = await run.create();
      assert.equal(member.engine.leadership.role, "follower");
      if (run.isStrict) assertLeaderlessAfter(member, []);
      await member.start();
      await run.elected([member]);
      await member.engine.stop();
      assert.equal(member.roles.filter((role) => role === "leader").length, 1);
      assert.equal(member.roles.at(-1), "follower");
      assert.equal(member.engine.leadership.role, "follower");
      if (run.isStrict) assertLeaderlessAfter(member, ["leader", "follower"]);
    },
  },
  {
    name: "rule 6: a payload of limits.entryBytesMax is committed",
    async check(run) {
      const member = await run.startAlone();
      const text = "x".repeat(limits.entryBytesMax);
      await member.engine.propose(bytesOf(text));
      await member.engine.readBarrier();
      assert.ok(member.texts[0] === text, "the entry has other bytes than the proposal");
    },
  },
  {
    name: "rule 7: a read barrier waits until all committed entries are applied",
    async check(run) {
      const member = await run.startAlone();
      const hold = run.hold();
      member.beforeApply = () => hold.promise;
      const proposals = Promise.all([member.propose("a"), member.propose("b")]);
      // An engine may confirm a proposal only after it is applied. The delivery then shows that it is committed.
      await (run.isStrict ? proposals : withTimeout(proposals, GRACE_MS));
      const delivered = await run.until("an entry", () => member.entries.find(({ text }) => text === "a"));
      const confirmed = member.outcomes.map((outcome) => ("position" in outcome ? outcome.position.index : 0));
      const barrier = member.engine.readBarrier();
      assert.equal(await withTimeout(barrier, GRACE_MS), undefined, "the barrier resolved while onEntry was running");
      hold.resolve();
      const { index } = await barrier;
      assert.ok(index >= Math.max(delivered.index, ...confirmed), `the barrier's index ${index} is too low`);
      assert.ok(member.texts.length >= confirmed.length, "a confirmed entry was not applied");
      if (run.isStrict) assert.equal(index, 2);
    },
  },
  {
    name: "saveSnapshot: proposals go on while it reads the chunks",
    async check(run) {
      const member = await run.startAlone();
      const index = await member.commit(...numbered("before", 10));
      const texts = numbered("during", 5);
      const proposals: Promise<unknown>[] = [];
      async function* chunks(): AsyncIterable<Uint8Array> {
        for (const text of texts) {
          proposals.push(member.propose(text));
          yield bytesOf("chunk");
        }
      }
      await member.engine.saveSnapshot(index, chunks());
      await Promise.all(proposals);
      await member.engine.readBarrier();
      assert.deepEqual(member.texts.slice(10), texts);
    },
  },
  {
    name: "saveSnapshot: onEntry of the snapshot's last entry may wait for it",
    async check(run) {
      const member = await run.startAlone();
      member.beforeApply = ({ index, text }) => (text === "b" ? member.saveSnapshot(index) : undefined);
      await member.commit("a", "b", "c");
      assert.deepEqual(member.texts, ["a", "b", "c"]);
      assert.deepEqual(member.fatalErrors, []);
    },
  },
  {
    name: "saveSnapshot: it fails with the error of its source, and can be repeated",
    async check(run) {
      const member = await run.startAlone();
      const index = await member.commit("a");
      await assert.rejects(member.engine.saveSnapshot(index, brokenChunks()), { message: FAILURE });
      await member.saveSnapshot(index);
      await member.commit("b");
    },
  },
  {
    name: "saveSnapshot: a restart gets the index and the chunks of the last complete snapshot",
    needs: "durability",
    async check(run) {
      const first = await run.startAlone();
      const index = await first.commit("a", "b");
      await first.saveSnapshot(index);
      await assert.rejects(first.engine.saveSnapshot(await first.commit("c"), brokenChunks()), { message: FAILURE });
      await first.engine.stop();
      const second = await run.startAlone();
      assert.deepEqual(
        second.events.find(({ type }) => type === "snapshot"),
        { type: "snapshot", index },
      );
      assert.deepEqual(second.texts, ["a", "b", "c"]);
    },
  },
  {
    name: "onFatal: the engine stops for good if onEntry throws",
    check: (run) =>
      checkFailure(run, () => {
        throw new Error(FAILURE);
      }),
  },
  {
    name: "onFatal: the engine stops for good if onEntry rejects",
    check: (run) => checkFailure(run, () => Promise.reject(new Error(FAILURE))),
  },
  {
    name: "onFatal: all proposals settle, and none is confirmed after the first that fails",
    async check(run) {
      const member = await run.startAlone();
      member.beforeApply = () => {
        throw new Error(FAILURE);
      };
      const outcomes = await Promise.allSettled(numbered("entry", 50).map((text) => member.propose(text)));
      const statuses = outcomes.map(({ status }) => status);
      const firstRejected = statuses.indexOf("rejected");
      if (run.isStrict) assert.ok(firstRejected > 0, "the first proposal must be confirmed, and a later one rejected");
      assert.ok(firstRejected < 0 || !statuses.includes("fulfilled", firstRejected), "a later proposal was confirmed");
    },
  },
  {
    name: "stop: it can be called before the start, and twice",
    async check(run) {
      const member = await run.create();
      await member.engine.stop();
      await member.engine.stop();
      if (run.isStrict) await assert.rejects(member.start(), { code: "ERR_INVALID_ARGUMENT" });
    },
  },
];

async function checkFailure(run: CaseRun, fail: () => Promise<void>): Promise<void> {
  const member = await run.startAlone();
  await member.commit("a");
  member.beforeApply = fail;
  const [proposal] = await Promise.allSettled([member.propose("b")]);
  await run.until("onFatal", () => member.fatalErrors.length > 0);
  assert.equal(member.engine.leadership.role, "follower");
  await assertRefuses(member, run.isStrict ? { code: "ERR_UNAVAILABLE" } : REFUSED);
  await member.engine.stop();
  assert.deepEqual(
    member.fatalErrors.map(({ message }) => message),
    [FAILURE],
  );
  if (!run.isStrict) return;
  assert.equal(proposal.status, "fulfilled");
  assertLeaderlessAfter(member, ["leader", "entry", "applied", "entry", "follower", "fatal"]);
}

async function assertRefuses(member: RecordedMember, error: object): Promise<void> {
  await assert.rejects(member.propose("refused"), error);
  await assert.rejects(member.engine.readBarrier(), error);
}

function assertLeaderlessAfter({ events, engine }: RecordedMember, types: readonly string[]): void {
  assert.deepEqual(
    events.map(({ type }) => type),
    types,
  );
  assert.deepEqual({ leader: undefined, ...engine.leadership }, { role: "follower", leader: undefined });
}

async function* brokenChunks(): AsyncIterable<Uint8Array> {
  yield bytesOf("half");
  throw new Error(FAILURE);
}

const FAILURE = "the application fails on purpose";

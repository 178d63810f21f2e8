import assert from "node:assert/strict";
import { setTimeout as delay } from "node:timers/promises";
import { limits } from "../../../storage/engine/limits.ts";
import type { CaseDefinition } from "./case-run.ts";
import { bytesOf, numbered } from "./recorded-member.ts";

/** What hawser's engines promise although the server does not need it. */
export const strictCases: readonly CaseDefinition[] = [
  {
    name: "rule 1, strict: an empty proposal is delivered",
    async check(run) {
      const member = await run.startAlone();
      const { index, term } = await member.propose("");
      await member.engine.readBarrier();
      assert.deepEqual(member.entries, [{ type: "entry", index, term, text: "" }]);
    },
  },
  {
    name: "rule 1, strict: timers fire while a backlog of entries is applied",
    async check(run) {
      const member = await run.startAlone();
      const hold = run.hold();
      const texts = numbered("entry", 20);
      member.beforeApply = ({ text }) => {
        const endsAt = performance.now() + limits.applyBurstMs;
        while (performance.now() < endsAt);
        return text === texts[0] ? hold.promise : undefined;
      };
      await Promise.all(texts.map((text) => member.propose(text)));
      hold.resolve();
      await delay(1);
      assert.ok(member.texts.length < texts.length, "the timer had to wait for all entries");
      await member.engine.readBarrier();
      assert.deepEqual(member.texts, texts);
    },
  },
  {
    name: "rule 2, strict: proposals are refused while more than limits.proposalBytesMax wait",
    async check(run) {
      const member = await run.startAlone();
      const hold = run.hold();
      member.beforeApply = () => hold.promise;
      const propose = (text: string) => member.propose(text.padEnd(MiB));
      const outcomes = await Promise.allSettled(numbered("entry", limits.proposalBytesMax / MiB + 1).map(propose));
      const acceptedCount = outcomes.filter(({ status }) => status === "fulfilled").length;
      assert.ok(acceptedCount < outcomes.length, "no proposal was refused");
      await assert.rejects(propose("refused"), {
        code: "ERR_UNAVAILABLE",
        message: new RegExp(`${limits.proposalBytesMax}`),
      });
      hold.resolve();
      await run.until("the accepted entries", () => member.texts.length === acceptedCount);
      assert.equal((await propose("accepted")).index, acceptedCount + 1);
    },
  },
  {
    name: "rule 6, strict: a payload above limits.entryBytesMax is refused",
    async check(run) {
      const member = await run.startAlone();
      const { entryBytesMax } = limits;
      const message = `payload is ${entryBytesMax + 1} bytes, the limit is ${entryBytesMax}`;
      await assert.rejects(member.engine.propose(new Uint8Array(entryBytesMax + 1)), { ...INVALID, message });
      await member.engine.readBarrier();
      assert.equal(member.entries.length, 0);
    },
  },
  {
    name: "saveSnapshot, strict: the index must be applied, and above that of the last snapshot",
    async check(run) {
      const member = await run.startAlone();
      await member.commit("a", "b");
      for (const index of [0, 3, -1, 1.5, Number.NaN]) await assert.rejects(member.saveSnapshot(index), INVALID);
      await member.saveSnapshot(1);
      const message =
        "the index of a snapshot must be above 1, the last snapshot, and at most 2, the last entry given out, not 1";
      await assert.rejects(member.saveSnapshot(1), { ...INVALID, message });
    },
  },
  {
    name: "saveSnapshot, strict: a second call is refused while the first runs",
    async check(run) {
      const member = await run.startAlone();
      const index = await member.commit("a");
      await Promise.all([member.saveSnapshot(index), assert.rejects(member.saveSnapshot(index), INVALID)]);
    },
  },
  {
    name: "stop, strict: a start in progress rejects",
    async check(run) {
      const member = await run.create();
      await Promise.all([assert.rejects(member.start(), { code: "ERR_UNAVAILABLE" }), member.engine.stop()]);
      assert.deepEqual(member.events, []);
    },
  },
  {
    name: "stop, strict: it does not wait for a snapshot whose source is slow",
    async check(run) {
      const member = await run.startAlone();
      const index = await member.commit("a");
      const hold = run.hold();
      async function* slowChunks(): AsyncIterable<Uint8Array> {
        yield bytesOf("first");
        await hold.promise;
        yield bytesOf("second");
      }
      await Promise.all([
        assert.rejects(member.engine.saveSnapshot(index, slowChunks()), { code: "ERR_UNAVAILABLE" }),
        member.engine.stop().then(hold.resolve),
      ]);
    },
  },
];

const INVALID = { code: "ERR_INVALID_ARGUMENT" };
const MiB = 2 ** 20;

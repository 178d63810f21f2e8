import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { Guard } from "../../runtime/protocol/replicated/state-machine.ts";
import { lockedTableError } from "../../runtime/protocol/shared/locked-tables.ts";
import { AccessReviews } from "../../runtime/security/access/access-reviews.ts";
import type { Proof } from "../../runtime/security/access/admission.ts";
import { type Ending, type Finding, Gate, type GateParts } from "../../runtime/security/access/gate.ts";
import { limits } from "../../runtime/server/limits.ts";

beforeEach(() => {
  vi.useFakeTimers();
  return () => void vi.useRealTimers();
});

/** Claims are a role. The rules read the row of the user in `bans`. */
function begin(own: Partial<GateParts> = {}) {
  const state = { bans: new Set<string>(), error: undefined as Error | undefined, asked: 0 };
  const guard: Guard = {
    encode: String,
    shareOf: () => undefined,
    checkQuery() {},
    refusal({ user = "", claims }, [kind], reader) {
      state.asked += 1;
      if (state.error !== undefined) throw state.error;
      reader?.dependOn("bans", { from: user, to: user });
      return state.bans.has(user) || (kind !== undefined && claims !== "worker") ? "no" : undefined;
    },
  };
  const parts = { guard, jobTypes: ["Mail"], claims: undefined, workers: undefined };
  const gate = new Gate({ ...parts, version: () => 1, ...own });
  const stays = new AccessReviews(gate, limits);
  onTestFinished(() => stays.stop());
  const endings = new Map<string, Ending["type"]>();
  function keep(
    user: string,
    again: () => Finding | Promise<Finding>,
    more: Partial<Proof> = {},
    jobTypes: string[] = [],
  ) {
    const proof = { claims: "worker", again: async () => again(), ...more };
    const identified = gate.enter({ address: undefined, publicKey: undefined, user }, proof.claims);
    const stay = { identified, proof, jobTypes, end: ({ type }: Ending) => void endings.set(user, type) };
    stays.keep(stay);
    return stay;
  }
  const same = (name: string) => () => ({ name, claims: "worker" });
  return { state, stays, keep, same, endings: () => Object.fromEntries(endings) };
}

test("each loss of access ends its stay within 5 s, even if the check of the token takes 1.5 s", async () => {
  const { keep, endings } = begin();
  const late = (found: Finding) => () => new Promise<Finding>((resolve) => setTimeout(resolve, 1_500, found));
  keep("same", late({ name: "same", claims: "worker" }));
  keep("outage", late({ cause: "undecided" }));
  keep("deleted", late({ cause: "refused" }));
  keep("ended", late({ cause: "ended" }));
  keep("renamed", late({ name: "other", claims: "worker" }));
  keep("promoted", late({ name: "promoted", claims: "boss" }));
  keep("dismissed", late({ name: "dismissed", claims: "clerk" }), {}, ["Mail"]);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({
    deleted: "unproven",
    ended: "outdated",
    renamed: "unproven",
    promoted: "outdated",
    dismissed: "forbidden",
  });
});

test("tokens whose checks hang hold up no other stay, and are not asked about in every period", async () => {
  const { keep, endings } = begin();
  const hanging = vi.fn(() => new Promise<Finding>(() => {}));
  for (let number = 0; number < 1_000; number++) keep(`u${number}`, hanging);
  keep("last", () => ({ cause: "refused" }));
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({ last: "unproven" });
  await vi.advanceTimersByTimeAsync(5_000);
  expect(hanging).toHaveBeenCalledTimes(1_000);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(hanging).toHaveBeenCalledTimes(2_000);
});

test("a changed row runs the rules only for the stays that have read it", () => {
  const { state, stays, keep, same, endings } = begin();
  for (let number = 0; number < 1_000; number++) keep(`u${number}`, same(`u${number}`));
  const change = (topic: string, key: string) =>
    stays.applied({ hasCalls: true, topics: new Map([[topic, new Set([key])]]) });
  state.asked = 0;
  change("notes", "u7");
  change("bans", "u7");
  expect([state.asked, endings()]).toEqual([1, {}]);
  state.bans.add("u7");
  change("bans", "u7");
  expect([state.asked, endings()]).toEqual([2, { u7: "forbidden" }]);
});

test("a table that is being migrated ends nothing, and any other error of a rule does", async () => {
  const { state, keep, same, endings } = begin();
  keep("ann", same("ann"));
  state.error = lockedTableError("bans");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({});
  state.error = new TypeError("a mistake");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({ ann: "outdated" });
});

test("a member without its state asks no rule, but still ends a stay whose token is gone", async () => {
  let lacksState = false;
  const { state, stays, keep, same, endings } = begin({ lacksState: () => lacksState });
  keep("ann", same("ann"));
  keep("deleted", () => ({ cause: "refused" }));
  lacksState = true;
  state.bans.add("ann");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({ deleted: "unproven" });
  lacksState = false;
  stays.applied(undefined);
  expect(endings()).toEqual({ deleted: "unproven", ann: "forbidden" });
});

test("the option claims is asked again, and its outage ends nothing", async () => {
  const claims = vi.fn(() => "worker");
  const { keep, endings } = begin({ claims });
  keep("ann", () => ({ name: "ann" }), { claims: undefined }, ["Mail"]);
  claims.mockImplementation(() => JSON.parse("{"));
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({});
  claims.mockImplementation(() => "clerk");
  await vi.advanceTimersByTimeAsync(5_000);
  expect(endings()).toEqual({ ann: "forbidden" });
});

test("a token is checked again without rules too, unless it is for one use", async () => {
  const { stays, keep, endings } = begin({ guard: undefined });
  const refused = () => ({ cause: "refused" }) as const;
  keep("by default", refused);
  keep("asked for", refused, { recheck: true });
  keep("for one use", refused, { recheck: false });
  await vi.advanceTimersByTimeAsync(60_000);
  expect(Object.keys(endings())).toEqual(["by default", "asked for"]);
  await stays.review();
  expect(Object.keys(endings())).toEqual(["by default", "asked for"]);
});

test("a stay that has left is never ended, and leaves no timer", async () => {
  const { stays, keep, endings } = begin();
  const stay = keep("ann", () => new Promise((resolve) => setTimeout(resolve, 1_000, { cause: "refused" })));
  await vi.advanceTimersByTimeAsync(limits.callerReviewMs + 500);
  stays.leave(stay);
  await vi.advanceTimersByTimeAsync(5_000);
  expect([endings(), vi.getTimerCount()]).toEqual([{}, 0]);
});

test("a caller that arrives after the stop starts no checks, which would keep the process alive", async () => {
  const { stays, keep } = begin();
  const again = vi.fn((): Finding => ({ cause: "refused" }));
  stays.stop();
  keep("late", again);
  expect(vi.getTimerCount()).toBe(0);
  await stays.review();
  expect(again).not.toHaveBeenCalled();
});

test("a review resolves only when the tokens have been checked", async () => {
  const { stays, keep, endings } = begin();
  keep("ann", () => new Promise((resolve) => setTimeout(resolve, 100, { cause: "refused" })));
  const reviewed = stays.review().then(endings);
  await vi.advanceTimersByTimeAsync(100);
  expect(await reviewed).toEqual({ ann: "unproven" });
});

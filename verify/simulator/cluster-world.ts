import { limits } from "../../runtime/limits.ts";
import { writeCommand } from "./application.ts";
import { RegisterWorld } from "./register-world.ts";
import { check } from "./violation.ts";

/** A world of registers in which an operator moves the leadership, and gateways offer queries to their own members. */
export class ClusterWorld extends RegisterWorld {
  protected override startClients(): void {
    super.startClients();
    this.#repeat(40, () => this.#query());
    this.#repeat(1_500, () => this.#move());
  }

  #repeat(meanMs: number, act: () => void): void {
    this.after(this.random.around(meanMs), () => {
      if (this.isCalm) return;
      act();
      this.#repeat(meanMs, act);
    });
  }

  /** An answer is right if it comes from a new enough entry, because other checks cover the state after each entry. */
  #query(): void {
    const member = this.random.pick(this.members);
    const sessionId = this.random.pickIfAny([...this.oracle.sessions.keys()]);
    if (!member.isUp || sessionId === undefined) return;
    const { memberId, nowMs: askedAtMs } = member;
    const { committedIndex } = this.consensus;
    const payload = new Uint8Array(6);
    writeCommand({ verb: "read", key: 0, number: 0 }, payload);
    member.call({ type: "query", payload, sessionId, caller: "" }, (outcome) => {
      const waitedMs = member.nowMs - askedAtMs;
      const isPrompt = waitedMs <= 2 * limits.followerWaitMaxMs + 1 || member.awakeSinceMs(0, askedAtMs) !== undefined;
      check("value" in outcome && isPrompt, "prompt", () => `${memberId} holds a query for ${waitedMs} ms`);
      this.count(outcome.value === undefined ? "query left to the session" : "query answered locally");
      const { appliedIndex } = member.replicated;
      check(outcome.value === undefined || appliedIndex >= committedIndex, "linearizable", () => {
        return `${memberId} answers from entry ${appliedIndex}, and entry ${committedIndex} was committed before the query`;
      });
    });
  }

  #move(): void {
    const { leader } = this.consensus;
    const to = this.random.oneOf(undefined, this.random.pick(this.members).memberId);
    leader?.call({ type: "moveLeadership", from: leader.memberId, to, timeoutMs: 3_000 }, (outcome) => {
      if ("error" in outcome || to === leader.memberId) return;
      this.count("leadership moved");
      const { leader: successor } = outcome.value as { readonly leader: string };
      check(successor === (to ?? successor), "able successor", () => `a move to ${to} succeeds with ${successor}`);
    });
  }
}

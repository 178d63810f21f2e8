import type { ServerEffect } from "../server/server-events.ts";
import type { GroupCommit } from "./group-commit.ts";
import type { MemberContext } from "./member-context.ts";
import { type Procedure, until } from "./procedures.ts";

/**
 * The log has an old caller's command as it was sent, so each replay converts it again. Only the outcome check in the next
 * entry shows whether an edited conversion gives another value. So after such an entry the leader sends nothing until that
 * check is in the log: otherwise a kill in between could change an answered value unnoticed. The calls of old clients that need a
 * conversion therefore wait for two commits.
 */
export class HeldAnswers {
  isHolding = false;
  readonly #member: MemberContext;
  readonly #commits: GroupCommit;
  /** In the order in which they leave. */
  #held: { readonly index: number; readonly effect: ServerEffect }[] = [];
  /** The last entry with a conversion. */
  #index = 0;

  constructor(member: MemberContext, commits: GroupCommit) {
    this.#member = member;
    this.#commits = commits;
  }

  /** Call this before the endpoint hears of the entry. */
  converted(index: number): void {
    this.#index = index;
    // The check needs a next entry, which an idle service would write only much later.
    this.#commits.wake();
    if (this.isHolding) return;
    this.isHolding = true;
    this.#member.procedures.run(this.#release());
  }

  /** Takes a message for a client, or the end of its connection. */
  hold(effect: ServerEffect): void {
    this.#held.push({ index: this.#index, effect });
  }

  *#release(): Procedure {
    const member = this.#member;
    for (let index = this.#index; this.isHolding; index = this.#held[0]?.index ?? this.#index) {
      // A leader that can write no check, as on a full disk, must still answer what is committed.
      const isOver = () => member.replicated.service.checks.checkedIndex >= index || !member.isLeader;
      yield* until(isOver, member.now + WAIT_MAX_MS);
      const released = this.#held.filter((held) => held.index <= index);
      this.#held = this.#held.slice(released.length);
      if (member.phase !== "stopped") for (const { effect } of released) member.emit(effect);
      // A later entry with a conversion may have been applied during the wait, and needs its own check.
      this.isHolding = index < this.#index;
    }
  }
}

const WAIT_MAX_MS = 1000;

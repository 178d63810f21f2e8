import type { Chance } from "../../shared/chance.ts";
import type { Behaviour, Change, Ending, QueryMessage, Step } from "./generated/messages.ts";
import { COLOURS, SLOTS } from "./handlers.ts";

/** Draws the commands and queries of all clients of a world. */
export class Requests {
  readonly #chance: Chance;
  readonly #lastWorkId: () => number;
  /** The newest command with each key, so that other sessions and owners can repeat it. */
  readonly #keyed = new Map<string, Change>();

  constructor(chance: Chance, lastWorkId: () => number) {
    this.#chance = chance;
    this.#lastWorkId = lastWorkId;
  }

  command(owner: string): Change {
    const chance = this.#chance;
    const key = chance.happens(0.4) ? `k${chance.below(chance.oneOf(4, 100))}` : "";
    const known = this.#keyed.get(key);
    if (known !== undefined && chance.happens(0.7)) return { ...known, owner };
    const steps = this.steps();
    const ending = chance.happens(0.75) ? "Keep" : chance.oneOf<Ending>("Refuse", "Refuse", "Throw", "Overflow");
    const command = { type: "Change", owner, key, steps, ending } as const;
    if (key !== "") this.#keyed.set(key, command);
    return command;
  }

  query(): QueryMessage {
    const chance = this.#chance;
    if (chance.happens(0.5)) {
      const colour = chance.oneOf(undefined, chance.below(COLOURS));
      const limit = chance.oneOf(1, 2, SLOTS);
      return { type: "GetPage", colour, from: chance.oneOf(0, 3), limit, reverse: chance.happens(0.3) };
    }
    const mine = { type: "GetMine", slot: 0 } as const;
    return chance.oneOf<QueryMessage>({ type: "GetItem", slot: chance.below(SLOTS) }, { type: "GetSize" }, mine, mine);
  }

  protected steps(): readonly Step[] {
    return Array.from({ length: 1 + this.#chance.below(3) }, () => this.#step());
  }

  #step(): Step {
    const chance = this.#chance;
    const slot = chance.below(SLOTS);
    const kind = chance.below(20);
    if (kind < 7) return { type: "Put", slot, colour: chance.below(COLOURS) };
    if (kind < 10) return { type: "Delete", slot };
    if (kind < 14) return { type: "SetTimer", slot, afterMs: chance.oneOf(0, 300, 300, 2_000) };
    if (kind < 15) return { type: "CancelTimer", slot };
    if (kind < 16) return { type: "Tell" };
    if (kind < 17) return { type: "CancelJob", workId: Math.max(0, this.#lastWorkId() + 1 - chance.below(4)) };
    return {
      type: "AddJob",
      slot,
      behaviour: chance.happens(0.05) ? "Kills" : chance.oneOf<Behaviour>("Good", "Good", "Flaky", "Hangs", "Rejected"),
      delayMs: chance.oneOf(0, 0, 400),
      timeoutMs: chance.oneOf(100, 600, 600, 3_000, 10_000),
      retryAfterMs: chance.oneOf(0, 150),
      attemptsMax: 1 + chance.below(3),
    };
  }
}

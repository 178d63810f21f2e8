import type { Random } from "../../shared/random.ts";
import type { Behaviour, Change, Ending, QueryMessage, Step } from "./generated/messages.ts";
import { COLOURS, SLOTS } from "./handlers.ts";

/** Draws the commands and queries of all clients of a world. */
export class Requests {
  readonly #random: Random;
  readonly #lastWorkId: () => number;
  /** The newest command with each key, so that other sessions and owners can repeat it. */
  readonly #keyed = new Map<string, Change>();

  constructor(random: Random, lastWorkId: () => number) {
    this.#random = random;
    this.#lastWorkId = lastWorkId;
  }

  command(owner: string): Change {
    const random = this.#random;
    const key = random.happens(0.4) ? `k${random.below(random.oneOf(4, 100))}` : "";
    const known = this.#keyed.get(key);
    if (known !== undefined && random.happens(0.7)) return { ...known, owner };
    const steps = this.steps();
    const ending = random.happens(0.75) ? "Keep" : random.oneOf<Ending>("Refuse", "Refuse", "Throw", "Overflow");
    const command = { type: "Change", owner, key, steps, ending } as const;
    if (key !== "") this.#keyed.set(key, command);
    return command;
  }

  query(): QueryMessage {
    const random = this.#random;
    if (random.happens(0.5)) {
      const colour = random.oneOf(undefined, random.below(COLOURS));
      const limit = random.oneOf(1, 2, SLOTS);
      return { type: "GetPage", colour, from: random.oneOf(0, 3), limit, reverse: random.happens(0.3) };
    }
    const mine = { type: "GetMine", slot: 0 } as const;
    return random.oneOf<QueryMessage>({ type: "GetItem", slot: random.below(SLOTS) }, { type: "GetSize" }, mine, mine);
  }

  protected steps(): readonly Step[] {
    return Array.from({ length: 1 + this.#random.below(3) }, () => this.#step());
  }

  #step(): Step {
    const random = this.#random;
    const slot = random.below(SLOTS);
    const kind = random.below(20);
    if (kind < 7) return { type: "Put", slot, colour: random.below(COLOURS) };
    if (kind < 10) return { type: "Delete", slot };
    if (kind < 14) return { type: "SetTimer", slot, afterMs: random.oneOf(0, 300, 300, 2_000) };
    if (kind < 15) return { type: "CancelTimer", slot };
    if (kind < 16) return { type: "Tell" };
    if (kind < 17) return { type: "CancelJob", workId: Math.max(0, this.#lastWorkId() + 1 - random.below(4)) };
    return {
      type: "AddJob",
      slot,
      behaviour: random.happens(0.05) ? "Kills" : random.oneOf<Behaviour>("Good", "Good", "Flaky", "Hangs", "Rejected"),
      delayMs: random.oneOf(0, 0, 400),
      timeoutMs: random.oneOf(100, 600, 600, 3_000, 10_000),
      retryAfterMs: random.oneOf(0, 150),
      attemptsMax: 1 + random.below(3),
    };
  }
}

import { setTimeout as delay } from "node:timers/promises";
import { Random } from "../shared/random.ts";
import type { Event } from "./events.ts";
import { now } from "./history.ts";
import type { World } from "./world.ts";

/** Causes events in an order that a seed determines, and lets the service recover in between. */
export class Nemesis {
  readonly #world: World;
  readonly #events: readonly Event[];
  readonly #random: Random;
  readonly #say: (line: string) => void;
  /** The events that this round still lacks. */
  #round: Event[] = [];

  constructor(world: World, events: readonly Event[], seed: number, say: (line: string) => void) {
    this.#world = world;
    this.#events = events.flatMap((event) => Array.from({ length: event.times ?? 1 }, () => event));
    this.#random = new Random(seed);
    this.#say = say;
  }

  /** Runs one round of all events, or rounds for a time. Rejects if the service does not recover. */
  async run(seconds: number | undefined, interrupted: AbortSignal): Promise<void> {
    const start = now();
    const isOver = () => (seconds === undefined ? this.#round.length === 0 : now() > start + seconds * 1_000);
    do {
      // The soak profile spares the servers later on, because only long-lived processes show a leak.
      const sparesServers = this.#world.profile.isSoak && now() > start + (seconds ?? 0) * 250;
      const fits = (event: Event) => !sparesServers || event.keepsServers === true;
      if (!this.#round.some(fits)) this.#round = [...this.#events];
      await delay(this.#random.wholeBetween(600, sparesServers ? 10_000 : 2_000));
      const first = this.#take(fits);
      const isDouble = first?.kind === "fault" && this.#random.oneIn(5);
      const second = isDouble ? this.#take((event) => fits(event) && event.kind === "fault") : undefined;
      const events = [first, second].filter((event) => event !== undefined);
      await Promise.all(events.map((event) => this.#strike(event, second === undefined)));
      await this.#world.testbed.recover();
      await this.#world.send({ type: "Note" });
    } while (!isOver() && !interrupted.aborted);
  }

  #take(fits: (event: Event) => boolean): Event | undefined {
    const event = this.#random.pickIfAny(this.#round.filter(fits));
    if (event !== undefined) this.#round.splice(this.#round.indexOf(event), 1);
    return event;
  }

  async #strike(event: Event, isAlone: boolean): Promise<void> {
    const world = this.#world;
    const { name, kind } = event;
    // Each event gets its own generator. Its number of draws depends on timing, and must not change later events.
    const random = new Random(this.#random.below(2 ** 30));
    const span = { name, kind, from: now(), to: Number.POSITIVE_INFINITY, isAlone };
    world.history.events.push(span);
    this.#say(isAlone ? name : `+ ${name}`);
    await event.run({
      world,
      testbed: world.testbed,
      random,
      last: (minMs, maxMs) => delay(random.wholeBetween(minMs, maxMs)),
      strikes: (what) => {
        span.from = now();
        this.#say(`    ${what}`);
      },
      another: async (...kinds) => {
        const other = this.#random.pickIfAny(this.#events.filter((candidate) => kinds.includes(candidate.kind)));
        if (other === undefined) return;
        span.isAlone = false;
        await this.#strike(other, false);
        await world.testbed.recover();
      },
    });
    span.to = now();
  }
}

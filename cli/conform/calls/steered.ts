import { setTimeout as delay } from "node:timers/promises";
import { AdapterError } from "../answers.ts";
import { shortened } from "../differences.ts";
import { settleMs } from "../limits.ts";
import type { Adapter, AdapterAction, AdapterEvent } from "./adapter.ts";
import { Deviation, Inbox } from "./inbox.ts";

/** Sends commands to an adapter, and checks its events. The events of different calls may come in any order. */
export class Steered {
  /** All events so far, in their order. */
  readonly history: AdapterEvent[] = [];
  readonly #adapter: Adapter;
  readonly #unexpected: Inbox<AdapterEvent>;
  readonly #allowed: AdapterEvent[] = [{ event: "error" }];

  constructor(adapter: Adapter, timeoutMs: number) {
    this.#adapter = adapter;
    this.#unexpected = new Inbox(timeoutMs);
    this.#collect().catch((error) => this.#unexpected.fail(error));
  }

  tell(action: AdapterAction): void {
    this.#adapter.send(action);
  }

  /** The next event of a call, or else the next one of its kind, must have these fields. */
  async expect(wanted: AdapterEvent): Promise<AdapterEvent> {
    const isOwn = ({ event, call, code }: AdapterEvent) => {
      if (wanted.call !== undefined && wanted.event !== "counted") return call === wanted.call;
      // A lost connection can cause further reports.
      return event === wanted.event && (event !== "error" || code === wanted.code);
    };
    const found = await this.#unexpected.take(textOf(wanted), isOwn);
    if (fits(found, wanted)) return found;
    throw new Deviation(`expected ${textOf(wanted)}, got ${textOf(found)}`);
  }

  /** The event may come, or not. */
  allow(event: AdapterEvent): void {
    this.#allowed.push(event);
  }

  /** Waits until the runtime takes no more messages from a call's iterator, and returns how many it has taken. */
  async countAtRest(call: number): Promise<number> {
    for (let before = 0; ; await delay(settleMs)) {
      this.tell({ action: "count", call });
      const { count = 0 } = await this.expect({ event: "counted", call });
      if (count > 0 && count === before) return count;
      before = count;
    }
  }

  /** Gives a wrong event the time to come. */
  async expectNothing(): Promise<void> {
    await delay(settleMs);
    this.#refuseUnexpected();
  }

  async finish(): Promise<void> {
    this.#refuseUnexpected();
    await this.#adapter.finish();
  }

  kill(): void {
    this.#adapter.kill();
  }

  #refuseUnexpected(): void {
    const found = this.#unexpected.items.find((event) => !this.#allowed.some((one) => fits(event, one)));
    if (found !== undefined) throw new Deviation(`did not expect ${textOf(found)}`);
  }

  async #collect(): Promise<void> {
    for await (const event of this.#adapter.events) {
      this.history.push(event);
      this.#unexpected.add(event);
    }
    throw new AdapterError("the adapter has stopped");
  }
}

function textOf(event: AdapterEvent): string {
  return shortened(JSON.stringify(event));
}

function fits(found: AdapterEvent, wanted: AdapterEvent): boolean {
  return Object.entries(wanted).every(([name, value]) => Reflect.get(found, name) === value);
}

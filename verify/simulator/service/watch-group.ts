import type { ServerMessage } from "../../../generated/protocol/messages.ts";
import type { ClientEffect, ClientEvent } from "../../../runtime/protocol/client/client-events.ts";
import { check } from "../violation.ts";
import type { World } from "../world.ts";
import type { ServiceOracle } from "./oracle.ts";
import type { Watcher } from "./watcher.ts";

/** Checks what the application of a client with `consistentWatches` sees after each step. */
export class GroupChecks {
  readonly #world: World & { readonly oracle: ServiceOracle };
  readonly #name: string;
  readonly #watchers: ReadonlyMap<number, Watcher>;
  /** The entry of each command's answer, by its request id. */
  readonly #commitIndexes = new Map<number, number>();
  readonly #staleCauses = new Map<Watcher, string>();
  #hasGroups = false;
  /** The oldest entry that the watches may show. */
  #indexMin = 0;

  constructor(world: World & { readonly oracle: ServiceOracle }, name: string, watchers: ReadonlyMap<number, Watcher>) {
    this.#world = world;
    this.#name = name;
    this.#watchers = watchers;
  }

  heard(message: ServerMessage): void {
    if (message.type === "ClientResponse") this.#commitIndexes.set(message.requestId, message.commitIndex);
  }

  stepped(event: ClientEvent, effects: readonly ClientEffect[]): void {
    let isResolved = false;
    for (const effect of effects) {
      const watcher = "watchId" in effect ? this.#watchers.get(effect.watchId) : undefined;
      if (effect.type === "report" && effect.status.type === "connected")
        this.#hasGroups = effect.status.protocolVersion > 3;
      else if (effect.type === "staleWatch" && watcher) this.#staleCauses.set(watcher, effect.staleness.cause);
      else if (effect.type === "answerWatch" && watcher) this.#staleCauses.delete(watcher);
      else if (effect.type === "resolve" && effect.call.type === "submit" && !ENDS_OF_WAITING.includes(event.type)) {
        isResolved = true;
        this.#indexMin = Math.max(this.#indexMin, this.#commitIndexes.get(effect.call.requestId) ?? 0);
      }
    }
    if (!this.#hasGroups || !(isResolved || effects.some(({ type }) => type === "answerWatch"))) return;
    // Only a watch that the leader has postponed may lag.
    const shown = [...this.#watchers.values()].filter(
      (one) => one.hasAnswer && this.#staleCauses.get(one) !== "postponed",
    );
    if (shown.length === 0) return;
    const { appliedIndex } = this.#world.oracle.replicated;
    let index = this.#indexMin;
    while (index <= appliedIndex && !shown.every((one) => one.shows(index))) index += 1;
    check(index <= appliedIndex, "consistent watches", () => {
      return `${this.#name} shows no entry from ${this.#indexMin} on, in ${shown.map(({ name }) => name).join(", ")}`;
    });
    this.#indexMin = index;
    this.#world.count(isResolved ? "command shown by watches" : "watches of one moment");
  }
}

const ENDS_OF_WAITING: readonly ClientEvent["type"][] = ["deadline", "abort", "disconnect"];

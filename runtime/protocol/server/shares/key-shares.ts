import type { KeptKeys, KeyGroup } from "../../replicated/kept-keys.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import type { ServerEndpointLimits } from "../limits.ts";
import { Shares } from "./shares.ts";

/**
 * Tells how long a caller must wait for room for an idempotency key.
 *
 * The replicated state gives each owner a share, and that rule never changes. The share of a group of owners is the leader's
 * decision. No key stores its group, so a leader counts an owner's keys for the group from the owner's first new key on.
 */
export class KeyShares {
  readonly #replicated: ReplicatedState;
  readonly #keys: KeptKeys;
  readonly #limits: ServerEndpointLimits;
  readonly #groups = new Shares({ isShared: true });
  readonly #groupByOwner = new Map<string, string>();
  /** When those who have no room get some. Keys never leave early, so each instant is computed only once. */
  readonly #forecasts = new Map<string, { readonly atUnixMs: number; readonly index: number }>();

  constructor(replicated: ReplicatedState, limits: ServerEndpointLimits) {
    this.#replicated = replicated;
    this.#keys = replicated.keys;
    this.#limits = limits;
  }

  /** Notes that a command of an owner may have added a key. */
  added(owner: string, account: string | undefined): void {
    const group = account === owner ? undefined : account;
    const former = this.#groupByOwner.get(owner);
    const bytes = group === former ? 0 : this.#keys.bytesOf(owner);
    if (bytes === 0) return;
    this.#groups.add(former, -bytes);
    this.#groups.add(group, bytes);
    if (group === undefined) this.#groupByOwner.delete(owner);
    else this.#groupByOwner.set(owner, group);
    this.#keys.onCount = this.#counted;
  }

  /** In milliseconds; 0 if the owner has room, and so has its account. */
  waitMs(owner: string, account: string | undefined, nowUnixMs: number): number {
    const own = this.#waitMs(`owner ${owner}`, this.#keys.groupOf(owner), nowUnixMs);
    if (account === undefined || account === owner) return own;
    const has = (other: string) => this.#groupByOwner.get(other) === account;
    return Math.max(own, this.#waitMs(account, { bytes: this.#groups.heldBy(account), factor: 1, has }, nowUnixMs));
  }

  clear(): void {
    this.#keys.onCount = undefined;
    this.#groups.clear();
    this.#groupByOwner.clear();
    this.#forecasts.clear();
  }

  #waitMs(name: string, group: KeyGroup, nowUnixMs: number): number {
    if (this.#keys.hasRoom(group)) return 0;
    const { appliedIndex: index } = this.#replicated;
    let forecast = this.#forecasts.get(name);
    // Expired keys leave only with entries, so an instant that has passed holds until the next entry.
    if (forecast === undefined || (forecast.atUnixMs <= nowUnixMs && forecast.index !== index)) {
      forecast = { atUnixMs: this.#keys.roomAt(group, this.#limits.keysForecastMax), index };
      if (this.#forecasts.size >= FORECASTS_MAX) this.#forecasts.clear();
      this.#forecasts.set(name, forecast);
    }
    return Math.max(0, Math.ceil(forecast.atUnixMs - nowUnixMs));
  }

  readonly #counted = (owner: string, change: number): void => {
    this.#groups.add(this.#groupByOwner.get(owner), change);
    if (change < 0 && this.#keys.bytesOf(owner) === 0) this.#groupByOwner.delete(owner);
  };
}

const FORECASTS_MAX = 4_096;

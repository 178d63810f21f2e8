import { RecentMap } from "../../collections/recent-map.ts";
import type { IdempotencyKeys, KeyGroup } from "../../replicated/keys/idempotency-keys.ts";
import type { KeyRecord } from "../../replicated/keys/key-records.ts";
import type { ReplicatedState } from "../../replicated/replicated-state.ts";
import type { ServerEndpointLimits } from "../limits.ts";
import type { HeldCommand } from "../live-session.ts";
import { Quotas } from "./quotas.ts";

/**
 * Computes how long a caller must wait until its quota allows another idempotency key.
 *
 * The replicated state gives each owner and each tenant a quota, and that rule never changes. The quota of any other
 * group of owners is the leader's decision. No key stores its group, so a leader counts an owner's keys for the group
 * from the owner's first request on.
 *
 * Until then the keys may belong to any group. So a group may add a key only if it would be within its quota even if all
 * those keys were its own, or if it has added little under this leader. That small allowance is necessary, because a greedy
 * group with new owners cannot be told from a modest one.
 */
export class KeyQuotas {
  readonly #replicated: ReplicatedState;
  readonly #keys: IdempotencyKeys;
  readonly #limits: ServerEndpointLimits;
  readonly #groups = new Quotas({ isShared: true });
  readonly #groupByOwner = new Map<string, string>();
  /** The bytes of the owners in `#groupByOwner`. */
  #knownBytes = 0;
  /** What each group has added while there were keys of unknown groups. */
  readonly #gains = new Quotas({ isShared: true });
  /**
   * When each group that is over its quota can add a key again. Keys never expire early, so each instant is computed
   * only once.
   */
  readonly #forecasts = new RecentMap<string, { readonly atUnixMs: number; readonly index: number }>(FORECASTS_MAX);

  constructor(replicated: ReplicatedState, limits: ServerEndpointLimits) {
    this.#replicated = replicated;
    this.#keys = replicated.keys;
    this.#limits = limits;
  }

  /** Notes that a command of an owner may have added a key. */
  added(owner: string, account: string = owner): void {
    if (this.#replicated.guard === undefined) return;
    const isFirst = !this.#groupByOwner.has(owner);
    this.#join(owner, account);
    if (isFirst) this.#gain(account, this.#keys.bytesOf(owner));
  }

  /**
   * The wait in milliseconds; 0 if the tenant is within its quota. Without a tenant, both the owner and its account
   * must be within theirs.
   */
  waitMs(owner: string, { account, keyTenant }: HeldCommand, nowUnixMs: number): number {
    const hasGroup = !keyTenant && account !== undefined && account !== owner;
    if (hasGroup && !this.#groupByOwner.has(owner)) this.#join(owner, account);
    // No group can be over its quota while all keys together would fit into the smallest quota.
    if (this.#keys.hasRoom({ bytes: this.#keys.bytes, factor: 1 })) return 0;
    const waitMs = (name: string, group: KeyGroup) => this.#waitMs(name, group, nowUnixMs);
    if (keyTenant) return waitMs(`tenant ${keyTenant}`, this.#keys.groupOfTenant(keyTenant));
    const own = waitMs(`owner ${owner}`, this.#keys.groupOf(owner));
    if (!hasGroup) return own;
    const bytes = this.#groups.heldBy(account);
    const has = (key: KeyRecord) => this.#groupByOwner.get(key.owner) === account;
    const known = Math.max(own, waitMs(account, { bytes, factor: 1, has }));
    if (this.#unknownBytes() === 0) return known;
    const mayHave = (key: KeyRecord) => has(key) || !this.#groupByOwner.has(key.owner);
    const atWorst = waitMs(`worst ${account}`, { bytes: bytes + this.#unknownBytes(), factor: 1, has: mayHave });
    const gained = { bytes: this.#gains.heldBy(account), factor: GAIN_FACTOR, has: () => false };
    return Math.max(known, Math.min(atWorst, waitMs(`gain ${account}`, gained)));
  }

  clear(): void {
    this.#keys.onCount = undefined;
    this.#groups.clear();
    this.#groupByOwner.clear();
    this.#knownBytes = 0;
    this.#gains.clear();
    this.#forecasts.clear();
  }

  #unknownBytes(): number {
    return this.#keys.bytes - this.#knownBytes;
  }

  /** Counts the keys of an owner for a group. An owner without a group forms its own group. */
  #join(owner: string, group: string): void {
    const former = this.#groupByOwner.get(owner);
    const bytes = group === former ? 0 : this.#keys.bytesOf(owner);
    if (bytes === 0) return;
    if (former === undefined) this.#knownBytes += bytes;
    this.#groups.add(former, -bytes);
    this.#groups.add(group, bytes);
    this.#groupByOwner.set(owner, group);
    this.#keys.onCount = this.#counted;
  }

  #gain(group: string, bytes: number): void {
    if (this.#unknownBytes() > 0) this.#gains.add(group, bytes);
  }

  #waitMs(name: string, group: KeyGroup, nowUnixMs: number): number {
    if (this.#keys.hasRoom(group)) return 0;
    const { appliedIndex: index } = this.#replicated;
    let forecast = this.#forecasts.get(name);
    // Expired keys are removed only when entries are applied, so a forecast in the past stays valid until the next
    // entry.
    if (forecast === undefined || (forecast.atUnixMs <= nowUnixMs && forecast.index !== index)) {
      forecast = { atUnixMs: this.#keys.capacityAt(group, this.#limits.keysForecastMax), index };
      this.#forecasts.set(name, forecast);
    }
    return Math.max(0, Math.ceil(forecast.atUnixMs - nowUnixMs));
  }

  readonly #counted = (owner: string, change: number): void => {
    const group = this.#groupByOwner.get(owner);
    if (group === undefined) return;
    this.#groups.add(group, change);
    this.#knownBytes += change;
    if (change > 0) this.#gain(group, change);
    else if (this.#keys.bytesOf(owner) === 0) this.#groupByOwner.delete(owner);
  };
}

/** The fraction of the free capacity that a group may add, however many keys have no known group. */
const GAIN_FACTOR = 1 / 8;
const FORECASTS_MAX = 4_096;

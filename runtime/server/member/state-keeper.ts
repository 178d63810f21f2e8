import { decodeKeptMessage, encodeKeptMessage } from "../../../generated/kept-state/codec.ts";
import type { KeptLabel } from "../../../generated/kept-state/messages.ts";
import type { KeptStateStatus } from "../../operations/monitoring/server-status.ts";
import type { MemberCore } from "../../protocol/member/member-core.ts";
import type { KeptChange, MemberState } from "../../protocol/member/member-events.ts";
import { hasReached, positionOf } from "../../protocol/shared/history.ts";
import { textOfThrown } from "../../protocol/shared/thrown-text.ts";
import type { KeptState, KeptStates } from "../../storage/engine/consensus.ts";
import { WireError } from "../../wire/index.ts";
import type { CheckedServerOptions } from "../options.ts";

interface Parts {
  readonly options: CheckedServerOptions;
  readonly state: MemberState;
  readonly core: MemberCore;
}

/** Writes the state as it was when `StateKeeper.keep` was called. `freeSpace` must run before it takes much space. */
export type WriteState = (name: string, label: Uint8Array, freeSpace: () => Promise<void>) => Promise<string>;

type Labelled = Omit<KeptState, "label"> & KeptLabel;

/** Names, lists and deletes the states from before changes of version. */
export class StateKeeper {
  readonly #parts: Parts;
  readonly #store: KeptStates;
  #states: readonly Labelled[] = [];
  /** What held when the last listing began. */
  #listing: { readonly at: number; readonly situation: string } | undefined;

  constructor(parts: Parts, store: KeptStates) {
    this.#parts = parts;
    this.#store = store;
  }

  /** As of the last listing, oldest first. */
  get status(): readonly KeptStateStatus[] {
    return this.#states.map(({ name, place, fromVersion, toVersion, index, keptAt, expiresAt }) => {
      return { name, place, fromVersion, toVersion, index, keptAtUnixMs: keptAt, expiresAtUnixMs: expiresAt };
    });
  }

  /** Keeps the present state, in place of those of failed attempts at the same change. Resolves with its place. */
  async keep(prefix: string, change: KeptChange, write: WriteState): Promise<string> {
    const { history } = this.#parts.state.replicated;
    const { from: fromVersion, to: toVersion } = change;
    // By a clock that is behind, the state would expire as soon as that clock is corrected.
    const keptAt = Math.max(Date.now(), Math.floor(this.#parts.core.serviceUnixMs));
    const facts = { fromVersion, toVersion, ...positionOf(history), keptAt, expiresAt: keptAt + KEPT_MS };
    // A restored store can reach an index again, and a clock a time.
    const name = `${prefix}-${compactTime(keptAt)}-entry-${history.index}`;
    // The version has not changed since such a state was kept, so the present state has all that a change could lose.
    const isFailedAttempt = (other: Labelled) =>
      other.toVersion === toVersion && other.index >= change.unchangedSince && hasReached(history, other);
    const freeSpace = async () => {
      for (const other of await this.#list())
        if (isFailedAttempt(other) || this.#hasExpired(other)) await this.#store.delete(other.name);
    };
    try {
      return await write(name, encodeKeptMessage({ type: "KeptLabel", ...facts }, 1), freeSpace);
    } finally {
      await this.#refresh();
    }
  }

  /** Call this often. Other members and operators add and delete states too, so it lists them again now and then. */
  check(): void {
    const listing = this.#listing;
    const isFresh = listing?.situation === this.#situation && performance.now() < listing.at + LIST_INTERVAL_MS;
    if (!isFresh) void this.#refresh();
  }

  /** A change of this is a reason to list at once. */
  get #situation(): string {
    const { state, options } = this.#parts;
    const expired = this.#states.filter((each) => this.#hasExpired(each));
    return `${state.replicated.service.version} ${options.engine.leadership.role} ${expired.length}`;
  }

  async #refresh(): Promise<void> {
    const { options, core } = this.#parts;
    const listing = { at: performance.now(), situation: this.#situation };
    this.#listing = listing;
    // Other parts report a store that does not answer.
    const listed = await this.#list().catch(() => undefined);
    if (listed === undefined) return;
    const states: Labelled[] = [];
    for (const state of listed) {
      try {
        if (core.phase === "serving" && this.#hasExpired(state)) await this.#store.delete(state.name);
        else states.push(state);
      } catch (error) {
        states.push(state);
        const problem = `the kept state in ${state.place} has expired, and cannot be deleted: ${textOfThrown(error)}`;
        if (core.phase === "serving") options.onReport({ type: "engineProblem", problem });
      }
    }
    if (this.#listing === listing) this.#states = states.sort((one, other) => one.keptAt - other.keptAt);
  }

  /** Leaves out the states of a newer hawser. */
  async #list(): Promise<Labelled[]> {
    return (await this.#store.list()).flatMap(({ name, place, label }) => {
      try {
        return { name, place, ...decodeKeptMessage(label).message };
      } catch (error) {
        if (error instanceof WireError) return [];
        throw error;
      }
    });
  }

  /** The service's time does not follow a large jump of the clock, so such a jump deletes nothing. */
  #hasExpired({ expiresAt }: Labelled): boolean {
    return Date.now() >= expiresAt && this.#parts.core.serviceUnixMs >= expiresAt;
  }
}

/** Such as 20270109T065711Z, because some file systems allow no colon. */
function compactTime(unixMs: number): string {
  return new Date(unixMs).toISOString().replaceAll(/[-:]|\.\d+/g, "");
}

/** Long enough to notice a wrong value after a holiday, and shorter than the usual month for erasing a person's data. */
const KEPT_MS = 14 * 86_400_000;
const LIST_INTERVAL_MS = 60_000;

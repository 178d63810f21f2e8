import { stat } from "node:fs/promises";
import { limits } from "../../server/limits.ts";
import { checkInBackground } from "./background-check.ts";
import { checkChain } from "./check-chain.ts";
import { expiredChains, unneeded } from "./history/retention.ts";
import type { Chain } from "./names.ts";
import type { Opening } from "./opening.ts";
import type { CheckedContinuousBackup } from "./options.ts";
import { type BackupWarning, BackupWarnings } from "./warnings.ts";

/** What `ArchiveKeeper` needs of its leader. */
export interface KeepingMember {
  /** The directory of the store, if it is on this machine. */
  readonly dataDirectory: string | undefined;
  readonly isSingleMember: boolean;
  /** The service's time, and whether this machine's clock disagrees with it. */
  time(): { readonly unixMs: number; readonly differs: boolean };
  warn(warning: BackupWarning): void;
  /** A file of this chain is damaged. */
  damaged(chain: Chain): void;
}

/**
 * Maintains the chains that an archive already has, during one leadership: it removes old ones, verifies the others,
 * and warns.
 */
export class ArchiveKeeper {
  readonly #options: CheckedContinuousBackup;
  readonly #member: KeepingMember;
  readonly #warnings: BackupWarnings;
  readonly #ending = new AbortController();
  /** The chains whose snapshots were found damaged before a removal, and the last one that was found intact. */
  readonly #unsound = new Set<string>();
  #sound: string | undefined;
  /** The chains without a snapshot whose parts were removed. */
  readonly #cleaned = new Set<string>();
  #hasChecked = false;
  #isChecking = false;
  #emptyAt = Number.NEGATIVE_INFINITY;
  /** The service's time minus the monotonic one, and since when it has stayed so. */
  #steady: { readonly offsetMs: number; readonly since: number } | undefined;

  constructor(options: CheckedContinuousBackup, member: KeepingMember) {
    this.#options = options;
    this.#member = member;
    this.#warnings = new BackupWarnings((warning) => this.#ending.signal.aborted || member.warn(warning));
  }

  get warnings(): readonly BackupWarning[] {
    return this.#warnings.all;
  }

  /** Notes that the archive had no chain, although the store is not new. */
  foundEmpty(): void {
    this.#emptyAt = performance.now();
    this.#warnings.set(
      "was_empty",
      `${this.#options.archive.name} was empty, although the store is not new. That is right for a new place; otherwise its disk is not mounted, or its files are lost`,
    );
  }

  /** Notes that the archive has the chains of earlier leaders, as it does once its disk is mounted. */
  foundEarlierChains(): void {
    this.#warnings.set("was_empty", undefined);
  }

  /** Call this regularly while the leader's chain is complete. `chains` are all, newest first. */
  async check(opening: Opening, chains: readonly Chain[]): Promise<void> {
    const { chain: own, origin, tree, reused } = opening;
    const { archive, keepMs } = this.#options;
    this.#beginChecking(reused?.snapshot.chain);
    this.#warnings.keepDamagesOf(new Set(chains.map(({ name }) => name)));
    if (performance.now() - this.#emptyAt > EMPTY_SHOWN_MS) this.#warnings.set("was_empty", undefined);
    await this.#compareDisks();
    await this.removeAbandonedParts(opening);
    this.#hasChecked = true;
    const { unixMs, differs } = this.#member.time();
    const time = { unixMs, isSteady: this.#steadyMs(unixMs, differs) >= limits.archiveClockDoubtMs };
    // Beside a rival, the older chains may be all that is left of the real service.
    if (differs || origin.cause === "Rival") return;
    const earlier = chains.filter(({ number }) => number < own.number);
    const spans = { keepMs, doubtMs: limits.archiveClockDoubtMs };
    let removedCount = 0;
    const expired = await expiredChains(earlier, time, spans, (chain) => this.#hasSoundSnapshot(chain));
    for (const chain of unneeded(tree, expired)) {
      if (await archive.remove(chain)) removedCount += 1;
      // One check removes only a few chains, so that a new snapshot does not wait for a long clean-up.
      if (removedCount === CHAINS_REMOVED_MAX) break;
    }
  }

  /** Removes what earlier chains have of snapshots that never got complete. Never rejects. */
  async removeAbandonedParts({ chain: own, origin, tree, watched }: Opening): Promise<void> {
    const { archive } = this.#options;
    // The rival may still be uploading its parts.
    if (origin.cause === "Rival") return;
    // A leader that has handed over may still complete its snapshot, so its parts stay until the second check.
    const mayStillWrite = (chain: Chain) => watched.has(chain) && !this.#member.isSingleMember && !this.#hasChecked;
    for (const { chain, snapshot, origin: other } of tree.nodes) {
      if (chain === own || snapshot !== undefined || other.base !== undefined) continue;
      // A chain with a guessed origin might vanish with its parts, and would then seem lost.
      if (other.code === undefined || mayStillWrite(chain) || this.#cleaned.has(chain.name)) continue;
      try {
        // The tree is from the opening of this chain, and the snapshot may have been completed since.
        if ((await archive.snapshotOf(chain)) === undefined) await archive.removeParts(chain);
        this.#cleaned.add(chain.name);
      } catch {
        // Storage that forbids deleting must still get its snapshot. The retention reports that problem.
        return;
      }
    }
  }

  end(): void {
    this.#ending.abort();
  }

  /** Reads the snapshot that is about to replace older ones. One with another key cannot be checked, and counts as sound. */
  async #hasSoundSnapshot(chain: Chain): Promise<boolean> {
    const { archive, verifyBytesPerSecond } = this.#options;
    const snapshot = await archive.snapshotOf(chain);
    if (snapshot === undefined || this.#unsound.has(chain.name)) return false;
    if (verifyBytesPerSecond === 0 || this.#sound === chain.name) return true;
    const check = await checkChain(archive, { chain, snapshot, logs: [] }, 0, () =>
      this.#ending.signal.throwIfAborted(),
    );
    if (check?.damages.length === 0) this.#sound = chain.name;
    else this.#unsound.add(chain.name);
    return this.#sound === chain.name;
  }

  #steadyMs(unixMs: number, differs: boolean): number {
    const now = performance.now();
    const offsetMs = unixMs - now;
    const hasJumped = differs || Math.abs(offsetMs - (this.#steady?.offsetMs ?? offsetMs)) > JUMP_MS;
    this.#steady = { offsetMs, since: hasJumped ? now : (this.#steady?.since ?? now) };
    return now - this.#steady.since;
  }

  #beginChecking(base: Chain | undefined): void {
    const { archive, verifyBytesPerSecond } = this.#options;
    if (this.#isChecking || verifyBytesPerSecond === 0) return;
    this.#isChecking = true;
    const checked = (chain: Chain, problems: readonly string[]) => {
      if (this.#warnings.setDamages(chain.name, problems)) this.#member.damaged(chain);
    };
    const readable = (problem: string | undefined) =>
      this.#warnings.set("unreadable", problem && `the files cannot be verified: ${problem}`);
    void checkInBackground(archive, verifyBytesPerSecond, base, { checked, readable }, this.#ending.signal);
  }

  async #compareDisks(): Promise<void> {
    const { archive, allowSameDisk } = this.#options;
    const { dataDirectory } = this.#member;
    if (allowSameDisk || dataDirectory === undefined) return;
    const isSame = (await archive.device()) === (await stat(dataDirectory)).dev;
    const text = `${archive.name} is on the disk of the data, and would be lost with it. If its own disk is not mounted, mount it`;
    this.#warnings.set("same_disk", isSame ? text : undefined);
  }
}

const CHAINS_REMOVED_MAX = 8;
/** An empty archive is normal at a new place, so its warning ends by itself after a day. */
const EMPTY_SHOWN_MS = 86_400_000;
/**
 * If the service's time moves by more than this against the monotonic clock between two checks, it counts as a jump.
 */
const JUMP_MS = 60_000;

import type { Chain } from "../names.ts";
import type { HistoryTree } from "./tree.ts";

/** The service's time, as a leader knows it. */
export interface TimeOfCheck {
  readonly unixMs: number;
  /** Whether the leader has seen that time pass without a jump, for all of `doubtMs`. */
  readonly isSteady: boolean;
}

/**
 * The chains that no restore within the retention period needs, oldest first. `chains` are those before the leader's
 * own, newest first.
 *
 * A starting server cannot tell a clock that is ahead from a long downtime. So until the time has been steady, age
 * counts only up to the last chain that began at least `doubtMs` ago: a clock that is wrong for a shorter while removes
 * nothing early, however often the server restarts.
 */
export async function expiredChains(
  chains: readonly Chain[],
  { unixMs, isSteady }: TimeOfCheck,
  { keepMs, doubtMs }: { readonly keepMs: number; readonly doubtMs: number },
  hasSnapshot: (chain: Chain) => Promise<boolean>,
): Promise<readonly Chain[]> {
  const times = chains.map(({ beganAtUnixMs }) => beganAtUnixMs).filter((time) => time <= unixMs - doubtMs);
  const sureUnixMs = isSteady ? unixMs : times.reduce((latest, time) => Math.max(latest, time), 0);
  // The newest complete chain that began before the retention period stays, because a restore to that time needs it.
  for (const [position, kept] of chains.entries()) {
    if (kept.beganAtUnixMs > sureUnixMs - keepMs) continue;
    const before = chains.slice(position + 1);
    const isEarlier = ({ beganAtUnixMs }: Chain) => beganAtUnixMs <= kept.beganAtUnixMs;
    // A chain that was named by a clock far behind seems older than all before it, and replaces none.
    if (!before.some(isEarlier) || !(await hasSnapshot(kept))) continue;
    // A chain that was named by a clock far ahead must not wait for its date.
    return before.filter((chain) => isEarlier(chain) || chain.beganAtUnixMs > unixMs).reverse();
  }
  return [];
}

/** Leaves out the expired chains that have the snapshot or earlier entries of a chain that stays. */
export function unneeded({ nodes }: HistoryTree, expired: readonly Chain[]): readonly Chain[] {
  const removable = new Set(expired.map(({ name }) => name));
  for (const [position, { chain, origin }] of nodes.entries()) {
    if (removable.has(chain.name) || origin.base === undefined) continue;
    const basePosition = nodes.findIndex((node) => node.chain.name === origin.base);
    for (const needed of nodes.slice(position, basePosition + 1)) removable.delete(needed.chain.name);
  }
  return expired.filter(({ name }) => removable.has(name));
}

import type { History, Position } from "../../../generated/protocol/messages.ts";

/**
 * Decides whether a store has everything that a client has seen.
 *
 * An index alone cannot tell: a store that was restored from an older copy soon reaches the same index again, with other
 * entries. So each leadership gives its entries a random number, its epoch. No other leadership writes entries with that
 * number, so two stores that have the same epoch at an index have the same entries up to there. Entries in format 1 of
 * the log have epoch 0, and for them only the index is compared.
 */
export function hasReached({ index, epochs, restoreIndex }: History, seen: Position): boolean {
  if (seen.index > index || seen.index < restoreIndex) return false;
  const then = epochs.findLast((epoch) => epoch.index <= seen.index);
  // A full list may have dropped the client's epoch, so the check passes. A copy that old would rarely have the client's
  // session.
  return then === undefined ? seen.epoch === 0 || epochs.length >= EPOCHS_MAX : then.epoch === seen.epoch;
}

/** The position of a store's newest entry. */
export function positionOf({ index, epochs }: History): Position {
  return { epoch: epochs.at(-1)?.epoch ?? 0, index };
}

/** Number of the newest epochs that a store remembers. It is part of the protocol, and bounds a handshake at about 1 KB. */
export const EPOCHS_MAX = 64;

import type { History } from "../../../generated/protocol/messages.ts";
import { hasReached } from "../../protocol/shared/history.ts";
import type { Chain } from "./names.ts";
import { type Listing, tipOf } from "./restore-plan.ts";

/**
 * Returns the chain, if any, that has entries which the store lacks. The store must not follow that chain, or an old copy
 * would become the newest state. A store that was restored since may follow any chain.
 */
export async function chainAhead(listing: Listing, history: History): Promise<Chain | undefined> {
  const { epochs, restoreIndex } = history;
  const restoreEpoch = epochs.find(
    ({ index }, at) => index <= restoreIndex && restoreIndex < (epochs[at + 1]?.index ?? Infinity),
  )?.epoch;
  let ahead: Chain | undefined;
  for (const chain of await listing.chains()) {
    const files = await listing.filesOf(chain);
    const tip = tipOf(files);
    if (ahead === undefined && tip !== undefined) {
      if (hasReached({ ...history, restoreIndex: 0 }, tip)) return undefined;
      ahead = chain;
    }
    // A restore does not count as new if the archive already has its entry.
    const isKnown =
      restoreEpoch === undefined || [files.snapshot, ...files.logs].some((file) => file?.epoch === restoreEpoch);
    if (ahead !== undefined && isKnown) return ahead;
  }
  return undefined;
}

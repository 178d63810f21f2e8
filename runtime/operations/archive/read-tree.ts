/** Reads the names and origins of an archive, from which `historyTree` answers all questions. */
import { ahead } from "./ahead.ts";
import type { Archive } from "./archive.ts";
import type { ArchiveView } from "./history/ownership.ts";
import { type HistoryTree, historyTree } from "./history/tree.ts";
import type { Chain } from "./names.ts";
import { type ListedChain, withGuessedOrigins } from "./old-formats/guessed-origins.ts";
import { breaksIn } from "./old-formats/restore-entries.ts";
import { DamagedFileError } from "./sealing.ts";

/** The tree with all files. */
export async function readTree(archive: Archive): Promise<HistoryTree> {
  return treeOf(archive, await listChains(archive));
}

export async function listChains(archive: Archive): Promise<readonly ListedChain[]> {
  return loadAll(await archive.chains(), async (chain) => ({
    ...(await archive.filesOf(chain)),
    origin: await originIfIntact(archive, chain),
  }));
}

export async function treeOf(archive: Archive, listed: readonly ListedChain[]): Promise<HistoryTree> {
  const logsWithoutOrigin = listed.flatMap(({ origin, logs }) => (origin === undefined ? logs : []));
  return historyTree(withGuessedOrigins(listed, await breaksIn(archive, logsWithoutOrigin)));
}

/**
 * The tree with the files that the ends of its branches need. A busy week has 600,000 files of entries, so this leaves out
 * those of chains whose writer has a later snapshot.
 */
export async function readEnds(archive: Archive, chains: readonly Chain[]): Promise<HistoryTree> {
  const heads = await loadAll(chains, async (chain) => ({
    chain,
    logs: [],
    snapshot: await archive.snapshotOf(chain),
    origin: await originIfIntact(archive, chain),
  }));
  const listed = await loadAll(heads, async (head) => {
    const ofWriter = heads.filter(({ chain }) => chain.writer === head.chain.writer);
    const index = head.snapshot?.index ?? Number.POSITIVE_INFINITY;
    const isOutdated = ofWriter.some(({ snapshot }) => snapshot !== undefined && snapshot.index > index);
    // Without an origin, only the files of a writer's first chain say what it continues.
    const isNeeded = !isOutdated || (head.origin === undefined && head === ofWriter.at(-1));
    return isNeeded ? { ...head, ...(await archive.filesOf(head.chain)) } : head;
  });
  return historyTree(withGuessedOrigins(listed, new Map()));
}

export interface ListedView extends ArchiveView {
  /** The chain with the highest number. The tree lacks it if its leader died before the first file. */
  readonly lastChain: Chain | undefined;
}

/** `storeId` is as for `Archive.chains`. */
export async function readView(archive: Archive, storeId?: string): Promise<ListedView> {
  const record = await archive.ownerRecord();
  const chains = await archive.chains(storeId);
  return { record, tree: await readEnds(archive, chains), lastChain: chains[0] };
}

/** A damaged origin must not stop a backup or a restore. Verification reports it. */
function originIfIntact(archive: Archive, chain: Chain): Promise<ListedChain["origin"]> {
  return archive
    .originOf(chain)
    .catch((error) => (error instanceof DamagedFileError ? undefined : Promise.reject(error)));
}

async function loadAll<Item, Result>(items: readonly Item[], load: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = [];
  for await (const result of ahead(items, CHAINS_AHEAD, load)) results.push(result);
  return results;
}

const CHAINS_AHEAD = 8;

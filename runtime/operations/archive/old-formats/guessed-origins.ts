/**
 * Guesses the origin of a chain that has none, because 0.2.0 or 0.3.0 wrote it or because the file is lost. Those leaders
 * began a chain only if they had reached the end of the last one, or were restored.
 */
import type { Position } from "../../../../generated/chain-origin/messages.ts";
import type { History } from "../../../../generated/protocol/messages.ts";
import { EPOCHS_MAX, hasReached } from "../../../protocol/shared/history.ts";
import { type ChainNode, type ChainOrigin, type ChainRecord, epochAt, historyOf } from "../history/tree.ts";
import { type ChainFiles, lastFileOf, type Point } from "../names.ts";
import type { Breaks } from "./restore-entries.ts";

export interface ListedChain extends ChainFiles {
  readonly origin: ChainOrigin | undefined;
}

/** Both lists have the highest number first. A chain with neither an origin nor a state is left out. */
export function withGuessedOrigins(listed: readonly ListedChain[], breaks: Breaks): readonly ChainRecord[] {
  const nodes: ChainNode[] = [];
  for (const files of listed.toReversed()) {
    const last = lastFileOf(files);
    const origin = files.origin ?? (last && guessedOrigin(files, last, nodes, breaks));
    if (origin !== undefined) nodes.unshift({ ...files, origin, history: historyOf({ ...files, origin }) });
  }
  return nodes;
}

/** The result describes the store at the chain's last file. `earlier` has the highest number first. */
function guessedOrigin(files: ChainFiles, last: Point, earlier: readonly ChainNode[], breaks: Breaks): ChainOrigin {
  const { chain, snapshot, logs } = files;
  // A leadership stays on one store, so only its first chain can follow a restore.
  const isFirstOfWriter = !earlier.some((other) => other.chain.writer === chain.writer);
  const restore = logs.findLast((log) => isFirstOfWriter && log.epoch !== log.epochBefore && breaks.has(log.epoch));
  const restoreCause = restore && breaks.get(restore.epoch);
  const history = guessedHistory(files, last, earlier, restoreCause === "Restore");
  const [before, beforeThat] = earlier;
  // Two live writers take turns. Two chains in a row from one of them mean that the other has stopped.
  const takesTurns = before?.chain.writer !== chain.writer && beforeThat?.chain.writer === chain.writer;

  const replaces: Record<string, number> = {};
  for (const other of earlier) {
    const end = lastFileOf(other);
    const wroteBeside = takesTurns || (end?.atUnixMs ?? 0) >= chain.beganAtUnixMs + SECOND_MS;
    const isRival = other === before && wroteBeside && !(end && hasReached(history, end));
    // A leader that died early may have uploaded only repeated entries.
    const isRepeated = snapshot === undefined && hasReached(other.history, last);
    if (other.chain.writer === chain.writer || isRival || isRepeated || mayBeLater(other, files, last, earlier))
      continue;
    replaces[other.chain.writer] = Math.max(replaces[other.chain.writer] ?? 0, other.history.index);
  }
  return {
    cause: takesTurns ? "Rival" : (restoreCause ?? "Leader"),
    atUnixMs: last === snapshot ? chain.beganAtUnixMs : Math.min(chain.beganAtUnixMs + SECOND_MS, last.atUnixMs),
    index: history.index,
    epochs: history.epochs,
    branchIndex: restore?.firstIndex ?? history.restoreIndex,
    replaces,
    restores: [],
  };
}

/** Takes the epochs before the chain's files from an earlier chain. */
function guessedHistory(
  { snapshot, logs }: ChainFiles,
  last: Point,
  earlier: readonly ChainNode[],
  isRestored: boolean,
): History {
  const seen: Position[] = logs.flatMap(({ epochBefore, epoch, firstIndex }) => [
    { epoch: epochBefore, index: firstIndex - 1 },
    { epoch, index: firstIndex },
  ]);
  if (snapshot !== undefined) seen.push({ epoch: snapshot.epoch, index: snapshot.index });
  const [first = last] = seen.sort((a, b) => a.index - b.index);
  const isFirstEpoch = ({ epoch }: Position) => epoch === first.epoch;
  const known = earlier.find(({ history }) => history.epochs.some(isFirstEpoch))?.history;
  // After a gap nothing connects the chain with the one before it, but it most likely continues that one.
  // A backup file can come from any history.
  const previous = isRestored ? undefined : earlier[0]?.history;
  const afterGap = previous !== undefined && previous.index < first.index ? previous : undefined;
  const inherited = known?.epochs.slice(0, known.epochs.findIndex(isFirstEpoch) + 1) ?? afterGap?.epochs ?? [];
  const all = [...inherited, ...seen];
  const epochs = all.filter(({ epoch }, position) => epoch !== all[position - 1]?.epoch).slice(-EPOCHS_MAX);
  const parent = known ?? afterGap;
  // The parent may be a copy, whose own restore hides an earlier one that both share.
  const sharesRestore = ({ history }: ChainNode) => {
    const epoch = epochAt(history, history.restoreIndex);
    const isSame = epoch === epochAt({ epochs: all }, history.restoreIndex);
    return history.restoreIndex <= last.index && isSame && (epoch !== undefined || history === parent);
  };
  const restoreIndex = earlier
    .filter(sharesRestore)
    .reduce((top, { history }) => Math.max(top, history.restoreIndex), 0);
  return { index: last.index, epochs, restoreIndex };
}

/** A leader that finds the archive empty numbers its chains from 1 again, and the former files may come back. */
function mayBeLater(other: ChainNode, { chain }: ChainFiles, last: Point, earlier: readonly ChainNode[]): boolean {
  if ((other.snapshot?.index ?? 0) < last.index || other.history.index <= last.index) return false;
  const { number, beganAtUnixMs } = other.chain;
  const hasTwin = number === chain.number || earlier.some((node) => node !== other && node.chain.number === number);
  return hasTwin || beganAtUnixMs + SECOND_MS > Math.max(last.atUnixMs, chain.beganAtUnixMs);
}

/** The name of a chain has whole seconds. */
const SECOND_MS = 1_000;

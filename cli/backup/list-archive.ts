/** `hawser restore ARCHIVE --list` */
import type { Archive } from "../../runtime/operations/archive/archive.ts";
import { type ChainOrigin, type HistoryTree, historyTree } from "../../runtime/operations/archive/history/tree.ts";
import type { Chain, LogFile } from "../../runtime/operations/archive/names.ts";
import { type ListedChain, withGuessedOrigins } from "../../runtime/operations/archive/old-formats/guessed-origins.ts";
import { listChains } from "../../runtime/operations/archive/read-tree.ts";
import type { CommandOutput, ExitCode } from "../command.ts";
import { timeOf } from "../describe.ts";

/** Needs no key. */
export async function listArchive(archive: Archive, output: CommandOutput): Promise<ExitCode> {
  const listed = await listChains(archive);
  const tree = historyTree(withGuessedOrigins(listed, new Map()));
  for (const files of listed.toReversed()) {
    const { chain, logs, origin } = files;
    const lines = [
      chain.name,
      describeSnapshot(files, listed),
      describeEntries(logs),
      describeOrigin(origin),
      describeEnd(tree, chain),
    ];
    output.print(lines.filter((line) => line !== "").join("\n  "));
  }
  if (listed.length === 0) output.print(`${archive.name} has no chain.`);
  const { owner } = await archive.ownerRecord();
  if (owner !== undefined)
    output.print(
      `The owner is the deployment ${owner.deployment}, since entry ${owner.index}, ${timeOf(owner.atUnixMs)}.`,
    );
  return 0;
}

function describeSnapshot({ snapshot, origin }: ListedChain, all: readonly ListedChain[]): string {
  if (snapshot !== undefined) return `snapshot of entry ${snapshot.index}, ${timeOf(snapshot.atUnixMs)}`;
  if (origin?.base === undefined) return "no complete snapshot";
  const isPresent = all.some((other) => other.chain.name === origin.base && other.snapshot !== undefined);
  return `uses the snapshot in ${origin.base}${isPresent ? "" : ", which is gone"}`;
}

function describeEntries(logs: readonly LogFile[]): string {
  const runs: { first: LogFile; last: LogFile }[] = [];
  for (const log of logs) {
    const run = runs.at(-1);
    if (run === undefined || log.firstIndex > run.last.index + 1) runs.push({ first: log, last: log });
    else run.last = log;
  }
  const lines = runs.map(
    ({ first, last }) =>
      `entries ${first.firstIndex} to ${last.index}, ${timeOf(first.firstAtUnixMs)} to ${timeOf(last.atUnixMs)}`,
  );
  return lines.join("\n  a gap\n  ");
}

function describeOrigin(origin: ChainOrigin | undefined): string {
  if (origin === undefined) return "no origin: an older hawser wrote it, or that file is lost or damaged";
  const reason = REASONS[origin.cause];
  return reason && `began ${reason}${origin.continues ? `, and continues entry ${origin.continues.index}` : ""}`;
}

function describeEnd({ branches, live }: HistoryTree, chain: Chain): string {
  const branch = branches.find(({ nodes }) => nodes[0].chain === chain);
  if (branch?.replacedBy !== undefined) return `its history ends here, and ${branch.replacedBy.chain.name} replaces it`;
  return branch !== undefined && live.length > 1 ? "its history is one of several that may be the service's" : "";
}

const REASONS: Readonly<Record<ChainOrigin["cause"], string>> = {
  First: "",
  Unreadable: "",
  Leader: "with a restart or a new leader",
  Restore: "with a restore or an accepted divergence",
  Copy: "with a copy of the store",
  Version: "with another version",
  Routine: "because a snapshot was due",
  Gap: "because entries were dropped",
  Repair: "because files were lost, damaged or put back",
  Rival: "while another server wrote to the archive",
  Takeover: "after another server had stopped writing, or by BACKUP_TAKE_OVER",
};

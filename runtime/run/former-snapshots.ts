/** A member's `SNAPSHOTS` outlives the store in etcd, and may have entries that the archive never got. */
import type { History, Position } from "../../generated/protocol/messages.ts";
import { EngineError } from "../engine/consensus.ts";
import { type SnapshotHead, snapshotHeadsIn } from "../engine/inspection/member-source.ts";
import { hasReached, positionOf } from "../protocol/shared/history.ts";
import { type ArchiveView, chosenEntry } from "../server/archive/history/ownership.ts";
import { archivedHistory, quoted } from "../server/archive/owner-refusals.ts";
import type { Logger } from "../telemetry/logging.ts";
import type { SettingName } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/** Rejects with `ERR_ARCHIVE_OUTDATED` if this member has a later state of the history that a restore would give. */
export async function refuseOlderArchive(
  view: ArchiveView,
  address: string,
  settings: Settings,
  isOnDisk: boolean,
): Promise<void> {
  const directory = settings.text("snapshots");
  const [branch] = view.tree.live;
  // A takeover may have chosen an earlier entry. Then only a state of the store that it has restored is later.
  const end = chosenEntry(view) === undefined ? branch?.end : view.record.owner;
  if (directory === undefined || end === undefined) return;
  const heads = await snapshotHeadsIn(directory);
  const later = heads.find(({ history }) => history.index > end.index && contains(history, end));
  if (later === undefined) return;
  const flags = `${storeFlagsOf(settings)}${isOnDisk ? " --on-disk" : ""}`;
  const sentences = [
    `the store has no data, and is not restored, because ${directory} has ${describe(later)}, and ${archivedHistory(view)}`,
    "Stop all members",
    `To continue from the snapshot, run this on the member that names the highest entry: hawser restore ${quoted(later.path)} ${flags}`,
    `To give up the later entries instead, run: hawser restore ${quoted(address)} ${flags} --take-over`,
    "Then start that member first. If its start prints a BACKUP_TAKE_OVER, set it on all members",
  ];
  throw new EngineError("ERR_ARCHIVE_OUTDATED", sentences.join(". "));
}

/** The member that restores cannot see the others' disks, so each member checks its own once it has loaded the store. */
export async function warnOfLostEntries(directory: string, historyOf: () => History, log: Logger): Promise<void> {
  const heads = await snapshotHeadsIn(directory);
  const history = historyOf();
  const lost = heads.filter((head) => !contains(history, positionOf(head.history)));
  const [newest] = lost;
  if (newest === undefined) return;
  const sentences = [
    `${directory} has ${describe(newest)}, which this store lacks, as after a restore of an earlier state`,
    `To return to it, stop all members, and run hawser restore ${quoted(newest.path)} with a new --prefix`,
    `If it is not needed, stop this member, and delete ${lost.map(({ path }) => quoted(path)).join(" ")}`,
  ];
  log.warn({ event: "entriesLeftBehind", index: newest.history.index }, sentences.join(". "));
}

/** A restored store still has the entries before its restore. */
function contains(history: History, entry: Position): boolean {
  return hasReached({ ...history, restoreIndex: 0 }, entry);
}

function describe({ history, atUnixMs }: SnapshotHead): string {
  return `a snapshot of entry ${history.index} of ${new Date(atUnixMs).toJSON()}`;
}

/** The flags with which `hawser restore` fills this member's store. */
function storeFlagsOf(settings: Settings): string {
  const flags = Object.entries(FLAGS).flatMap(([flag, name]) => {
    const value = settings.text(name);
    return value === undefined ? [] : `--${flag} ${quoted(value)}`;
  });
  return flags.join(" ");
}

const FLAGS: Readonly<Record<string, SettingName>> = {
  etcd: "etcd",
  prefix: "etcdPrefix",
  cacert: "etcdCa",
  cert: "etcdCert",
  key: "etcdKey",
  user: "etcdUser",
  snapshots: "snapshots",
  member: "member",
  "snapshots-address": "snapshotsAddress",
  "snapshots-cert": "snapshotsCert",
  "snapshots-key": "snapshotsKey",
};

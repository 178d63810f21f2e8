/** The commands that replace a store by its archive's state. They have every value, so that an operator can paste them. */
import { randomUUID } from "node:crypto";
import { accessSync, constants, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import { errorCodeOf } from "../../storage/engine/data-directory.ts";
import type { ArchiveView } from "./history/ownership.ts";

/** Flags of `hawser restore`, without their dashes. */
export interface ClusterFlags extends Readonly<Record<string, string | undefined>> {
  readonly prefix: string;
}

/** Where a store and its archive are. A store in a program's own engine has neither a directory nor flags. */
export interface StorePlace {
  /** The archive, or another source, as `hawser restore` takes it. */
  readonly archive: string;
  readonly directory: string | undefined;
  readonly clusterFlags: ClusterFlags | undefined;
  readonly isCluster: boolean;
  readonly isOnDisk: boolean;
  /** Whether `AUTO_RESTORE` can fill the store from `archive`. */
  readonly hasAutoRestore: boolean;
}

interface Situation {
  /** An empty store is filled where it is. Any other is kept. */
  readonly isEmpty: boolean;
  readonly takesOver: boolean;
  /** The `BACKUP_TAKE_OVER` that this deployment needs to restore itself. */
  readonly code?: string | undefined;
}

/** A clause such as "run `…`, and start again". `view` is the archive's, if it was read. */
export function restoreAdvice(place: StorePlace, view: ArchiveView | undefined, situation: Situation): string {
  const live = view?.tree.live ?? [];
  const { directory, clusterFlags } = place;
  const last = [...(place.isOnDisk ? ["--on-disk"] : []), ...(situation.takesOver ? ["--take-over"] : [])];
  const commands = (before: string, flags: readonly string[]) => {
    const choices = live.length > 1 ? live.map(({ nodes }) => ["--chain", nodes[0].chain.name]) : [[]];
    const lines = choices.map((choice) => ["hawser restore", quoted(place.archive), ...flags, ...choice, ...last]);
    return lines.map((words) => `\`${before}${words.join(" ")}\``).join(" or ");
  };
  // The server has the archive's key and the right user, which an operator's shell lacks. In a cluster, only the members
  // together know whether one of them has a snapshot that is newer than the archive.
  const restoresItself = place.hasAutoRestore && live.length <= 1;
  const settings = `AUTO_RESTORE=1${situation.code === undefined ? "" : ` BACKUP_TAKE_OVER=${situation.code}`}`;
  // Each takeover raises the number, so no earlier advice has used the name.
  const suffix = `-${view === undefined ? "restored" : view.record.number + 1}`;
  if (directory !== undefined) {
    const move = `mv ${quoted(directory)} ${quoted(`${directory}.before${suffix}`)}`;
    if (!restoresItself)
      return `run ${commands(situation.isEmpty ? "" : `${move} && `, ["--data", quoted(directory)])}, and start again`;
    if (situation.isEmpty) return `start with ${settings}`;
    if (!isReplaceable(directory)) return `start with DATA=${quoted(join(directory, `data${suffix}`))} ${settings}`;
    return `run \`${move}\`, and start with ${settings}`;
  }
  if (clusterFlags === undefined)
    return `run ${commands("", [])} with the flags for an empty store (hawser restore --help), and start on that store`;
  const prefix = situation.isEmpty ? clusterFlags.prefix : clusterFlags.prefix.replace(/\/?$/, `${suffix}/`);
  if (restoresItself) return `stop all members, and start them with ETCD_PREFIX=${quoted(prefix)} ${settings}`;
  const flags = Object.entries({ ...clusterFlags, prefix }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, quoted(value)],
  );
  return `stop all members, run ${commands("", flags)} on this machine, and start them with ETCD_PREFIX=${quoted(prefix)}`;
}

/** Whether the directory can be renamed, and this process can create another in its place. */
function isReplaceable(directory: string): boolean {
  const missing = randomUUID();
  try {
    accessSync(dirname(directory), constants.W_OK);
    // This always fails, but with another code across a mount. The devices would not show a bind mount.
    renameSync(join(directory, missing), join(dirname(directory), missing));
    return true;
  } catch (error) {
    return errorCodeOf(error) === "ENOENT";
  }
}

/** Quotes a text for a shell, which would take the `&` of an address for its own. */
function quoted(text: string): string {
  return /^[\w./:@,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

/** The commands that replace a store by its archive's state. They have every value, so that an operator can paste them. */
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
}

interface Situation {
  /** An empty store is filled where it is. Any other is kept. */
  readonly isEmpty: boolean;
  readonly takesOver: boolean;
  /** The `BACKUP_TAKE_OVER` with which any deployment may restore itself. */
  readonly code?: string;
}

/** A clause such as "run `…`, and start again". `view` is the archive's, if it was read. */
export function restoreAdvice(place: StorePlace, view: ArchiveView | undefined, situation: Situation): string {
  const live = view?.tree.live ?? [];
  const { directory, clusterFlags } = place;
  const last = [...(place.isOnDisk ? ["--on-disk"] : []), ...(situation.takesOver ? ["--take-over"] : [])];
  const commands = (flags: readonly string[], move?: string) => {
    const choices = live.length > 1 ? live.map(({ nodes }) => ["--chain", nodes[0].chain.name]) : [[]];
    const restore = (...words: string[]) => ["hawser restore", quoted(place.archive), ...words].join(" ");
    const lines = choices.map((choice) => {
      // The store is moved only if the archive can replace it, so the line can be repeated, as after a missing key.
      const before = move === undefined ? [] : [restore("--check", ...choice), move];
      return [...before, restore(...flags, ...choice, ...last)].join(" && ");
    });
    return lines.map((line) => `\`${line}\``).join(" or ");
  };
  // Each takeover raises the number, so no earlier advice has used the name.
  const suffix = `-${view === undefined ? "restored" : view.record.number + 1}`;
  if (directory !== undefined) {
    const move = situation.isEmpty ? undefined : `mv ${quoted(directory)} ${quoted(`${directory}.before${suffix}`)}`;
    return `run ${commands(["--data", quoted(directory)], move)}, and start again`;
  }
  if (clusterFlags === undefined)
    return `run ${commands([])} with the flags for an empty store (hawser restore --help), and start on that store`;
  const prefix = situation.isEmpty ? clusterFlags.prefix : clusterFlags.prefix.replace(/\/?$/, `${suffix}/`);
  // Only the members together know whether one of them has a snapshot that is newer than the archive.
  const mayRestoreItself = situation.takesOver || situation.code !== undefined;
  if (clusterFlags["snapshots"] !== undefined && live.length <= 1 && mayRestoreItself) {
    const code = situation.code === undefined ? "" : ` BACKUP_TAKE_OVER=${situation.code}`;
    return `stop all members, and start them with ETCD_PREFIX=${quoted(prefix)} AUTO_RESTORE=1${code}`;
  }
  const flags = Object.entries({ ...clusterFlags, prefix }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, quoted(value)],
  );
  return `stop all members, run ${commands(flags)} on this machine, and start them with ETCD_PREFIX=${quoted(prefix)}`;
}

/** Quotes a text for a shell, which would take the `&` of an address for its own. */
function quoted(text: string): string {
  return /^[\w./:@,-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

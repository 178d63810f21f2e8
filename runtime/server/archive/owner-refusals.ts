/** What an operator reads when a store is not the service of its archive, and the code that overrules it. */
import { createHash } from "node:crypto";
import { EngineError } from "../../engine/consensus.ts";
import type { ArchiveView, Candidate, Objection, OwnerRecord } from "./history/ownership.ts";
import { lastFileOf } from "./names.ts";

/** The store must not serve with this archive. */
export class OwnershipError extends EngineError {}

/**
 * The value of `BACKUP_TAKE_OVER`. The next record or chain changes it, so a setting that stays behind does not repeat the
 * takeover. Returns `undefined` for a server without a name, which could not be recorded as the owner.
 */
export function takeOverCode({ record, tree }: ArchiveView, deployment: string | undefined): string | undefined {
  if (record.number > 0 && deployment === undefined) return undefined;
  const facts = JSON.stringify([deployment, record.number, tree.nodes[0]?.chain.name]);
  // The prefix keeps YAML from reading the code as a number.
  return `take-${createHash("sha256").update(facts).digest("hex").slice(0, 12)}`;
}

/** `address` is the archive's, as `hawser restore` takes it. */
export function refusalOf(objection: Objection, store: Candidate, view: ArchiveView, address: string): OwnershipError {
  const own = `This store ends with entry ${store.history.index} of ${timeOf(store.newestUnixMs)}`;
  const histories = `${own}, and ${archivedHistory(view)}`;
  const restore = `run hawser restore ${quoted(address)} --data NEW_DIR${store.isOnDisk ? " --on-disk" : ""} --take-over (in a cluster, --etcd with a new --prefix), and start on that store`;
  const takeOver = takeOverAdvice(view, store.deployment);
  const choices = `To continue the archive's history, keep this store aside, ${restore}. To continue this store's history, and give up what only the archive has, ${takeOver}`;
  switch (objection) {
    case "otherDeployment":
      return notOwned(
        `${ownerProblem(view.record, store.deployment)}. ${FOR_COPY}. ${histories}. If the service has moved to this store, ${takeOver}`,
      );
    case "otherStore":
      return notOwned(
        `${address} is the archive of another store, ${view.tree.nodes[0]?.chain.storeId}. Give this server another BACKUP_TO, or none. Only if it is to replace that service, ${restore}`,
      );
    case "fork":
      return notOwned(
        `this store was restored, and has not taken over the archive. ${FOR_COPY}. ${histories}. To make this store the service, ${takeOver}`,
      );
    case "empty":
      return outdated(
        `this store is empty, and ${archivedHistory(view)}. Mount the volume, or correct DATA or ETCD. If the data is lost, ${restore}`,
      );
    case "replaced":
      return outdated(
        `another store, or a later state of this one, has owned the archive since ${timeOf(view.record.owner?.atUnixMs ?? 0)}. ${histories}. ${choices}. ${FOR_COPY}`,
      );
    case "outdated":
      return outdated(`this store lacks entries of its archive. ${histories}. ${choices}. ${FOR_COPY}`);
  }
}

/** The error of an `AUTO_RESTORE` whose deployment is not the recorded one. */
export function refusedRestore(view: ArchiveView, deployment: string | undefined): OwnershipError {
  return notOwned(
    `the store has no data, and is not restored, because ${ownerProblem(view.record, deployment)}. ${FOR_COPY}, and fill it with hawser restore. If it replaces the lost service, ${takeOverAdvice(view, deployment)}`,
  );
}

export function ownerProblem({ owner }: OwnerRecord, deployment: string | undefined): string {
  if (deployment === undefined) return "the archive has an owner, and this server has no BACKUP_OWNER";
  if (owner === undefined) return "the archive has no intact record of its owner";
  return `the archive belongs to the deployment ${owner.deployment}, and this server's BACKUP_OWNER is ${deployment} (all members of a cluster need the same)`;
}

function takeOverAdvice(view: ArchiveView, deployment: string | undefined): string {
  const code = takeOverCode(view, deployment);
  if (code === undefined) return "set BACKUP_OWNER as its unit or manifest does; hawser restore --list shows the name";
  return `start once with BACKUP_TAKE_OVER=${code}`;
}

function archivedHistory({ tree }: ArchiveView): string {
  const ends = tree.live.map(({ nodes }) => {
    const [head] = nodes;
    const { index, atUnixMs } = lastFileOf(head) ?? head.origin;
    const start = nodes.find(({ origin }) => origin.cause === "Copy" || origin.cause === "Restore");
    const branch = start ? `, from a store that was restored or copied at ${timeOf(start.origin.atUnixMs)}` : "";
    return `entry ${index} of ${timeOf(atUnixMs)} (chain ${head.chain.name}${branch})`;
  });
  return ends.length === 0 ? "the archive has no entries" : `the archive ends with ${ends.join(" or with ")}`;
}

function notOwned(message: string): OwnershipError {
  return new OwnershipError("ERR_ARCHIVE_NOT_OWNED", message);
}

function outdated(message: string): OwnershipError {
  return new OwnershipError("ERR_STORE_OUTDATED", message);
}

function timeOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}

/** Quotes a text for a shell, which would take the `&` of an address for its own. */
function quoted(text: string): string {
  return /^[\w./:@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}

const FOR_COPY = "If this server is a copy for tests, set BACKUP_TO=off";

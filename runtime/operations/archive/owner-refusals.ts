/** What an operator reads when a store is not the service of its archive, and the code that overrules it. */
import { createHash } from "node:crypto";
import type { OwnedArchive } from "../../../generated/log/messages.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import {
  type ArchiveView,
  type Candidate,
  hasAllEntries,
  mayRestoreItself,
  type Objection,
  type OwnerRecord,
  UNNAMED,
} from "./history/ownership.ts";
import type { Branch, ChainNode } from "./history/tree.ts";
import { lastFileOf } from "./names.ts";
import { restoreAdvice, type StorePlace } from "./restore-advice.ts";

/** The store must not serve with this archive. */
export class OwnershipError extends EngineError {}

/** The value of `BACKUP_TAKE_OVER`. The next record or chain changes it, so a setting that stays behind does not repeat the takeover. */
export function takeOverCode({ record, tree }: ArchiveView, deployment: string): string {
  return codeOf([deployment, record.number, tree.nodes[0]?.chain.name]);
}

/** The value of `BACKUP_TAKE_OVER` for `AUTO_RESTORE`. It differs, so that an outdated store that was left in place cannot take over by it. */
export function restoreCode(view: ArchiveView, deployment: string): string {
  return codeOf(["restore", takeOverCode(view, deployment)]);
}

/**
 * The values of `BACKUP_TAKE_OVER` that let a store begin its archive anew, with the one to print first. The log then records the
 * new archive, which changes them. An older copy lacks that record, so they also expire, after one or two hours.
 */
export function newArchiveCodes({ nonce, index }: OwnedArchive, deployment: string, unixMs: number): readonly string[] {
  const hour = Math.floor(unixMs / 3_600_000);
  return [hour, hour - 1].map((each) => codeOf([deployment, nonce, index, each]));
}

function codeOf(facts: readonly unknown[]): string {
  // The prefix keeps YAML from reading the code as a number.
  return `take-${createHash("sha256").update(JSON.stringify(facts)).digest("hex").slice(0, 12)}`;
}

export function refusalOf(
  objection: Objection,
  store: Candidate,
  view: ArchiveView,
  place: StorePlace,
): OwnershipError {
  const isOutdated = objection === "empty" || objection === "replaced" || objection === "outdated";
  const message = sentencesOf(objection, store, view, place).join(". ");
  return new OwnershipError(isOutdated ? "ERR_STORE_OUTDATED" : "ERR_ARCHIVE_NOT_OWNED", message);
}

function sentencesOf(objection: Objection, store: Candidate, view: ArchiveView, place: StorePlace): readonly string[] {
  const { record, tree } = view;
  const histories = `This store ends with entry ${store.history.index} of ${timeOf(store.newestUnixMs)}, and ${archivedHistory(view)}`;
  // `--take-over` keeps the recorded name, so another deployment takes over at its start.
  const restore = restoreAdvice(place, view, {
    isEmpty: store.history.index === 0,
    takesOver: objection !== "otherDeployment",
    code: mayRestoreItself(record, store.deployment) ? undefined : restoreCode(view, store.deployment),
  });
  const takeOver = `start once with BACKUP_TAKE_OVER=${takeOverCode(view, store.deployment)}`;
  const forArchive = `To continue the archive's history, ${restore}`;
  const forStore = `To continue this store's history, and give up what only the archive has, ${takeOver}`;
  const forTests = place.isCluster ? FOR_TEST_CLUSTER : FOR_COPY;
  switch (objection) {
    case "otherDeployment": {
      const moved = `If the service has moved to this store, ${takeOver}`;
      const choices = lacksEntries(store, view)
        ? ["This store lacks entries of the archive", forArchive, forStore]
        : [moved];
      return [ownerProblem(record, store.deployment), forTests, histories, ...choices];
    }
    case "otherStore":
      return [
        `${place.archive} is the archive of another store, ${tree.nodes[0]?.chain.storeId}`,
        "Give this server another BACKUP_TO, or none",
        `Only if it is to replace that service, ${restore}`,
      ];
    case "fork":
      // A restore moves the store's index and time forward, so those would make it look newer than it is.
      return [
        "this store was restored, and has not taken over the archive",
        forTests,
        `Otherwise compare the time of its source: ${archivedHistory(view)}`,
        forArchive,
        forStore,
      ];
    case "empty":
      return [
        `this store is empty, and ${archivedHistory(view)}`,
        "Mount the volume, or correct DATA or ETCD",
        `If the data is lost, ${restore}`,
      ];
    case "replaced": {
      const problem = `the archive has recorded another store, or another state of this one, as its owner at ${timeOf(record.owner?.atUnixMs ?? 0)}`;
      return [problem, histories, forArchive, forStore, forTests];
    }
    case "outdated":
      return ["this store lacks entries of its archive", histories, forArchive, forStore, forTests];
  }
}

/** A restored store has left the archive's history on purpose, and may still have all of its entries. */
function lacksEntries(store: Candidate, { tree }: ArchiveView): boolean {
  return tree.live.length > 0 && !hasAllEntries({ ...store, history: { ...store.history, restoreIndex: 0 } }, tree);
}

/** The error of an `AUTO_RESTORE` whose deployment is not the recorded one. */
export function refusedRestore(view: ArchiveView, deployment: string): OwnershipError {
  return new OwnershipError(
    "ERR_ARCHIVE_NOT_OWNED",
    `the store has no data, and is not restored, because ${ownerProblem(view.record, deployment)}. ${FOR_COPY}, and fill it with hawser restore. If it replaces the lost service, start once with BACKUP_TAKE_OVER=${restoreCode(view, deployment)}`,
  );
}

export function ownerProblem({ owner }: OwnerRecord, deployment: string): string {
  if (owner === undefined) return "the archive has no intact record of its owner";
  if (owner.deployment === UNNAMED && deployment === UNNAMED)
    return "this server has no BACKUP_OWNER, so it may be any copy of the service's settings";
  return `the archive belongs to the deployment ${owner.deployment}, and this server's BACKUP_OWNER is ${deployment} (all members of a cluster need the same)`;
}

function archivedHistory({ tree }: ArchiveView): string {
  const ends = tree.live.map((branch) => {
    const [head] = branch.nodes;
    const { index, atUnixMs } = lastFileOf(head) ?? head.origin;
    const start = startOf(branch);
    const source = start ? `, from a store that was restored or copied at ${timeOf(start.origin.atUnixMs)}` : "";
    return `entry ${index} of ${timeOf(atUnixMs)} (chain ${head.chain.name}${source})`;
  });
  return ends.length === 0 ? "the archive has no entries" : `the archive ends with ${ends.join(" or with ")}`;
}

function startOf({ nodes }: Branch): ChainNode | undefined {
  return nodes.find(({ origin }) => origin.cause === "Copy" || origin.cause === "Restore");
}

function timeOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}

const FOR_COPY = "If this server is a copy for tests, set BACKUP_TO=off";
/** Settings that were copied name the service's etcd and members too, and hold their keys. Without the archive nothing would keep the server out. */
const FOR_TEST_CLUSTER =
  "If this server is for tests, it needs its own ETCD or ETCD_PREFIX, MEMBERS and CURVE_KEYS, or it works on the real service. Only then set BACKUP_TO=off";

/** `AUTO_RESTORE`: a start fills a store that has no data from the archive, or from a member's later snapshot. */
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import type { Archive } from "../operations/archive/archive.ts";
import { type ArchiveView, chosenEntry, mayRestoreItself, UNNAMED } from "../operations/archive/history/ownership.ts";
import type { ContinuousBackupOptions } from "../operations/archive/options.ts";
import { archiveToRead } from "../operations/archive/options.ts";
import { unreadArchive } from "../operations/archive/owner-guard.ts";
import { refusedRestore, restoreCode } from "../operations/archive/owner-refusals.ts";
import { readEnds, readView } from "../operations/archive/read-tree.ts";
import { restoreAdvice, type StorePlace } from "../operations/archive/restore-advice.ts";
import type { Moment } from "../operations/archive/restore-archive.ts";
import { restoreState } from "../operations/archive/restore-run.ts";
import { type TakeOver, takingOver } from "../operations/archive/take-over.ts";
import type { RestoreTarget } from "../operations/backup/fill-store.ts";
import { memberBackup } from "../operations/backup/member-backup.ts";
import { fillFromBackup } from "../operations/backup/restore.ts";
import type { MachineVersions } from "../protocol/replicated/machine-versions.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { positionOf } from "../protocol/shared/history.ts";
import { limits } from "../server/limits.ts";
import { withTimeout } from "../shared/shell/with-timeout.ts";
import type { Logger } from "../shared/telemetry/logging.ts";
import { EngineError } from "../storage/engine/consensus.ts";
import { hasData, openDirectorySource } from "../storage/engine/inspection/index.ts";
import { type SnapshotHead, snapshotHeadsIn } from "../storage/engine/inspection/member-source.ts";
import type { Certificates } from "./certificates.ts";
import { etcdOptionsOf, membershipOf, membersOf, mustExist } from "./membership.ts";
import { compareOffers, endOf, laterSnapshot } from "./restore-offers.ts";
import type { Settings } from "./settings.ts";

export interface RestoringServer {
  readonly settings: Settings;
  readonly certificates: Certificates;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly versions: MachineVersions;
  readonly loadTables: RestoreTarget["loadTables"];
  /** Tells the probes why the start waits, or that it no longer does. */
  readonly waitsFor: (problem: string | undefined) => void;
}

/** Resolves when the server may start. A store with data is left alone. */
export async function autoRestore(backup: ContinuousBackupOptions, server: RestoringServer): Promise<void> {
  const restore = new AutoRestore(backup, server);
  try {
    await restore.run();
  } catch (error) {
    // A wrong setting needs no code in its message, but a wrong key or a choice of histories has its row on the page for on call.
    if (error instanceof InvalidArgumentError) error.message += ` (${error.code})`;
    // Another member was faster.
    if (!(error instanceof EngineError && error.code === "ERR_STORE_NOT_EMPTY")) throw error;
  } finally {
    restore.close();
  }
}

class AutoRestore {
  readonly #backup: ContinuousBackupOptions;
  readonly #server: RestoringServer;
  readonly #target: RestoreTarget;
  readonly #archive: Archive;
  #problem: string | undefined;

  constructor(backup: ContinuousBackupOptions, server: RestoringServer) {
    this.#backup = backup;
    this.#server = server;
    this.#target = { ...targetOf(server.settings, server.certificates), loadTables: server.loadTables };
    this.#archive = archiveToRead(backup, this.#say);
    server.signal.addEventListener("abort", () => this.#archive.close());
  }

  async run(): Promise<void> {
    const { settings, versions } = this.#server;
    const [archive, target] = [this.#archive, this.#target];
    // The server's own start waits longer for an unreachable store, and gives a better error. But that start must not create a
    // store.
    if (await target.hasData().catch((error) => mustExist(settings) || Promise.reject(error))) return;
    const view = await this.#readArchive();
    if (view === undefined) return;
    const directory = settings.text("snapshots");
    const heads = directory === undefined ? [] : await snapshotHeadsIn(directory);
    if (view.tree.live.length === 0) return this.#startEmpty(view, heads);
    const takeOver = takeOverFor(archive, view, this.#backup);
    const sign = await signOfLife(archive, settings);
    if (sign !== undefined) {
      // The sign of life may come from another member of this cluster, which has restored the store in the meantime.
      if (await target.hasData()) return;
      const advice =
        "Correct DATA, or ETCD and ETCD_PREFIX on every member. If this server is to be a copy, give it no BACKUP_TO";
      throw new EngineError("ERR_STORE_REPLACED", `the store has no data, but the service runs: ${sign}. ${advice}`);
    }
    const source = directory === undefined ? "archive" : await this.#agreeOnSource(view, heads);
    this.#server.waitsFor(undefined);
    if (source === "restored") return;
    if (source !== "archive") return this.#restoreSnapshot(source, takeOver);
    const reached = await restoreState(archive, chosenEntry(view) ?? {}, { ...target, versions, takeOver }, this.#say);
    if (reached === undefined) return this.#startEmpty(view, heads);
    this.#restored(reached, "the archive");
  }

  close(): void {
    this.#server.waitsFor(undefined);
    this.#archive.close();
  }

  /** Resolves with `undefined` if another member fills the store meanwhile. */
  async #readArchive(): Promise<ArchiveView | undefined> {
    do {
      try {
        // Requests to a silent archive take a minute to fail.
        const listing = this.#archive.chains();
        if ((await withTimeout(listing, limits.archiveStartTimeoutMs)) === undefined)
          this.#announce(unreadArchive(`the archive ${this.#archive.name} has not answered in time`, true));
        await listing;
        return await readView(this.#archive);
      } catch (error) {
        if (!(error instanceof EngineError && error.code === "ERR_STORE_UNAVAILABLE")) throw error;
        await this.#wait(unreadArchive(error, true));
      }
    } while (!(await this.#target.hasData()));
    return undefined;
  }

  /** A member's snapshots show that the service is not new, so the archive may only seem empty. */
  async #startEmpty(view: ArchiveView, [newest]: readonly SnapshotHead[]): Promise<void> {
    const finding = `the store has no data, and ${this.#archive.name} has no state`;
    if (newest === undefined && !mustExist(this.#server.settings)) return this.#say(finding);
    if (await this.#target.hasData()) return;
    if (newest === undefined) throw new EngineError("ERR_STORE_REPLACED", `${finding}. ${NOTHING_FOUND}`);
    const restore = restoreAdvice({ ...this.#place(), archive: newest.path }, view, {
      isEmpty: true,
      takesOver: false,
    });
    const sentences = [
      `${finding}, but this member has a snapshot of entry ${newest.history.index} of ${new Date(newest.atUnixMs).toJSON()}`,
      "Mount the archive's disk",
      `If its files are lost, and this member has the newest snapshot, ${restore}`,
      "For a new service, give SNAPSHOTS an empty directory",
    ];
    throw new EngineError("ERR_ARCHIVE_OUTDATED", sentences.join(". "));
  }

  /** Waits for all members, and for the restore of another member that has the newest state. */
  async #agreeOnSource(
    view: ArchiveView,
    heads: readonly SnapshotHead[],
  ): Promise<SnapshotHead | "archive" | "restored"> {
    const { settings, certificates } = this.#server;
    const end = endOf(view);
    // The restore then explains that the archive has several histories.
    if (end === undefined) return "archive";
    const later = laterSnapshot(heads, end);
    const etcd = { ...etcdOptionsOf(settings, certificates), memberId: settings.text("member") ?? "" };
    const memberIds = [...membersOf(settings).keys()];
    do {
      const verdict = await compareOffers(etcd, memberIds, end, later?.history.index);
      if (verdict.type === "waiting") {
        const others = [...membersOf(settings)].filter(([name]) => !verdict.silent.includes(name));
        await this.#wait(
          `the restore waits for ${verdict.silent.join(" and ")}, whose SNAPSHOTS may be newer than the archive. ${withoutMembers(others)}`,
        );
        continue;
      }
      const { holder } = verdict;
      if (holder === undefined) return "archive";
      if (later !== undefined && holder.memberId === etcd.memberId) return later;
      const others = [...membersOf(settings)].filter(([name]) => name !== holder.memberId);
      await this.#wait(
        `${holder.memberId} restores its snapshot of entry ${holder.index}, because the archive ends with entry ${end.index}. ${withoutMembers(others)}`,
      );
    } while (!(await this.#target.hasData()));
    return "restored";
  }

  async #restoreSnapshot({ path, storeId = "", history, atUnixMs }: SnapshotHead, takeOver: TakeOver): Promise<void> {
    this.#say(`Reading ${path}, because the archive lacks its entry ${history.index}.`);
    // If the restore fails after this, the record still describes the former store.
    await takeOver({ storeId, ...positionOf(history) });
    await fillFromBackup(await this.#target.engine(), memberBackup(path), "restore", this.#target.loadTables);
    this.#restored({ index: history.index, atUnixMs }, "this member's snapshot");
  }

  #restored({ index, atUnixMs }: Moment, source: string): void {
    const fields = { event: "restored", index, at: new Date(atUnixMs).toJSON() };
    this.#server.log.warn(fields, `the store had no data, and was restored from ${source}`);
  }

  async #wait(problem: string): Promise<void> {
    this.#announce(problem);
    await delay(limits.archiveRetryMs, undefined, { signal: this.#server.signal });
  }

  #announce(problem: string): void {
    const { log, waitsFor } = this.#server;
    if (problem !== this.#problem) log.warn({ event: "archiveAwaited", problem }, "the restore waits");
    this.#problem = problem;
    waitsFor(problem);
  }

  #place(): Omit<StorePlace, "archive"> {
    const { clusterFlags } = this.#backup;
    const isOnDisk = this.#target.loadTables !== undefined;
    return { directory: undefined, clusterFlags, isCluster: true, isOnDisk, hasAutoRestore: false };
  }

  readonly #say = (text: string): void => this.#server.log.info({ event: "restoring" }, text);
}

function withoutMembers(others: readonly (readonly [name: string, address: string])[]): string {
  const members = others.map((member) => member.join("=")).join();
  return `This start goes on by itself. Only if such a member is lost for good, give up what only it has, and start the others once with MEMBERS=${members}`;
}

/** Only the recorded deployment restores by itself. */
function takeOverFor(
  archive: Archive,
  view: ArchiveView,
  { owner = UNNAMED, takeOver }: ContinuousBackupOptions,
): TakeOver {
  if (!mayRestoreItself(view.record, owner) && takeOver !== restoreCode(view, owner)) throw refusedRestore(view, owner);
  return takingOver(archive, view.record, owner);
}

function targetOf(settings: Settings, certificates: Certificates): RestoreTarget {
  return {
    engine: async () => (await membershipOf(settings, certificates, false)).engine,
    async hasData() {
      if (settings.text("etcd") === undefined) return hasData(() => openDirectorySource(settings.text("data") ?? ""));
      const { etcdHasData } = await import("../storage/engine/inspection/etcd-source.ts");
      return etcdHasData(etcdOptionsOf(settings, certificates));
    },
  };
}

/** A mistyped location of the store looks like a lost store. Restoring into it would split the service in two. */
async function signOfLife(archive: Archive, settings: Settings): Promise<string | undefined> {
  const newest = async () => {
    const { live } = await readEnds(archive, await archive.chains());
    return live.map(({ nodes, end }) => `${nodes[0].chain.name} ${end?.index}`).join();
  };
  const before = await newest();
  if (before === "") return undefined;
  const waitMs = ARCHIVE_TURNS * limits.archiveEveryMs;
  const others = [...membersOf(settings)].filter(([name]) => name !== settings.text("member"));
  const servers = new Map(others.map(([name, address]) => [`the member ${name}`, address]));
  // This server does not listen yet, so whatever answers at its address is another process.
  servers.set("a server at this one's address", settings.text("address") ?? "");
  const answers = [...servers].map(async ([name, address]) => ((await greets(address, waitMs)) ? name : undefined));
  const [, ...names] = await Promise.all([delay(waitMs), ...answers]);
  const running = names.find((name) => name !== undefined);
  if (running !== undefined) return `${running} answers`;
  return (await newest()) === before ? undefined : `a server writes to ${archive.name}`;
}

/** Whether a server sends its greeting. A connection alone says nothing, because a proxy accepts it in any case. */
function greets(address: string, timeoutMs: number): Promise<boolean> {
  const [, host, port] = /^tcp:\/\/\[?(.+?)\]?:(\d+)$/.exec(address) ?? [];
  if (host === undefined) return Promise.resolve(false);
  const socket = connect({ host, port: Number(port), signal: AbortSignal.timeout(timeoutMs) });
  return new Promise<boolean>((resolve) => {
    socket.on("data", () => resolve(true));
    socket.on("error", () => resolve(false));
    socket.on("close", () => resolve(false));
  }).finally(() => socket.destroy());
}

const NOTHING_FOUND =
  "Mount the disks of the store and of the archive, or correct DATA, ETCD and BACKUP_TO. Only for a new service, set CREATE_UNTIL to a time a few minutes from now";
/** A busy leader uploads once in each `archiveEveryMs`, so a few such periods show whether one runs. */
const ARCHIVE_TURNS = 3;

/** `AUTO_RESTORE`: a start fills a store that has no data from the archive. */
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { EngineError } from "../engine/consensus.ts";
import { hasData, openDirectorySource } from "../engine/inspection/index.ts";
import type { MachineVersions } from "../protocol/replicated/machine-versions.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { Archive } from "../server/archive/archive.ts";
import { type ArchiveView, chosenEntry } from "../server/archive/history/ownership.ts";
import type { ContinuousBackupOptions } from "../server/archive/options.ts";
import { archiveToRead } from "../server/archive/options.ts";
import { refusedRestore, takeOverCode } from "../server/archive/owner-refusals.ts";
import { readEnds, readView } from "../server/archive/read-tree.ts";
import { restoreState } from "../server/archive/restore-run.ts";
import { type TakeOver, takingOver } from "../server/archive/take-over.ts";
import type { RestoreTarget } from "../server/backup/fill-store.ts";
import { limits } from "../server/limits.ts";
import type { Logger } from "../telemetry/logging.ts";
import type { Certificates } from "./certificates.ts";
import { refuseOlderArchive } from "./former-snapshots.ts";
import { etcdOptionsOf, membershipOf, membersOf, mustExist } from "./membership.ts";
import type { Settings } from "./settings.ts";

export interface RestoringServer {
  readonly settings: Settings;
  readonly certificates: Certificates;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly versions: MachineVersions;
  readonly loadTables: RestoreTarget["loadTables"];
}

/** Resolves when the server may start. A store with data is left alone. */
export async function autoRestore(
  backup: ContinuousBackupOptions,
  { settings, certificates, log, signal, versions, loadTables }: RestoringServer,
): Promise<void> {
  const target = targetOf(settings, certificates);
  // The server's own start waits longer for an unreachable store, and gives a better error. But that start must not create a
  // store.
  if (await target.hasData().catch((error) => mustExist(settings) || Promise.reject(error))) return;
  const say = (text: string) => log.info({ event: "restoring" }, text);
  const archive = archiveToRead(backup, say);
  signal.addEventListener("abort", () => archive.close());
  try {
    const view = await readView(archive);
    const takeOver = takeOverFor(archive, view, backup);
    const sign = await signOfLife(archive, settings);
    if (sign !== undefined) {
      // The sign of life may come from another member of this cluster, which has restored the store in the meantime.
      if (await target.hasData()) return;
      const advice = "Correct DATA, ETCD or ETCD_PREFIX. If this server is to be a copy, give it no BACKUP_TO";
      throw new EngineError("ERR_STORE_REPLACED", `the store has no data, but the service runs: ${sign}. ${advice}`);
    }
    await refuseOlderArchive(view, archive.address, settings, loadTables !== undefined);
    const reached = await restoreState(
      archive,
      chosenEntry(view) ?? {},
      { ...target, versions, loadTables, takeOver },
      say,
    );
    if (reached === undefined) return say(`The store has no data, and ${archive.name} has no state.`);
    const fields = { event: "restored", index: reached.index, at: new Date(reached.atUnixMs).toJSON() };
    log.warn(fields, "the store had no data, and was restored from the archive");
  } catch (error) {
    // A wrong setting needs no code in its message, but a wrong key or a choice of histories has its row on the page for on call.
    if (error instanceof InvalidArgumentError) error.message += ` (${error.code})`;
    if (!(error instanceof EngineError && error.code === "ERR_STORE_NOT_EMPTY")) throw error;
    // Another member was faster. If it has the only snapshot on its disk, it must start first.
    await delay(ARCHIVE_TURNS * limits.archiveEveryMs);
  } finally {
    archive.close();
  }
}

/** Only the recorded deployment restores by itself. Returns `undefined` if the archive has no owner and gets none. */
function takeOverFor(
  archive: Archive,
  view: ArchiveView,
  { owner, takeOver }: ContinuousBackupOptions,
): TakeOver | undefined {
  const { record, tree } = view;
  if (tree.live.length === 0 || (owner === undefined && record.number === 0)) return undefined;
  const isAllowed = record.owner?.deployment === owner || takeOver === takeOverCode(view, owner);
  if (owner === undefined || !isAllowed) throw refusedRestore(view, owner);
  return takingOver(archive, record, owner);
}

function targetOf(settings: Settings, certificates: Certificates): RestoreTarget {
  return {
    engine: async () => (await membershipOf(settings, certificates, false)).engine,
    async hasData() {
      if (settings.text("etcd") === undefined) return hasData(() => openDirectorySource(settings.text("data") ?? ""));
      const { etcdHasData } = await import("../engine/inspection/etcd-source.ts");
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

/** A busy leader uploads once in each `archiveEveryMs`, so a few such periods show whether one runs. */
const ARCHIVE_TURNS = 3;

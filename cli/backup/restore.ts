import { randomUUID } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { stat } from "node:fs/promises";
import type { BackupInfo } from "../../runtime/operations/backup/backup-file.ts";
import { roughDuration } from "../../runtime/protocol/shared/rough-duration.ts";
import type { ConsensusEngine } from "../../runtime/storage/engine/consensus.ts";
import type { LoadTables } from "../../runtime/storage/state/stored-state.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { asCommandError, describeBackup, sizeOf } from "../describe.ts";
import { withByteProgress } from "../progress.ts";
import { fileOf, type SelectedStore, selectedStore, storeOptions, storeUsage } from "../store/store-options.ts";

export const restoreCommand: Command = {
  name: "restore",
  summary: "check a backup, and fill an empty store from it",
  usage: `Fills an empty store of any engine from a backup, a member's snapshots, or the archive of a continuous backup.
Start the servers afterwards. All sessions then end, because their clients may have seen more than the backup has.
If a restore fails or is killed, servers refuse the store until you have repeated it.

Usage:
  hawser restore FILE --check
  hawser restore FILE --data DIR [--move | --end-sessions]
  hawser restore FILE --etcd URL,URL [--move | --end-sessions]
  hawser restore ARCHIVE (--data DIR | --etcd URL,URL | --check) [--at TIME|ENTRY] [--chain NAME]
  hawser restore ARCHIVE (--list | --verify)

FILE is a backup, a kept state, the directory SNAPSHOTS of a cluster's member, or the ….manifest of a snapshot in it.
ARCHIVE is the directory or the s3:// address of BACKUP_TO. HAWSER_BACKUP_KEY or HAWSER_BACKUP_KEY_FILE has its key.

Options:
  --check                 only check the backup, and say what it contains
  --on-disk               for a service with STATE_STORAGE=disk: write the rows straight into their files. Otherwise the
                          first start converts them, and the disk needs space for the uncompressed backup too
  --functions FILE        with --on-disk: the module with the schema's own functions, if it has one
  --move                  keep the sessions. Needs a backup from hawser backup --final
  --end-sessions          restore a final backup like any other. Use it if a store has served since the move
  --at TIME|ENTRY         an earlier state: 2026-01-01T12:00:00Z, or the number of the last entry to keep
  --accept-end            a time after the end of the archive gives its last state, as is right for an idle service
  --chain NAME            choose a history by its last chain, if several stores have written to the archive
  --take-over             make the restored store the archive's owner, so that it may start with BACKUP_TO. The former
                          store then stops. With --if-empty, BACKUP_OWNER must be the recorded name
  --list                  show the chains of the archive, with the entries and times that each has
  --verify                read all files of the archive, and show the times whose files are complete. It does not run
                          your code: the flag --replay-archive of your server does
  --if-empty              succeed and change nothing if the store has data, for use in start scripts
  --if-archived           succeed and change nothing if the archive has no state yet, as at a first deployment
${storeUsage}
  --snapshots DIR         keep the snapshot out of etcd, in the snapshots.directory of one stopped member
  --member NAME           the memberId of that member
  --snapshots-address URL its snapshots.address
  --snapshots-cert FILE   its certificate for an address with https://. Default: --cert
  --snapshots-key FILE    the key of that certificate. Default: --key

Exit codes: 0 done; 1 the backup is damaged; 2 the command could not run.

Examples:
  hawser restore shop.backup --data /var/lib/shop
  hawser restore s3://backups/shop --data /var/lib/shop --at 2026-01-01T12:00:00Z`,

  async run(args, output) {
    try {
      return await restore(args, output);
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "ERR_BACKUP_DAMAGED"))
        throw asCommandError(error);
      output.printError(`hawser: ${error.message}`);
      return 1;
    }
  },
};

const options = {
  ...storeOptions,
  check: { type: "boolean" },
  at: { type: "string" },
  "accept-end": { type: "boolean" },
  chain: { type: "string" },
  "take-over": { type: "boolean" },
  list: { type: "boolean" },
  verify: { type: "boolean" },
  "if-empty": { type: "boolean" },
  "if-archived": { type: "boolean" },
  "on-disk": { type: "boolean" },
  functions: { type: "string" },
  move: { type: "boolean" },
  "end-sessions": { type: "boolean" },
  snapshots: { type: "string" },
  member: { type: "string" },
  "snapshots-address": { type: "string" },
  "snapshots-cert": { type: "string" },
  "snapshots-key": { type: "string" },
} as const;

type Values = ReturnType<typeof parseOptions<typeof options>>["values"];

async function restore(args: readonly string[], output: CommandOutput): Promise<ExitCode> {
  // The arguments are trimmed as the server trims its variables, because a start script passes those variables on. Otherwise
  // they could name another archive or store.
  const asSettings = args.map((arg) =>
    arg.replace(/^(--[\w-]+=|)(.*)$/s, (_, flag, value) => (existsSync(value) ? arg : flag + value.trim())),
  );
  const { values, positionals } = parseOptions("restore", asSettings, options);
  const [source, ...more] = positionals;
  if (!source || more.length > 0) throw usageError("restore", "restore needs the path of one backup");
  const store = selectedStore(values);
  const onlyReads = values.check || values.list || values.verify;
  if (values.verify && (store ?? values.at ?? values.chain) !== undefined)
    throw usageError("restore", "--verify reads the whole archive, and takes no store, --at or --chain");
  if (!onlyReads && store === undefined) throw usageError("restore", "restore needs --data, --etcd or --check");
  if (values.move && values["end-sessions"])
    throw usageError("restore", "give either --move or --end-sessions, not both");
  const engine = onlyReads || store === undefined ? undefined : await engineOf(store, values);
  const loadTables = await loaderOf(engine, values);
  const target = engine &&
    store && { engine: () => engineOf(store, values), hasData: () => hasData(store), loadTables };
  const skip = (): ExitCode => {
    output.print("The store has data, so nothing is restored.");
    return 0;
  };
  // The archive is not read, so that a server can restart while the archive is unreachable.
  if (values["if-empty"] && (await target?.hasData())) return skip();
  try {
    if (!(await isArchive(source, values))) return await restoreFile(source, engine, loadTables, values, output);
    if (values.move) throw usageError("restore", "--move needs a file from hawser backup --final");
    const { restoreArchive } = await import("./restore-archive.ts");
    return await restoreArchive(source, target, values, output);
  } catch (error) {
    // Another member's start script was faster.
    if (values["if-empty"] && (error as { code?: unknown }).code === "ERR_STORE_NOT_EMPTY") return skip();
    throw error;
  }
}

async function loaderOf(engine: ConsensusEngine | undefined, values: Values): Promise<LoadTables | undefined> {
  if (values["on-disk"]) return (await import("./catalog-loader.ts")).catalogLoader(engine, values.functions);
  if (values.functions !== undefined) throw usageError("restore", "--functions needs --on-disk");
  return undefined;
}

async function hasData(store: SelectedStore): Promise<boolean> {
  const inspection = await import("../../runtime/storage/engine/inspection/index.ts");
  if (store.kind === "directory") return inspection.hasData(() => inspection.openDirectorySource(store.directory));
  const { etcdHasData } = await import("../../runtime/storage/engine/inspection/etcd-source.ts");
  return etcdHasData(store.options);
}

async function isArchive(source: string, values: Values): Promise<boolean> {
  // A scheme has at least two letters, because `C:/` is a path on Windows.
  if (/^\w{2,}:\//.test(source)) return true;
  // At a first deployment the archive's directory does not exist yet, which counts as an empty archive.
  if (values["if-archived"] && !existsSync(source)) return true;
  const { isMemberSource } = await import("../../runtime/storage/engine/inspection/index.ts");
  const { isKeptCheckpoint } = await import("../../runtime/operations/backup/kept-checkpoint.ts");
  const [isMember, isKept] = [await isMemberSource(source), isKeptCheckpoint(source)];
  if (!isMember && !isKept && (await stat(source)).isDirectory()) return true;
  const stray = (["at", "accept-end", "chain", "take-over", "list", "verify", "if-archived"] as const).find(
    (name) => values[name] !== undefined,
  );
  const kind = isMember ? "has a member's snapshots" : isKept ? "is a kept state" : "is a file";
  if (stray !== undefined) throw usageError("restore", `--${stray} needs an archive, and ${source} ${kind}`);
  return false;
}

async function restoreFile(
  path: string,
  engine: ConsensusEngine | undefined,
  loadTables: LoadTables | undefined,
  { move = false, "end-sessions": endsSessions = false }: Values,
  output: CommandOutput,
): Promise<ExitCode> {
  const { verifyBackup } = await import("../../runtime/operations/backup/backup-file.ts");
  const { fillFromBackup } = await import("../../runtime/operations/backup/restore.ts");
  const { content, totalBytes, isPipe } = await backupAt(path);
  // A pipe can be read only once, so damage in its data is found during the restore, which then stays unfinished.
  const checksFirst = !isPipe || engine === undefined;
  const read = <Info>(step: string, use: (bytes: AsyncIterable<Uint8Array>) => Promise<Info>) =>
    withByteProgress(output, { step, totalBytes }, content(), use);
  if (checksFirst) {
    const info = await read("checking", verifyBackup);
    output.print(`${path} is an intact ${describeBackup(info)}`);
    if (engine !== undefined) checkKind(info, move, endsSessions);
    if (engine !== undefined) checkSize(info, engine);
  }
  if (engine === undefined) return 0;
  const { timeRepair } = await read("restoring", (bytes) =>
    fillFromBackup(engine, bytes, move ? "move" : "restore", loadTables),
  );
  if (timeRepair !== undefined) {
    const kept = timeRepair.movesDeadlines ? "their remaining time" : "their dates";
    output.print(
      `Its time was ${roughDuration(timeRepair.backMs)} ahead of this machine's clock, and is set back. Timers, jobs and keys keep ${kept}.`,
    );
  }
  output.print(
    `The store is filled. Start the servers now; ${move ? "the sessions continue" : "all sessions then end"}.`,
  );
  return 0;
}

async function backupAt(path: string) {
  const { isMemberSource } = await import("../../runtime/storage/engine/inspection/index.ts");
  if (await isMemberSource(path)) {
    const { memberBackup } = await import("../../runtime/operations/backup/member-backup.ts");
    return { content: () => memberBackup(path), totalBytes: undefined, isPipe: false };
  }
  const { isKeptCheckpoint, keptBackup } = await import("../../runtime/operations/backup/kept-checkpoint.ts");
  if (isKeptCheckpoint(path)) return { content: () => keptBackup(path), totalBytes: undefined, isPipe: false };
  const file = await stat(path);
  return { content: () => contentOf(path), totalBytes: file.isFile() ? file.size : undefined, isPipe: !file.isFile() };
}

async function* contentOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: 256 * 1024 });
}

/** Requires a flag for a final backup, because the backup does not show whether its move is long past. */
function checkKind({ isFinal }: BackupInfo, move: boolean, endsSessions: boolean): void {
  if (move && !isFinal) throw new CommandError("--move needs a backup from hawser backup --final");
  if (!isFinal || move || endsSessions) return;
  throw new CommandError(
    "this backup is final: give --move, or --end-sessions if a store has served since it was taken",
  );
}

/** Checks the size early, because the engine would refuse an oversized state only after it has marked the store. */
function checkSize({ byteLength }: BackupInfo, { snapshotBytesMax = Number.POSITIVE_INFINITY }: ConsensusEngine): void {
  // The limit has a margin, because frame headers make a backup longer than its snapshot. Near the limit, the engine does
  // the check.
  if (byteLength <= 1.01 * snapshotBytesMax) return;
  const problem = `the backup has ${sizeOf(byteLength)}, and etcd takes a state of up to ${sizeOf(snapshotBytesMax)}`;
  throw usageError("restore", `${problem}: keep it on a member's disk, with --snapshots`);
}

async function engineOf(store: SelectedStore, values: Values): Promise<ConsensusEngine> {
  const { snapshots: directory, member, "snapshots-address": address } = values;
  const isOnDisk = directory !== undefined && member !== undefined && address !== undefined && store.kind === "etcd";
  if (!isOnDisk && (directory ?? member ?? address) !== undefined) {
    throw usageError(
      "restore",
      "--snapshots, --member and --snapshots-address must be given together, and with --etcd",
    );
  }
  const [cert, key] = (["snapshots-cert", "snapshots-key"] as const).map((name) => fileOf(name, values[name]));
  const isEncrypted = address?.startsWith("https:") === true;
  if ((cert === undefined) !== (key === undefined) || (cert !== undefined && !isEncrypted)) {
    throw usageError(
      "restore",
      "--snapshots-cert and --snapshots-key must be given together, and with a --snapshots-address with https://",
    );
  }
  if (isEncrypted && (cert ?? values.cert) === undefined) {
    throw usageError("restore", "a --snapshots-address with https:// needs --snapshots-cert and --snapshots-key");
  }
  if (store.kind === "directory") {
    const { lmdbEngine } = await import("../../runtime/storage/engine/lmdb/index.ts");
    return lmdbEngine({ directory: store.directory });
  }
  const { etcdEngine } = await import("../../runtime/storage/engine/etcd/index.ts");
  const tls = cert === undefined ? undefined : { cert, key };
  const snapshots = isOnDisk ? { directory, address, tls, inEtcd: false } : undefined;
  return etcdEngine({
    ...store.options,
    // Several restores may start at once, and members with one name would displace each other.
    memberId: member ?? `hawser-restore-${randomUUID().slice(0, 8)}`,
    snapshots,
    electionTimeoutMs: ELECTION_TIMEOUT_MS,
  });
}

/**
 * The timeout is long, so that a slow moment does not cost a restore its claim; no server competes for the claim. It is
 * still short enough that a killed restore is replaced in time.
 */
const ELECTION_TIMEOUT_MS = 4_000;

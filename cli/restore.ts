import { createReadStream } from "node:fs";
import { stat } from "node:fs/promises";
import type { ConsensusEngine } from "../runtime/engine/consensus.ts";
import { roughDuration } from "../runtime/protocol/shared/rough-duration.ts";
import type { BackupInfo } from "../runtime/server/backup/backup-file.ts";
import { describeBackup, forPeople, Progress, sizeOf } from "./backup-progress.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions } from "./command.ts";
import { fileOf, type SelectedStore, selectedStore, storeOptions, storeUsage } from "./store-options.ts";

export const restoreCommand: Command = {
  name: "restore",
  summary: "check a backup, and fill an empty store from it",
  usage: `Checks a backup, and fills an empty store of any engine from it. Start the servers afterwards. All sessions then end,
because their clients may have seen more than the backup has. If a restore fails or is killed, servers refuse the store
until you have repeated it.

Usage:
  hawser restore FILE --check
  hawser restore FILE --data DIR [--move | --end-sessions]
  hawser restore FILE --etcd URL,URL [--move | --end-sessions]

Options:
  --check                 only check the backup, and say what it contains
  --move                  keep the sessions. It needs a backup from hawser backup --final
  --end-sessions          restore a final backup like any other. Use it if a store has served since the move
${storeUsage}
  --snapshots DIR         keep the snapshot out of etcd, in the empty snapshots.directory of one member
  --member NAME           the memberId of that member
  --snapshots-address URL its snapshots.address
  --snapshots-cert FILE   its certificate for an address with https://. Default: --cert
  --snapshots-key FILE    the key of that certificate. Default: --key

Exit codes: 0 done; 1 the backup is damaged; 2 the command could not run.

Example:
  hawser restore shop.backup --data /var/lib/shop`,

  async run(args, output) {
    try {
      return await restore(args, output);
    } catch (error) {
      if (!(error instanceof Error && "code" in error && error.code === "ERR_BACKUP_DAMAGED")) throw forPeople(error);
      output.printError(`hawser: ${error.message}`);
      return 1;
    }
  },
};

const options = {
  ...storeOptions,
  check: { type: "boolean" },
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
  const { values, positionals } = parseOptions("restore", args, options);
  const { check = false, move = false, "end-sessions": endsSessions = false } = values;
  const [path, ...more] = positionals;
  if (path === undefined || more.length > 0) throw usageError("restore needs the path of one backup");
  const store = selectedStore(values);
  if (!check && store === undefined) throw usageError("restore needs --data, --etcd or --check");
  if (move && endsSessions) throw usageError("give either --move or --end-sessions, not both");
  const engine = check || store === undefined ? undefined : await engineOf(store, values);
  const { verifyBackup } = await import("../runtime/server/backup/backup-file.ts");
  const { restoreBackup } = await import("../runtime/server/backup/restore.ts");
  const file = await stat(path);
  if (file.isDirectory()) throw new CommandError(`${path} is a directory, and a backup is one file`);
  // A pipe can be read once only. Its damage is then found during the restore, which stays unfinished.
  const checksFirst = file.isFile() || engine === undefined;
  const read = <Info>(step: string, use: (bytes: AsyncIterable<Uint8Array>) => Promise<Info>) => {
    const progress = new Progress(step, output, file.isFile() ? file.size : undefined);
    return use(progress.counting(contentOf(path))).finally(() => progress.end());
  };
  if (checksFirst) {
    const info = await read("checking", verifyBackup);
    output.print(`${path} is a whole ${describeBackup(info)}`);
    if (engine !== undefined) checkKind(info, move, endsSessions);
    if (engine !== undefined) checkSize(info, engine);
  }
  if (engine === undefined) return 0;
  const { timeRepair } = await read("restoring", (bytes) => restoreBackup(engine, bytes, { keepSessions: move }));
  if (timeRepair !== undefined) {
    const kept = timeRepair.movesDeadlines ? "their remaining time" : "their dates";
    output.print(
      `Its time was ${roughDuration(timeRepair.backMs)} ahead of this machine's clock, and is set back. Timers, work and keys keep ${kept}.`,
    );
  }
  output.print(`The store is filled. Start the servers now; ${move ? "the sessions go on" : "all sessions then end"}.`);
  return 0;
}

async function* contentOf(path: string): AsyncGenerator<Uint8Array> {
  yield* createReadStream(path, { highWaterMark: 256 * 1024 });
}

/** A final backup does not show whether the move is long past, so the operator has to say. */
function checkKind({ isFinal }: BackupInfo, move: boolean, endsSessions: boolean): void {
  if (move && !isFinal) throw new CommandError("--move needs a backup from hawser backup --final");
  if (!isFinal || move || endsSessions) return;
  throw new CommandError(
    "this backup is final: give --move, or --end-sessions if a store has served since it was taken",
  );
}

/** The engine would refuse the state only after it has marked the store. */
function checkSize({ byteLength }: BackupInfo, { snapshotBytesMax = Number.POSITIVE_INFINITY }: ConsensusEngine): void {
  // A backup is longer than its snapshot by the heads of its frames. Near the limit the engine decides.
  if (byteLength <= 1.01 * snapshotBytesMax) return;
  const problem = `the backup has ${sizeOf(byteLength)}, and etcd takes a state of up to ${sizeOf(snapshotBytesMax)}`;
  throw usageError(`${problem}: keep it on a member's disk, with --snapshots`);
}

async function engineOf(store: SelectedStore, values: Values): Promise<ConsensusEngine> {
  const { snapshots: directory, member, "snapshots-address": address } = values;
  const isOnDisk = directory !== undefined && member !== undefined && address !== undefined && store.kind === "etcd";
  if (!isOnDisk && (directory ?? member ?? address) !== undefined) {
    throw usageError("--snapshots, --member and --snapshots-address belong together, and to --etcd");
  }
  const [cert, key] = (["snapshots-cert", "snapshots-key"] as const).map((name) => fileOf(name, values[name]));
  const isEncrypted = address?.startsWith("https:") === true;
  if ((cert === undefined) !== (key === undefined) || (cert !== undefined && !isEncrypted)) {
    throw usageError(
      "--snapshots-cert and --snapshots-key belong together, and to a --snapshots-address with https://",
    );
  }
  if (isEncrypted && (cert ?? values.cert) === undefined) {
    throw usageError("a --snapshots-address with https:// needs --snapshots-cert and --snapshots-key");
  }
  if (store.kind === "directory") {
    const { lmdbEngine } = await import("../runtime/engine/lmdb/index.ts");
    return lmdbEngine({ directory: store.directory });
  }
  const { etcdEngine } = await import("../runtime/engine/etcd/index.ts");
  const tls = cert === undefined ? undefined : { cert, key };
  const snapshots = isOnDisk ? { directory, address, tls, inEtcd: false } : undefined;
  return etcdEngine({ ...store.options, memberId: member ?? "hawser-restore", snapshots });
}

function usageError(problem: string): CommandError {
  return new CommandError(`${problem} (see hawser restore --help)`);
}

import { verifyBackup } from "../../runtime/operations/backup/backup-file.ts";
import { isKeptCheckpoint, keptBackup } from "../../runtime/operations/backup/kept-checkpoint.ts";
import { type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { asCommandError, describeBackup } from "../describe.ts";
import { selectedStore, storeOptions } from "../store/store-options.ts";
import { assertReplaces, intoPlace, type Write } from "./destination.ts";

/** `hawser backup --kept`: copies a state that a leader has kept in etcd, or as a checkpoint, into a backup file. */
export async function copyKept(args: readonly string[], output: CommandOutput): Promise<ExitCode> {
  const options = { ...storeOptions, kept: { type: "string" }, out: { type: "string" } } as const;
  const { values, positionals } = parseOptions("backup", args, options);
  const { kept: name, out } = values;
  const store = selectedStore(values);
  const isFolder = store === undefined && name !== undefined && isKeptCheckpoint(name);
  if (!name || !out || out === "-" || (store?.kind !== "etcd" && !isFolder) || positionals.length > 0)
    throw usageError(
      "backup",
      "--kept needs --out FILE, and a name with --etcd or a folder ….state. A file ….backup is a backup already",
    );
  const info = await intoPlace(out, async ({ write }) => {
    const copy = async (frames: AsyncIterable<Uint8Array>) => {
      const copied = await verifyBackup(passedTo(write, frames));
      await assertReplaces(out, copied);
      return copied;
    };
    if (store?.kind !== "etcd") return copy(keptBackup(name));
    // Loaded on demand, because the etcd client needs packages that a single-machine installation lacks.
    const { withKeptFrames } = await import("../../runtime/storage/engine/inspection/etcd-source.ts");
    return withKeptFrames(store.options, name, copy);
  }).catch((error: unknown) => {
    throw asCommandError(error);
  });
  output.print(`${isFolder ? name : "etcd"} gave a ${describeBackup(info)}`);
  return 0;
}

async function* passedTo(write: Write, frames: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const frame of frames) {
    await write(frame);
    yield frame;
  }
}

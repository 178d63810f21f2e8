import { withKeptFrames } from "../../runtime/engine/inspection/etcd-source.ts";
import { verifyBackup } from "../../runtime/server/backup/backup-file.ts";
import { type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { asCommandError, describeBackup } from "../describe.ts";
import { selectedStore, storeOptions } from "../store/store-options.ts";
import { intoPlace, type Write } from "./destination.ts";

/** `hawser backup --kept`: copies a backup that a leader has kept in etcd into a file. */
export async function copyKept(args: readonly string[], output: CommandOutput): Promise<ExitCode> {
  const options = { ...storeOptions, kept: { type: "string" }, out: { type: "string" } } as const;
  const { values, positionals } = parseOptions("backup", args, options);
  const { kept: name, out } = values;
  const store = selectedStore(values);
  if (!name || !out || out === "-" || store?.kind !== "etcd" || positionals.length > 0)
    throw usageError("backup", "--kept needs a name, --etcd and --out FILE. In a directory, kept/ has the file itself");
  const info = await intoPlace(out, ({ write }) =>
    withKeptFrames(store.options, name, (frames) => verifyBackup(passedTo(write, frames))),
  ).catch((error: unknown) => {
    throw asCommandError(error);
  });
  output.print(`etcd gave a ${describeBackup(info)}`);
  return 0;
}

async function* passedTo(write: Write, frames: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  for await (const frame of frames) {
    await write(frame);
    yield frame;
  }
}

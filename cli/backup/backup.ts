import type { BackupInfo } from "../../runtime/operations/backup/backup-file.ts";
import { messageOf } from "../../runtime/protocol/shared/errors.ts";
import { findLeader, type Leader, operatorOptions, operatorUsage } from "../cluster/admin-client.ts";
import { type Command, CommandError, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { asCommandError, describeBackup } from "../describe.ts";
import { discreet } from "../discreet-command.ts";
import { withByteProgress } from "../progress.ts";
import { assertReplaces, type BackupPlace, dropsOutput, intoPlace, type Write } from "./destination.ts";

export const backupCommand: Command = discreet({
  name: "backup",
  summary: "copy the state of a running service into a file",
  usage: `Takes a backup from the leader of a running service, with every answered command, its sessions and its jobs.
Give the admin endpoints of all members. FILE appears, or is replaced, only when the backup is complete, verified and
on disk. Only its owner can read it. It replaces only a backup of the same store, which a restored store is too.

Usage:
  hawser backup URL... --out FILE [--final]
  hawser backup --kept NAME --etcd URL,URL --out FILE
  hawser backup --kept FOLDER --out FILE

Options:
  --out FILE          where to write the backup; - is standard output
  --final             start a move: the store stops serving clients for good, so the backup misses nothing. An ordinary
                      backup is written to the same place first, and if that fails, the service keeps running. A pipe
                      is tested with the first bytes only. The command is safe to repeat
  --kept NAME         copy a state that a leader has kept in etcd, such as before-log-format-6, or in a folder ….state.
                      It needs no server, and takes the options of hawser restore for etcd
${operatorUsage}

Exit codes: 0 the backup is complete; 2 no backup was written.

Example:
  hawser backup http://127.0.0.1:7001 --out shop.backup`,

  async run(args, output) {
    if (args.some((arg) => /^--kept(=|$)/.test(arg))) return (await import("./kept-backup.ts")).copyKept(args, output);
    const options = { ...operatorOptions, out: { type: "string" }, final: { type: "boolean" } } as const;
    const { values, positionals } = parseOptions("backup", args, options);
    const { out, final: isFinal = false } = values;
    if (out === undefined || out === "") throw usageError("backup", "backup needs --out FILE");
    if (out === "-" && process.stdout.isTTY)
      throw new CommandError("a backup is binary, so it is not written to a terminal");
    if (out === "-" && isFinal && dropsOutput()) {
      throw new CommandError("standard output is discarded, so the final backup would be lost");
    }
    const leader = await findLeader("backup", positionals, values);
    for (const problem of leader.problems) output.printError(problem);
    const take = async ({ write, rehearse }: BackupPlace) => {
      const receive = async (into: Write) => {
        const info = await download(leader, into, output);
        if (out !== "-") await assertReplaces(out, info);
        return info;
      };
      if (!isFinal || leader.isRetired) return receive(write);
      await rehearse(receive);
      try {
        await leader.post("api/retire");
        return await download(leader, write, output);
      } catch (error) {
        const problem = messageOf(error);
        throw new CommandError(`${problem}. The service may have stopped serving: repeat this command`, {
          cause: error,
        });
      }
    };
    const info = await intoPlace(out, take).catch((error: unknown) => {
      throw asCommandError(error);
    });
    const print = out === "-" ? output.printError : output.print;
    print(`${leader.memberId} gave a ${describeBackup(info)}`);
    if (info.isFinal) print("Its store no longer serves clients. Fill the new one with hawser restore --move.");
    return 0;
  },
});

async function download(leader: Leader, write: Write, output: CommandOutput): Promise<BackupInfo> {
  const { verifyBackup } = await import("../../runtime/operations/backup/backup-file.ts");
  async function* written(): AsyncGenerator<Uint8Array> {
    for await (const piece of await leader.read("api/backup")) {
      await write(piece);
      yield piece;
    }
  }
  return withByteProgress(output, { step: "receiving" }, written(), verifyBackup);
}

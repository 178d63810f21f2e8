import { randomUUID } from "node:crypto";
import { rmSync } from "node:fs";
import { type FileHandle, open, realpath, rename, stat } from "node:fs/promises";
import { dirname } from "node:path";
import type { BackupInfo } from "../runtime/server/backup/backup-file.ts";
import { describeBackup, forPeople, Progress } from "./backup-progress.ts";
import { type Command, CommandError, type CommandOutput, parseOptions } from "./command.ts";
import { discreet } from "./discreet-command.ts";
import { findLeader, type Leader, operatorOptions, operatorUsage } from "./operator.ts";

export const backupCommand: Command = discreet({
  name: "backup",
  summary: "copy the state of a running service into a file",
  usage: `Takes a backup from the leader of a running service, with everything that was answered, its sessions and its work.
Give the admin endpoints of all members. FILE appears, or is replaced, only when the backup is whole, checked and on
the disk. Only its owner can read it.

Usage:
  hawser backup URL... --out FILE [--final]

Options:
  --out FILE          where to write the backup; - is standard output
  --final             begin a move: the service's store never serves a client again, so the backup lacks nothing. An
                      ordinary backup is tried first, and if that fails, the service goes on. You may repeat the command
${operatorUsage}

Exit codes: 0 the backup is whole; 2 there is none.

Example:
  hawser backup http://127.0.0.1:7001 --out shop.backup`,

  async run(args, output) {
    const options = { ...operatorOptions, out: { type: "string" }, final: { type: "boolean" } } as const;
    const { values, positionals } = parseOptions("backup", args, options);
    const { out, final: isFinal = false } = values;
    if (out === undefined || out === "") throw new CommandError("backup needs --out FILE (see hawser backup --help)");
    if (out === "-" && process.stdout.isTTY)
      throw new CommandError("a backup is no text, so it is not written to a terminal");
    const leader = await findLeader("backup", positionals, values);
    for (const problem of leader.problems) output.printError(problem);
    const take = async (write: Write) => {
      if (!isFinal) return download(leader, write, output);
      if (!leader.isRetired) await download(leader, async () => {}, output);
      try {
        await leader.post("api/retire");
        return await download(leader, write, output);
      } catch (error) {
        const problem = error instanceof Error ? error.message : String(error);
        throw new CommandError(`${problem}. The service may serve no more: repeat this command`, { cause: error });
      }
    };
    const info = await (out === "-" ? take(toStandardOutput) : atomically(out, take)).catch((error: unknown) => {
      throw forPeople(error);
    });
    const print = out === "-" ? output.printError : output.print;
    print(`${leader.memberId} gave a ${describeBackup(info)}`);
    if (info.isFinal) print("Its store serves no client any more. Fill the new one with hawser restore --move.");
    return 0;
  },
});

type Write = (bytes: Uint8Array) => Promise<void>;

async function download(leader: Leader, write: Write, output: CommandOutput): Promise<BackupInfo> {
  const { verifyBackup } = await import("../runtime/server/backup/backup-file.ts");
  const progress = new Progress("receiving", output);
  async function* written(): AsyncGenerator<Uint8Array> {
    for await (const piece of progress.counting(await leader.read("api/backup"))) {
      await write(piece);
      yield piece;
    }
  }
  return verifyBackup(written()).finally(() => progress.end());
}

function toStandardOutput(bytes: Uint8Array): Promise<void> {
  return new Promise((resolve, reject) => process.stdout.write(bytes, (error) => (error ? reject(error) : resolve())));
}

/** The file keeps its former content unless `fill` succeeds, also if the power fails. */
async function atomically<Result>(out: string, fill: (write: Write) => Promise<Result>): Promise<Result> {
  const path = await realpath(out).catch(() => out);
  if ((await stat(path).catch(() => undefined))?.isFile() === false || /[/\\]$/.test(out)) {
    throw new CommandError(`${out} is no ordinary file: name a file, or write to standard output with --out -`);
  }
  const partial = `${path}.${randomUUID().slice(0, 8)}.partial`;
  const file = await open(partial, "wx", 0o600).catch((error: NodeJS.ErrnoException) => {
    throw new CommandError(`no file can be created in ${dirname(path)} (${error.code})`, { cause: error });
  });
  const remove = () => rmSync(partial, { force: true });
  const interrupted = (signal: NodeJS.Signals) => {
    remove();
    process.kill(process.pid, signal);
  };
  for (const signal of SIGNALS) process.once(signal, interrupted);
  try {
    const result = await flushed(file, () => fill((bytes) => file.appendFile(bytes)));
    await rename(partial, path);
    // Windows cannot flush a directory.
    if (process.platform !== "win32") await flushed(await open(dirname(path)), async () => {});
    return result;
  } finally {
    for (const signal of SIGNALS) process.off(signal, interrupted);
    remove();
  }
}

async function flushed<Result>(file: FileHandle, work: () => Promise<Result>): Promise<Result> {
  try {
    const result = await work();
    await file.sync();
    return result;
  } finally {
    await file.close();
  }
}

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

import type { BackupInfo } from "../runtime/operations/backup/backup-file.ts";
import { CommandError } from "./command.ts";
import { escaped } from "./store/log-lines.ts";

/** One line that says what a backup contains. */
export function describeBackup(info: BackupInfo): string {
  const { index, takenAtUnixMs, version, isFinal, sessionCount, workCount, byteLength, identity } = info;
  const what = `${isFinal ? "final backup" : "backup"} of entry ${index}, taken at ${timeOf(takenAtUnixMs)}`;
  return `${what}; size: ${sizeOf(byteLength)}, version: ${version}, sessions: ${sessionCount}, unfinished jobs: ${workCount}, ${describeStore(identity)}`;
}

/** The names come from a file or a server, so they are quoted. */
export function describeStore(
  identity: { readonly service?: string | null | undefined; readonly storeId?: string | null | undefined } = {},
): string {
  const quoted = (name: string | null | undefined) =>
    typeof name === "string" ? escaped(JSON.stringify(name)) : "unknown";
  return `service: ${quoted(identity.service)}, store: ${quoted(identity.storeId)}`;
}

/** Turns an error with a code, whose message is meant for people, into a CommandError. Returns others as they are. */
export function asCommandError(error: unknown): unknown {
  return error instanceof Error && "code" in error ? new CommandError(error.message, { cause: error }) : error;
}

export function sizeOf(bytes: number): string {
  return bytes < 2 ** 20 ? `${bytes} bytes` : `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}

export function timeOf(unixMs: number): string {
  return new Date(unixMs).toJSON();
}

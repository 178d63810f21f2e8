import type { Finding } from "../../runtime/storage/engine/compaction/index.ts";
import type { EtcdEngineOptions } from "../../runtime/storage/engine/etcd/options.ts";
import { type Command, type CommandOutput, parseOptions, usageError } from "../command.ts";
import { asCommandError } from "../describe.ts";
import { countText } from "../schema/schema-file.ts";
import { escaped } from "./log-lines.ts";
import { selectedStore, storeOptions, storeUsage } from "./store-options.ts";

export const compactCommand: Command = {
  name: "compact",
  summary: "remove the bytes of deleted rows from a stopped server's directory",
  usage: `Rewrites the store of a stopped server, with only its snapshot and the log after it. This removes free pages,
write-ahead files and the remains of older snapshots, which can all contain deleted rows, and frees their space. The
disk needs space for a second copy. It also deletes the states that were kept before upgrades, rollbacks and a new log
format. After a kill or a failure the store is intact, and you can repeat the command.

Stop the server cleanly first, because that replaces the log by a snapshot. Stored answers, idempotency keys, jobs and
timers belong to the state, and stay. docs/operating/erasing.md names every place that can hold a deleted row.

In the snapshot directory of a cluster's member it deletes incomplete snapshots. With --etcd and --member it also
deletes those before the one that the member has promised to the others.

A state on disk is copied into new files, which needs the server's Node and RocksDB's binding. In a cluster that needs
--etcd too, because the member then promises the new files.

With --etcd it also deletes the states that are kept in etcd. Without DIR it does only that, and the servers may run.

Usage:
  hawser compact DIR [--find TEXT]...
  hawser compact DIR --etcd URL,URL --member NAME [--find TEXT]...
  hawser compact --etcd URL,URL

Options:
  --find TEXT             afterwards searches all files for these bytes in UTF-8, and says where they still are
  --member NAME           the memberId of the member whose snapshots are in DIR
${storeUsage}

Exit codes: 0 done; 1 done, but a text was found, or deleted rows may remain; 2 the command could not run.

Example:
  hawser compact /var/lib/shop --find ada@example.com`,

  async run(args, output) {
    const own = { find: { type: "string", multiple: true }, member: { type: "string" } } as const;
    const { values, positionals } = parseOptions("compact", args, { ...storeOptions, ...own });
    const { data, find: texts = [], member: memberId } = values;
    const [directory, ...more] = data === undefined ? positionals : [data, ...positionals];
    const store = selectedStore({ ...values, data: undefined });
    if (directory === undefined && memberId === undefined && texts.length === 0 && store?.kind === "etcd")
      return deleteKeptInEtcd(store.options, output);
    if (!directory || more.length > 0) throw usageError("compact", "compact needs one directory");
    if (texts.includes("")) throw usageError("compact", "--find is empty");
    if ((store === undefined) !== (memberId === undefined))
      throw usageError("compact", "--etcd and --member must be given together");
    const member = store?.kind === "etcd" && memberId !== undefined ? { ...store.options, memberId } : undefined;
    const { compactDirectory } = await import("../../runtime/storage/engine/compaction/index.ts");
    const findings: Finding[] = [];
    try {
      for await (const finding of compactDirectory(directory, { texts, member })) findings.push(finding);
    } catch (error) {
      throw asCommandError(error);
    }
    output.print(`${directory} is compacted.`);
    for (const finding of findings) output.print(lineOf(finding, member !== undefined));
    const has = (types: readonly Finding["type"][]) => findings.some(({ type }) => types.includes(type));
    const isMissed = !has(["inFile", "inEntries", "inSnapshot", "inKeys", "notSearched", "oldCheckpoint"]);
    if (texts.length > 0 && isMissed)
      output.print(`No file contains ${texts.length > 1 ? "any of the texts" : "the text"}.`);
    return isMissed && !has(["laterEntries", "severalSnapshots", "hardLinks", "linkedCheckpoint"]) ? 0 : 1;
  },
};

async function deleteKeptInEtcd(options: Omit<EtcdEngineOptions, "memberId">, output: CommandOutput): Promise<0> {
  const { compactEtcd } = await import("../../runtime/storage/engine/compaction/index.ts");
  try {
    for await (const finding of compactEtcd(options)) output.print(lineOf(finding, false));
  } catch (error) {
    throw asCommandError(error);
  }
  output.print("etcd has no kept state now. docs/operating/erasing.md says how to clear its log and its history.");
  return 0;
}

/** Formats a finding. The line never quotes a search text, because the output may go into a log. */
function lineOf(finding: Finding, isMemberNamed: boolean): string {
  switch (finding.type) {
    case "snapshot":
      return `It keeps the snapshot of entry ${finding.index}, with every row that existed then.`;
    case "laterEntries":
      return `Deleted rows may remain, because no snapshot contains ${countText(finding.count, "entry", "entries")} of the log. Start the server, stop it cleanly, which takes a snapshot, and compact again.`;
    case "severalSnapshots":
      return `Deleted rows may remain, because ${finding.count} snapshots stay. ${
        isMemberNamed
          ? "Those beside the promised one are newer, or belong to another store. Start and stop the member, and compact again. If they stay, delete their files when no store needs them."
          : "Only etcd knows which of them the cluster needs: give --etcd and --member."
      }`;
    case "hardLinks":
      return `Deleted rows may remain, because the former data.mdb has ${countText(finding.count, "hard link")} elsewhere. Delete every such copy.`;
    case "linkedCheckpoint":
      return `Deleted rows may remain, because the former files of the state have ${countText(finding.count, "hard link")} elsewhere. Delete every such copy.`;
    case "oldCheckpoint":
      return `Deleted rows may remain in ${quoted(finding.path)}, which was not rewritten. In a cluster, give --etcd and --member. If it belongs to another store, delete it when that store no longer needs it.`;
    case "inKeys":
      return `Found in ${countText(finding.count, "key")} of the state on disk: each is removed with its row or idempotency key.`;
    case "keptState":
      return `${quoted(finding.path)} is deleted, because that backup had every row of its time.`;
    case "foreignFile":
      return `${quoted(finding.path)} does not belong to hawser, and stays as it is.`;
    case "notSearched":
      return `${quoted(finding.path)} was not searched: ${finding.reason}.`;
    case "inFile":
      return `Found in the file ${quoted(finding.path)}.`;
    case "inEntries":
      return `Found in ${countText(finding.count, "entry", "entries")} of the log, from entry ${finding.firstIndex} on.`;
    case "inSnapshot":
      return `Found in the snapshot of entry ${finding.index}, in ${placeOf(finding)}.`;
  }
}

function placeOf({ record, count, expiresAt }: Finding & { readonly type: "inSnapshot" }): string {
  switch (record) {
    case "State":
      return "the state: a row still contains it";
    case "Response":
      return `${countText(count, "stored answer")}: the client's next command or the end of its session removes an answer`;
    case "Key":
      return `${countText(count, "idempotency key")}, kept until ${new Date(expiresAt).toJSON()}`;
    case "Work":
      return countText(count, "job");
    case "Queued":
      return `${countText(count, "queued job")}: let the ordered queue continue, or cancel a job with hawser jobs --cancel`;
    case "Head":
      return `the key of ${countText(count, "ordered queue")}: it is removed with the queue's last job`;
    case "FailedJob":
      return `${countText(count, "failed job")}: find them with hawser jobs --failed, and use --retry or --drop`;
    case "HandledJob":
      return `${countText(count, "handled job")}, listed for a week: find them with hawser jobs --failed, and use --drop`;
    case "FailedTimer":
      return `${countText(count, "failed timer")}: find them with hawser timers --failed, and use --retry or --cancel`;
    case "Schedule":
      return `the key of ${countText(count, "repeating timer")}: hawser timers --cancel ends one`;
    case "Problem":
      return `${countText(count, "error")} of handlers: each is removed with its failed timer or job, which hawser timers --failed or hawser jobs --failed lists`;
    case "Migration":
      return "the row that a migration read last: let the migration finish";
    case "Waiting":
      return `${countText(count, "timer or job")} waiting for a migration: let the migration finish`;
    case "UndoPart":
    case "UndoTimer":
      return "the undo log of a migration: let the migration finish";
    case "Catalog":
      return "the stored schema";
    case "Timer":
      return `the key of ${countText(count, "timer")}`;
    case "ServerRequest":
      return `${countText(count, "server request")} that no client has acknowledged`;
    case "Session":
      return countText(count, "session");
    default:
      return `${countText(count, "record")} of the type ${record}`;
  }
}

/** Quotes a path, because a file name can have control characters. */
function quoted(path: string): string {
  return escaped(JSON.stringify(path));
}

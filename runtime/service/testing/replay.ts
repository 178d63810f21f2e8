import { createReadStream } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import type { BytesCodec, ClientCodec } from "../../client/codec.ts";
import { type BackupBytes, readBackup } from "../../operations/backup/backup-file.ts";
import type { Answered } from "../../protocol/member/skip-plan.ts";
import { encodeChunk } from "../../protocol/replicated/entry-format.ts";
import { hasServiceState } from "../../protocol/replicated/format-features.ts";
import type { AppliedEntry } from "../../protocol/replicated/replicated-state.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { restoreSnapshot } from "../../server/snapshots/snapshot.ts";
import { checkKeys, text } from "../../shared/shell/check-options.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { openDirectorySource, readLog } from "../../storage/engine/inspection/index.ts";
import { LastAnswered } from "../../storage/engine/last-answered.ts";
import { TestLog } from "./test-log.ts";
import {
  firstMember,
  Machine,
  SHARED_OPTIONS,
  type TestMachine,
  type TestMachineOptions,
  twinOf,
  withOwnCodec,
} from "./test-machine.ts";
import type { TestMember } from "./test-member.ts";

/** Options of `replay`. Give either `directory` or `backup`. */
export interface ReplayOptions<Codec extends ClientCodec = BytesCodec>
  extends Omit<TestMachineOptions<Codec>, "nowUnixMs" | "version" | "rows"> {
  /** The data directory of `lmdbEngine`. It is only read, and its server may be running. */
  readonly directory?: string | undefined;
  /** The path of a backup, or its bytes. */
  readonly backup?: string | BackupBytes | undefined;
}

/** How much of a store a replay has covered. */
export interface Replayed {
  /** The last entry of the snapshot that was restored; 0 without a snapshot. */
  readonly snapshotIndex: number;
  /** Number of entries that were applied after it. A backup has none. */
  readonly entries: number;
  /** How many of them were compared with what clients were told. Format 1 of the log has no outcomes to compare. */
  readonly comparedEntries: number;
}

/** A state machine under test that has the state of a store. Its clock is set to the time of the last entry. */
export interface Replay<Codec extends ClientCodec = BytesCodec> extends TestMachine<Codec> {
  readonly replayed: Replayed;
}

/**
 * Loads a store into new code, as the first start after a deployment would, and changes nothing. Rejects with the
 * `EngineError` that would stop that start, such as `ERR_DIVERGED` or `ERR_STATE_MACHINE_VERSION`, and with
 * `StateMachineFault`.
 *
 * @example
 * ```ts
 * const machine = await replay(() => stateMachine, { directory: "/var/lib/shop" });
 * console.log(machine.replayed.entries);
 * ```
 */
export async function replay<const Codec extends ClientCodec = BytesCodec>(
  make: () => StateMachine,
  options: ReplayOptions<Codec>,
): Promise<Replay<Codec>> {
  return (await replayed(make, options)).machine;
}

export async function replayed<Codec extends ClientCodec>(
  make: () => StateMachine,
  given: ReplayOptions<Codec>,
): Promise<{ readonly machine: Replay<Codec>; readonly log: TestLog }> {
  checkKeys(given, ["directory", "backup", ...SHARED_OPTIONS], "the options of replay");
  const { directory, backup } = given;
  if ((directory === undefined) === (backup === undefined))
    throw new InvalidArgumentError("give either directory or backup");
  const member = firstMember(make, given);
  const options = withOwnCodec(given, member);
  const twin = twinOf(member, make, options);
  const log = new TestLog(member, 0, options.expectedErrors);
  const loaded =
    backup === undefined ? await loadDirectory(log, text("directory", directory)) : await loadBackup(member, backup);
  const { replicated, versions } = member;
  // The backup of a retired store is meant to be served again.
  replicated.service.isRetired = false;
  log.nowUnixMs = replicated.newestUnixMs;
  // The first entry upgrades from a version that the code can no longer run.
  await log.start(replicated.service.version < versions.oldestVersion ? versions.version : replicated.service.version);
  await log.compareWith(twin);
  return { machine: Object.assign(new Machine<Codec>(log, options), { replayed: loaded }), log };
}

async function loadBackup(member: TestMember, backup: string | BackupBytes): Promise<Replayed> {
  const parts = readBackup(typeof backup === "string" ? createReadStream(backup) : backup);
  const chunks: Uint8Array[] = [];
  let index = 0;
  // The backup is read to its end first, so that damage is not mistaken for a bug in the state machine.
  for await (const { records, format, info } of parts) {
    chunks.push(encodeChunk(records, format));
    index = info.index;
  }
  async function* each(): AsyncGenerator<Uint8Array> {
    for (let chunk = chunks.shift(); chunk !== undefined; chunk = chunks.shift()) yield chunk;
  }
  await restoreSnapshot(member, { index, chunks: each() });
  return { snapshotIndex: index, entries: 0, comparedEntries: 0 };
}

async function loadDirectory(log: TestLog, directory: string): Promise<Replayed> {
  const { member } = log;
  const { replicated } = member;
  // It is read before the log, so that the log has its entry.
  const answered = lastAnswerIn(directory);
  const source = await openDirectorySource(directory);
  try {
    const { snapshot } = source;
    if (snapshot?.chunks !== undefined)
      await restoreSnapshot(member, { index: snapshot.index, chunks: snapshot.chunks() });
    const snapshotIndex = replicated.appliedIndex;
    let uncomparedIndex = snapshotIndex;
    for await (const item of readLog(source, snapshotIndex + 1, Number.POSITIVE_INFINITY)) {
      if (item.type === "gone") {
        const problem = `the server has replaced entry ${item.from} by a snapshot during the replay`;
        throw new EngineError("ERR_STORE_FAILED", `${problem}: try again, or replay a copy`);
      }
      load(log, item.entry.index === answered?.index ? { ...item.entry, answered } : item.entry, directory);
      if (!hasServiceState(replicated.service.format)) uncomparedIndex = item.entry.index;
    }
    const comparedEntries = Math.max(0, log.core.comparedIndex - uncomparedIndex);
    return { snapshotIndex, entries: replicated.appliedIndex - snapshotIndex, comparedEntries };
  } finally {
    await source.close();
  }
}

/** A running server overwrites the note in place, so one read alone could have parts of two notes. */
function lastAnswerIn(directory: string): Answered | undefined {
  const file = new LastAnswered(directory);
  const answered = file.read();
  return isDeepStrictEqual(answered, file.read()) ? answered : undefined;
}

/** The advice in a server's errors is for its operator, so these errors get advice for a developer. */
function load(log: TestLog, entry: AppliedEntry, directory: string): void {
  try {
    log.load(entry);
  } catch (error) {
    const { replicated, versions } = log.member;
    const index = log.core.divergedIndex;
    if (index !== undefined) {
      throw new EngineError(
        "ERR_DIVERGED",
        `this code diverges at entry ${index}, where clients got other outcomes: give the new behaviour a new version. ` +
          `To see the entry, run: hawser log ${directory} --from ${index} --to ${index}`,
      );
    }
    if (!(error instanceof EngineError) || replicated.service.version >= versions.oldestVersion) throw error;
    const advice = "A deployment begins with a clean stop, which leaves no such entries, so replay a backup instead";
    throw new EngineError(error.code, `${error.message}. ${advice}`);
  }
}

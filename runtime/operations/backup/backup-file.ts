import { createHash } from "node:crypto";
import { decodeBackupMessage, encodeBackupMessage, frameLength } from "../../../generated/backup/codec.ts";
import type { BackupMessage } from "../../../generated/backup/messages.ts";
import { decodeSnapshotMessage } from "../../../generated/log/codec.ts";
import type { SnapshotRecord } from "../../../generated/log/messages.ts";
import { formatOfSnapshot, type LogFormat } from "../../protocol/replicated/log-formats.ts";
import { identityIn, type StoreIdentity } from "../../protocol/replicated/store-identity.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { isBytes } from "../../protocol/shared/own-bytes.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { StateChunks, systemRowIn } from "../../storage/engine/inspection/state-chunks.ts";
import { WireError } from "../../wire/index.ts";
import type { TimeRepair } from "./restored-time.ts";

/** The bytes of a backup in pieces of any length, such as a stream from `createReadStream`. */
export type BackupBytes = Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** What a backup contains. */
export interface BackupInfo {
  /** The last entry of the log that it contains. */
  readonly index: number;
  readonly takenAtUnixMs: number;
  /** The version of the state machine that was active. */
  readonly version: number;
  /** Whether it was taken after `retire`, so that its store has answered nothing after it. */
  readonly isFinal: boolean;
  readonly sessionCount: number;
  /** Number of jobs that are not done. */
  readonly workCount: number;
  readonly byteLength: number;
  /** @internal Identifies the store's data. Left out if the backup is from a release that did not record that. */
  readonly identity?: StoreIdentity;
  /** @internal Set only by `restoreBackup`, and only if the backup's time was ahead of this machine's clock. */
  readonly timeRepair?: TimeRepair;
}

/** The records of one chunk of a backup. */
export interface BackupPart {
  readonly format: LogFormat;
  readonly chunk: Uint8Array;
  /** The first part begins with `Start`, and in format 2 continues with `Service`. The last one ends with `End`. */
  readonly records: readonly SnapshotRecord[];
  /** Its counts and its length include this part, and nothing after it. */
  readonly info: BackupInfo;
}

/** Yields the bytes of a backup for the chunks of a snapshot. */
export async function* backupFrames(
  chunks: AsyncIterable<Uint8Array>,
  takenAt: number,
  see?: (chunk: Uint8Array) => void,
): AsyncGenerator<Uint8Array> {
  const hash = createHash("sha256");
  const hashed = (message: BackupMessage) => {
    const frame = encodeBackupMessage(message);
    hash.update(frame);
    return frame;
  };
  yield hashed({ type: "BackupStart", takenAt });
  for await (const chunk of chunks) {
    see?.(chunk);
    yield hashed({ type: "BackupChunk", chunk });
  }
  yield encodeBackupMessage({ type: "BackupEnd", digest: hash.digest() });
}

/** The frame that tells the reader of a backup why the rest is missing. */
export function failureFrame(reason: string): Uint8Array {
  return encodeBackupMessage({ type: "BackupFailed", reason: Buffer.from(reason.slice(0, 1_000)).toString() });
}

/**
 * Reads a whole backup, and says what it contains. It needs neither a server nor the state machine. Rejects with an
 * `EngineError`: `ERR_BACKUP_DAMAGED`, or `ERR_STORE_VERSION` if a newer hawser has written the backup.
 *
 * @example
 * ```ts
 * const info = await verifyBackup(createReadStream("shop.backup"));
 * ```
 */
export async function verifyBackup(backup: BackupBytes): Promise<BackupInfo> {
  const parts = readBackup(backup);
  for (;;) {
    const next = await parts.next();
    if (next.done === true) return next.value;
  }
}

/**
 * Yields the records of a backup, chunk by chunk, and throws as `verifyBackup` does. The digest comes last, so the parts are
 * known to be right only when the generator has ended without an error.
 */
export async function* readBackup(backup: BackupBytes): AsyncGenerator<BackupPart, BackupInfo, undefined> {
  const hash = createHash("sha256");
  const contents = new Contents();
  let isComplete = false;
  for await (const frame of framesOf(backup)) {
    if (isComplete) throw damaged("bytes follow its end");
    const isFirst = contents.info.byteLength === 0;
    const message = messageOf(frame, contents.info.byteLength);
    if (isFirst !== (message.type === "BackupStart")) throw damaged("it does not have exactly one start");
    contents.info.byteLength += frame.length;
    if (message.type === "BackupFailed") throw damaged(`the server could not finish it: ${message.reason}`);
    if (message.type === "BackupEnd") {
      if (!hash.digest().equals(message.digest)) throw damaged("its bytes do not have the SHA-256 that its end names");
      isComplete = true;
      continue;
    }
    hash.update(frame);
    if (message.type === "BackupStart") contents.info.takenAtUnixMs = message.takenAt;
    else yield contents.add(message.chunk);
  }
  if (contents.info.byteLength === 0) throw damaged("it is empty");
  if (!isComplete) throw damaged(`it is cut off after ${contents.info.byteLength} bytes`);
  if (!contents.hasEnded) throw damaged("its snapshot has no end");
  return contents.info;
}

/** Checks the order of a snapshot's records, and counts them. */
class Contents {
  readonly info: { -readonly [Name in keyof BackupInfo]: BackupInfo[Name] } = {
    index: 0,
    takenAtUnixMs: 0,
    version: 1,
    isFinal: false,
    sessionCount: 0,
    workCount: 0,
    byteLength: 0,
  };
  hasEnded = false;
  #recordCount = 0;
  #format: LogFormat = 1;
  /** Becomes `undefined` at a chunk that no service has written. */
  #tables: StateChunks | undefined = new StateChunks();

  add(chunk: Uint8Array): BackupPart {
    const { version, message } = snapshotChunkOf(chunk);
    if (message.records.length === 0) throw damaged("a chunk of its snapshot is empty");
    if (this.#recordCount === 0 && version > 1 && message.records[1]?.type !== "Service") throw outOfOrder();
    for (const record of message.records) this.#count(record);
    return { format: this.#format, chunk, records: message.records, info: { ...this.info } };
  }

  #count(record: SnapshotRecord): void {
    const position = this.#recordCount++;
    if (this.hasEnded || (position === 0) !== (record.type === "Start")) throw outOfOrder();
    if (record.type === "Start") this.info.index = record.appliedIndex;
    else if (record.type === "Session") this.info.sessionCount += 1;
    else if (record.type === "Work") this.info.workCount += 1;
    else if (record.type === "State") this.#countQueuedJobs(record.chunk);
    else if (record.type === "Service") {
      if (position !== 1) throw outOfOrder();
      this.#format = formatOfSnapshot(record);
      this.info.version = record.version;
      this.info.isFinal = record.isRetired;
      const identity = identityIn(record.limits);
      if (identity !== undefined) this.info.identity = identity;
    } else if (record.type === "End") {
      if (record.recordCount !== position - 1) throw damaged("records of its snapshot are missing");
      this.hasEnded = true;
    }
  }

  /** The jobs behind the head of an ordered queue are rows of the system tables, and have no record `Work` yet. */
  #countQueuedJobs(chunk: Uint8Array): void {
    const message = this.#tables?.read(chunk);
    if (message === undefined) this.#tables = undefined;
    if (message?.type !== "SystemRows") return;
    const count = message.rows.filter((row) => systemRowIn(row)?.type === "Queued").length;
    this.info.workCount += count;
  }
}

/** Yields each frame in memory of its own, because the source may use the memory of a piece again. */
async function* framesOf(backup: BackupBytes): AsyncGenerator<Uint8Array> {
  let frame = new Uint8Array(HEAD_BYTES);
  let filled = 0;
  let offset = 0;
  for await (const piece of isBytes(backup) ? [backup] : backup) {
    if (!isBytes(piece)) throw new InvalidArgumentError(`a backup consists of bytes, and a piece is a ${typeof piece}`);
    for (let used = 0; used < piece.length;) {
      const part = piece.subarray(used, used + frame.length - filled);
      frame.set(part, filled);
      filled += part.length;
      used += part.length;
      if (filled === HEAD_BYTES) frame = allocateFrame(frame, offset);
      if (filled < frame.length) continue;
      yield frame;
      offset += filled;
      frame = new Uint8Array(HEAD_BYTES);
      filled = 0;
    }
  }
  if (filled === 0) return;
  throw offset === 0
    ? noBackup()
    : damaged(`it is cut off after ${offset + filled} bytes, or other bytes follow its end`);
}

function allocateFrame(head: Uint8Array, offset: number): Uint8Array<ArrayBuffer> {
  const byteLength = frameLength(head) ?? HEAD_BYTES;
  if (byteLength > FRAME_BYTES_MAX)
    throw offset === 0 ? noBackup() : damaged(`the frame at byte ${offset} is too long`);
  const frame = new Uint8Array(byteLength);
  frame.set(head);
  return frame;
}

function messageOf(frame: Uint8Array, offset: number): BackupMessage {
  try {
    return decodeBackupMessage(frame);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    if (offset > 0) throw damaged(`the frame at byte ${offset} cannot be read`, error);
    throw error.path.endsWith("format") ? tooNew(error) : noBackup();
  }
}

function snapshotChunkOf(chunk: Uint8Array): ReturnType<typeof decodeSnapshotMessage> {
  try {
    return decodeSnapshotMessage(chunk);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw error.code === "ERR_WIRE_UNSUPPORTED_VERSION" ? tooNew(error) : damaged("a chunk cannot be read", error);
  }
}

function damaged(problem: string, cause?: Error): EngineError {
  return new EngineError("ERR_BACKUP_DAMAGED", `the backup cannot be used: ${problem}`, cause && { cause });
}

function noBackup(): EngineError {
  return damaged("it does not begin like a backup of hawser. If it is compressed or encrypted, unpack it first");
}

function outOfOrder(): EngineError {
  return damaged("the records of its snapshot are out of order");
}

function tooNew(cause: Error): EngineError {
  const message = "the backup has an unknown format: use the newer hawser that wrote it, unless it is damaged";
  return new EngineError("ERR_STORE_VERSION", message, { cause });
}

/** The magic, the format, the tag and the length. */
const HEAD_BYTES = 14;
const FRAME_BYTES_MAX = 4 * 1024 * 1024;

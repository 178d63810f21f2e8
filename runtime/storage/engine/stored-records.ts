import { crc32 } from "node:zlib";
import { decodeStoreMessage, encodeStoreMessage, encodeStoreMessageInto } from "../../../generated/log/codec.ts";
import type { StoreMessage } from "../../../generated/log/messages.ts";
import {
  decodeEntryMessage,
  decodeMemberMessage,
  encodeEntryMessageInto,
  encodeMemberMessage,
} from "../../../generated/write-ahead/codec.ts";
import { messageOf } from "../../protocol/shared/errors.ts";
import { continuedCrc32 } from "../../wire/index.ts";
import type { Entry } from "./consensus.ts";

/**
 * Encodes and decodes the records of the embedded store and of etcd. Every record has a checksum of its content and of
 * its key. So the checksum detects a flipped bit, a record under another record's key, and a record of another kind.
 *
 * Errors: decoding throws `DamagedRecordError`. The caller adds which record of which file it was.
 */

/** What the embedded store knows about its member. */
export interface MemberRecord {
  /** The last term. */
  readonly term: number;
  /** Ids of the write-ahead files that can have entries which the store lacks, oldest first. */
  readonly files: readonly string[];
}

/** The description of a stored snapshot. */
export interface SnapshotHeader {
  readonly index: number;
  readonly term: number;
  readonly chunkCount: number;
}

/** The description of a snapshot in etcd. */
export interface ClusterSnapshot {
  /** Index of the last entry that the snapshot contains. */
  readonly index: number;
  /** The term of the leader that wrote the snapshot. */
  readonly term: number;
  /** The number under which the chunks are stored. */
  readonly number: number;
  readonly chunkCount: number;
}

/** A claim of the leadership, or its resignation if there is no member id. */
export interface LeaderClaim {
  readonly memberId: string | undefined;
  /** A random number that distinguishes the claims of one member. */
  readonly claim: number;
}

/** A record differs from what was written. The message describes the difference. */
export class DamagedRecordError extends Error {
  override readonly name = "DamagedRecordError";
}

export function encodeEntry(entry: Entry): Uint8Array {
  const { term, checksum, payload } = summed(entry);
  return encodeStoreMessage({ type: "StoredEntry", term, checksum, payload }, formatVersion);
}

/** An entry with its checksum, which is the same in a write-ahead file and in the store. */
export interface SummedEntry extends Entry {
  readonly checksum: number;
}

export function summed({ index, term, payload }: Entry): SummedEntry {
  return { index, term, payload, checksum: checksumOf([index, term], payload) };
}

/** Writes the record of `encodeEntry` at `offset`, and returns where it ends. */
export function encodeEntryInto({ term, checksum, payload }: SummedEntry, target: Uint8Array, offset: number): number {
  return encodeStoreMessageInto({ type: "StoredEntry", term, checksum, payload }, formatVersion, target, offset);
}

/** The maximum overhead of an entry's record, beyond its payload. */
export const envelopeBytesMax = 64;

export function decodeEntry(bytes: Uint8Array, index: number): Entry {
  const { term, checksum, payload } = decodeAs("StoredEntry", bytes);
  verify(checksum, checksumOf([index, term], payload));
  return { index, term, payload };
}

/** Without files the record is the one that every version of hawser reads. */
export function encodeMember({ term, files }: MemberRecord): Uint8Array {
  if (files.length === 0) {
    return encodeStoreMessage({ type: "StoredMember", term, checksum: checksumOf([term]) }, formatVersion);
  }
  const checksum = checksumOf([term], idBytes(files.join("")));
  return encodeMemberMessage({ type: "AheadMember", term, checksum, files: files.map(idBytes) });
}

export function decodeMember(bytes: Uint8Array): MemberRecord {
  if (versionOf(bytes) !== memberFormatMax) {
    const { term, checksum } = decodeAs("StoredMember", bytes);
    verify(checksum, checksumOf([term]));
    return { term, files: [] };
  }
  const { term, checksum, files } = explained(() => decodeMemberMessage(bytes));
  const ids = files.map((id) => Buffer.from(id).toString("hex"));
  verify(checksum, checksumOf([term], idBytes(ids.join(""))));
  return { term, files: ids };
}

/** Writes the record at `offset`, and returns where it ends. `mark`: begins every record of the file. */
export function encodeWriteAheadEntry(
  mark: Uint8Array,
  entry: SummedEntry,
  target: Uint8Array,
  offset: number,
): number {
  const { index, term, checksum, payload } = entry;
  return encodeEntryMessageInto({ type: "AheadEntry", mark, index, term, checksum, payload }, target, offset);
}

export function decodeWriteAheadEntry(bytes: Uint8Array): SummedEntry {
  const { index, term, checksum, payload } = explained(() => decodeEntryMessage(bytes));
  verify(checksum, checksumOf([index, term], payload));
  return { index, term, payload, checksum };
}

/** The payload within a record that this process has just written. Only the byte `end` follows it. */
export function writeAheadPayloadOf(record: Uint8Array, payloadLength: number): Uint8Array {
  return record.subarray(record.length - 1 - payloadLength, record.length - 1);
}

export function encodeSnapshot(header: SnapshotHeader): Uint8Array {
  const { index, term, chunkCount } = header;
  const checksum = checksumOf([index, term, chunkCount]);
  return encodeStoreMessage({ type: "StoredSnapshot", index, term, chunkCount, checksum }, formatVersion);
}

export function decodeSnapshot(bytes: Uint8Array): SnapshotHeader {
  const { index, term, chunkCount, checksum } = decodeAs("StoredSnapshot", bytes);
  verify(checksum, checksumOf([index, term, chunkCount]));
  return { index, term, chunkCount };
}

/** `snapshot`: the snapshot's index in the embedded store, its number in etcd. */
export function encodeChunk(snapshot: number, position: number, chunk: Uint8Array): Uint8Array {
  const checksum = checksumOf([snapshot, position], chunk);
  return encodeStoreMessage({ type: "StoredChunk", checksum, chunk }, formatVersion);
}

export function decodeChunk(bytes: Uint8Array, snapshot: number, position: number): Uint8Array {
  const { checksum, chunk } = decodeAs("StoredChunk", bytes);
  verify(checksum, checksumOf([snapshot, position], chunk));
  return chunk;
}

export function encodeIdentity(storeId: string): Uint8Array {
  const checksum = checksumOf([], textBytes(storeId));
  return encodeStoreMessage({ type: "StoredIdentity", storeId, checksum }, formatVersion);
}

export function decodeIdentity(bytes: Uint8Array): string {
  const { storeId, checksum } = decodeAs("StoredIdentity", bytes);
  verify(checksum, checksumOf([], textBytes(storeId)));
  return storeId;
}

/** The same index always gives the same bytes, because appends compare these bytes. */
export function encodeHead(index: number): Uint8Array {
  return encodeStoreMessage({ type: "StoredHead", index, checksum: checksumOf([index]) }, formatVersion);
}

export function decodeHead(bytes: Uint8Array): number {
  const { index, checksum } = decodeAs("StoredHead", bytes);
  verify(checksum, checksumOf([index]));
  return index;
}

export function encodeLeader({ memberId, claim }: LeaderClaim): Uint8Array {
  const checksum = checksumOf([claim], textBytes(memberId ?? ""));
  return encodeStoreMessage({ type: "StoredLeader", memberId, claim, checksum }, formatVersion);
}

export function decodeLeader(bytes: Uint8Array): LeaderClaim {
  const { memberId, claim, checksum } = decodeAs("StoredLeader", bytes);
  // Releases up to 0.5.0 stored this checksum if they ran on Node 20, whose zlib returns 0 for an empty array.
  const isResignationOfNode20 = memberId === undefined && checksum === 0;
  if (!isResignationOfNode20) verify(checksum, checksumOf([claim], textBytes(memberId ?? "")));
  return { memberId, claim };
}

export function encodeClusterSnapshot(snapshot: ClusterSnapshot): Uint8Array {
  const { index, term, number, chunkCount } = snapshot;
  const checksum = checksumOf([index, term, number, chunkCount]);
  return encodeStoreMessage(
    { type: "StoredClusterSnapshot", index, term, number, chunkCount, checksum },
    formatVersion,
  );
}

export function decodeClusterSnapshot(bytes: Uint8Array): ClusterSnapshot {
  const { index, term, number, chunkCount, checksum } = decodeAs("StoredClusterSnapshot", bytes);
  verify(checksum, checksumOf([index, term, number, chunkCount]));
  return { index, term, number, chunkCount };
}

/** The format version that a record states: its first byte, in every version of the schema. */
export function versionOf(bytes: Uint8Array): number | undefined {
  return bytes[0];
}

/** The newest format that this program reads, which is also the one that it writes. */
export const formatVersion = 1;

/** The same for the member's record in the embedded store, which has this format while there are write-ahead files. */
export const memberFormatMax = 2;

type MessageOf<Type extends StoreMessage["type"]> = Extract<StoreMessage, { readonly type: Type }>;

function decodeAs<Type extends StoreMessage["type"]>(type: Type, bytes: Uint8Array): MessageOf<Type> {
  const { message } = explained(() => decodeStoreMessage(bytes));
  if (!isOfType(message, type)) throw new DamagedRecordError(`it is a ${message.type}, not a ${type}`);
  return message;
}

function explained<T>(decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    throw new DamagedRecordError(messageOf(error), { cause: error });
  }
}

function isOfType<Type extends StoreMessage["type"]>(message: StoreMessage, type: Type): message is MessageOf<Type> {
  return message.type === type;
}

function verify(stored: number, computed: number): void {
  if (stored !== computed) throw new DamagedRecordError(`its checksum is ${stored}, its content's is ${computed}`);
}

/** CRC-32 of the numbers, each as eight big-endian bytes, followed by the bytes. */
function checksumOf(numbers: readonly number[], bytes?: Uint8Array): number {
  for (let position = 0; position < numbers.length; position++) {
    const number = numbers[position] as number;
    scratch.setUint32(8 * position, Math.floor(number / 2 ** 32));
    scratch.setUint32(8 * position + 4, number % 2 ** 32);
  }
  // Calling zlib would take longer than summing these few bytes here.
  const checksum = continuedCrc32(scratchViews[numbers.length] as Uint8Array, 0);
  if (bytes === undefined) return checksum;
  return bytes.length <= loopedBytesMax ? continuedCrc32(bytes, checksum) : crc32(bytes, checksum);
}

/** The bytes of an id in hexadecimal digits. */
function idBytes(id: string): Uint8Array {
  return Buffer.from(id, "hex");
}

function textBytes(text: string): Uint8Array {
  return utf8.encode(text);
}

const utf8 = new TextEncoder();
/** Space for the four numbers of the longest header. */
const scratchBytes = new Uint8Array(32);
const scratchViews = [0, 8, 16, 24, 32].map((length) => scratchBytes.subarray(0, length));
const loopedBytesMax = 192;
const scratch = new DataView(scratchBytes.buffer);

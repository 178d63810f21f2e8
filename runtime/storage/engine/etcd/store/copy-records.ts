import { crc32 } from "node:zlib";
import { decodeStoreMessage, encodeStoreMessage } from "../../../../../generated/member-snapshots/codec.ts";
import type { StoreMessage } from "../../../../../generated/member-snapshots/messages.ts";
import { messageOf } from "../../../../protocol/shared/errors.ts";
import { DamagedRecordError } from "../../stored-records.ts";

/**
 * Encodes and decodes the records about snapshots on the members' disks. They are stored in etcd.
 *
 * Errors: decoding throws `DamagedRecordError`.
 */

/** A snapshot in a file on a member's disk. */
export interface SnapshotFile {
  /** Index of the last entry that the snapshot contains. */
  readonly index: number;
  /** SHA-256 of the manifest in hexadecimal, which identifies the content. */
  readonly digest: string;
  readonly byteLength: number;
}

/** Where other members fetch a member's snapshots, and how both sides prove who they are. */
export interface CopyPlace {
  readonly address: string;
  /** SHA-256 of the member's certificate in hexadecimal; `undefined` without TLS. */
  readonly certificate: string | undefined;
  readonly secret: Uint8Array;
}

/** A member's promise that this file stays on its disk until the record is replaced. */
export interface SnapshotCopy extends SnapshotFile {
  readonly type: "copy";
  /** Whether the member has lost the file. Its content is still accepted, if it comes back from a backup. */
  readonly isLost: boolean;
  /** Index of the member's previous snapshot. The log should keep the entries after it. */
  readonly formerIndex: number;
  readonly place: CopyPlace;
}

/**
 * Says that a member fetches the snapshot of entry `index`. It has a key of its own, so that the digest of the member's
 * last snapshot remains. Earlier versions write it in place of `SnapshotCopy`.
 */
export interface SnapshotFetch {
  readonly type: "fetch";
  readonly index: number;
}

export function encodeCopyRecord(record: SnapshotCopy | SnapshotFetch): Uint8Array {
  const { index } = record;
  if (record.type === "fetch") return sealed({ type: "SnapshotFetch", index, checksum: 0 });
  const { digest, byteLength, formerIndex, isLost, place } = record;
  const { address, certificate, secret } = place;
  return sealed({
    type: "SnapshotCopy",
    index,
    digest: Buffer.from(digest, "hex"),
    byteLength,
    formerIndex,
    isLost,
    address,
    certificate: certificate === undefined ? undefined : Buffer.from(certificate, "hex"),
    secret,
    checksum: 0,
  });
}

export function decodeCopyRecord(bytes: Uint8Array): SnapshotCopy | SnapshotFetch {
  const message = opened(bytes);
  if (message.type === "SnapshotFetch") return { type: "fetch", index: message.index };
  if (message.type === "LogCut") throw new DamagedRecordError("it is a LogCut, not a SnapshotCopy");
  const { index, digest, byteLength, formerIndex, isLost, address, certificate, secret } = message;
  const place = { address, certificate: certificate && hexOf(certificate), secret };
  return { type: "copy", index, digest: hexOf(digest), byteLength, formerIndex, isLost, place };
}

export function encodeLogCut(index: number): Uint8Array {
  return sealed({ type: "LogCut", index, checksum: 0 });
}

export function decodeLogCut(bytes: Uint8Array): number {
  const message = opened(bytes);
  if (message.type !== "LogCut") throw new DamagedRecordError(`it is a ${message.type}, not a LogCut`);
  return message.index;
}

function sealed(message: StoreMessage): Uint8Array {
  return encodeStoreMessage({ ...message, checksum: checksumOf(message) }, 1);
}

function opened(bytes: Uint8Array): StoreMessage {
  let message: StoreMessage;
  try {
    message = decodeStoreMessage(bytes).message;
  } catch (error) {
    throw new DamagedRecordError(messageOf(error), { cause: error });
  }
  const computed = checksumOf(message);
  if (message.checksum === computed) return message;
  throw new DamagedRecordError(`its checksum is ${message.checksum}, its content's is ${computed}`);
}

function checksumOf(message: StoreMessage): number {
  return crc32(encodeStoreMessage({ ...message, checksum: 0 }, 1));
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("hex");
}

/** The first byte of every record: `wire` in `schema/member-snapshots.yaml`. */
export const copyFormat = 2;

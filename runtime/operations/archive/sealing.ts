/** Compresses and encrypts the files of an archive, and checks them when they are read. */

import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from "node:crypto";
import { promisify } from "node:util";
import { brotliCompress, brotliDecompress, constants } from "node:zlib";
import {
  decodeContentMessage,
  decodeFileMessage,
  encodeContentMessage,
  encodeFileMessage,
} from "../../../generated/archive/codec.ts";
import type { ContentMessage, FileMessage } from "../../../generated/archive/messages.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { sha256InPool } from "../../shared/shell/sha256.ts";
import { EngineError } from "../../storage/engine/consensus.ts";
import { WireError } from "../../wire/index.ts";

/** The path is sealed with the content, so a file that was renamed or replaced by another one is noticed. */
export async function seal(path: string, content: ContentMessage, key: string | undefined): Promise<Uint8Array> {
  const body = await promisify(brotliCompress)(encodeContentMessage(content), COMPRESSION);
  if (key === undefined) return sealPlain(path, body);
  // Each file gets its own key and nonce from this salt, because GCM is unsafe if such a pair is used twice.
  const salt = randomBytes(32);
  const cipher = createCipheriv(CIPHER, ...secretsOf(key, salt)).setAAD(Buffer.from(path));
  const encrypted = cipher.update(body);
  // GCM adds no bytes at the end. This call only computes the tag.
  cipher.final();
  return encodeFileMessage({ type: "Encrypted", keyId: idOf(key), salt, mac: cipher.getAuthTag(), body: encrypted });
}

/** Rejects with `ERR_BACKUP_DAMAGED`, with `ERR_STORE_VERSION`, or with `InvalidArgumentError` if the key does not fit. */
export async function unseal(path: string, bytes: Uint8Array, key: string | undefined): Promise<ContentMessage> {
  const body = await bodyOf(path, fileOf(path, bytes), key);
  try {
    return decodeContentMessage(await promisify(brotliDecompress)(body, { maxOutputLength: FILE_BYTES_MAX }));
  } catch (cause) {
    throw new DamagedFileError(path, "has a content that cannot be read", cause);
  }
}

/** For origins and records of the owner, which every key must be able to read. */
export async function sealPlain(path: string, body: Uint8Array): Promise<Uint8Array> {
  return encodeFileMessage({ type: "Plain", digest: await digestOf(path, body), body });
}

/** Rejects with `ERR_BACKUP_DAMAGED`. */
export async function unsealPlain<Content>(
  path: string,
  bytes: Uint8Array,
  decode: (body: Uint8Array) => Content,
): Promise<Content> {
  try {
    return decode(await bodyOf(path, decodeFileMessage(bytes), undefined));
  } catch (cause) {
    throw changed(path, cause);
  }
}

/** What a file says about itself. Returns `undefined` if it is damaged. */
export function isEncrypted(bytes: Uint8Array): boolean | undefined {
  try {
    return decodeFileMessage(bytes).type === "Encrypted";
  } catch {
    return undefined;
  }
}

/** Whether `unseal` has refused a file for its key or its format. */
export function isForeign(error: unknown): error is Error {
  return error instanceof InvalidArgumentError || (error instanceof EngineError && error.code === "ERR_STORE_VERSION");
}

export function damagedArchive(problem: string): EngineError {
  return new EngineError("ERR_BACKUP_DAMAGED", `the archive cannot be used: ${problem}`);
}

/** One file of an archive is lost or changed. Others may have its content too. */
export class DamagedFileError extends EngineError {
  readonly path: string;
  /** The path, and what is wrong with it. */
  readonly problem: string;

  constructor(path: string, fault: string, cause?: unknown) {
    super("ERR_BACKUP_DAMAGED", damagedArchive(`${path} ${fault}`).message, { cause });
    this.path = path;
    this.problem = `${path} ${fault}`;
  }
}

function fileOf(path: string, bytes: Uint8Array): FileMessage {
  try {
    return decodeFileMessage(bytes);
  } catch (cause) {
    if (!(cause instanceof WireError)) throw cause;
    // Only an unknown format number can come from a newer hawser. Any other error, or a file that ends before that
    // number, is damage.
    if (!cause.path.endsWith("format") || bytes.length <= MAGIC_BYTES) throw changed(path, cause);
    const message = `${path} has an unknown format: use the newer hawser that wrote it, unless it is damaged`;
    throw new EngineError("ERR_STORE_VERSION", message, { cause });
  }
}

async function bodyOf(path: string, file: FileMessage, key: string | undefined): Promise<Uint8Array> {
  if (file.type === "Plain") {
    // Otherwise anybody who can write to the archive could replace an encrypted file.
    if (key !== undefined) throw new InvalidArgumentError(`${path} is not encrypted: if you trust it, give no key`);
    if (!(await digestOf(path, file.body)).equals(file.digest)) throw changed(path);
    return file.body;
  }
  if (key === undefined) throw new InvalidArgumentError(`${path} is encrypted: set HAWSER_BACKUP_KEY`);
  if (!idOf(key).equals(file.keyId))
    throw new InvalidArgumentError(
      `${path} is encrypted with another key: set HAWSER_BACKUP_KEY to the key that the server had then`,
    );
  const decipher = createDecipheriv(CIPHER, ...secretsOf(key, file.salt));
  decipher.setAAD(Buffer.from(path)).setAuthTag(file.mac);
  try {
    return Buffer.concat([decipher.update(file.body), decipher.final()]);
  } catch (cause) {
    throw changed(path, cause);
  }
}

function changed(path: string, cause?: unknown): EngineError {
  return new DamagedFileError(path, "was changed, cut or renamed", cause);
}

function digestOf(path: string, body: Uint8Array): Promise<Buffer> {
  return sha256InPool(Buffer.concat([Buffer.from(`${path}\0`), body]));
}

function secretsOf(key: string, salt: Uint8Array): readonly [key: Buffer, nonce: Buffer] {
  const bytes = Buffer.from(hkdfSync("sha256", key, salt, "hawser archive file", 44));
  return [bytes.subarray(0, 32), bytes.subarray(32)];
}

export function idOf(key: string): Buffer {
  return Buffer.from(hkdfSync("sha256", key, "", "hawser archive key id", 8));
}

/** The schema's `maxSize`. */
export const FILE_BYTES_MAX: number = 32 * 1024 * 1024;
const CIPHER = "aes-256-gcm";
const MAGIC_BYTES = 8;
/**
 * This quality makes a log as short as the fastest gzip does, in less than half of its time. With one long chunk, the thread
 * pool seldom waits for a busy event loop.
 */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 1 }, chunkSize: 256 * 1024 };

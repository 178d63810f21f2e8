import { createHash, getFips } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { backoffMs } from "../../protocol/shared/doubling.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { optionalPackage, requireInstalled } from "../../shared/shell/optional-package.ts";
import { sha256InPool } from "../../shared/shell/sha256.ts";
import type { OnRetry, Place } from "./place.ts";
import { hasCode, hasStatus, type Provider, S3Connection, S3Error, type Sdk } from "./s3-connection.ts";
import { createByProposals } from "./s3-proposals.ts";
import { S3Reader } from "./s3-reader.ts";

/**
 * `s3://BUCKET/PREFIX?endpoint=URL&region=NAME&style=virtual`. AWS's library finds the credentials, and what the address leaves
 * out. With `onRetry`, reads are repeated for some minutes. Throws `InvalidArgumentError`.
 */
export function s3Place(address: string, onRetry?: OnRetry): Place {
  const { bucket: Bucket, prefix, ...provider } = partsOf(address);
  const sdk = optionalPackage<Sdk>("@aws-sdk/client-s3", "an archive in S3", () =>
    requireInstalled("@aws-sdk/client-s3"),
  );
  // AWS reserves this suffix for directory buckets, and its library recognizes them by it too.
  const isDirectoryBucket = Bucket.endsWith("--x-s3");
  const connection = new S3Connection(sdk, provider);
  const reader = new S3Reader(connection, { sdk, Bucket, prefix, isDirectoryBucket }, onRetry);
  const put = async (path: string, Body: Uint8Array, IfNoneMatch?: "*") => {
    const input = { Bucket, Key: prefix + path, Body, IfNoneMatch, ...(await checksumOf(Body, isDirectoryBucket)) };
    const isConfirmed = await connection.request(async ({ client, options, watch, hadBody }) => {
      const { ETag } = await client.send(watch(new sdk.PutObjectCommand(input)), options);
      return Boolean(ETag) && !hadBody();
    });
    // S3 answers with an ETag and no body. Any other success may be a proxy's, and counts only if the file is there.
    if (!isConfirmed && !(await reader.isListed(path)))
      throw new S3Error("an upload was acknowledged but not stored, as by a proxy or a wrong endpoint", true);
  };
  // The condition also protects the file from a writer that makes no proposals, or whose listings come from another region.
  const putIfAbsent = async (path: string, bytes: Uint8Array) => {
    for (let conflictCount = 0; ; conflictCount++) {
      try {
        return await put(path, bytes, "*");
      } catch (error) {
        // The caller reads the file back to learn who has won.
        if (hasStatus(error, PRECONDITION_FAILED)) return;
        if (hasStatus(error, NOT_IMPLEMENTED) || hasCode(error, "NotImplemented")) return put(path, bytes);
        // S3 asks for a retry, because the other request may fail too.
        if (!hasStatus(error, CONFLICT) || conflictCount === CONFLICTS_MAX) throw error;
        await delay(backoffMs(conflictCount, PAUSE_MIN_MS, PAUSE_MAX_MS), undefined, { signal: connection.closed });
      }
    }
  };
  const removeOne = (path: string) =>
    connection
      .request(({ client, options, watch }) =>
        client.send(watch(new sdk.DeleteObjectCommand({ Bucket, Key: prefix + path })), options),
      )
      // S3 confirms the deletion of a missing file, but Google's storage refuses it, as in the retry after a lost answer.
      .catch((error) => (hasCode(error, "NoSuchKey") ? undefined : Promise.reject(error)));
  const place: Place = {
    name: `s3://${Bucket}/${prefix}`,
    isInClearText: connection.isInClearText,
    write: put,
    create: (path, bytes) => createByProposals(place, path, bytes, (chosen) => putIfAbsent(path, chosen)),
    read: (path) => reader.read(path),
    has: (path) => reader.has(path),
    folders: () => reader.list("", "", "folders"),
    files: (folder, start = "") => reader.list(`${folder}/`, start, "files"),
    // Stores differ in the checksum that they want for a deletion of many objects, and some lack that call.
    async remove(folder, names) {
      for (let from = 0; from < names.length; from += DELETIONS_AT_ONCE)
        await Promise.all(names.slice(from, from + DELETIONS_AT_ONCE).map((name) => removeOne(`${folder}/${name}`)));
    },
    close: () => connection.close(),
  };
  return place;
}

/**
 * A bucket with a default retention of Object Lock refuses a write without a checksum. MD5 is preferred, because more stores
 * support it, but directory buckets do not, and FIPS mode forbids it.
 */
async function checksumOf(
  bytes: Uint8Array,
  isDirectoryBucket: boolean,
): Promise<{ readonly ContentMD5: string } | { readonly ChecksumSHA256: string }> {
  if (isDirectoryBucket || getFips() === 1) return { ChecksumSHA256: (await sha256InPool(bytes)).toString("base64") };
  // Node has no asynchronous MD5, so the event loop takes it in pieces.
  const hash = createHash("md5");
  for (let from = 0; from < bytes.length; from += MD5_BYTES_PER_TURN) {
    if (from > 0) await nextTurn();
    hash.update(bytes.subarray(from, from + MD5_BYTES_PER_TURN));
  }
  return { ContentMD5: hash.digest("base64") };
}

function partsOf(address: string): Provider & { readonly bucket: string; readonly prefix: string } {
  const [, bucket, path = "", query = ""] = /^s3:\/\/([\w.-]+)(?:\/([^?]*))?(?:\?(.*))?$/i.exec(address) ?? [];
  const { endpoint, region, style = "path", ...others } = Object.fromEntries(new URLSearchParams(query));
  const hasValidQuery =
    Object.keys(others).length === 0 &&
    /^https?:\/\/[^@]+$/.test(endpoint ?? "http://-") &&
    ["path", "virtual"].includes(style);
  // The address is not repeated, because people put credentials into it.
  if (bucket === undefined || !hasValidQuery) {
    throw new InvalidArgumentError(
      "an archive in S3 has the address s3://BUCKET/PREFIX, and optionally ?endpoint=https://HOST&region=NAME&style=virtual. Credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
    );
  }
  const prefix = path.split("/").filter((part) => part !== "");
  return {
    bucket,
    prefix: prefix.map((part) => `${part}/`).join(""),
    endpoint,
    region,
    hasPathStyle: style === "path",
  };
}

/** This takes about half a millisecond. */
const MD5_BYTES_PER_TURN = 256 * 1024;
const DELETIONS_AT_ONCE = 16;
/** With these pauses, conflicts may last for five seconds. */
const CONFLICTS_MAX = 8;
const PAUSE_MIN_MS = 100;
const PAUSE_MAX_MS = 1_000;
const CONFLICT = 409;
const PRECONDITION_FAILED = 412;
const NOT_IMPLEMENTED = 501;

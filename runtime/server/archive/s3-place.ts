import { createHash, getFips } from "node:crypto";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { nextTurn } from "../../shell/next-turn.ts";
import { optionalPackage, requireInstalled } from "../../shell/optional-package.ts";
import { sha256InPool } from "../../shell/sha256.ts";
import type { OnRetry, Place } from "./place.ts";
import { S3Connection, S3Error, type Sdk, statusOf } from "./s3-connection.ts";
import { S3Reader } from "./s3-reader.ts";

/**
 * `s3://BUCKET/PREFIX?endpoint=URL&region=NAME`. AWS's library finds the credentials, and what the address leaves out. With
 * `onRetry`, reads are repeated for some minutes. Throws `InvalidArgumentError`.
 */
export function s3Place(address: string, onRetry?: OnRetry): Place {
  const { bucket: Bucket, prefix, endpoint, region } = partsOf(address);
  const sdk = optionalPackage<Sdk>("@aws-sdk/client-s3", "an archive in S3", () =>
    requireInstalled("@aws-sdk/client-s3"),
  );
  const connection = new S3Connection(sdk, endpoint, region);
  const reader = new S3Reader(connection, { sdk, Bucket, prefix }, onRetry);
  const put = async (path: string, Body: Uint8Array, IfNoneMatch?: "*") => {
    const input = { Bucket, Key: prefix + path, Body, IfNoneMatch, ...(await checksumOf(Body)) };
    const isConfirmed = await connection.request(async ({ client, options, watch, hadBody }) => {
      const { ETag } = await client.send(watch(new sdk.PutObjectCommand(input)), options);
      return Boolean(ETag) && !hadBody();
    });
    // S3 answers with an ETag and no body. Any other success may be a proxy's, and counts only if the file is there.
    if (!isConfirmed && !(await reader.list("", path, "files")).includes(path))
      throw new S3Error("an upload was acknowledged but not stored, as by a proxy or a wrong endpoint", true);
  };
  return {
    name: `s3://${Bucket}/${prefix}`,
    isInClearText: connection.isInClearText,
    write: put,
    async create(path, bytes) {
      // Some providers ignore the condition. With this check, only writes at the same moment can overwrite each other there.
      if ((await reader.read(path)) !== undefined) return;
      await put(path, bytes, "*").catch(async (error: S3Error) => {
        const cause = (error.cause ?? error) as Error;
        // A provider without conditional writes gets a plain one. A failed condition is no error, because the caller
        // reads the file back to learn who has won.
        if (statusOf(cause) === NOT_IMPLEMENTED || cause.name === "NotImplemented") await put(path, bytes);
        else if (statusOf(cause) !== PRECONDITION_FAILED) throw error;
      });
    },
    read: (path) => reader.read(path),
    has: (path) => reader.has(path),
    folders: () => reader.list("", "", "folders"),
    files: (folder, start = "") => reader.list(`${folder}/`, start, "files"),
    // Stores differ in the checksum that they want for a deletion of many objects, and some lack that call.
    async remove(folder, names) {
      const removeOne = (name: string) =>
        connection.request(({ client, options, watch }) =>
          client.send(watch(new sdk.DeleteObjectCommand({ Bucket, Key: `${prefix}${folder}/${name}` })), options),
        );
      for (let from = 0; from < names.length; from += DELETIONS_AT_ONCE)
        await Promise.all(names.slice(from, from + DELETIONS_AT_ONCE).map(removeOne));
    },
    close: () => connection.close(),
  };
}

/**
 * A bucket with a default retention of Object Lock refuses a write without a checksum. MD5 is preferred, because more stores
 * support it, but FIPS mode forbids it.
 */
async function checksumOf(
  bytes: Uint8Array,
): Promise<{ readonly ContentMD5: string } | { readonly ChecksumSHA256: string }> {
  if (getFips() === 1) return { ChecksumSHA256: (await sha256InPool(bytes)).toString("base64") };
  // Node has no asynchronous MD5, so the event loop takes it in pieces.
  const hash = createHash("md5");
  for (let from = 0; from < bytes.length; from += MD5_BYTES_PER_TURN) {
    if (from > 0) await nextTurn();
    hash.update(bytes.subarray(from, from + MD5_BYTES_PER_TURN));
  }
  return { ContentMD5: hash.digest("base64") };
}

function partsOf(
  address: string,
): Readonly<Record<"bucket" | "prefix", string> & Record<"endpoint" | "region", string | undefined>> {
  const [, bucket, path = "", query = ""] = /^s3:\/\/([\w.-]+)(?:\/([^?]*))?(?:\?(.*))?$/i.exec(address) ?? [];
  const { endpoint, region, ...others } = Object.fromEntries(new URLSearchParams(query));
  // The address is not repeated, because people put credentials into it.
  if (bucket === undefined || Object.keys(others).length > 0 || !/^https?:\/\/[^@]+$/.test(endpoint ?? "http://-")) {
    throw new InvalidArgumentError(
      "an archive in S3 has the address s3://BUCKET/PREFIX, and optionally ?endpoint=https://HOST&region=NAME. Credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
    );
  }
  const prefix = path.split("/").filter((part) => part !== "");
  return { bucket, prefix: prefix.map((part) => `${part}/`).join(""), endpoint, region };
}

/** This takes about half a millisecond. */
const MD5_BYTES_PER_TURN = 256 * 1024;
const DELETIONS_AT_ONCE = 16;
const PRECONDITION_FAILED = 412;
const NOT_IMPLEMENTED = 501;

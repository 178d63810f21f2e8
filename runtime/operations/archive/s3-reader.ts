import type { Readable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import { nextBackoffMs } from "../../protocol/shared/doubling.ts";
import { limits } from "../../server/limits.ts";
import type { OnRetry } from "./place.ts";
import { type Attempt, hasCode, hasStatus, type S3Connection, S3Error, type Sdk } from "./s3-connection.ts";
import { FILE_BYTES_MAX } from "./sealing.ts";

interface S3Folder {
  readonly sdk: Sdk;
  readonly Bucket: string;
  readonly prefix: string;
  /** Such a bucket lists only whole folders. */
  readonly isDirectoryBucket: boolean;
}

/** Reads files and listings below a prefix. With `onRetry`, it repeats a failed read for some minutes. */
export class S3Reader {
  readonly #connection: S3Connection;
  readonly #folder: S3Folder;
  readonly #onRetry: OnRetry | undefined;
  #hasAnswered = false;
  /** Set once the provider has refused the head of a file that it lists. */
  #onlyLists = false;

  constructor(connection: S3Connection, folder: S3Folder, onRetry: OnRetry | undefined) {
    this.#connection = connection;
    this.#folder = folder;
    this.#onRetry = onRetry;
  }

  /**
   * Reads a file. After a truncated answer it asks only for the rest, which is safe because a name never gets other
   * bytes.
   */
  async read(path: string): Promise<Uint8Array | undefined> {
    const { sdk, Bucket, prefix } = this.#folder;
    let [pieces, size, sizeMax]: [Uint8Array[], number, number] = [[], 0, 0];
    const get = async ({ client, options, watch }: Attempt) => {
      const input = { Bucket, Key: prefix + path, Range: size === 0 ? undefined : `bytes=${size}-` };
      const { Body, ContentRange, ContentLength } = await client.send(watch(new sdk.GetObjectCommand(input)), options);
      // A provider that ignores the range sends the whole file again.
      if (ContentRange === undefined) [pieces, size] = [[], 0];
      const end = size + (ContentLength ?? Number.POSITIVE_INFINITY);
      for await (const piece of Body as Readable) {
        options.abortSignal.throwIfAborted();
        // The last piece is not kept for another try, because a range behind the end would be refused.
        if (size + piece.length >= end) return Buffer.concat([...pieces, piece]);
        pieces.push(piece);
        size += piece.length;
        sizeMax = Math.max(sizeMax, size);
        // No valid file is this long, so the rest is not worth its memory. The caller refuses what was read.
        if (size > FILE_BYTES_MAX) break;
      }
      return Buffer.concat(pieces);
    };
    return this.#withRetries(path, get, () => sizeMax).catch((error) =>
      hasCode(error, "NoSuchKey") ? undefined : Promise.reject(error),
    );
  }

  /** Providers charge less for a head than for a listing. But its errors have no body, so only a listing proves an absence. */
  async has(path: string): Promise<boolean> {
    const { sdk, Bucket, prefix } = this.#folder;
    const head = ({ client, options, watch }: Attempt) =>
      client.send(watch(new sdk.HeadObjectCommand({ Bucket, Key: prefix + path })), options);
    let isForbidden = false;
    try {
      if (!this.#onlyLists && (await this.#connection.request(head)).ETag) return true;
    } catch (error) {
      isForbidden = hasStatus(error, FORBIDDEN);
    }
    const isListed = await this.isListed(path);
    // Credentials that may only write and list would get this refusal for every file, so later calls save the request.
    this.#onlyLists ||= isListed && isForbidden;
    return isListed;
  }

  async isListed(path: string): Promise<boolean> {
    const [folder, name = ""] = path.split("/");
    return (await this.list(`${folder}/`, name, "files")).includes(name);
  }

  /** The names that begin with `start`. `folder` is empty, or ends with a slash. */
  async list(folder: string, start: string, kind: "folders" | "files"): Promise<readonly string[]> {
    const { sdk, Bucket, prefix, isDirectoryBucket } = this.#folder;
    const Prefix = prefix + folder + (isDirectoryBucket ? "" : start);
    const names: string[] = [];
    let ContinuationToken: string | undefined;
    do {
      const input = { Bucket, Prefix, Delimiter: "/", ContinuationToken };
      const page = await this.#withRetries(
        `the listing of ${folder || "its chains"}`,
        async ({ client, options, watch }) => {
          const found = await client.send(watch(new sdk.ListObjectsV2Command(input)), options);
          // Any other document, or none, would look like an empty archive.
          if ((found.IsTruncated ?? found.Name ?? found.Contents ?? found.CommonPrefixes) !== undefined) return found;
          throw new S3Error("the answer is not an S3 listing", true);
        },
      );
      const keys =
        kind === "files" ? page.Contents?.map(({ Key }) => Key) : page.CommonPrefixes?.map(({ Prefix }) => Prefix);
      for (const key of keys ?? []) names.push((key ?? "").slice(prefix.length + folder.length).replace(/\/$/, ""));
      const next = page.NextContinuationToken;
      // A part of a listing looks like an archive that ends earlier, and a restore would lose the rest.
      if (next ? next === ContinuationToken : page.IsTruncated)
        throw new Error("the provider has cut a listing short, and gives no token for the rest of ListObjectsV2");
      ContinuationToken = next;
    } while (ContinuationToken);
    return names.filter((name) => name.startsWith(start));
  }

  /** `received` counts the bytes so far. A read that advances is never abandoned. */
  async #withRetries<Result>(
    what: string,
    call: (attempt: Attempt) => Promise<Result>,
    received = () => 0,
  ): Promise<Result> {
    let [pauseMs, failingSince] = [0, performance.now()];
    for (;;) {
      const before = received();
      try {
        const result = await this.#connection.request(call);
        this.#hasAnswered = true;
        return result;
      } catch (error) {
        if (received() > before) [pauseMs, failingSince] = [0, performance.now()];
        // A mistyped endpoint should not take minutes.
        const patienceMs = limits.archiveReadRetryMs * (this.#hasAnswered ? 1 : FIRST_TIMEOUT_FRACTION);
        const isPassing = error instanceof S3Error && error.isPassing;
        if (this.#onRetry === undefined || !isPassing || performance.now() - failingSince > patienceMs) throw error;
        this.#onRetry(`${what}: ${error.message}`);
        await delay(pauseMs, undefined, { signal: this.#connection.closed });
        pauseMs = nextBackoffMs(pauseMs, PAUSE_MIN_MS, PAUSE_MAX_MS);
      }
    }
  }
}

const FORBIDDEN = 403;
const PAUSE_MIN_MS = 250;
const PAUSE_MAX_MS = 10_000;
const FIRST_TIMEOUT_FRACTION = 1 / 15;

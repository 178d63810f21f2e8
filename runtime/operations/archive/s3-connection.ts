import { Readable } from "node:stream";
import { limits } from "../../server/limits.ts";
import { leavesMachineInClearText } from "../../shared/shell/clear-text.ts";
import { sha256InPool } from "../../shared/shell/sha256.ts";

export type Sdk = typeof import("@aws-sdk/client-s3");
type Client = InstanceType<Sdk["S3Client"]>;

/** Where the requests go. The environment gives what is `undefined`. */
export interface Provider {
  readonly endpoint: string | undefined;
  readonly region: string | undefined;
  /** Whether an endpoint gets the bucket in the path, and not in front of its host name. AWS's own ones get the latter. */
  readonly hasPathStyle: boolean;
}

/** What one try of a request works with. */
export interface Attempt {
  readonly client: Client;
  readonly options: { readonly abortSignal: AbortSignal };
  /** Makes the bytes of a command count as progress, and refuses an answer that is a web page. */
  watch<Command extends { readonly middlewareStack: unknown }>(command: Command): Command;
  /** Whether the last answer to a watched command had a body. */
  hadBody(): boolean;
}

/** A failed request. `isPassing`: whether the same request may succeed later. */
export class S3Error extends Error {
  readonly isPassing: boolean;

  constructor(message: string, isPassing: boolean, cause?: unknown) {
    super(message, { cause });
    this.isPassing = isPassing;
  }
}

/**
 * AWS's client, with an idle timeout, with credentials that are read again after a refusal, and with errors that name
 * their status.
 */
export class S3Connection {
  readonly #sdk: Sdk;
  readonly #endpoint: string | undefined;
  readonly #region: string | undefined;
  readonly #hasPathStyle: boolean;
  readonly #closing = new AbortController();
  readonly #running = new Map<AbortController, Client>();
  #client: Client;
  /** A profile's region may be meant for AWS, while the archive is at a provider that refuses it. */
  #usesProfileRegion = true;

  constructor(sdk: Sdk, { endpoint, region, hasPathStyle }: Provider) {
    const { AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, AWS_REGION, AWS_DEFAULT_REGION } = process.env;
    this.#sdk = sdk;
    this.#endpoint = endpoint ?? (AWS_ENDPOINT_URL_S3 || AWS_ENDPOINT_URL || undefined);
    this.#region = region ?? (AWS_REGION || AWS_DEFAULT_REGION || undefined);
    this.#hasPathStyle = hasPathStyle;
    this.#client = this.#newClient();
  }

  get isInClearText(): boolean {
    const url = URL.parse(this.#endpoint ?? "");
    return url !== null && leavesMachineInClearText(url);
  }

  get closed(): AbortSignal {
    return this.#closing.signal;
  }

  /** Rejects with `S3Error`, whose cause is the library's error. */
  async request<Result>(call: (attempt: Attempt) => Promise<Result>): Promise<Result> {
    const client = this.#client;
    try {
      return await this.#attempt(call);
    } catch (error) {
      if (!isRefusal(error)) throw described(error);
      // The library keeps credentials from a file for ever, because they have no date of expiry.
      if (client === this.#client) this.#renew(error);
    }
    return this.#attempt(call).catch((error: unknown) => Promise.reject(described(error)));
  }

  close(): void {
    this.#closing.abort(new S3Error("the archive was closed", false));
    for (const request of this.#running.keys()) request.abort(this.closed.reason);
    this.#client.destroy();
  }

  /** One limit covers finding credentials, connecting and both bodies, each of which can hang. */
  async #attempt<Result>(call: (attempt: Attempt) => Promise<Result>): Promise<Result> {
    this.closed.throwIfAborted();
    const own = new AbortController();
    const { signal } = own;
    const ended = new Promise<never>((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
    const silenceMs = limits.archiveRequestTimeoutMs;
    const client = this.#client;
    const timer = setTimeout(() => {
      // The idle connections have probably died with this one, and each would take as long to fail.
      if (sharesConnections(client, this.#client)) this.#client = this.#newClient();
      own.abort(new S3Error(`no answer within ${silenceMs} ms`, true));
    }, silenceMs);
    const transfer: Transfer = { hadBody: false, progressed: () => this.#running.has(own) && timer.refresh() };
    const attempt: Attempt = {
      client,
      options: { abortSignal: signal },
      watch: (command) => watched(command, transfer),
      hadBody: () => transfer.hadBody,
    };
    this.#running.set(own, client);
    try {
      return await Promise.race([ended, call(attempt)]);
    } finally {
      clearTimeout(timer);
      this.#running.delete(own);
      const isInUse = [this.#client, ...this.#running.values()].some((other) => sharesConnections(client, other));
      if (!isInUse) client.destroy();
    }
  }

  #renew({ name }: Error): void {
    if (WRONG_REGION.has(name)) this.#usesProfileRegion = !this.#usesProfileRegion;
    // The connections stay, with the requests that are in progress on them.
    this.#client = this.#newClient({ requestHandler: this.#client.config.requestHandler });
  }

  #newClient(kept: Pick<Client["config"], "requestHandler"> | object = {}): Client {
    const { S3Client } = this.#sdk;
    const endpoint = this.#endpoint;
    const fromFiles = { ignoreCache: true } as object;
    let found: Promise<string> | undefined;
    const ofProfile = () => {
      found ??= new S3Client(fromFiles).config.region().catch(() => DEFAULT_REGION);
      return found;
    };
    return new S3Client({
      ...kept,
      ...fromFiles,
      ...(endpoint !== undefined && { endpoint, forcePathStyle: this.#hasPathStyle }),
      region: this.#region ?? (this.#usesProfileRegion ? ofProfile : DEFAULT_REGION),
      followRegionRedirects: true,
      // Each file has a checksum of its own, and many stores refuse those that the library adds by default.
      requestChecksumCalculation: "WHEN_REQUIRED",
      responseChecksumValidation: "WHEN_REQUIRED",
    });
  }
}

function sharesConnections(one: Client, other: Client): boolean {
  return one.config.requestHandler === other.config.requestHandler;
}

/** The part of the library's requests and responses that is used here. */
interface Message {
  readonly method?: string;
  readonly statusCode?: number;
  readonly headers: Record<string, string | undefined>;
  body?: unknown;
}

interface Transfer {
  hadBody: boolean;
  progressed(): void;
}

type Send = (args: { request: Message }) => Promise<{ response: Message }>;

/**
 * The step is the last before the network, so the request is signed already, and each retry of the library passes it
 * again.
 */
function watched<Command extends { readonly middlewareStack: unknown }>(command: Command, transfer: Transfer): Command {
  async function* counted(pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      transfer.progressed();
      yield piece;
    }
  }
  const streamOf = (pieces: Iterable<Uint8Array> | AsyncIterable<Uint8Array>) =>
    Readable.from(counted(pieces), { objectMode: false });
  const middleware = (next: Send): Send => {
    return async (args) => {
      const { body } = args.request;
      const request = body instanceof Uint8Array ? { ...args.request, body: streamOf(slicesOf(body)) } : args.request;
      const result = await next({ ...args, request });
      const { response } = result;
      const answer = response.body as Readable;
      transfer.progressed();
      const pieces: AsyncIterableIterator<Buffer> = answer[Symbol.asyncIterator]();
      const first: Buffer | undefined = (await pieces.next()).value;
      transfer.hadBody = first !== undefined;
      if (isWebPage(request, response, first)) {
        answer.destroy();
        throw new S3Error(`status ${response.statusCode} with a web page, as from a proxy or a wrong endpoint`, true);
      }
      response.body = streamOf(first === undefined ? [] : rejoined(first, pieces));
      return result;
    };
  };
  const stack = command.middlewareStack as { add(step: typeof middleware, options: object): void };
  stack.add(middleware, { step: "deserialize", priority: "low" });
  stack.add(withBodyDigest, { step: "build" });
  return command;
}

/** The signature covers the body's digest. Without this header, the library would compute it on the event loop. */
function withBodyDigest(next: Send): Send {
  return async (args) => {
    const { body, headers } = args.request;
    if (body instanceof Uint8Array) headers["x-amz-content-sha256"] = (await sha256InPool(body)).toString("hex");
    return next(args);
  };
}

/**
 * The library would mistake a web page with the status 200 for an empty listing, or for a stored file. But the type alone
 * does not tell, because some stores label their empty answers and their XML as HTML.
 */
function isWebPage({ method }: Message, { headers, statusCode }: Message, start: Buffer | undefined): boolean {
  if (!headers["content-type"]?.startsWith("text/html")) return false;
  // The writer has its own check, which also finds a wrong answer of another type.
  if (method === "PUT" && statusCode === 200) return false;
  if (start === undefined) return method === "GET";
  // The declaration of XML may arrive in a piece of its own.
  return !/^\s*(<\?xml[^>]*>\s*)?(<(Error|ListBucketResult)\b|$)/.test(start.toString("latin1", 0, 200));
}

async function* rejoined(first: Uint8Array, rest: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  yield* rest;
}

function* slicesOf(bytes: Uint8Array): Generator<Uint8Array> {
  for (let from = 0; from < bytes.length; from += SLICE_BYTES) yield bytes.subarray(from, from + SLICE_BYTES);
}

/** Whether a request has failed with this HTTP status. */
export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof S3Error && statusOf(error.cause ?? error) === status;
}

/** Whether a request has failed with this code of S3. */
export function hasCode(error: unknown, code: string): boolean {
  return error instanceof S3Error && error.cause instanceof Error && error.cause.name === code;
}

function statusOf(error: unknown): number | undefined {
  const { $metadata, $response } = error as { $metadata?: { httpStatusCode?: number }; $response?: Message };
  return $metadata?.httpStatusCode ?? $response?.statusCode;
}

/** S3 answers expired and unknown credentials with 400 or 403. */
function isRefusal(error: unknown): error is Error {
  return !(error instanceof S3Error) && [400, 401, 403].includes(statusOf(error) ?? 0);
}

function described(thrown: unknown): S3Error {
  // A connection that was tried at several addresses fails with an empty message.
  const error = (thrown instanceof AggregateError ? thrown.errors[0] : thrown) as Error & { readonly Code?: string };
  if (error instanceof S3Error) return new S3Error(error.message.split("\n")[0] ?? "", error.isPassing);
  const status = statusOf(error);
  const [message = ""] = error.message.split("\n");
  // An error without a status is usually one of the network, which may recover. Missing credentials do not appear by
  // waiting.
  if (status === undefined) return new S3Error(message, error.name !== "CredentialsProviderError", error);
  if (error.Code === undefined) return new S3Error(`status ${status}, and no complete answer from S3`, true, error);
  const isPassing = status >= 500 || status === 408 || status === 429 || error.Code === "RequestTimeout";
  const cure = WRONG_STYLE.has(error.Code) ? " (add style=virtual to the query of the archive's address)" : "";
  return new S3Error(`status ${status}, ${error.Code}: ${message}${cure}`, isPassing, error);
}

const DEFAULT_REGION = "us-east-1";
const WRONG_REGION: ReadonlySet<string> = new Set([
  "AuthorizationHeaderMalformed",
  "InvalidRegion",
  "InvalidRegionName",
]);
/** How Alibaba OSS and Tencent COS refuse a bucket in the path. */
const WRONG_STYLE: ReadonlySet<string> = new Set(["SecondLevelDomainForbidden", "PathStyleDomainForbidden"]);
/**
 * An upload is sent in slices, each of which restarts the idle timeout. So a slow connection does not count as silent.
 */
const SLICE_BYTES = 16 * 1024;

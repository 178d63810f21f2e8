import { createHmac, randomBytes, timingSafeEqual, X509Certificate } from "node:crypto";
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  request,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import { connect, type Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { wrongOption } from "../../../protocol/shared/option-errors.ts";
import { errorCodeOf } from "../../data-directory.ts";
import { hostOf, portOf, withPort } from "../client/addresses.ts";
import { limits } from "../limits.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import {
  DamagedSnapshotError,
  digestOf,
  type Progressed,
  type SnapshotFiles,
  TransferError,
} from "./snapshot-files.ts";

/**
 * Serves this member's snapshots to the others, and fetches theirs, over HTTP. `GET /<digest>/manifest` returns a
 * snapshot's description, and `GET /<digest>/parts` its file, with `Range` from a position on. Before a holder returns
 * a manifest, it checks that the files are unchanged. With `Cache-Control: no-cache` it reads them completely, and
 * sends `102 Processing` meanwhile. Earlier versions answer at once, without these checks.
 *
 * The record about a snapshot in etcd has a secret and the digest of the holder's certificate. A request proves the
 * secret by an HMAC of what it asks for, and is sent only to a server with that certificate. So exactly the members
 * that can read the store can read its snapshots.
 */
export class SnapshotExchange {
  readonly place: CopyPlace;
  readonly #server: Server;
  readonly #sockets: ReadonlySet<Socket>;

  private constructor(server: Server, sockets: ReadonlySet<Socket>, place: CopyPlace) {
    this.#server = server;
    this.#sockets = sockets;
    this.place = place;
  }

  /** Listens at the member's address. Errors: `InvalidArgumentError`. */
  static async listen(options: CheckedSnapshotOptions, files: SnapshotFiles): Promise<SnapshotExchange> {
    const { address, listen, identity } = options;
    const secret = randomBytes(32);
    const answer: RequestListener = (asked, response) => {
      respond(asked, response, files, secret).catch((error: unknown) => {
        if (response.headersSent) response.destroy();
        else response.writeHead(503, errorCodeOf(error)).end();
      });
    };
    const handshakeTimeout = limits.etcdFetchSilenceMaxMs;
    const server =
      identity === undefined ? createServer(answer) : createTlsServer({ ...identity, handshakeTimeout }, answer);
    server.setTimeout(limits.etcdFetchSilenceMaxMs);
    // Node's own list of connections lacks those that are still in the handshake of TLS, which would delay `close`.
    const sockets = new Set<Socket>();
    server.on("connection", (socket: Socket) => {
      sockets.add(socket);
      socket.on("error", () => socket.destroy());
      socket.once("close", () => sockets.delete(socket));
    });
    const bound = await listening(server, listen, listen === address ? "address" : "listen");
    const port = portOf(new URL(address)) || bound;
    const certificate = identity && fingerprintOf(new X509Certificate(identity.cert).fingerprint256);
    return new SnapshotExchange(server, sockets, { address: withPort(new URL(address), port), certificate, secret });
  }

  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const socket of this.#sockets) socket.destroy();
    await closed;
  }
}

/**
 * Copies another member's snapshot into `files`. Rejects with `TransferError` or `DamagedSnapshotError` if the holder fails
 * or `signal` ends the attempt, and with the system's error if this member's disk fails.
 */
export async function fetchSnapshot(
  copy: SnapshotCopy,
  files: SnapshotFiles,
  signal: AbortSignal,
  progressed?: Progressed,
): Promise<SnapshotFile> {
  const { digest, place } = copy;
  try {
    const manifest = await bodyOf(get(place, `/${digest}/manifest`, {}, signal));
    const partsFrom = (offset: number) => get(place, `/${digest}/parts`, { offset }, signal);
    return await files.copy(digest, manifest, partsFrom, progressed);
  } catch (error) {
    if (!(error instanceof DamagedSnapshotError)) throw error;
    // A thorough probe lets the holder find the damage itself. It then writes a new snapshot from the state in its memory.
    await probeSnapshot(copy, true, signal).catch(() => {});
    throw new DamagedSnapshotError(`${place.address} has sent a damaged snapshot: ${error.message}`, { cause: error });
  }
}

/** Resolves if the holder can provide this snapshot. `isThorough`: it reads the whole file first. */
export async function probeSnapshot(copy: SnapshotCopy, isThorough: boolean, signal: AbortSignal): Promise<void> {
  const { digest, byteLength, place } = copy;
  const manifest = await bodyOf(get(place, `/${digest}/manifest`, { isThorough }, signal));
  if (digestOf(manifest) !== digest) throw new DamagedSnapshotError(`${place.address} has sent a damaged manifest`);
  // An earlier version checks nothing itself. The last byte shows at least that its file is there, and not truncated.
  if (byteLength > 0) await bodyOf(get(place, `/${digest}/parts`, { offset: byteLength - 1 }, signal));
}

async function respond(
  asked: IncomingMessage,
  response: ServerResponse,
  files: SnapshotFiles,
  secret: Uint8Array,
): Promise<void> {
  const { method = "", url = "", headers } = asked;
  const { range = "", authorization = "" } = headers;
  const proof = Buffer.from(proofOf(secret, url, range));
  const given = Buffer.from(authorization);
  if (given.length !== proof.length || !timingSafeEqual(given, proof)) {
    response.writeHead(401).end();
    return;
  }
  const [, digest, what] = /^\/([0-9a-f]{64})\/(manifest|parts)$/.exec(url) ?? [];
  if (method !== "GET" || digest === undefined) {
    response.writeHead(404).end();
    return;
  }
  const isThorough = headers["cache-control"] === "no-cache";
  if (!(await files.check(digest, isThorough, signsOfLife(response)))) {
    response.writeHead(404, "the snapshot is gone or damaged").end();
    return;
  }
  if (what === "manifest") {
    response.end(await readFile(files.manifestPath(digest)));
    return;
  }
  const start = Number(/^bytes=(\d{1,15})-$/.exec(range)?.[1] ?? 0);
  const path = files.partsPath(digest);
  const { size } = await stat(path);
  if (start >= size) {
    response.writeHead(416).end();
    return;
  }
  response.writeHead(206, { "content-range": `bytes ${start}-${size - 1}/${size}`, "content-length": size - start });
  await pipeline(createReadStream(path, { start }), response);
}

/** Keeps a request alive as long as the check of a file makes progress, and ends the check when nobody waits for it. */
function signsOfLife(response: ServerResponse): Progressed {
  return () => {
    if (response.destroyed) throw new Error("the member that has asked is gone");
    response.writeProcessing();
  };
}

/** Yields the body of an answer. Throws only `TransferError`, which names the address. */
async function* get(
  place: CopyPlace,
  path: string,
  { offset = 0, isThorough = false }: { readonly offset?: number; readonly isThorough?: boolean },
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const range = `bytes=${offset}-`;
  const headers = {
    range,
    authorization: proofOf(place.secret, path, range),
    connection: "close",
    ...(isThorough ? { "cache-control": "no-cache" } : {}),
  };
  let socket: Socket | undefined;
  try {
    signal.throwIfAborted();
    const dialed = dial(place, signal);
    socket = dialed;
    await connected(dialed, place.certificate);
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(place.address.replace(/^https:/, "http:"), { path, headers, createConnection: () => dialed })
        .on("response", resolve)
        .on("error", reject)
        .end();
    });
    const { statusCode, statusMessage } = response;
    if (statusCode === 401) throw new Error(OUTDATED_SECRET);
    if (statusCode !== 200 && statusCode !== 206) throw new Error(`status ${statusCode}, ${statusMessage}`);
    yield* response;
  } catch (error) {
    // A socket that ends in the middle of an answer has the reason; the answer only says that it was aborted.
    throw new TransferError(`${place.address}: ${reasonOf(socket?.errored ?? error)}`, { cause: error });
  } finally {
    socket?.destroy();
  }
}

function dial({ address, certificate }: CopyPlace, signal: AbortSignal): Socket {
  const url = new URL(address);
  const target = { host: hostOf(url), port: portOf(url) };
  // The certificate is compared with the record in etcd, so it needs no authority and no name.
  const socket = certificate === undefined ? connect(target) : connectTls({ ...target, rejectUnauthorized: false });
  const abort = () => socket.destroy(new Error("this member stops"));
  signal.addEventListener("abort", abort, { once: true });
  socket.once("close", () => signal.removeEventListener("abort", abort));
  const silenceMs = limits.etcdFetchSilenceMaxMs;
  socket.setTimeout(silenceMs, () => socket.destroy(new Error(`silent for ${silenceMs} ms`)));
  return socket;
}

/** Waits for the connection, and checks the holder's certificate before anything is sent. */
async function connected(socket: Socket, certificate: string | undefined): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    // This listener stays, so that the socket's errors are handled before and after those of the request.
    socket.on("error", reject);
    socket.once(certificate === undefined ? "connect" : "secureConnect", resolve);
  });
  if (certificate === undefined) return;
  const shown = fingerprintOf((socket as TLSSocket).getPeerCertificate().fingerprint256);
  if (shown !== certificate) throw new Error("it has shown another certificate than the one that etcd names");
}

async function bodyOf(answer: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const bytes of answer) pieces.push(bytes);
  return Buffer.concat(pieces);
}

/** The error for a name with several addresses has no message of its own. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join(", ");
  return error instanceof Error ? error.message : String(error);
}

function proofOf(secret: Uint8Array, path: string, range: string): string {
  return `HMAC ${createHmac("sha256", secret).update(`${path} ${range}`).digest("hex")}`;
}

/** Node writes fingerprints as `AB:CD:…`. */
function fingerprintOf(text: string): string {
  return text.replaceAll(":", "").toLowerCase();
}

function listening(server: Server, address: string, option: string): Promise<number> {
  const url = new URL(address);
  return new Promise((resolve, reject) => {
    // This listener stays for later errors, such as a connection that cannot be accepted. The server continues after
    // them.
    server.on("error", ({ message }) => {
      reject(wrongOption(`snapshots.${option}`, `is ${address}, where this machine cannot listen: ${message}`));
    });
    // Without `exclusive`, workers of node:cluster would share the address, and answer requests for each other's files.
    server.listen({ host: hostOf(url), port: portOf(url), exclusive: true }, () => {
      const bound = server.address();
      resolve(typeof bound === "object" && bound !== null ? bound.port : 0);
    });
  });
}

/** Each process has its own secret, so this refusal does not mean that a key or a setting is wrong. */
const OUTDATED_SECRET =
  "status 401: the member has restarted and not yet announced its snapshots again, or another process has its address";

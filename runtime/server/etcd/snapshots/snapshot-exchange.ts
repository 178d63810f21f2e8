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
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { limits } from "../limits.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import type { SnapshotFiles } from "./snapshot-files.ts";

/**
 * Gives this member's snapshots to the others, and gets theirs, by HTTP. `GET /<digest>/manifest` returns a snapshot's
 * description, and `GET /<digest>/parts` its file, with `Range` from a position on.
 *
 * The record about a snapshot in etcd has a secret and the digest of the holder's certificate. A request proves the secret
 * by an HMAC of what it asks for, and is sent only to a server with that certificate. So exactly the members that can read
 * the store can read its snapshots.
 */
export class SnapshotExchange {
  readonly place: CopyPlace;
  readonly #server: Server;

  private constructor(server: Server, place: CopyPlace) {
    this.#server = server;
    this.place = place;
  }

  /** Listens at the member's address. Errors: `InvalidArgumentError`. */
  static async listen({ address, identity }: CheckedSnapshotOptions, files: SnapshotFiles): Promise<SnapshotExchange> {
    const secret = randomBytes(32);
    const answer: RequestListener = (asked, response) => {
      // The connection of a member that has gone away, or a file that was deleted meanwhile, ends the answer.
      respond(asked, response, files, secret).catch(() => response.destroy());
    };
    const server = identity === undefined ? createServer(answer) : createTlsServer({ ...identity }, answer);
    server.setTimeout(limits.etcdFetchSilenceMaxMs);
    const url = new URL(address);
    url.port = String(await listening(server, url));
    const certificate = identity && fingerprintOf(new X509Certificate(identity.cert).fingerprint256);
    return new SnapshotExchange(server, { address: url.origin, certificate, secret });
  }

  async close(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

/**
 * Copies another member's snapshot into `files`. Rejects if the holder fails or `signal` ends the attempt. `begun`: called
 * when the holder has answered.
 */
export async function fetchSnapshot(
  { digest, place }: SnapshotCopy,
  files: SnapshotFiles,
  signal: AbortSignal,
  begun: () => void = () => {},
): Promise<SnapshotFile> {
  const manifest: Uint8Array[] = [];
  for await (const bytes of get(place, `/${digest}/manifest`, 0, signal)) manifest.push(bytes);
  begun();
  return files.copy(digest, Buffer.concat(manifest), (offset) => get(place, `/${digest}/parts`, offset, signal));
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
  const [, digest = "", what] = /^\/([0-9a-f]{64})\/(manifest|parts)$/.exec(url) ?? [];
  if (method !== "GET" || !files.has(digest)) {
    response.writeHead(404).end();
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

async function* get(place: CopyPlace, path: string, offset: number, signal: AbortSignal): AsyncGenerator<Uint8Array> {
  const range = `bytes=${offset}-`;
  const socket = await connected(place, signal);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { range, authorization: proofOf(place.secret, path, range), connection: "close" };
      request(place.address.replace(/^https:/, "http:"), { path, headers, createConnection: () => socket, signal })
        .on("response", resolve)
        .on("error", reject)
        .end();
    });
    const { statusCode = 0 } = response;
    if (statusCode !== 200 && statusCode !== 206) {
      throw new Error(`${place.address} has answered with status ${statusCode}`);
    }
    yield* response;
  } finally {
    socket.destroy();
  }
}

/** Connects, and checks the holder's certificate before anything is sent. */
async function connected({ address, certificate }: CopyPlace, signal: AbortSignal): Promise<Socket> {
  const { hostname, port } = new URL(address);
  const target = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) };
  // The certificate is compared with the record in etcd, so it needs no authority and no name.
  const socket = certificate === undefined ? connect(target) : connectTls({ ...target, rejectUnauthorized: false });
  const abort = () => socket.destroy(new Error("the member stops"));
  signal.addEventListener("abort", abort, { once: true });
  socket.once("close", () => signal.removeEventListener("abort", abort));
  socket.setTimeout(limits.etcdFetchSilenceMaxMs, () => socket.destroy(new Error(`${address} has fallen silent`)));
  await new Promise<void>((resolve, reject) => {
    socket.once("error", reject);
    socket.once(certificate === undefined ? "connect" : "secureConnect", resolve);
  });
  if (certificate === undefined) return socket;
  const shown = fingerprintOf((socket as TLSSocket).getPeerCertificate().fingerprint256);
  if (shown === certificate) return socket;
  socket.destroy();
  throw new Error(`${address} has shown another certificate than the one that etcd names`);
}

function proofOf(secret: Uint8Array, path: string, range: string): string {
  return `HMAC ${createHmac("sha256", secret).update(`${path} ${range}`).digest("hex")}`;
}

/** Node writes fingerprints as `AB:CD:…`. */
function fingerprintOf(text: string): string {
  return text.replaceAll(":", "").toLowerCase();
}

function listening(server: Server, { hostname, port, origin }: URL): Promise<number> {
  return new Promise((resolve, reject) => {
    server.on("error", (error) => {
      reject(
        new InvalidArgumentError(`snapshots.address is ${origin}, where this machine cannot listen: ${error.message}`),
      );
    });
    server.listen(Number(port), hostname.replace(/^\[|\]$/g, ""), () => {
      const address = server.address();
      resolve(typeof address === "object" && address !== null ? address.port : 0);
    });
  });
}

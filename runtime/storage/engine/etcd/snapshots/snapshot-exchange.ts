import { randomBytes, timingSafeEqual, X509Certificate } from "node:crypto";
import { open, readFile } from "node:fs/promises";
import type { IncomingMessage, RequestListener, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { wrongOption } from "../../../../protocol/shared/option-errors.ts";
import { createHttpServer } from "../../../../transport/network/http-server.ts";
import { withRows } from "../../../state/files/with-rows.ts";
import { errorCodeOf } from "../../data-directory.ts";
import { hostOf, portOf, withPort } from "../client/addresses.ts";
import { limits } from "../limits.ts";
import type { CheckedSnapshotOptions } from "../options.ts";
import type { CopyPlace } from "../store/copy-records.ts";
import { framedChunks } from "./chunk-stream.ts";
import type { Progressed, SnapshotFiles } from "./snapshot-files.ts";
import { fingerprintOf, proofOf } from "./snapshot-requests.ts";

/** Knows whether the checkpoints of a member are intact. */
export interface CheckpointGuard {
  /** Whether the checkpoint of this snapshot may be given out. `file`: one of its files, which is read completely first. */
  confirm(digest: string, file?: string): Promise<boolean>;
  readFailed(digest: string, error: unknown): void;
}

/**
 * Serves this member's snapshots to the others over HTTP. `GET /<digest>/manifest` returns a
 * snapshot's description, and `GET /<digest>/parts` its file, with `Range` from a position on. Before a holder returns
 * a manifest, it checks that the files are unchanged. With `Cache-Control: no-cache` it reads them completely, and
 * sends `102 Processing` meanwhile. Earlier versions answer at once, without these checks.
 *
 * If the snapshot names a checkpoint, `GET /<digest>/files/<name>` returns a file of that, or with `no-cache` only checks
 * it. `GET /<digest>/rows` returns a full snapshot that is made from the checkpoint.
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
  static async listen(
    options: CheckedSnapshotOptions,
    files: SnapshotFiles,
    guard?: CheckpointGuard,
  ): Promise<SnapshotExchange> {
    const { address, listen, identity } = options;
    const secret = randomBytes(32);
    const answer: RequestListener = (asked, response) => {
      respond(asked, response, files, guard, secret).catch((error: unknown) => {
        if (response.headersSent) response.destroy();
        else response.writeHead(503, errorCodeOf(error)).end();
      });
    };
    const handshakeTimeout = limits.etcdFetchSilenceMaxMs;
    const server = createHttpServer({ ...identity, handshakeTimeout }, identity !== undefined).on("request", answer);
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

async function respond(
  asked: IncomingMessage,
  response: ServerResponse,
  files: SnapshotFiles,
  guard: CheckpointGuard | undefined,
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
  const [, digest, what, file] = /^\/([0-9a-f]{64})\/(manifest|parts|rows|files\/(\w[\w.-]*))$/.exec(url) ?? [];
  if (method !== "GET" || digest === undefined) {
    response.writeHead(404).end();
    return;
  }
  const isThorough = headers["cache-control"] === "no-cache";
  const checkpoint = files.checkpointOf(digest);
  const isIntact =
    (await files.check(digest, isThorough, signsOfLife(response))) &&
    (checkpoint === undefined ? file === undefined : await guard?.confirm(digest, isThorough ? file : undefined));
  if (!isIntact) {
    response.writeHead(404, "the snapshot is gone or damaged").end();
    return;
  }
  const start = Number(/^bytes=(\d{1,15})-$/.exec(range)?.[1] ?? 0);
  const path = checkpoint && file ? join(files.stateDirectory, checkpoint.name, file) : files.partsPath(digest);
  if (what === "manifest") response.end(await readFile(files.manifestPath(digest)));
  else if (what === "rows") await files.lend(digest, () => sendRows(response, files, digest, guard));
  else if (file !== undefined && isThorough) response.end();
  // The leader's probes ask for the last byte, and must not keep each checkpoint.
  else if (what === "parts" && start > 0) await sendFile(response, path, start);
  else await files.lend(digest, () => sendFile(response, path, start));
}

async function sendRows(
  response: ServerResponse,
  files: SnapshotFiles,
  digest: string,
  guard: CheckpointGuard | undefined,
): Promise<void> {
  try {
    await pipeline(framedChunks(withRows(files.chunks({ digest }), files.stateDirectory)), response);
  } catch (error) {
    guard?.readFailed(digest, error);
    throw error;
  }
}

async function sendFile(response: ServerResponse, path: string, start: number): Promise<void> {
  // `pipeline` throws if the response is closed, and abandons its source. A stream that opens the file itself would then
  // keep it open, or end the process if the file was just deleted.
  await using file = await open(path);
  const { size } = await file.stat();
  if (start >= size) {
    response.writeHead(416).end();
    return;
  }
  response.writeHead(206, { "content-range": `bytes ${start}-${size - 1}/${size}`, "content-length": size - start });
  await pipeline(file.createReadStream({ start }), response);
}

/** Keeps a request alive as long as the check of a file makes progress, and ends the check when nobody waits for it. */
function signsOfLife(response: ServerResponse): Progressed {
  return () => {
    if (response.destroyed) throw new Error("the member that has asked is gone");
    response.writeProcessing();
  };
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

/** The client of `SnapshotExchange`. */

import { createHmac } from "node:crypto";
import { type IncomingMessage, request } from "node:http";
import { connect, type Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { messageOf } from "../../../../protocol/shared/errors.ts";
import { ByteQueue } from "../../../../wire/stream/byte-queue.ts";
import { type CheckpointRef, MANIFEST_FILE } from "../../../state/files/checkpoint-files.ts";
import { hostOf, portOf } from "../client/addresses.ts";
import { limits } from "../limits.ts";
import type { CopyPlace, SnapshotCopy, SnapshotFile } from "../store/copy-records.ts";
import { copyCheckpoint, type RemoteCheckpoint } from "./checkpoint-copies.ts";
import { unframedChunks } from "./chunk-stream.ts";
import { DamagedSnapshotError, digestOf, TransferError } from "./snapshot-errors.ts";
import type { SnapshotFiles } from "./snapshot-files.ts";

export interface FetchOptions {
  /** `totalBytes` grows when the snapshot turns out to name a checkpoint, and is unknown for its rows. */
  progressed?(doneBytes: number, totalBytes: number | undefined): void;
  /** Given if this member keeps its state on disk, and called before it copies a checkpoint. Other members get the rows. */
  readonly onCheckpoint?: (() => void) | undefined;
}

/**
 * Copies another member's snapshot into `files`. Rejects with `TransferError` or `DamagedSnapshotError` if the holder fails
 * or `signal` ends the attempt, and with the system's error if this member's disk fails.
 */
export async function fetchSnapshot(
  copy: SnapshotCopy,
  files: SnapshotFiles,
  signal: AbortSignal,
  { progressed, onCheckpoint }: FetchOptions = {},
): Promise<SnapshotFile> {
  const { digest, place, byteLength } = copy;
  const rowsProgressed = (doneBytes: number, totalBytes?: number) =>
    progressed?.(byteLength + doneBytes, totalBytes && byteLength + totalBytes);
  const getRows = async (checkpoint: CheckpointRef) => {
    if (onCheckpoint === undefined) return fetchRows(copy, signal, rowsProgressed);
    onCheckpoint();
    await fetchCheckpoint(copy, checkpoint, files.stateDirectory, signal, rowsProgressed);
    return undefined;
  };
  try {
    const manifest = await bodyOf(get(place, `/${digest}/manifest`, {}, signal));
    const partsFrom = (offset: number) => get(place, `/${digest}/parts`, { offset }, signal);
    return await files.copy(digest, manifest, partsFrom, (doneBytes) => progressed?.(doneBytes, byteLength), getRows);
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

async function fetchCheckpoint(
  { digest, place }: SnapshotCopy,
  ref: CheckpointRef,
  stateDirectory: string,
  signal: AbortSignal,
  progressed: (doneBytes: number, totalBytes: number) => void,
): Promise<void> {
  const read = (name: string, offset: number) => get(place, `/${digest}/files/${name}`, { offset }, signal);
  const remote: RemoteCheckpoint = {
    ref,
    manifest: await bodyOf(read(MANIFEST_FILE, 0)),
    read,
    async complain(name) {
      await bodyOf(get(place, `/${digest}/files/${name}`, { isThorough: true }, signal)).catch(() => {});
    },
  };
  // The holder must also keep the checkpoint while this member only checks the files that it has.
  const renewal = setInterval(
    () => void bodyOf(read(MANIFEST_FILE, 0)).catch(() => {}),
    limits.etcdCheckpointLeaseMs / 3,
  );
  try {
    await copyCheckpoint(stateDirectory, remote, (doneBytes, totalBytes) => {
      if (signal.aborted) throw new TransferError("this member stops");
      progressed(doneBytes, totalBytes);
    });
  } finally {
    clearInterval(renewal);
  }
}

async function* fetchRows(
  { digest, place }: SnapshotCopy,
  signal: AbortSignal,
  progressed: (doneBytes: number) => void,
): AsyncGenerator<Uint8Array> {
  let doneBytes = 0;
  for await (const chunk of unframedChunks(get(place, `/${digest}/rows`, {}, signal))) {
    doneBytes += chunk.length;
    progressed(doneBytes);
    yield chunk;
  }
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
  const body = new ByteQueue();
  for await (const bytes of answer) body.collect(bytes);
  return body.view();
}

/** The error for a name with several addresses has no message of its own. */
function reasonOf(error: unknown): string {
  if (error instanceof AggregateError) return error.errors.map(reasonOf).join(", ");
  return messageOf(error);
}

export function proofOf(secret: Uint8Array, path: string, range: string): string {
  return `HMAC ${createHmac("sha256", secret).update(`${path} ${range}`).digest("hex")}`;
}

/** Node writes fingerprints as `AB:CD:…`. */
export function fingerprintOf(text: string): string {
  return text.replaceAll(":", "").toLowerCase();
}

/** Each process has its own secret, so this refusal does not mean that a key or a setting is wrong. */
const OUTDATED_SECRET =
  "status 401: the member has restarted and not yet announced its snapshots again, or another process has its address";

import { writeSync } from "node:fs";
import { type BoundSocket, connect, type OnReadOpts, Socket, type TcpNetConnectOpts } from "node:net";

/**
 * Sockets that bypass Node's streams. They read into one shared buffer, by Node's option `onread`, and emit a copy of
 * each piece as `data`.
 *
 * An ordinary socket allocates 64 KiB for each read, shrinks them, and passes them through a readable stream. Where every
 * read has one short message, that takes about a tenth of a process's time.
 */

/** Like `connect` of `node:net`. */
export function connectDirectly(options: TcpNetConnectOpts): Socket {
  if (!isNode) return connect(options);
  const socket: Socket = connect({ ...options, onread: onreadOf(() => socket) });
  return socket;
}

/**
 * Returns the socket to use instead of one that a server with `pauseOnConnect` has accepted. It reads at once, so attach
 * its handlers in the same turn. The server may no longer count it as a connection.
 *
 * Servers have no option `onread`, so the handle moves to a new socket, as it does when Node passes a socket to a child process.
 */
export function acceptDirectly(accepted: Socket): Socket {
  const owner = accepted as { _handle?: ({ readonly useUserBuffer?: unknown } & BoundSocket) | null };
  const handle = owner._handle;
  if (!isNode || typeof handle?.useUserBuffer !== "function") return accepted;
  owner._handle = null;
  accepted.destroy();
  const options = { handle, allowHalfOpen: false, onread: onreadOf(() => socket) };
  const socket: Socket = new Socket(options);
  return socket;
}

/**
 * Gives bytes straight to the kernel, which saves the stream and its request, and returns how many the kernel has taken.
 * Pass the rest to `socket.write`, which waits for buffer space and reports a broken connection. On Windows a socket has no
 * descriptor.
 */
export function writeDirectly(socket: Socket, bytes: Uint8Array): number {
  if (!isNode || socket.connecting || socket.writableLength > 0) return 0;
  const descriptor = (socket as { _handle?: { readonly fd?: number } | null })._handle?.fd ?? -1;
  try {
    return descriptor < 0 ? 0 : writeSync(descriptor, bytes, 0, bytes.length);
  } catch {
    return 0;
  }
}

/** Number of bytes that a socket reads at once. After a piece of this length there is probably more to read. */
export const readBytesMax: number = 64 * 1024;

function onreadOf(socket: () => Socket): OnReadOpts {
  return {
    buffer: shared,
    callback(length) {
      const piece = Buffer.allocUnsafe(length);
      if (length > loopedBytesMax) shared.copy(piece, 0, 0, length);
      else for (let at = 0; at < length; at++) piece[at] = shared[at] as number;
      socket().emit("data", piece);
      return true;
    },
  };
}

/** Up to this length a loop is faster than a call into Node. */
const loopedBytesMax = 96;
/** Node calls back after each read, before it reads another socket. */
const shared = Buffer.allocUnsafeSlow(readBytesMax);
/** Bun and Deno imitate `node:net` with handles of their own. */
const isNode = !("bun" in process.versions || "deno" in process.versions);

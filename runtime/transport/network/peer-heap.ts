/**
 * A request of a hundred bytes takes about 10 KiB of the heap, so limits on bytes or on numbers alone let any peer fill a small
 * heap. Each HTTP connection is therefore in one of two pools, whose limits follow the heap. A flood of unfinished requests then
 * closes no connection that is being answered.
 */
import { heapLimitBytes } from "../../shared/shell/heap-gauge.ts";
import { limits } from "../limits.ts";
import { MemoryPool } from "./memory-pool.ts";

/** The part of the heap that each kind of thing may take which peers create at will. */
export function heapShareBytes(): number {
  shareBytes ??= Math.floor(heapLimitBytes() / 5);
  return shareBytes;
}

/** What the values of one call may take once they are decoded. A full state leaves twice as much free. */
export function decodedBytesMax(): number {
  return Math.floor(heapShareBytes() / 2);
}

/** `limits.connectionsMax`, or fewer if that many clients would take more than half of the heap. */
export function clientConnectionsMax(): number {
  return Math.min(limits.connectionsMax, Math.floor(heapLimitBytes() / 2 / CLIENT_BYTES));
}

/** The connections that are idle, or whose request has not arrived completely. */
export const waitingConnections: MemoryPool = new MemoryPool(heapShareBytes);
/** The connections whose request is being answered. */
export const busyConnections: MemoryPool = new MemoryPool(heapShareBytes);

/** What a socket and its parser take. */
export const connectionBytes: number = 4 * 1024;
/** What the objects of a request and its response take. */
export const requestBytes: number = 8 * 1024;
/** What a header takes beyond its characters: two strings, and their places in a list and in an object. */
export const headerOverheadBytes: number = 128;

/** What the connection of a client of ZMTP or WebSocket takes. */
const CLIENT_BYTES = 8 * 1024;

let shareBytes: number | undefined;

/**
 * Opens CLIENT and SERVER sockets without blocking the event loop. `withDoorbell` works only while libzmq's reaper thread
 * has no closed socket left to take. On a busy machine that thread may not run for many milliseconds, so new sockets
 * wait in a queue, and share one asynchronous wait.
 */
import { nextTurn } from "../../shared/shell/next-turn.ts";
import { type Doorbell, withDoorbell } from "./doorbell.ts";
import { loadZeromq, type ZeromqSocket } from "./package.ts";
import { watchEvents } from "./socket-events.ts";

export interface OpenedSocket {
  readonly made: ZeromqSocket;
  readonly doorbell: Doorbell | undefined;
}

/** Calls `make` when the socket's doorbell can be found. Rejects if no more sockets are available. */
export function openWithDoorbell(make: () => ZeromqSocket): Promise<OpenedSocket> {
  return new Promise((resolve, reject) => {
    queue.push({ make, resolve, reject });
    if (!isOpening) void openQueued();
  });
}

/** Every CLIENT and SERVER must be closed by this function, so that the next new socket waits for the reaper. */
export function closeSocket(socket: ZeromqSocket): void {
  closedCount += 1;
  socket.close();
}

/** Resolves when the reaper has taken all sockets that were closed before the call. It takes them in order. */
export function awaitReaper(): Promise<void> {
  const marker = loadZeromq().openMarker();
  try {
    // Reading `events` here throws if they are not available, whereas `watchEvents` would resolve at once.
    return watchEvents({ events: marker.events });
  } finally {
    marker.close();
  }
}

interface SocketRequest {
  make(): ZeromqSocket;
  resolve(opened: OpenedSocket): void;
  reject(error: unknown): void;
}

async function openQueued(): Promise<void> {
  isOpening = true;
  try {
    while (queue.length > 0) {
      await nextTurn();
      // More sockets may be closed during the wait. That ends, because their replacements wait in the queue.
      while (reapedCount < closedCount) {
        const closedBefore = closedCount;
        await awaitReaper();
        reapedCount = closedBefore;
      }
      openAll(queue.splice(0, openBurstMax));
    }
  } catch (error) {
    for (const { reject } of queue.splice(0)) reject(error);
  }
  isOpening = false;
}

function openAll(requests: readonly SocketRequest[]): void {
  const discarded: ZeromqSocket[] = [];
  for (const { make, resolve, reject } of requests) {
    try {
      resolve(withDoorbell(make, (socket) => discarded.push(socket)));
    } catch (error) {
      reject(error);
    }
  }
  for (const socket of discarded) closeSocket(socket);
}

const queue: SocketRequest[] = [];
let isOpening = false;
let closedCount = 0;
/** How many of the closed sockets the reaper is known to have taken. */
let reapedCount = 0;

/** Number of sockets that are opened before timers and other sockets get their turn. Each takes about half a millisecond. */
const openBurstMax = 16;

/** What typed calls need of a client's WebSocket. It is not in the transport, because every web page loads that. */

import { withTimeout } from "../shared/shell/with-timeout.ts";
import { type ClientConnection, endedByServer } from "../transport/transport.ts";
import { limits } from "./core/limits.ts";
import { pause } from "./link.ts";

interface WebSocket {
  readonly readyState: number;
  close(code: number): void;
  addEventListener?(event: "close", listener: (event: CloseEvent) => void): void;
  /** Only sockets of the package `ws` have these. */
  pause?(): void;
  resume?(): void;
  ping?(): void;
}

interface CloseEvent {
  readonly code: number;
  readonly reason: string;
}

/** Returns false if the socket cannot pause. */
export function setReadingOfWebSocket(connection: ClientConnection, isReading: boolean): boolean {
  const socket = connection.dialedWebSocket as WebSocket | undefined;
  if (socket?.pause === undefined) return false;
  if (isReading) socket.resume?.();
  else socket.pause();
  return true;
}

/**
 * The server's pings wait behind unread answers, so a socket that can pause sends its own. They also let the kernel notice a dead
 * server. The platforms' sockets cannot ping, and use TCP's keep-alive for that. Returns a function that stops the pings.
 */
export function keepPinging(connection: ClientConnection): () => void {
  const timer = setInterval(() => {
    const socket = connection.dialedWebSocket as WebSocket | undefined;
    if (socket?.readyState === OPEN) socket.ping?.();
  }, limits.flowPingIntervalMs);
  return () => clearInterval(timer);
}

/** A server repeats the code of a close frame when it has read the frames before (RFC 6455, section 5.5.1). */
export async function confirmOverWebSocket(connection: ClientConnection, withinMs: number): Promise<boolean> {
  const endsAt = performance.now() + withinMs;
  const socket = () => connection.dialedWebSocket as WebSocket | undefined;
  // Platforms wait only briefly for that answer, so the close frame must not queue behind others.
  while ((connection.waitingBytes ?? 0) > 0) {
    if (performance.now() >= endsAt || (socket()?.readyState ?? OPEN) > OPEN) return false;
    await pause();
  }
  if (socket()?.readyState !== OPEN) return false;
  const closed = new Promise<CloseEvent>((resolve) => socket()?.addEventListener?.("close", resolve));
  socket()?.close(NORMAL_CLOSURE);
  const reply = await withTimeout(closed, Math.max(0, endsAt - performance.now()));
  return reply?.code === NORMAL_CLOSURE && reply.reason !== endedByServer;
}

const OPEN = 1;
const NORMAL_CLOSURE = 1000;

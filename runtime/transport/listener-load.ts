import type { ListenerLoad, RoutingId } from "./transport.ts";

/** Sums up what waits at the connections of a listener. */
export function loadOf(
  clients: ReadonlyMap<RoutingId, { readonly waitingBytes: number; readonly isThrottled: boolean }>,
  handshaking: number,
): ListenerLoad {
  let waitingBytes = 0;
  let throttled = 0;
  for (const client of clients.values()) {
    waitingBytes += client.waitingBytes;
    if (client.isThrottled) throttled += 1;
  }
  return { connections: clients.size, handshaking, waitingBytes, throttled };
}

import { isIPv6, type LookupFunction } from "node:net";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import { withTimeout } from "../../shared/shell/with-timeout.ts";
import { type DialAttempt, type HostAddresses, hostAddresses } from "../host-addresses.ts";
import type { TcpAddress } from "../network/tcp-address.ts";
import type { ClientConnection, ConnectionHandlers } from "../transport.ts";
import { connectDirectly } from "./direct-io.ts";
import { type ZmtpSettings, ZmtpSocket } from "./socket.ts";

/**
 * A CLIENT with one SERVER. It tries to connect once, to one address of the host. A failure is reported at once, so
 * that the owner can try another member or wait according to its backoff. The next connection to the same host name
 * uses the next address. Frames that were sent before a loss are never sent to a later server process.
 */
export class ZmtpConnection implements ClientConnection {
  readonly #socket: ZmtpSocket;
  readonly #attempt: DialAttempt;
  #closed: Promise<void> | undefined;

  constructor(
    { host, port }: TcpAddress,
    settings: ZmtpSettings,
    handlers: ConnectionHandlers,
    addresses: HostAddresses = hostAddresses,
  ) {
    const attempt = addresses.attempt({ host, port });
    this.#attempt = attempt;
    const socket = connectDirectly({
      host,
      port,
      autoSelectFamily: false,
      lookup: lookupOf(attempt),
      ...socketOptions,
    });
    this.#socket = new ZmtpSocket(socket, settings, {
      ready: () => {},
      received: (frame) => {
        attempt.received();
        handlers.received(frame);
      },
      progressed: () => {
        if (this.#closed === undefined) handlers.progressed?.();
      },
      tooLong: handlers.tooLong?.bind(handlers),
      lost: (reason) => {
        attempt.ended();
        if (this.#closed === undefined) handlers.lost(reason);
      },
    });
  }

  get waitingBytes(): number {
    return this.#socket.waitingBytes;
  }

  get wasOpen(): boolean {
    return this.#socket.isReady;
  }

  setReading(isReading: boolean): void {
    this.#socket.setReading(isReading);
  }

  async confirmClose(withinMs: number): Promise<boolean> {
    const endsAt = performance.now() + withinMs;
    // The server's own end can cross this side's, and then looks like a reply. The answer to a PING cannot.
    const hasReceipt = await withTimeout(this.#socket.awaitReceipt(), withinMs);
    await this.#socket.finish(Math.max(0, endsAt - performance.now()));
    return hasReceipt === true && this.#socket.hasPeerReadAll;
  }

  send(frame: Uint8Array): void {
    this.#socket.send(frame);
  }

  close(): Promise<void> {
    this.#attempt.ended();
    this.#closed ??= this.#socket.finish();
    return this.#closed;
  }
}

/**
 * Frames are sent without delay, because `Outbox` already combines small messages. The kernel checks idle connections,
 * because a peer that speaks ZMTP 3.0 has no heartbeats.
 */
export const socketOptions: {
  readonly noDelay: true;
  readonly keepAlive: true;
  readonly keepAliveInitialDelay: number;
} = { noDelay: true, keepAlive: true, keepAliveInitialDelay: sharedLimits.keepAliveIntervalMs };

/** The socket calls this only for host names, not for IP addresses. */
function lookupOf(attempt: DialAttempt): LookupFunction {
  return (_host, _options, done) => {
    attempt.address().then(
      (address) => done(null, address, isIPv6(address) ? 6 : 4),
      (error: NodeJS.ErrnoException) => done(error, "", 0),
    );
  };
}

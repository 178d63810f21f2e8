import { optionalPackage, requireInstalled } from "../../shared/shell/optional-package.ts";
import { refuseWorkerThread } from "../../shared/shell/zeromq-thread.ts";

/** The part of a CLIENT or SERVER socket of the `zeromq` package that is used here. */
export interface ZeromqSocket {
  /** Whether a frame can be received. Reading this also makes the socket process the messages of its I/O thread. */
  readonly readable: boolean;
  readonly lastEndpoint: string | null;
  /** Events of the socket's connections. The first access costs two sockets and two descriptors. */
  readonly events: ZeromqEvents;
  linger: number;
  /** 0 if a frame is there, and -1 to wait for one. With -1 the package defers every 513th receive in a row. */
  receiveTimeout: 0 | -1;
  /** Does not wait if the host is an IP address. */
  bindSync(address: string): void;
  connect(address: string): void;
  send(frame: Uint8Array, peer?: { readonly routingId: number }): Promise<void>;
  receive(): Promise<readonly [frame: Buffer, peer?: { readonly routingId: number }]>;
  setStringOption(option: number, value: Buffer): void;
  close(): void;
}

/** The part of a ROUTER socket of the package that is used here. */
export interface ZeromqRouter extends Pick<ZeromqSocket, "events" | "readable" | "receiveTimeout"> {
  bindSync(address: string): void;
  send(parts: readonly (Uint8Array | string)[]): Promise<void>;
  receive(): Promise<readonly Buffer[]>;
  close(): void;
}

/** The events of one socket. Wait for only one at a time. The last one is `end`. */
export interface ZeromqEvents {
  receive(): Promise<ZeromqEvent>;
  close(): void;
}

/** One event of a socket. */
export interface ZeromqEvent {
  readonly type: string;
  /**
   * For `handshake:error:protocol` the error's code names the peer's mistake in capital letters. For
   * `handshake:error:auth` the error holds the status of ZAP.
   */
  readonly error?: Error & { readonly code?: string; readonly status?: number };
}

/**
 * The options of the `zeromq` package that are used here, with the package's own names. Times are in milliseconds,
 * sizes in bytes.
 */
export interface ZeromqSocketOptions {
  readonly backlog?: number;
  readonly curvePublicKey?: string;
  readonly curveSecretKey?: string;
  /** The public key that a CLIENT requires of its server. */
  readonly curveServerKey?: string;
  readonly curveServer?: true;
  readonly handshakeInterval?: number;
  readonly ipv6: boolean;
  readonly linger: number;
  readonly maxMessageSize: number;
  readonly receiveHighWaterMark: number;
  readonly reconnectInterval?: number;
  readonly sendHighWaterMark: number;
  readonly sendTimeout: 0;
  readonly tcpKeepalive?: 1;
  readonly tcpKeepaliveCount?: number;
  readonly tcpKeepaliveIdle?: number;
  readonly tcpKeepaliveInterval?: number;
  readonly tcpMaxRetransmitTimeout?: number;
  /**
   * The name under which libzmq asks the authenticator, and whether libzmq refuses peers when the authenticator does
   * not answer.
   */
  readonly zapDomain?: string;
  readonly zapEnforceDomain?: true;
}

/** Creates sockets of one context, at once and without any I/O. */
export interface ZeromqSockets {
  open(kind: "Client" | "Server", options: ZeromqSocketOptions): ZeromqSocket;
  openRouter(): ZeromqRouter;
  /** Opens a socket that is only there to be closed. The reaper needs no descriptor for it. */
  openMarker(): Pick<ZeromqRouter, "events" | "close">;
}

/**
 * Number of sockets that one process may have. A client's connection counts as three, because its events are watched.
 * libzmq's own default of 1,023 would be the first limit that a load generator meets.
 */
const socketsMax = 65_535;

let sockets: ZeromqSockets | undefined;

/**
 * Loads the `zeromq` package when the first socket is needed. The package is a native addon of some megabytes, and
 * programs with another transport need not install it. Throws `InvalidArgumentError` if it is not installed, or in a worker thread.
 */
export function loadZeromq(): ZeromqSockets {
  sockets ??= load();
  return sockets;
}

interface ZeromqPackage {
  readonly Context: new (options: { readonly maxSockets: number }) => object;
  readonly Router: new (options: {
    readonly context: object;
    readonly linger: 0;
    readonly sendTimeout: 0;
  }) => ZeromqRouter;
}

type DraftPackage = Readonly<
  Record<"Client" | "Server", new (options: ZeromqSocketOptions & { context: object }) => ZeromqSocket>
>;

function load(): ZeromqSockets {
  refuseWorkerThread();
  const { Context, Router } = optionalPackage<ZeromqPackage>("zeromq", 'the transport "zeromq"', () =>
    requireInstalled("zeromq"),
  );
  const draft = withoutDraftWarning(() => requireInstalled("zeromq/draft") as DraftPackage);
  const context = new Context({ maxSockets: socketsMax });
  const open: ZeromqSockets["open"] = (kind, options) => new draft[kind]({ ...options, context });
  const openRouter = () => new Router({ context, linger: 0, sendTimeout: 0 });
  // The first socket starts the context's threads, which open descriptors of their own. This socket makes that happen
  // now, so that later sockets open only their own descriptors.
  openRouter().close();
  return { open, openRouter, openMarker: openRouter };
}

/**
 * Hides the package's warning that its draft sockets may change. The package's version is pinned, and users cannot act
 * on the warning. Only this text is hidden. `load` is synchronous, so no other code runs meanwhile.
 */
function withoutDraftWarning<T>(load: () => T): T {
  const emitWarning = process.emitWarning;
  const filtered = (...warning: Parameters<typeof emitWarning>): void => {
    if (!String(warning[0]).startsWith("ZeroMQ draft features are experimental")) {
      Reflect.apply(emitWarning, process, warning);
    }
  };
  process.emitWarning = filtered as typeof emitWarning;
  try {
    return load();
  } finally {
    process.emitWarning = emitWarning;
  }
}

import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { type CurveOptions, checkCurveOptions, clientKeysOf, serverKeyFor } from "../../security/keys/curve-options.ts";
import { limits } from "../limits.ts";
import { parseTcpAddress, type TcpAddress } from "../network/tcp-address.ts";
import type { Transport } from "../transport.ts";
import { ZeromqConnection } from "./connection.ts";
import { listenZeromq } from "./listener.ts";
import type { ZeromqSettings } from "./options.ts";
import { loadZeromq } from "./package.ts";
import type { Waiting } from "./socket.ts";

export type { Waiting };

/**
 * ZeroMQ's CLIENT and SERVER sockets over TCP, from the `zeromq` package, which you must install. Entry point
 * `hawser/transport/zeromq`. Addresses have the form `tcp://HOST:PORT`; a listener may write `*` for the host, the
 * port, or both. This transport has no credentials. Listen only where trusted clients can connect, or use
 * `createZeromqTransport({ curve })`.
 */
export const zeromq: Transport = createZeromqTransport();

/** Options of `createZeromqTransport`. */
export interface ZeromqOptions {
  /**
   * Longest accepted frame, in bytes. Default: `limits.frameBytesMax` for a listener, and `limits.answerFrameBytesMax`
   * for a client, because a client chooses its server.
   */
  readonly frameBytesMax?: number;
  /** Bytes that may wait on one connection. Default: `limits.connectionQueueBytesMax`. */
  readonly queueBytesMax?: number;
  /** How sockets wait for frames. Default: by their doorbell, if they have one. */
  readonly waiting?: Waiting;
  /**
   * Keys of CURVE: both ends prove their keys, and all traffic is encrypted. Default: the mechanism NULL, which admits
   * everyone.
   *
   * A listener admits no client without `clientKeys`. libzmq does not report which key a client has proven. So
   * `ClientIdentity.publicKey` stays undefined, and sessions do not belong to keys: every admitted client that knows a
   * session's id can continue that session. If you need more than that, use `hawser/transport/zmtp`.
   */
  readonly curve?: CurveOptions;
}

/** Creates a transport like `zeromq`, with keys or other limits. Throws `InvalidArgumentError` for invalid keys. */
export function createZeromqTransport(options: ZeromqOptions = {}): Transport {
  const curve = options.curve === undefined ? undefined : checkCurveOptions(options.curve);
  if (curve?.otherKeys)
    throw wrongOption("curve.otherKeys", 'needs the transport "zmtp", because libzmq takes one key');
  const settings: ZeromqSettings = {
    curve,
    frameBytesMax: options.frameBytesMax,
    queueBytesMax: options.queueBytesMax ?? limits.connectionQueueBytesMax,
    waiting: options.waiting ?? "doorbell",
  };
  const keyFor = (address: string): string | undefined => curve && serverKeyFor(curve, address);
  return {
    name: "zeromq",
    authenticatesClients: curve !== undefined,
    knowsCallers: curve?.listsClients === true,
    requestBytesMax: options.frameBytesMax ?? limits.frameBytesMax,
    checkAddress(address) {
      check(address, "connect");
      // A server also checks the addresses of other members. It connects to none of them, so it needs no keys for them.
      if (curve?.serverKey !== undefined) keyFor(address);
    },
    connect: (address, handlers) =>
      new ZeromqConnection(check(address, "connect"), keyFor(address), handlers, settings),
    listen: async (address, handlers) =>
      listenZeromq(address, check(address, "listen"), curve && clientKeysOf(curve), handlers, settings),
  };
}

/**
 * Parses an address. It also loads the package, because a missing package is an error of the caller and not of the
 * network.
 */
function check(address: string, use: "connect" | "listen"): TcpAddress {
  loadZeromq();
  return parseTcpAddress(address, use);
}

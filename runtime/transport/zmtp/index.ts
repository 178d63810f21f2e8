import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { type CurveOptions, serverKeyFor } from "../../security/keys/curve-options.ts";
import { flag } from "../../shared/shell/check-options.ts";
import { limits } from "../limits.ts";
import { parseTcpAddress } from "../network/tcp-address.ts";
import type { Transport } from "../transport.ts";
import { ZmtpConnection } from "./connection.ts";
import { Curve } from "./curve/index.ts";
import { listenZmtp } from "./listener.ts";
import type { MechanismMaker } from "./mechanism.ts";
import { nullMechanism } from "./null-mechanism.ts";
import type { SocketType } from "./peer.ts";
import type { ZmtpSettings } from "./socket.ts";

export type { Mechanism, MechanismMaker, MechanismStep, Properties, Seal } from "./mechanism.ts";

/** Options of `createZmtpTransport`. */
export interface ZmtpOptions {
  /**
   * Longest frame that is sent or accepted, in bytes. Default: `limits.frameBytesMax` for a listener, and
   * `limits.answerFrameBytesMax` for a client, because a client chooses its server.
   */
  readonly frameBytesMax?: number;
  /**
   * Bytes that may wait on one connection. Default: `limits.connectionQueueBytesMax`, or twice a given `frameBytesMax` if that
   * is more. A member's HTTP API gets more.
   */
  readonly queueBytesMax?: number;
  /** Time limit for establishing a connection, including the handshake. Default: `limits.handshakeTimeoutMs`. */
  readonly handshakeTimeoutMs?: number;
  /** Silence after which a side sends a ping. Default: `limits.heartbeatIntervalMs`. */
  readonly heartbeatIntervalMs?: number;
  /**
   * Keys of CURVE: both ends prove their keys, and all traffic is encrypted. Needs the package `sodium-native`.
   * Default: no keys and no encryption, so that everyone who can connect is trusted.
   */
  readonly curve?: CurveOptions | undefined;
  /**
   * Whether a listener also accepts DEALER sockets, which every ZeroMQ library has. Each connection is one peer, with the
   * limits and keys of any other. Default: false.
   */
  readonly acceptDealers?: boolean | undefined;
  /** Another security mechanism, instead of `curve`. */
  readonly mechanism?: MechanismMaker;
}

/**
 * ZeroMQ's CLIENT and SERVER sockets over TCP, with an implementation of ZMTP 3.1 in TypeScript. Deployed peers speak
 * the same protocol. Entry point `hawser/transport/zmtp`. Addresses have the form `tcp://HOST:PORT`; a listener may
 * write `*` for the host, the port, or both. This transport has no credentials, so listen only where trusted clients
 * can connect.
 */
export const zmtp: Transport = createZmtpTransport();

/** Creates a transport like `zmtp`, with keys or other limits. Throws `InvalidArgumentError`. */
export function createZmtpTransport(options: ZmtpOptions = {}): Transport {
  const curve = options.curve === undefined ? undefined : curveOf(options.curve, options.mechanism);
  const mechanism = options.mechanism ?? nullMechanism;
  if (flag("acceptDealers", options.acceptDealers) && options.mechanism !== undefined) {
    throw new InvalidArgumentError("acceptDealers works without keys and with curve, but not with another mechanism");
  }
  const fittingBytesMax = queueBytesMaxOf(options) - limits.waitingFrameOverheadBytes;
  const sentBytesMax = Math.min(options.frameBytesMax ?? limits.frameBytesMax, fittingBytesMax);
  return {
    name: "zmtp",
    authenticatesClients: curve !== undefined,
    knowsCallers: curve?.settings.listsClients === true,
    requestBytesMax: sentBytesMax,
    answerBytesMax: sentBytesMax,
    acceptsDealers: options.acceptDealers === true,
    checkAddress(address) {
      parseTcpAddress(address, "connect");
      // A server also checks the addresses of other members. It connects to none of them, so it needs no keys for them.
      if (curve?.settings.serverKey !== undefined) serverKeyFor(curve.settings, address);
    },
    connect(address, handlers) {
      const parsed = parseTcpAddress(address, "connect");
      const secured = curve === undefined ? mechanism : curve.clientMechanism(address);
      return new ZmtpConnection(parsed, settings("CLIENT", secured, options), handlers);
    },
    linkMembers() {
      const keys = curve?.admitOwnKey();
      const own = keys && { curve: { keys, serverKey: keys.publicKey } };
      const { connect } = createZmtpTransport({ ...options, ...own });
      return { publicKey: keys?.publicKey, otherPublicKey: curve?.settings.otherKeys?.publicKey, connect };
    },
    async listen(address, handlers) {
      const parsed = parseTcpAddress(address, "listen");
      const secured = curve === undefined ? mechanism : curve.serverMechanism();
      return listenZmtp(address, parsed, settings("SERVER", secured, options), handlers, curve?.changingClientKeys);
    },
  };
}

function curveOf(curve: CurveOptions, mechanism: MechanismMaker | undefined): Curve {
  if (mechanism === undefined) return new Curve(curve);
  throw new InvalidArgumentError("curve and mechanism are both given: leave one of them out");
}

/** The longest frame must fit into the queue, behind others. */
function queueBytesMaxOf({ queueBytesMax, frameBytesMax = 0 }: ZmtpOptions): number {
  return queueBytesMax ?? Math.max(limits.connectionQueueBytesMax, 2 * frameBytesMax);
}

function settings(socketType: SocketType, mechanism: MechanismMaker, options: ZmtpOptions): ZmtpSettings {
  return {
    socketType,
    mechanism,
    acceptDealers: socketType === "SERVER" && options.acceptDealers === true,
    frameBytesMax:
      options.frameBytesMax ?? (socketType === "CLIENT" ? limits.answerFrameBytesMax : limits.frameBytesMax),
    queueBytesMax: queueBytesMaxOf(options),
    handshakeTimeoutMs: options.handshakeTimeoutMs ?? limits.handshakeTimeoutMs,
    heartbeatIntervalMs: options.heartbeatIntervalMs ?? limits.heartbeatIntervalMs,
  };
}

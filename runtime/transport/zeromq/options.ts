import { randomBytes } from "node:crypto";
import { encodeClientMessage, encodeServerMessage } from "../../../generated/protocol/codec.ts";
import { limits as clientSessionLimits } from "../../protocol/client/limits.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import type { CurveSettings } from "../../security/keys/curve-options.ts";
import { limits } from "../limits.ts";
import type { ZeromqSocketOptions } from "./package.ts";
import type { Waiting } from "./socket.ts";

/**
 * Number of frames that libzmq may hold for one peer, in addition to its outbox. libzmq cannot count bytes. With frames
 * of the greatest length this is 320 MiB for a peer that does not read; with usual frames it is some hundred KiB.
 * Smaller pipes cause more wake-ups: 64 frames cost a third more processor time for each frame, and 12 frames twice as
 * much.
 */
const sendPipeFramesMax = 256;
/**
 * 0 means no limit. With a limit, libzmq 4.3.5 can abort the whole process: this happens if a peer sends more frames
 * than fit, including a PING, and disconnects before they are read. So any client could crash the process. Without a
 * limit, a peer that sends too much costs memory while the event loop is behind.
 */
const receivePipeFramesMax = 0;

/** Settings of one end of a connection. */
export interface ZeromqSettings {
  /** Longest accepted frame; undefined for the default of the kind of socket. */
  readonly frameBytesMax: number | undefined;
  /** Number of bytes that may wait to be sent to one peer. */
  readonly queueBytesMax: number;
  readonly waiting: Waiting;
  /** The keys of CURVE; without them the mechanism is NULL. */
  readonly curve: CurveSettings | undefined;
}

/**
 * Difference in length between a CURVE message and its frame: the command's name, a counter, flags and the
 * authentication tag.
 */
const curveOverheadBytes = 33;

/** Options of both kinds of sockets. They set no heartbeats, because the protocol above has its own keep-alives. */
function commonOptions() {
  return {
    linger: limits.closeLingerMs,
    receiveHighWaterMark: receivePipeFramesMax,
    sendHighWaterMark: sendPipeFramesMax,
    // A send must fail at once if the pipe is full, because `Dispatcher` repeats it.
    sendTimeout: 0,
    handshakeInterval: limits.handshakeTimeoutMs,
  } as const;
}

/** The socket options of one client's connection. With CURVE the server must prove `serverKey`. */
export function clientSocketOptions(
  endpoint: string,
  settings: ZeromqSettings,
  serverKey: string | undefined,
): ZeromqSocketOptions {
  return {
    ...commonOptions(),
    ...keyOptions(settings),
    ...(serverKey === undefined ? {} : { curveServerKey: serverKey }),
    ipv6: isIPv6Endpoint(endpoint),
    maxMessageSize: maxMessageSize(settings, limits.answerFrameBytesMax),
    reconnectInterval: clientSessionLimits.backoffMinMs,
  };
}

/**
 * The socket options of a listener. libzmq asks the authenticator about each peer, under the name `zapDomain`. With
 * `zapEnforceDomain` it admits no peer if the authenticator does not answer; without that option it would admit
 * everyone. The kernel checks idle connections and closes those that acknowledge nothing, because a machine that has
 * vanished does not close its connections.
 */
export function serverSocketOptions(
  endpoint: string,
  settings: ZeromqSettings,
  zapDomain: string,
): ZeromqSocketOptions {
  return {
    ...commonOptions(),
    ...keyOptions(settings),
    ...(settings.curve === undefined ? {} : { curveServer: true }),
    zapDomain,
    zapEnforceDomain: true,
    ipv6: isIPv6Endpoint(endpoint),
    maxMessageSize: maxMessageSize(settings, limits.frameBytesMax),
    backlog: limits.listenBacklog,
    tcpKeepalive: 1,
    tcpKeepaliveIdle: sharedLimits.keepAliveIntervalMs / 1_000,
    tcpKeepaliveInterval: sharedLimits.keepAliveIntervalMs / 3_000,
    tcpKeepaliveCount: 3,
    tcpMaxRetransmitTimeout: sharedLimits.sessionTimeoutMs,
  };
}

/**
 * The frame that a SERVER receives when a peer's connection has ended. It consists of the protocol's own message for
 * that and random bytes, which decoders ignore. So no peer can send the same frame and pretend that its connection has
 * ended.
 */
export function disconnectFrame(): Buffer {
  return salted(encodeClientMessage({ type: "ConnectionClosed" }, 1));
}

/** The frame that a CLIENT receives when its connection has ended. It has the same form. */
export function hiccupFrame(): Buffer {
  return salted(encodeServerMessage({ type: "SessionClosed", reason: "ConnectionClosed", leaderId: undefined }, 1));
}

function salted(message: Uint8Array): Buffer {
  // These bytes are as hard to guess as a UUID.
  return Buffer.concat([message, randomBytes(16)]);
}

function keyOptions({ curve }: ZeromqSettings): Pick<ZeromqSocketOptions, "curvePublicKey" | "curveSecretKey"> {
  if (curve === undefined) return {};
  return { curvePublicKey: curve.keys.publicKey, curveSecretKey: curve.keys.secretKey };
}

/** libzmq's limit applies to the encrypted message. */
function maxMessageSize({ frameBytesMax, curve }: ZeromqSettings, otherwise: number): number {
  return (frameBytesMax ?? otherwise) + (curve === undefined ? 0 : curveOverheadBytes);
}

function isIPv6Endpoint(endpoint: string): boolean {
  return endpoint.startsWith("tcp://[");
}

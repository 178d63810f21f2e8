import { checkVersion1, observationOf, transportOf } from "#needs-node";
import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { Member } from "../../generated/protocol/messages.ts";
import type { ClientEffect, ClientSessionOptions, Staleness } from "../protocol/client/client-events.ts";
import { limits as clientSessionLimits } from "../protocol/client/limits.ts";
import type { SavedSession } from "../protocol/client/request-id-reserve.ts";
import type { RetryPolicy } from "../protocol/client/retry-policy.ts";
import { capabilityProblem } from "../protocol/shared/capability-limits.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { limits as sharedLimits } from "../protocol/shared/limits.ts";
import { type ClientOffer, reservedPrefix, withOffer } from "../protocol/shared/negotiation.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { hasServices } from "../protocol/shared/versions.ts";
import type { CurveOptions } from "../security/keys/curve-options.ts";
import { checkKeys, describe, duration, flag, memberList, optionalDuration } from "../shared/shell/check-options.ts";
import { protocolVersion } from "../shared/shell/protocol-version.ts";
import type { CheckedObservation, ObservationOptions } from "../shared/telemetry/options.ts";
import type { TransportName } from "../transport/named.ts";
import type { Transport } from "../transport/transport.ts";
import { type BytesCodec, type ClientCodec, checkCodec } from "./codec.ts";
import { limits } from "./limits.ts";
import { decodeSessionToken } from "./session-token.ts";
import { type AnyWorkerOptions, type CheckedHandlers, checkWorkerOptions, type WorkerOptions } from "./worker.ts";

/** Options of `connect`. `Codec` gives the types of the payloads; without it every payload is a `Uint8Array`. */
export interface ConnectOptions<Codec extends ClientCodec = BytesCodec> extends ObservationOptions {
  /**
   * Names and addresses of the cluster's members: `{ a: "tcp://10.0.0.1:7000" }`. The client tries them in this order,
   * and before members that the cluster itself reports. One member that answers is enough if the servers know their
   * `members`.
   */
  readonly members: Readonly<Record<string, string>>;
  /**
   * The client's capabilities, each a name with a version or a setting. The state machine sees them, and servers route
   * jobs by them. Names that begin with `zraft-` are reserved for the protocol.
   */
  readonly capabilities?: Readonly<Record<string, string | number>> | undefined;
  /**
   * Encodes and decodes commands, queries, their results and server requests. Default: every payload is a `Uint8Array`.
   */
  readonly codec?: Codec | undefined;
  /**
   * The newest token that `saveSession` was given by an earlier process, to continue that process's session. Commands
   * of that process that never got an answer may still be applied. The session keeps its original settings, so
   * `capabilities` and `sessionTimeoutMs` change nothing. `connect` rejects with `ERR_SESSION_EXPIRED` when the cluster
   * has ended the session. If another client of this process has the session, that client ends.
   */
  readonly session?: Uint8Array | undefined;
  /**
   * Stores a token with which another process can continue the session. The token replaces the previous one. The
   * returned promise must resolve when the token would survive a crash. The client calls it before `connect` resolves,
   * then about once in 5,000 commands; commands wait for it only if it takes long. After a failure the client calls it
   * again a second later. docs/services/clients.md explains its use.
   */
  readonly saveSession?: ((token: Uint8Array) => Promise<void> | void) | undefined;
  /**
   * Whether the client begins a new session when the cluster has ended its session, or the one of `session`. Commands
   * that the old session may have applied fail with `ERR_SESSION_EXPIRED`, unless they have an `idempotencyKey`. All
   * other calls and the watches continue in the new session, which has another `sessionId`. If the service has a
   * handler `sessionEnded` and has answered a command of the old session, all waiting commands fail, or else the next one,
   * because locks may be gone. Default: false, and the client ends with its session.
   */
  readonly renewSession?: boolean | undefined;
  /**
   * Whether all watches update together, and a command resolves only once they show its effect. `subscribe` needs this
   * option. With it, the server sends a watch's answers even while its loop is not reading. Default: false, and true
   * for generated clients and hooks.
   */
  readonly consistentWatches?: boolean | undefined;
  /**
   * Called when `client.isOutdated` changes: with true after an upgrade of the service, and with false after a
   * rollback.
   */
  readonly onOutdated?: ((isOutdated: boolean) => void) | undefined;
  /**
   * When a server request counts as received. `"taken"` (default): when the application takes it from `serverRequests`.
   * `"explicit"`: when the application calls `ack()`. With `"explicit"`, a request whose handling was cut short is
   * delivered again to the process that continues the session, so each request arrives at least once, and in order.
   */
  readonly acknowledge?: "taken" | "explicit" | undefined;
  /**
   * How long the session survives after this client's last contact. The server keeps the value within its own bounds,
   * and the status `connected` reports the granted value. Default: the server's own setting, and 5 minutes in a web
   * page. Version 1 of the protocol does not support this option.
   */
  readonly sessionTimeoutMs?: number | undefined;
  /**
   * Time between two keep-alives. Default: a third of the session timeout if the server reports it, at most 30 s.
   * Choose a value no greater than that.
   */
  readonly keepAliveIntervalMs?: number | undefined;
  /** Time limit for one attempt to connect to one member, and for the answer to a keep-alive. Default: 5 s. */
  readonly connectionTimeoutMs?: number | undefined;
  /** Time after which a request without an answer is sent again. Default: 10 s. */
  readonly resendAfterMs?: number | undefined;
  /** Time after which a command or query fails, unless the call sets its own `timeoutMs`. Default: 60 s. */
  readonly requestTimeoutMs?: number | undefined;
  /** Time limit for `connect` as a whole. Default: 30 s. */
  readonly connectTimeoutMs?: number | undefined;
  /**
   * This client's own delays between attempts to connect, circuit breakers and greatest number of attempts:
   * `retryPolicy({ attemptsMax: 5 })`. Default: the delays of `limits`, and no greatest number.
   */
  readonly retry?: RetryPolicy | undefined;
  /**
   * The newest protocol version that the client may speak. Both sides use the highest version that both speak, so this
   * option serves to postpone a new one. Default: the newest.
   */
  readonly protocolVersionMax?: ProtocolVersion | undefined;
  /** Aborts `connect`. The signal has no effect on the client once it is connected. */
  readonly signal?: AbortSignal | undefined;
  /**
   * The transport that carries the frames. `"zmtp"` (default) and `"zeromq"` speak the same protocol over TCP;
   * `"zeromq"` needs the package of that name. Other transports are objects, such as the one from
   * `hawser/transport/memory`.
   */
  readonly transport?: TransportName | Transport | undefined;
  /**
   * The client's keys, and the `serverKey` that servers must prove: one key for all servers, or one for each address.
   * All traffic is encrypted. Needs the package `sodium-native`, or `zeromq` with that transport. Default: no keys and
   * no encryption.
   */
  readonly curve?: CurveOptions | undefined;
}

/** Options of one command or query. */
export interface CallOptions {
  /** Aborts the call. A command that was already sent may still be applied. */
  readonly signal?: AbortSignal | undefined;
  /** Time in milliseconds after which the call fails. Default: the client's `requestTimeoutMs`. */
  readonly timeoutMs?: number | undefined;
  /** For hawser's own use. The client that a gateway acts for. Servers accept it only from their gateways. */
  readonly caller?: string | undefined;
}

/** Options of one command. */
export interface SubmitOptions extends CallOptions {
  /**
   * An idempotency key of 1 to 255 bytes, which identifies the command across sessions and processes. While the cluster
   * stores the key, a command of the same owner with this key is not applied again and gets the first one's result. If
   * its payload differs, it fails with `ERR_IDEMPOTENCY_KEY_REUSED`. A key with a prefix like `hawser-ttl-120s:` is
   * stored only for that many seconds. Needs version 3 of the protocol.
   */
  readonly idempotencyKey?: string | undefined;
  /**
   * Called with the index of the log entry that holds the command, when its result arrives and before the caller gets it.
   * The index is 0 if the server speaks only version 1 of the protocol, which does not report it.
   */
  readonly onCommitted?: ((commitIndex: number) => void) | undefined;
  /**
   * @internal If the command's result was held until watches show its effect, this is called together with their
   * listeners.
   */
  readonly onShown?: (() => void) | undefined;
}

/** Options of a watch. */
export interface WatchOptions {
  /** Ends the watch. Its loop then throws `ERR_ABORTED`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Called while the loop waits, if its last answer may be out of date or its first answer is delayed, and again if the
   * reason changes. The next answer of the loop is fresh. If this function throws, the loop throws that error.
   */
  readonly onStale?: ((staleness: Staleness) => void) | undefined;
  /** For hawser's own use. The client that a gateway acts for. */
  readonly caller?: string | undefined;
}

/** The options of `connect`, with every default filled in. */
export interface CheckedConnectOptions extends CheckedObservation {
  readonly members: readonly Member[];
  readonly capabilities: Readonly<Record<string, string>>;
  readonly codec: ClientCodec;
  readonly resumed: SavedSession | undefined;
  readonly saveSession: ((token: Uint8Array) => Promise<void> | void) | undefined;
  /** Called when the application closes the client, so that whoever keeps the token can forget it. */
  readonly closing?: () => void;
  readonly handlers: CheckedHandlers;
  readonly jobsMax: number | undefined;
  /** @internal */
  readonly jobVersions?: readonly number[] | undefined;
  /** @internal */
  readonly gatewayJobs?: ClientSessionOptions["gatewayJobs"];
  /** Gets the jobs of a gateway. */
  readonly takeWork?: (arrival: ClientEffect & { readonly type: "startWork" }) => void;
  readonly renewSession: boolean;
  readonly consistentWatches?: boolean;
  readonly onOutdated?: ConnectOptions["onOutdated"];
  readonly acknowledge: "taken" | "explicit";
  readonly sessionTimeoutMs: number | undefined;
  readonly keepAliveIntervalMs: number | undefined;
  readonly connectionTimeoutMs: number;
  readonly resendAfterMs: number;
  readonly requestTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly retry?: RetryPolicy | undefined;
  readonly protocolVersionMax: ProtocolVersion;
  readonly signal: AbortSignal | undefined;
  readonly transport: Transport;
}

/** Throws `InvalidArgumentError` for the first option that is wrong. */
export function checkConnectOptions(options: ConnectOptions<ClientCodec> & AnyWorkerOptions): CheckedConnectOptions {
  checkKeys(options, KEYS, "the options of connect");
  const transport = transportOf(options);
  const acknowledge = options.acknowledge ?? "taken";
  if (acknowledge !== "taken" && acknowledge !== "explicit") {
    throw wrongOption("acknowledge", `is ${describe(acknowledge)}, it must be "taken" or "explicit"`);
  }
  const protocolVersionMax = protocolVersion(options.protocolVersionMax);
  const sessionTimeoutMs =
    optionalDuration("sessionTimeoutMs", options.sessionTimeoutMs) ?? pageTimeoutMs(protocolVersionMax);
  if (protocolVersionMax === 1) checkVersion1(sessionTimeoutMs);
  const { handlers, jobsMax } = checkWorkerOptions(options);
  if (jobsMax !== undefined && !hasServices(protocolVersionMax)) {
    throw wrongOption("protocolVersionMax", `is ${protocolVersionMax}, but the option jobs needs 3`);
  }
  const onOutdated = callback("onOutdated", options.onOutdated);
  const { retry } = options;
  if (retry !== undefined && !retry?.applyTo)
    throw wrongOption("retry", `is ${describe(retry)}, it must come from retryPolicy()`);
  const codec = checkCodec(options.codec);
  const jobVersions = jobsMax === undefined ? undefined : codec.work?.versions;
  const jobTypes = [...handlers.keys()].map((name) => [codec.work?.storedAs?.[name] ?? name, 1]);
  const announced = { ...Object.fromEntries(jobTypes), ...options.capabilities };
  return {
    members: members(options.members, transport),
    capabilities: capabilities(announced, { protocolVersionMax, sessionTimeoutMs, jobsMax, jobVersions }),
    handlers,
    jobsMax,
    jobVersions,
    codec,
    ...savedSession(options, protocolVersionMax),
    renewSession: flag("renewSession", options.renewSession),
    consistentWatches: flag("consistentWatches", options.consistentWatches),
    onOutdated,
    acknowledge,
    sessionTimeoutMs,
    keepAliveIntervalMs: optionalDuration("keepAliveIntervalMs", options.keepAliveIntervalMs),
    connectionTimeoutMs: duration(
      "connectionTimeoutMs",
      options.connectionTimeoutMs,
      clientSessionLimits.connectionTimeoutMs,
    ),
    resendAfterMs: duration("resendAfterMs", options.resendAfterMs, sharedLimits.resendAfterMs),
    requestTimeoutMs: duration("requestTimeoutMs", options.requestTimeoutMs, limits.requestTimeoutMs),
    connectTimeoutMs: duration("connectTimeoutMs", options.connectTimeoutMs, limits.connectTimeoutMs),
    retry,
    protocolVersionMax,
    signal: options.signal,
    transport,
    ...observationOf(options),
  };
}

/** Checks an optional function. */
export function callback<Callback>(name: string, value: Callback): Callback {
  if (value === undefined || typeof value === "function") return value;
  throw wrongOption(name, `is ${describe(value)}, it must be a function`);
}

/** Checks an optional text that travels with a length of one byte. */
export function shortText(name: string, value: string | undefined, bytesMin: 0 | 1): string | undefined {
  if (value === undefined) return undefined;
  if (typeof value === "string" && value.length >= bytesMin && value.length <= SHORT_TEXT_BYTES_MAX) {
    // Most texts are ASCII and need no encoding, which would cost a twentieth of a call.
    if (!/[^ -~]/.test(value)) return value;
    // UTF-8 has no bytes for half of a surrogate pair.
    if (!/\p{Cs}/u.test(value) && new TextEncoder().encode(value).length <= SHORT_TEXT_BYTES_MAX) return value;
  }
  throw wrongOption(
    name,
    `is ${describe(value)}, it must be a well-formed string of ${bytesMin} to ${SHORT_TEXT_BYTES_MAX} bytes`,
  );
}

/** Refuses unknown options, because a misspelt `idempotencyKey` would let each retry apply the command again. */
export function checkSubmitOptions(options: SubmitOptions): void {
  checkKeys(options, SUBMIT_KEYS, "the options of a command");
}

function members(value: ConnectOptions["members"], transport: Transport): readonly Member[] {
  if (typeof value !== "object" || value === null || Object.keys(value).length === 0) {
    throw wrongOption(
      "members",
      `is ${describe(value)}, it must name at least one member: { a: "tcp://127.0.0.1:7000" }`,
    );
  }
  return memberList(value, transport.checkAddress);
}

/**
 * The default session timeout of a page. A page asks for a longer session, because browsers freeze hidden pages. Version 1
 * of the protocol cannot ask.
 */
function pageTimeoutMs(protocolVersionMax: ProtocolVersion): number | undefined {
  return "document" in globalThis && protocolVersionMax > 1 ? limits.pageSessionTimeoutMs : undefined;
}

/**
 * Requires `saveSession` with `session`, because unless a new token is stored, the next process would use the same
 * request ids again.
 */
function savedSession(
  { session, saveSession }: ConnectOptions<ClientCodec>,
  protocolVersionMax: ProtocolVersion,
): Pick<CheckedConnectOptions, "resumed" | "saveSession"> {
  callback("saveSession", saveSession);
  if (session === undefined) return { resumed: undefined, saveSession };
  if (saveSession === undefined) {
    throw wrongOption("session", "is given without saveSession, which must store its successor: give both");
  }
  return { resumed: decodeSessionToken(session, protocolVersionMax), saveSession };
}

/** Checks the capabilities. Deployed servers refuse a client that has none, so `client: "hawser"` is the default. */
function capabilities(value: ConnectOptions["capabilities"], offer: ClientOffer): Readonly<Record<string, string>> {
  const entries = Object.entries(value ?? {}).map(([name, setting]): [string, string] => {
    if (typeof setting !== "string" && typeof setting !== "number") {
      throw new InvalidArgumentError(`capabilities.${name} is ${describe(setting)}, it must be a string or a number`);
    }
    if (name.startsWith(reservedPrefix)) {
      throw new InvalidArgumentError(
        `capabilities.${name} is taken: names that begin with ${reservedPrefix} belong to the protocol, choose another`,
      );
    }
    return [name, String(setting)];
  });
  const checked = Object.fromEntries(entries.length > 0 ? entries : [["client", "hawser"]]);
  const problem = capabilityProblem(withOffer(checked, offer));
  if (problem !== undefined) throw new InvalidArgumentError(problem);
  return checked;
}

const SHORT_TEXT_BYTES_MAX = 255;

const SUBMIT_KEYS: readonly (keyof SubmitOptions)[] = [
  "idempotencyKey",
  "signal",
  "timeoutMs",
  "onCommitted",
  "onShown",
  "caller",
];

const KEYS: readonly (keyof ConnectOptions | keyof WorkerOptions)[] = [
  "members",
  "capabilities",
  "codec",
  "session",
  "saveSession",
  "renewSession",
  "consistentWatches",
  "onOutdated",
  "acknowledge",
  "jobs",
  "jobConcurrency",
  "sessionTimeoutMs",
  "keepAliveIntervalMs",
  "connectionTimeoutMs",
  "resendAfterMs",
  "requestTimeoutMs",
  "connectTimeoutMs",
  "retry",
  "protocolVersionMax",
  "signal",
  "transport",
  "curve",
  "telemetry",
  "logger",
  "logSessionIds",
];

import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { Member } from "../../generated/protocol/messages.ts";
import type { ClientStatus } from "../protocol/client/client-events.ts";
import type { ClientSession } from "../protocol/client/client-session.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { wrongOption } from "../protocol/shared/option-errors.ts";
import { textOfThrown } from "../protocol/shared/thrown-text.ts";
import { checkCurveOptions } from "../security/keys/curve-options.ts";
import { callSafely, warn } from "../shared/shell/call-safely.ts";
import { type CheckedObservation, checkObservation, type ObservationOptions } from "../shared/telemetry/options.ts";
import { resolveTransport } from "../transport/named.ts";
import type { ClientConnection, Transport } from "../transport/transport.ts";
import { clientLog } from "./client-log.ts";
import { ClientTelemetry } from "./client-telemetry.ts";
import type { ConnectOptions } from "./options.ts";

/**
 * The parts of a client that exist only in Node, Bun and Deno. The package's import `#needs-node` leads to this module
 * there, and to `without-node.ts` in browsers, which need neither TCP nor metrics and should load little.
 */
export { decodeClientSessionMessage, encodeClientSessionMessage } from "../../generated/client-session/codec.ts";
export { decodeServerMessage, encodeClientMessage } from "../../generated/protocol/codec.ts";
export { answerHeadOf } from "../protocol/shared/message-head.ts";
export { copyIn } from "../protocol/shared/own-bytes.ts";

/** Older servers speak version 1 only. */
export const openingVersion: ProtocolVersion = 1;

/** Throws `InvalidArgumentError` unless a client with this option can be limited to version 1 of the protocol. */
export function checkVersion1(sessionTimeoutMs: number | undefined): void {
  if (sessionTimeoutMs === undefined) return;
  throw wrongOption(
    "sessionTimeoutMs",
    `is ${sessionTimeoutMs}, but version 1 of the protocol cannot ask for it: leave it out, or let protocolVersionMax be 2`,
  );
}

/** The transport that the options of `connect` choose. */
export function transportOf({ transport, curve }: Pick<ConnectOptions, "transport" | "curve">): Transport {
  // `serverKey` is required, because without it the client might be talking to an impostor.
  if (curve === undefined || checkCurveOptions(curve).serverKey !== undefined)
    return resolveTransport(transport, curve);
  throw new InvalidArgumentError(
    "curve.serverKey is missing: give the public key of the servers, or one for each address",
  );
}

/** The checked options for telemetry and logs. */
export function observationOf(options: ObservationOptions): CheckedObservation {
  return checkObservation(options, {});
}

/** `madeCount`: the number of calls that the session has not been told of. */
export function telemetryOf(
  { telemetry }: CheckedObservation,
  session: ClientSession,
  madeCount: () => number,
  connection: () => ClientConnection | undefined,
): ClientTelemetry | undefined {
  if (telemetry === undefined) return undefined;
  return new ClientTelemetry(telemetry, {
    state: () => session.state,
    figures: () => session.figures,
    pendingCount: () => session.figures.pendingCount + madeCount(),
    waitingBytes: () => connection()?.waitingBytes,
  });
}

/** The end of the message for a client that has never reached its cluster. */
export function connectHelpOf(members: readonly Member[]): string {
  const member = members.find(({ address }) => address.startsWith("tcp://"));
  return member === undefined ? "" : `; "npx hawser doctor ${member.address}" finds out why`;
}

/** Makes `console.log` show the `payload` of objects with this prototype. Node leaves it out, because it is a getter. */
export function showPayloadOf(prototype: { readonly payload: unknown }): void {
  Object.defineProperty(prototype, Symbol.for("nodejs.util.inspect.custom"), {
    value(this: typeof prototype): object {
      try {
        return { ...this, payload: this.payload };
      } catch (payloadError) {
        return { ...this, payloadError };
      }
    },
  });
}

/** Calls a listener of the application. Its error becomes a warning, because no caller could catch it, and Node would exit. */
export function callListener<Value>(listener: ((value: Value) => unknown) | undefined, value: Value): void {
  if (listener !== undefined) callSafely(listener, value, warnOfListener);
}

function warnOfListener(error: unknown): void {
  const stack = error instanceof Error ? error.stack : undefined;
  warn(`a listener of a client has failed: ${stack ?? textOfThrown(error)}`);
}

/** The function that logs a client's statuses. */
export function logOf({ logging }: CheckedObservation): (status: ClientStatus) => void {
  return logging === undefined ? () => {} : clientLog(logging);
}

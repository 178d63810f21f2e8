import type { ProtocolVersion } from "../../generated/protocol/codec.ts";
import type { ClientStatus } from "../protocol/client/client-events.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { checkCurveOptions } from "../security/curve-options.ts";
import { clientLog } from "../telemetry/logging.ts";
import { type CheckedObservation, checkObservation, type ObservationOptions } from "../telemetry/options.ts";
import { resolveTransport } from "../transport/named.ts";
import type { Transport } from "../transport/transport.ts";
import { ClientTelemetry, type MeasuredClient } from "./client-telemetry.ts";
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

/** The transport that the options of `connect` choose. */
export function transportOf({
  transport,
  curve,
}: Pick<ConnectOptions, "transport" | "curve" | "protocolVersionMax">): Transport {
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

export function telemetryOf({ telemetry }: CheckedObservation, client: MeasuredClient): ClientTelemetry | undefined {
  return telemetry && new ClientTelemetry(telemetry, client);
}

/** The function that logs a client's statuses. */
export function logOf({ logging }: CheckedObservation): (status: ClientStatus) => void {
  return logging === undefined ? () => {} : clientLog(logging);
}

import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { describe, withMethods } from "../shared/shell/check-options.ts";
import type { Transport } from "../transport/transport.ts";
import { webSocket } from "../transport/websocket/client.ts";

export { decodeClientSessionMessage, encodeClientSessionMessage } from "../../generated/client-session/web-codec.ts";
export { decodeServerMessage, encodeClientMessage } from "../../generated/protocol/web-codec.ts";
// Shared memory would make short copies cheaper, but a page makes few of them.
export { copyOut as copyIn } from "../protocol/shared/own-bytes.ts";

/** The same functions as in `with-node.ts`, for browsers and other places without Node's modules. */
type WithNode = typeof import("./with-node.ts");

/** Every server that speaks WebSocket knows version 2, so a page need not load the codec of version 1. */
export const openingVersion: WithNode["openingVersion"] = 2;

export const checkVersion1: WithNode["checkVersion1"] = () => {
  throw new InvalidArgumentError("protocolVersionMax 1 needs Node");
};

export function transportOf(options: Parameters<WithNode["transportOf"]>[0]): Transport {
  const { transport = webSocket(), curve } = options;
  if (curve !== undefined) throw new InvalidArgumentError("curve needs Node: here, connect to wss:// with a token");
  if (typeof transport === "string") {
    throw new InvalidArgumentError(`transport ${describe(transport)} needs Node: here, leave it out`);
  }
  withMethods("transport", transport, ["checkAddress", "connect", "listen"]);
  return transport;
}

export const observationOf: WithNode["observationOf"] = ({ telemetry, logger }) => {
  if (telemetry === undefined && logger === undefined) return { telemetry, logging: undefined };
  throw new InvalidArgumentError("telemetry and logger need Node: here, read client.status()");
};

export const telemetryOf: WithNode["telemetryOf"] = () => undefined;

/** The doctor checks addresses of TCP, which a page does not have. */
export const connectHelpOf: WithNode["connectHelpOf"] = () => "";

/** The consoles of browsers offer the values of getters by themselves. */
export const showPayloadOf: WithNode["showPayloadOf"] = () => {};

/** A page survives an uncaught error, and its console and error trackers report it. */
export const callListener: WithNode["callListener"] = (listener, value) => listener?.(value);

export const logOf: WithNode["logOf"] = () => () => {};

/** Servers that browsers can reach send no answer that is too long. */
export const answerHeadOf: WithNode["answerHeadOf"] = () => undefined;

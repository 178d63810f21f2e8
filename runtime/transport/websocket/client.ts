/**
 * Entry point `hawser/transport/websocket`: the client's half of the transport over WebSocket. It runs wherever
 * JavaScript has a `WebSocket`: in browsers and their workers, Node, Bun and Deno.
 */

import { platformWebSocket } from "#platform-websocket";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { wrongOption } from "../../protocol/shared/option-errors.ts";
import { checkKeys, describe, flag } from "../../shared/shell/check-options.ts";
import { leavesMachineInClearText } from "../../shared/shell/clear-text.ts";
import { limits } from "../limits.ts";
import type { Transport } from "../transport.ts";
import { type SocketClass, WebSocketConnection } from "./connection.ts";
import { Tokens, tokenProblem } from "./tokens.ts";

export type { Socket, SocketClass } from "./connection.ts";

/** Options of `webSocket`. */
export interface WebSocketOptions {
  /**
   * Proves who the client is. The function is called before each connection, so a token may be short-lived. Tokens
   * consist of the characters that HTTP permits in a header's token, and of those of Base64. Default: none.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /** Allows `token` with a `ws://` address of another machine, to which it travels in clear text. Default: false. */
  readonly insecure?: boolean | undefined;
  /** The class of the sockets. Default: in Node that of the package `ws`, and elsewhere the platform's own. */
  readonly WebSocket?: SocketClass | undefined;
}

/**
 * Creates a transport that connects to `ws://` and `wss://` addresses. Throws `InvalidArgumentError`.
 *
 * @example
 * ```ts
 * const transport = webSocket({ token: async () => (await fetch("/token")).text() });
 * const client = await connect({ members: { a: "wss://example.com/hawser" }, transport });
 * ```
 */
export function webSocket(options: WebSocketOptions = {}): Transport {
  checkKeys(options, ["token", "insecure", "WebSocket"], "the options of webSocket");
  const { token, WebSocket = platformWebSocket() } = options;
  if (token !== undefined && typeof token !== "string" && typeof token !== "function") {
    throw wrongOption("token", `is ${describe(token)}, it must be a string or a function`);
  }
  const tokens = new Tokens(token);
  const needsTls = !flag("insecure", options.insecure) && token !== undefined && token !== "";
  return {
    name: "websocket",
    requestBytesMax: limits.frameBytesMax,
    authenticatesClients: false,
    checkAddress(address) {
      urlOf(address, needsTls);
      const problem = typeof token === "string" ? tokenProblem(token) : undefined;
      if (problem !== undefined) throw new InvalidArgumentError(problem);
    },
    connect(address, handlers) {
      const url = urlOf(address, needsTls);
      return new WebSocketConnection(url, WebSocket, tokens, handlers);
    },
    listen: async () => {
      throw new InvalidArgumentError("webSocket() only connects: a server needs webSocketServer()");
    },
  };
}

function urlOf(address: string, needsTls: boolean): URL {
  const url = parseWebSocketAddress(address);
  if (!needsTls || !leavesMachineInClearText(url)) return url;
  throw wrongOption("token", `would travel to ${url.host} in clear text: use TLS, or set the option insecure`);
}

/** Parses `ws://HOST:PORT/PATH` or `wss://…`, to which a client connects. Throws `InvalidArgumentError`. */
function parseWebSocketAddress(address: string): URL {
  // The parser of URLs accepts much that is probably a mistake: it reads 10.1 as 10.0.0.1, and takes "a b" apart.
  const isForm = /^wss?:\/\/(?:\[[\da-f:.]+\]|[a-z0-9_](?:[a-z0-9_.-]*[a-z0-9_.])?)(?::\d{1,5})?(?:\/[^\s#]*)?$/i;
  const url = isForm.test(address) && URL.canParse(address) ? new URL(address) : undefined;
  const isNumeric = /^wss?:\/\/[\d.]+(?:[:/]|$)/i.test(address);
  if (url === undefined || url.port === "0" || (isNumeric && !address.includes(`//${url.hostname}`))) {
    throw wrongOption("address", `"${address}" cannot be used: write it like wss://example.com/hawser`);
  }
  return url;
}

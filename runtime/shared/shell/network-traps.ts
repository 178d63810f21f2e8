/**
 * Wrappers that keep a handler, and all that it starts, off the network. They ask the origin of the running code, because that
 * outlasts a handler's call. Each fails the way in which its callers expect a network to fail.
 *
 * A write to an open stream cannot be refused: its connection may be shared, and the calls of others would fail with it.
 */
import type { ClientRequest } from "node:http";
import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { currentOrigin } from "./origins.ts";
import type { AnyFunction } from "./platform.ts";

export function refusingFetch(real: AnyFunction): AnyFunction {
  return function wrapper(...args) {
    const refusal = currentOrigin()?.refuseNetwork?.("calls fetch()", wrapper);
    if (refusal === undefined) return real.apply(this, args);
    return pause().then(() => Promise.reject(refusal));
  };
}

/** For `addRequest` of `http.Agent`, which could give the request a socket that it has kept alive. */
export function refusingRequest(real: AnyFunction): AnyFunction {
  return function wrapper(...args) {
    const refusal = currentOrigin()?.refuseNetwork?.("makes an HTTP request", wrapper);
    if (refusal === undefined) return real.apply(this, args);
    // An agent passes the error of a failed connection in this way.
    const request = args[0] as Omit<ClientRequest, "onSocket"> & { onSocket(socket: undefined, error: Error): void };
    return void pause().then(() => request.onSocket(undefined, refusal));
  };
}

/** For `connect` of `net.Socket`, which TLS and HTTP/2 also call. */
export function refusingConnect(real: AnyFunction): AnyFunction {
  return function wrapper(...args) {
    const refusal = currentOrigin()?.refuseNetwork?.("opens a connection", wrapper);
    if (refusal === undefined) return real.apply(this, args);
    // Writes then wait, and fail with the socket.
    const socket = Object.assign(this as Socket, { connecting: true });
    void pause().then(() => socket.destroy(refusal));
    return socket;
  };
}

/** For `send` of `dgram.Socket`. Its callers, such as StatsD and syslog clients, expect errors only in the callback. */
export function refusingSend(real: AnyFunction): AnyFunction {
  return function wrapper(...args) {
    const refusal = currentOrigin()?.refuseNetwork?.("uses UDP", wrapper);
    if (refusal === undefined) return real.apply(this, args);
    const callback = args.findLast((arg) => typeof arg === "function");
    return void pause().then(() => callback?.(refusal));
  };
}

/** A loop that retries without a pause would otherwise block the server, live and in each replay. */
function pause(): Promise<void> {
  return delay(REFUSAL_MS, undefined, { ref: false });
}

const REFUSAL_MS = 100;

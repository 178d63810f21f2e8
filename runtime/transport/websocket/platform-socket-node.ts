import { subscribe } from "node:diagnostics_channel";
import type { SocketClass } from "./connection.ts";
import { corkedSocketOf } from "./corked-socket.ts";
import { loadWs } from "./package.ts";

/**
 * The platform's own class of sockets, with the cause of a failure. Node's sockets hide it, as browsers do. Node's HTTP
 * client, undici, publishes the status or the system's error on its diagnostics channels.
 */
export function platformWebSocket(): SocketClass {
  const Own: SocketClass = globalThis.WebSocket;
  const failures = watchFailures();
  return class ExplainedSocket extends Own {
    readonly #target: string;

    constructor(url: string | URL, protocols: string[]) {
      super(url, protocols);
      this.#target = new URL(url).href.replace(/^ws/, "http");
      if (!failures.has(this.#target)) failures.set(this.#target, undefined);
    }

    override get failure(): string | undefined {
      return failures.get(this.#target);
    }
  };
}

/**
 * The class of the package `ws`. Node's own cannot pause, and it stops reading at a ping while its writes wait, so it deadlocks
 * with a server that has paused. Bun and Deno only imitate that package.
 */
export function pausableWebSocket(): SocketClass | undefined {
  return "bun" in process.versions || "deno" in process.versions ? undefined : corkedSocketOf(loadWs());
}

/** Why the newest request for a WebSocket failed, by URL. Only URLs to which hawser has connected are kept. */
let watched: Map<string, string | undefined> | undefined;

function watchFailures(): Map<string, string | undefined> {
  if (watched !== undefined) return watched;
  const failures = new Map<string, string | undefined>();
  const note = (message: unknown): void => {
    const { request, response, error } = message as UndiciMessage;
    if (!request.upgrade) return;
    const target = `${String(request.origin).replace(/\/$/, "")}${request.path}`;
    // Every failed request is aborted in the end, which says nothing.
    if (!failures.has(target) || error?.name === "AbortError") return;
    // The first text is that of the package `ws`, so that it is the same with both classes of sockets.
    failures.set(
      target,
      response ? `Unexpected server response: ${response.statusCode}` : error?.message?.trim() || error?.code,
    );
  };
  for (const event of ["create", "headers", "error"]) subscribe(`undici:request:${event}`, note);
  watched = failures;
  return failures;
}

interface UndiciMessage {
  readonly request: { readonly origin: string | URL; readonly path: string; readonly upgrade: string | null };
  readonly response?: { readonly statusCode: number };
  readonly error?: NodeJS.ErrnoException;
}

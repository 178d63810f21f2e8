import type { ClientMessage, ServerMessage } from "../../generated/protocol/messages.ts";
import { limits } from "../../runtime/limits.ts";
import { describe } from "./describe.ts";
import { check } from "./violation.ts";

/** Checks that a client respects a server's waiting times: it must not repeat a refused request earlier. */
export class RetryAfterChecks {
  readonly #name: string;
  #noHandshakeBeforeMs = 0;
  readonly #noRequestBeforeMs = new Map<string, number>();

  constructor(name: string) {
    this.#name = name;
  }

  /** The end of the pause that a server has set. */
  get noHandshakeBeforeMs(): number {
    return this.#noHandshakeBeforeMs;
  }

  /** Records a server's message. `now` is the client's time. */
  heard(message: ServerMessage, now: number): void {
    if (message.type === "Batch") {
      for (const item of message.items) this.heard(item, now);
    } else if (message.type === "SessionRejected" && message.reason === "Overloaded") {
      this.#noHandshakeBeforeMs = now + Math.min(message.retryAfter ?? 0, limits.backoffMaxMs);
    } else if (message.type === "RequestError" || message.type === "QueryError") {
      if (message.reason.type !== "Overloaded") return;
      this.#noRequestBeforeMs.set(nameOf(message), now + message.reason.retryAfter);
    }
  }

  /** The application requests a connection, or the process restarts. */
  begin(): void {
    this.#noHandshakeBeforeMs = 0;
  }

  /** The client connects. Requests were refused on the previous connection. */
  dials(now: number): void {
    const earlyMs = this.#noHandshakeBeforeMs - now;
    check(earlyMs <= ROUNDING_MS, "retry delay", () => `${this.#name} comes back ${earlyMs} ms before it should`);
    this.#noRequestBeforeMs.clear();
  }

  sends(message: ClientMessage, now: number): void {
    if (message.type === "Batch") {
      for (const item of message.items) this.sends(item, now);
    } else if (message.type === "ClientRequest" || message.type === "Query") {
      const earlyMs = (this.#noRequestBeforeMs.get(nameOf(message)) ?? 0) - now;
      check(earlyMs <= ROUNDING_MS, "retry delay", () => {
        return `${this.#name} asks again ${earlyMs} ms before it should: ${describe(message)}`;
      });
    }
  }
}

/** Commands and queries have separate numbers. */
function nameOf(message: { readonly requestId: number } | { readonly correlationId: string }): string {
  return "requestId" in message ? `command ${message.requestId}` : `query ${message.correlationId}`;
}

/** Allows for the rounding between the clocks of processes. */
const ROUNDING_MS = 1;

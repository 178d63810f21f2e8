import type { IncomingMessage } from "node:http";
import { isForwarded } from "../access/exposure.ts";
import { warn } from "../shell/call-safely.ts";
import { type Logger, safeLogger } from "../telemetry/logging.ts";
import { type Answer, refusal } from "./http-answer.ts";

/** An endpoint without a token listens on loopback, but a proxy on this machine can still publish its data. */
export class ForwardedRequests {
  readonly #refuses: boolean;
  readonly #logger: Logger | undefined;
  #hasWarned = false;

  constructor(refuses: boolean, logger: Logger | undefined) {
    this.#refuses = refuses;
    this.#logger = logger && safeLogger(logger);
  }

  /** Takes a request for data that needs no token. Returns its refusal, or `undefined` if it may be answered. */
  judge(request: IncomingMessage): Answer | undefined {
    // nginx adds no headers by default, but it forwards in HTTP/1.0.
    if (!isForwarded(request.headers) && request.httpVersion !== "1.0") return undefined;
    if (!this.#hasWarned) {
      this.#hasWarned = true;
      const effect = this.#refuses
        ? "it is refused"
        : "whoever reaches the proxy can read session ids and users' names";
      const message = `a proxy has forwarded a request to the admin endpoint, which has no token, so ${effect}: ${REMEDY}`;
      if (this.#logger === undefined) warn(message);
      else this.#logger.warn({ event: "adminForwarded" }, message);
    }
    return this.#refuses
      ? refusal(403, `the request comes through a proxy, and the endpoint has no token: ${REMEDY}`)
      : undefined;
  }
}

const REMEDY = "set HAWSER_ADMIN_TOKEN, or the option token of startAdminEndpoint";

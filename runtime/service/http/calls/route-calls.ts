import type { TraceContext } from "../../../protocol/shared/trace-context.ts";
import type { Visitor } from "../../../security/access/visitor.ts";
import type { Caller } from "../callers/callers.ts";
import type { Answered, Incoming } from "../exchange.ts";
import type { Problem } from "../problem.ts";
import { withCommonHeaders } from "../requests/cross-origin.ts";
import { mediaTypes } from "../requests/headers.ts";
import type { RequestLifetime } from "../requests/request-lifetime.ts";
import { formatTraceparent } from "../requests/traceparent.ts";

/** A command or query that one of the program's routes makes as its caller. */
export interface RouteCall {
  readonly kind: "command" | "query";
  readonly name: string;
  readonly frame: Uint8Array;
  readonly idempotencyKey?: string | undefined;
}

/** The sender of a route's request, as the API has admitted it. */
export interface Sender {
  readonly visitor: Visitor;
  readonly caller: Caller;
}

/** What a route's call has in place of headers. Its key may be any text, which a header could not hold. */
export interface OfRoute extends Sender {
  readonly idempotencyKey: string | undefined;
}

/** `problem` is present if the request has failed. A refusal that the schema names is no failure. */
export interface AnsweredOrFailed extends Answered {
  readonly problem?: Problem;
}

/** Resolves with the frame of the answer, which may be a refusal that the schema names. Rejects with a `Problem`. */
export type CallAsSender = (call: RouteCall) => Promise<Uint8Array>;

/** What a route gets for a sender whom the API has admitted. */
export interface AdmittedSender {
  readonly call: CallAsSender;
  /**
   * Counts the route's request against the sender's rates, and checks the sender again if a slow body has outlasted its
   * admission. Rejects with a `Problem`.
   */
  confirm(bodyBytes: number): Promise<void>;
  /** Ends `lifetime` with a refusal when the sender loses access or its token expires, as it would end a watch. */
  keep(lifetime: RequestLifetime): void;
}

/**
 * Turns each call into a request to the API, so that it meets the same checks and quotas, and shows in the same metrics and log.
 * The second argument is the route's own request, and `trace` its span.
 */
export function callsAs(
  sender: Sender,
  { peer, headers }: Incoming,
  trace: TraceContext | undefined,
  basePath: string,
  answer: (incoming: Incoming, ofRoute: OfRoute) => Promise<AnsweredOrFailed>,
): CallAsSender {
  const traceparent = trace === undefined ? headers["traceparent"] : formatTraceparent(trace);
  return async ({ kind, name, frame, idempotencyKey }) => {
    const request: Incoming = {
      method: "POST",
      target: `${basePath}/${kind === "command" ? "commands" : "queries"}/${name}`,
      // The other headers are about the route's own body and answer. The function `user` sees them all in `sender`.
      headers: { "content-type": mediaTypes.bytes, traceparent },
      peer,
      async body(arrived) {
        arrived(frame.length);
        return frame;
      },
      // The route awaits the answer, also after its own has begun or ended.
      whenGone() {},
    };
    const { reply, sending, problem } = await answer(request, { ...sender, idempotencyKey });
    sending.end(Buffer.byteLength(reply.body as string | Uint8Array));
    if (problem !== undefined) throw forPage(problem, sender.visitor.origin);
    return reply.body as Uint8Array;
  };
}

/** Adds the headers with which the API would send a problem, so that a page of an admitted origin can read it. */
export function forPage(problem: Problem, origin: string | undefined): Problem {
  return problem.with({ headers: withCommonHeaders(problem.reply, origin).headers });
}

import { type ClientCodec, decodedAnswer, encoded } from "../client/codec.ts";
import type { Incoming } from "../http/exchange.ts";
import type { HttpApi } from "../http/http-api.ts";
import { problemOf } from "../http/problem.ts";
import type { ObservedRequest } from "../http/requests/request-observer.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import type { PayloadDecoder } from "../protocol/shared/payload-codec.ts";
import type { SenderCalls } from "./as-caller.ts";
import { errorOfProblem } from "./caller-errors.ts";

/** Has the HTTP API admit the sender of a route's request, and makes each call a request of that sender to the API. */
export async function admitByApi(
  api: HttpApi | undefined,
  codec: ClientCodec,
  incoming: Incoming,
  observed: ObservedRequest,
): Promise<SenderCalls> {
  if (api === undefined) throw new InvalidArgumentError("asCaller needs the HTTP API, so give the option api");
  const call = await api.admitSender(incoming, observed).catch(rethrow);
  return {
    async submit(command, { idempotencyKey }) {
      const frame = encoded(codec.command, command, "command");
      const result = await call({ kind: "command", name: command.type, frame, idempotencyKey }).catch(rethrow);
      return decodedAnswer(codec.result as PayloadDecoder<unknown>, result, "command");
    },
    async query(query) {
      const frame = encoded(codec.query, query, "query");
      const result = await call({ kind: "query", name: query.type, frame }).catch(rethrow);
      return decodedAnswer(codec.queryResult as PayloadDecoder<unknown>, result, "query");
    },
  };
}

function rethrow(error: unknown): never {
  throw errorOfProblem(problemOf(error));
}

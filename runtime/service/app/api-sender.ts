import { type ClientCodec, decodedAnswer, encoded } from "../../client/codec.ts";
import type { PayloadDecoder } from "../../protocol/shared/payload-codec.ts";
import type { AdmittedSender } from "../http/calls/route-calls.ts";
import { problemOf } from "../http/problem.ts";
import type { SenderCalls } from "./as-caller.ts";
import { errorOfProblem } from "./caller-errors.ts";

/** Makes each call a request of a route's sender to the HTTP API. Rejects with a client's error if `admitted` does. */
export async function senderCalls(admitted: Promise<AdmittedSender>, codec: ClientCodec): Promise<SenderCalls> {
  const { call } = await admitted.catch(rethrow);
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

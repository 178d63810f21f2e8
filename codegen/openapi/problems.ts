import type { JsonSchema } from "../json/scalar-schemas.ts";
import { AS_PYTHON_DICT, nameOf } from "./dialects.ts";

/** The schema of problem details (RFC 9457), as the HTTP API writes them. `refusal`: the schema of the call's refusals. */
export function problemSchema(refusal?: JsonSchema): JsonSchema {
  return {
    description: "Why a request has no result.",
    type: "object",
    properties: {
      title: { type: "string", description: "The name of the status." },
      status: { type: "integer", format: "int32" },
      detail: { type: "string", description: "The cause, for people." },
      code: { type: "string", description: "The cause, for programs.", examples: ["ERR_BAD_REQUEST"] },
      outcome: {
        type: "string",
        enum: ["not-applied", "unknown", "applied"],
        description: "Whether this request has changed the service.",
      },
      field: { type: "string", description: "The path of the field that is wrong.", examples: ["items[0].count"] },
      limit: { type: "string", description: "Set if the service is full: the limit that it has reached." },
      ...(refusal && { refusal: { description: "The service's own reason.", ...refusal } }),
    },
    required: ["title", "status", "detail", "code", "outcome"],
    additionalProperties: true,
  };
}

/**
 * A problem under a status for which a call lists no refusal. Clients for TypeScript have one union for all errors of a call, in
 * which `refusal` has a type only if each member declares it. In other languages this stays the plain problem: the generator for
 * Python follows a single `allOf`, and the one for Go follows `x-go-type`.
 */
export function generalProblemSchema(problem: JsonSchema, otherReason: JsonSchema): JsonSchema {
  return { allOf: [problem], properties: { refusal: otherReason }, "x-go-type": nameOf(problem) };
}

export const otherReasonSchema: JsonSchema = {
  description: "A refusal that a later release of the service has added.",
  type: "object",
  properties: { type: { type: "string" } },
  required: ["type"],
  additionalProperties: true,
  ...AS_PYTHON_DICT,
};

/** The problem that ends a watch. The schema rules out `type`, so that TypeScript can tell the problem from the answers. */
export function finalProblemSchema(problem: JsonSchema): JsonSchema {
  return {
    description: "Why a watch has ended. Unlike an answer, it has no `type`.",
    allOf: [problem],
    properties: { type: { type: "null" } },
    "x-go-type": nameOf(problem),
  };
}

/** A status that means a problem: the name of its response among the components, and when it is given. */
export interface ProblemStatus {
  readonly name: string;
  readonly description: string;
  readonly hasRetryAfter?: true;
}

export const problemStatuses: Readonly<Record<number, ProblemStatus>> = {
  400: { name: "BadRequest", description: "The body, a parameter or a header is wrong." },
  401: { name: "Unauthorized", description: "The token is missing or not valid." },
  403: { name: "Forbidden", description: "This caller, or this page, may not do this. An Idempotency-Key stays free." },
  404: { name: "NotFound", description: "There is no such route." },
  406: { name: "NotAcceptable", description: "The header Accept allows no format of the answer." },
  409: { name: "Refused", description: "The service has refused the request, and has changed nothing." },
  413: { name: "TooLarge", description: "The body is too long or too deep." },
  415: { name: "UnsupportedMediaType", description: "The header Content-Type is wrong." },
  421: { name: "OtherMember", description: "Another member has made the reservation. Ask that one." },
  422: { name: "KeyReused", description: "The Idempotency-Key was used for another command, or with other claims." },
  429: { name: "Overloaded", description: "A limit is reached. Try again later.", hasRetryAfter: true },
  500: { name: "Failed", description: "The server has failed, or a handler of the service has a bug." },
  501: { name: "Unsupported", description: "The service or its store must be upgraded first." },
  503: {
    name: "Unavailable",
    description: "There is no leader, or a table is being migrated. Try again, at any member.",
    hasRetryAfter: true,
  },
  504: {
    name: "OutcomeUnknown",
    description: "The answer did not come in time. Repeat the request, a command with the same Idempotency-Key.",
    hasRetryAfter: true,
  },
};

import { copyIn } from "#needs-node";
import { InvalidArgumentError, isError, messageOf, RequestError } from "../protocol/shared/errors.ts";
import { versionsIn } from "../protocol/shared/negotiation.ts";
import { copyOut, isBytes } from "../protocol/shared/own-bytes.ts";
import { type PayloadDecoder, type PayloadEncoder, withSoleAnswer } from "../protocol/shared/payload-codec.ts";
import { checkKeys, describe } from "../shared/shell/check-options.ts";

/**
 * Encoders and decoders for a client's payloads. Each is optional: without one, that kind of payload is a `Uint8Array`.
 * The functions that `hawser generate` writes fit without changes:
 *
 *     const codec = {
 *       command: { encode: encodeCommandMessage },
 *       queryResult: { decode: decodeQueryResultMessage },
 *     };
 *     const client = await connect({ members, codec }); // a Client<typeof codec>
 */
export interface ClientCodec {
  /** Encodes the commands that `submit` takes. */
  readonly command?: PayloadEncoder<never> | undefined;
  /** Decodes the results that `submit` resolves with. */
  readonly result?: PayloadDecoder<unknown> | undefined;
  /** Encodes the queries that `query` takes. */
  readonly query?: PayloadEncoder<never> | undefined;
  /** Decodes the answers that `query` resolves with. */
  readonly queryResult?: PayloadDecoder<unknown> | undefined;
  /** Decodes the payloads of `serverRequests`. */
  readonly serverRequest?: PayloadDecoder<unknown> | undefined;
  /** Decodes the jobs that the handlers of the option `work` take. `versions`: the schema versions that the decoder reads. */
  readonly work?:
    | (PayloadDecoder<unknown> & {
        readonly versions?: readonly number[] | undefined;
        /** The first name of each renamed job type. Workers announce that name, which servers of all releases know. */
        readonly storedAs?: Readonly<Record<string, string>> | undefined;
        /**
         * Transcodes a result to the version of its job, if that is older. `readBack` is `frame` converted back to the
         * result's version, so it differs from the result if fields were dropped. Throws if the job's version cannot
         * represent the result.
         */
        readonly answerInVersionOf?:
          | ((
              job: Uint8Array,
              result: Uint8Array,
            ) => { readonly frame: Uint8Array; readonly readBack: Uint8Array } | undefined)
          | undefined;
      })
    | undefined;
  /** Encodes the results that those handlers return. */
  readonly workResult?:
    | (PayloadEncoder<never> & {
        /** The only answer of each job type whose results need no `type`. */
        readonly soleAnswers?: Readonly<Record<string, string>> | undefined;
        /** The job types among them that declare no result. What their handlers return is ignored. */
        readonly ignored?: readonly string[] | undefined;
      })
    | undefined;
}

/** The codec type of a client without a codec: every payload is a `Uint8Array`. */
export type BytesCodec = Readonly<Record<Exclude<keyof ClientCodec, "work" | "workResult">, undefined>>;

/** The type that an encoder takes; `Uint8Array` without an encoder. */
export type Encoded<Encoder> = Encoder extends PayloadEncoder<infer Value> ? Value : Uint8Array;

/** The type that a decoder returns; `Uint8Array` without a decoder. */
export type Decoded<Decoder> = Decoder extends PayloadDecoder<infer Value> ? Value : Uint8Array;

/** The type of commands with this codec. */
export type CommandOf<Codec extends ClientCodec> = Encoded<Codec["command"]>;
/** The type of command results with this codec. */
export type ResultOf<Codec extends ClientCodec> = Decoded<Codec["result"]>;
/** The type of queries with this codec. */
export type QueryOf<Codec extends ClientCodec> = Encoded<Codec["query"]>;
/** The type of query answers with this codec. */
export type QueryResultOf<Codec extends ClientCodec> = Decoded<Codec["queryResult"]>;
/** The type of server request payloads with this codec. */
export type ServerRequestOf<Codec extends ClientCodec> = Decoded<Codec["serverRequest"]>;

/** Maps each request type of a codec's part to its answer types. `hawser generate` takes them from `flows`. */
export type FlowsOf<Part> = Part extends { readonly answerTo?: infer Flows } ? NonNullable<Flows> : unknown;

/** The members of `Answer` that `Part` allows for a message of this `Type`; all of them if it is in no flow. */
export type AnswerOf<Part, Type, Answer = Decoded<Part>> = [keyof FlowsOf<Part>] extends [never]
  ? Answer
  : Type extends keyof FlowsOf<Part>
    ? Extract<Answer, FlowsOf<Part>[Type]>
    : Answer;

/** The same values as `Ask`. If `Part` has flows, TypeScript also learns the `Type` of the value from it. */
export type Asking<Ask, Part, Type> =
  Ask | ([keyof FlowsOf<Part>] extends [never] ? never : Ask & { readonly type: Type });

/** Throws `InvalidArgumentError` if the value is not a codec. */
export function checkCodec(codec: ClientCodec | undefined): ClientCodec {
  if (codec === undefined) return {};
  checkKeys(codec, Object.keys(METHODS), "codec");
  for (const [part, method] of Object.entries(METHODS)) {
    const value: unknown = Reflect.get(codec, part);
    if (value === undefined) continue;
    if (typeof value !== "object" || value === null || typeof Reflect.get(value, method) !== "function") {
      throw new InvalidArgumentError(`codec.${part} is ${describe(value)}, it must be an object with ${method}()`);
    }
  }
  const versions: unknown = codec.work?.versions;
  if (versions !== undefined && !(Array.isArray(versions) && versionsIn(versions.join()))) {
    throw new InvalidArgumentError(`codec.work.versions is ${describe(versions)}, it must be a list such as [1, 2]`);
  }
  return codec;
}

/**
 * Encodes the payload of a command, a query or a job's result. The caller cannot change the returned bytes later.
 * Throws `InvalidArgumentError` for a value that the codec does not take.
 */
export function encoded(encoder: PayloadEncoder<never> | undefined, value: unknown, what: string): Uint8Array {
  const payload = encoder === undefined ? value : encodedBy(encoder, value, what);
  let problem: string;
  let cause: unknown;
  try {
    if (isBytes(payload)) return copyIn(payload);
    problem = `${describe(payload)}, it must be a Uint8Array`;
  } catch (error) {
    problem = "in memory that was transferred to another thread";
    cause = error;
  }
  const is = encoder === undefined ? "the payload is" : `codec.${what}.encode() gave`;
  throw new InvalidArgumentError(`${is} ${problem}`, { cause });
}

/** Like `encoded`, for the result of a job. */
export function encodedResult({ workResult }: ClientCodec, jobType: string, result: unknown): Uint8Array {
  const type = workResult?.soleAnswers?.[jobType];
  // An error would pass for a result without fields, and its job would count as done.
  if (type && isError(result))
    throw new InvalidArgumentError(`${jobType} returned an error: throw it to fail the attempt`, { cause: result });
  // So would a failed request. The tag also fits the responses of libraries.
  const response = result as { readonly [Symbol.toStringTag]?: string; ok: boolean; status: number } | undefined;
  if (type && response?.[Symbol.toStringTag] === "Response" && !response.ok)
    throw new InvalidArgumentError(`${jobType} returned an error: throw for the status ${response.status}`);
  const value = workResult?.ignored?.includes(jobType) ? undefined : result;
  return encoded(workResult, type ? withSoleAnswer(type, value) : value, "workResult");
}

/** The `type` of a message of a generated codec. */
export function nameOf(value: unknown): string | undefined {
  const name = (value as { readonly type?: unknown } | undefined)?.type;
  return typeof name === "string" ? name : undefined;
}

function encodedBy(encoder: PayloadEncoder<never>, value: unknown, what: string): unknown {
  try {
    // The types of `submit` and `query` ensure that this encoder takes the value.
    return encoder.encode(value as never);
  } catch (error) {
    throw new InvalidArgumentError(`the ${what} cannot be encoded: ${messageOf(error)}`, { cause: error });
  }
}

/** Decodes an answer. Throws `RequestError` if the codec refuses the answer; a command was applied in that case. */
export function decodedAnswer(
  decoder: PayloadDecoder<unknown>,
  payload: Uint8Array,
  what: "command" | "query",
): unknown {
  try {
    return decoder.decode(copyOut(payload));
  } catch (error) {
    const outcome = what === "command" ? "applied" : "not-applied";
    const text = `the ${what} was answered, but the codec cannot decode the answer: ${messageOf(error)}`;
    throw new RequestError("ERR_INVALID_RESULT", outcome, text, { cause: error });
  }
}

const METHODS: Readonly<Record<keyof ClientCodec, "encode" | "decode">> = {
  command: "encode",
  result: "decode",
  query: "encode",
  queryResult: "decode",
  serverRequest: "decode",
  work: "decode",
  workResult: "encode",
};

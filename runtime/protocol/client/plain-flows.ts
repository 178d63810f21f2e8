/** The flows of the protocol that the client serves without code of their own, as types. */
import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type * as flows from "../../../generated/protocol/flows.ts";
import type { ClientMessage, ServerMessage } from "../../../generated/protocol/messages.ts";
import type { RequestError } from "../shared/errors.ts";
import type { KnownClientMessage, KnownServerMessage } from "../shared/known-messages.ts";

/** A flow of one request and one answer, as `flows.ts` describes it. */
export interface PlainFlow {
  readonly ask: ClientMessage["type"];
  readonly since: ProtocolVersion;
  readonly answers: readonly ServerMessage["type"][];
  /** The field in which an answer repeats the id of its request, and the first and last id. */
  readonly match: string;
  readonly ids: readonly [min: number, max: number];
}

/** The flows whose request has no code of its own in the client. */
type NewFlow = Exclude<(typeof flows)[keyof typeof flows], { readonly ask: KnownClientMessage["type"] }>;

/** The new flows that `FlowCalls` serves. An answer that has code of its own would never reach it. */
export type ServedFlow = Extract<
  NewFlow,
  PlainFlow & { readonly answers: readonly Exclude<ServerMessage["type"], KnownServerMessage["type"]>[] }
>;

/** A client must have a method with the name of each new flow. */
export type FlowMethods = { readonly [Name in NewFlow["name"]]: unknown };

/** The fields of a request, without the id that the client chooses. */
export type RequestOf<Flow extends PlainFlow> = Omit<
  Extract<ClientMessage, { readonly type: Flow["ask"] }>,
  "type" | Flow["match"]
>;

export type AnswerTo<Flow extends PlainFlow> = Extract<ServerMessage, { readonly type: Flow["answers"][number] }>;

/** A call of a plain flow. `settle` must not call the session. */
export interface FlowCall {
  readonly flow: PlainFlow;
  readonly fields: object;
  readonly timeoutMs: number;
  readonly settle: (outcome: ServerMessage | RequestError) => void;
}

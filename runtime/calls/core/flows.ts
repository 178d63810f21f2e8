import type { FrameEnd } from "../../wire/index.ts";

/** What the generated `calls.ts` knows about the requests of one family. Pass it to a `connect…` or `serve…` function. */
export interface Calls<Types extends CallTypes = CallTypes> {
  /** Oldest first. */
  readonly versions: readonly Types["version"][];
  readonly requests: FamilyCodec;
  readonly answers: FamilyCodec;
  /** A flow has several entries if its ids differ between versions. */
  readonly flows: readonly Flow[];
  /** Only for the compiler; it has no value. */
  readonly types?: Types;
}

/** The types that the compiler checks clients and servers against. */
export interface CallTypes {
  readonly methods: object;
  readonly handlers: object;
  /** The messages that a client sends without expecting an answer. */
  readonly oneWay: TypedMessage;
  /** All messages that a server can send. */
  readonly fromServer: TypedMessage;
  /** The requests of all flows. */
  readonly request: TypedMessage;
  /** The answers that end a flow, without their ids. */
  readonly lastAnswer: TypedMessage;
  readonly version: number;
}

export interface TypedMessage {
  readonly type: string;
}

/** The generated codec of a family. */
export interface FamilyCodec {
  encode(message: TypedMessage, version: number): Uint8Array;
  decode(frame: Uint8Array): VersionedMessage;
  /** How a frame ends in a byte stream, or why that cannot be known. */
  readonly frameEnd: FrameEnd | { readonly reason: string };
}

export interface VersionedMessage {
  readonly message: TypedMessage;
  readonly version: number;
}

/** A flow of the schema, in the versions that are listed. */
export interface Flow {
  readonly method: string;
  readonly versions: readonly number[];
  readonly ask: string;
  readonly answers: readonly string[];
  /** The answers after which the server sends more. A flow with a single answer has no such list. */
  readonly partial?: readonly string[];
  /** The field with the id, which an answer repeats. */
  readonly match?: string;
  /** Without a range, the caller gives each id. */
  readonly ids?: IdRange;
}

/** The ids that a client can choose. Both ends are included. */
export interface IdRange {
  readonly type: "number" | "bigint" | "string";
  readonly min: number;
  readonly max: number;
}

/** Whether more answers follow this one. */
export function isPartial({ type }: TypedMessage, { partial }: Flow): boolean {
  return partial?.includes(type) === true;
}

/** Whether only the order of the answers tells which request they belong to. */
export function isInOrder(flow: Flow | undefined): boolean {
  return flow !== undefined && flow.match === undefined;
}

/** The id in a message of a flow; `undefined` if the flow has no `match`. */
export function idOf(message: object, { match }: Flow): unknown {
  return match === undefined ? undefined : Reflect.get(message, match);
}

export function withId(message: TypedMessage, { match }: Flow, id: unknown): TypedMessage {
  return match === undefined ? message : { ...message, [match]: id };
}

import type { FrameEnd } from "../../wire/index.ts";

/** What the generated `calls.ts` knows about the requests of one family. Pass it to a `connect…` or `serve…` function. */
export interface Calls<Types extends CallTypes = CallTypes> {
  /** Oldest first. */
  readonly versions: readonly Types["version"][];
  readonly requests: FamilyCodec;
  readonly answers: FamilyCodec;
  /** A flow has several entries if its ids differ between versions. */
  readonly flows: readonly Flow[];
  /** False if each message of the requests' family belongs to a call. */
  readonly hasOneWay?: boolean;
  /** Present if the schema has `calls.versions`. */
  readonly negotiation?: Negotiation;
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
  /** @internal The frame that answers a question for the server's versions, or a frame that the server does not know. */
  readonly reply?: Uint8Array | undefined;
}

/** A message of a call, and whether it is the last one in its direction. */
export interface CallFrame {
  readonly frame: Uint8Array;
  readonly isLast: boolean;
}

/** A flow of the schema, in the versions that are listed. */
export interface Flow {
  readonly method: string;
  readonly versions: readonly number[];
  readonly ask: string;
  readonly answers: readonly string[];
  /** The answers after which the server may send more. A flow with a single answer has no such list. */
  readonly partial?: readonly string[];
  /** Such an answer is the last one if it has this mark. */
  readonly lastWhen?: Mark;
  readonly more?: MoreRequests;
  /** The field with the id, which an answer repeats. */
  readonly match?: string;
  /** Without a range, the caller gives each id. */
  readonly ids?: IdRange;
  readonly counter?: Counter;
  readonly cancel?: Cancelling;
  /** The answer to a call whose handler has failed. */
  readonly failure?: { readonly answer: string; readonly versions: readonly number[] };
  /** Whether any time may pass between the messages of a call. */
  readonly isQuiet?: boolean;
}

/** The messages that follow the first request of a call. */
export interface MoreRequests {
  readonly types: readonly string[];
  /** The types that end them. */
  readonly end: readonly string[];
  readonly endWhen?: Mark;
}

/** A condition on a field. It holds if the value is in `is` or in a range, or with `isNot` if it is in neither. */
export interface Mark {
  /** The properties from the message down to the field. */
  readonly path: readonly string[];
  readonly is: readonly (boolean | number | string)[];
  readonly ranges: readonly { readonly min: number; readonly max: number }[];
  readonly isNot: boolean;
}

/** A field that numbers the messages of a call in each direction, from `min` to `max` and round again. */
export interface Counter extends IdRange {
  readonly field: string;
  /** The answers that have the field. All further requests have it. */
  readonly answers: readonly string[];
}

/** The message that cancels a call, and the last answer of a cancelled call. */
export interface Cancelling {
  readonly ask: string;
  readonly answer: string;
  readonly versions: readonly number[];
}

/** The messages by which a client learns the versions of its server. */
export interface Negotiation {
  readonly ask: string;
  readonly answer: string;
  readonly match: string;
  /** The id of `ask`, which no call has. */
  readonly id: number | bigint | string;
  /** The bytes of the version and of the id in the header. The answer to an unknown frame repeats them. */
  readonly repeated: readonly { readonly start: number; readonly end: number }[];
}

/** The ids that a client can choose. Both ends are included. */
export interface IdRange {
  readonly type: "number" | "bigint" | "string";
  readonly min: number;
  readonly max: number;
}

/** Whether more answers follow this one. For a message that is not decoded, `decode` gives the fields that it leaves out. */
export function isPartial(answer: TypedMessage, { partial, lastWhen }: Flow, decode?: () => TypedMessage): boolean {
  return partial?.includes(answer.type) === true && !hasMark(answer, lastWhen, decode);
}

/** Whether this is the last of a call's several requests. */
export function isEnd(message: TypedMessage, { end, endWhen }: MoreRequests, decode?: () => TypedMessage): boolean {
  return end.includes(message.type) || hasMark(message, endWhen, decode);
}

function hasMark(message: TypedMessage, mark: Mark | undefined, decode?: () => TypedMessage): boolean {
  if (mark === undefined) return false;
  const valueIn = (root: unknown) => mark.path.reduce((value, name) => Reflect.get(Object(value), name), root);
  const value = valueIn(message) ?? valueIn(decode?.());
  const isInRange = mark.ranges.some(({ min, max }) => Number(value) >= min && Number(value) <= max);
  return (isInRange || mark.is.some((one) => one === value)) !== mark.isNot;
}

/** Whether a call can have several messages in one direction. */
export function isStream(flow: Flow | undefined): boolean {
  return flow?.partial !== undefined || flow?.more !== undefined;
}

/** Whether a message of this type can answer a call of the flow. */
export function isAnswerOf(flow: Flow, type: string): boolean {
  return flow.answers.includes(type) || type === flow.failure?.answer || type === flow.cancel?.answer;
}

export function cancellingIn(version: number, { cancel }: Flow): Cancelling | undefined {
  return cancel?.versions.includes(version) ? cancel : undefined;
}

/** The counter's value in the message at this position of a call. */
export function countAt(position: number, { type, min, max }: Counter): unknown {
  return idTypes[type](min + (position % (max - min + 1)));
}

/** Says what is missing, unless the message has the counter's value for this position. */
export function gapBefore(message: TypedMessage, position: number, counter: Counter): string | undefined {
  const [found, expected] = [Reflect.get(message, counter.field), countAt(position, counter)];
  if (found === expected) return undefined;
  return `messages are missing: ${message.type}.${counter.field} is ${found}, and ${expected} was due`;
}

/** Whether only the order of the answers tells which request they belong to. */
export function isInOrder(flow: Flow | undefined): boolean {
  return flow !== undefined && flow.match === undefined;
}

/** The id in a message of a flow; `undefined` if the flow has no `match`. */
export function idOf(message: object, { match }: Pick<Flow, "match">): unknown {
  return match === undefined ? undefined : Reflect.get(message, match);
}

export function withId(message: TypedMessage, { match }: Pick<Flow, "match">, id: unknown): TypedMessage {
  return match === undefined ? message : withField(message, match, id);
}

/** V8 takes ten times as long for one literal with both the spread and the field. */
export function withField<Fields extends object>(fields: Fields | undefined, name: string, value: unknown): Fields {
  const copy: Record<string, unknown> = { ...fields };
  copy[name] = value;
  return copy as Fields;
}

export const idTypes: Readonly<Record<IdRange["type"], (count: number) => number | bigint | string>> = {
  number: Number,
  bigint: BigInt,
  string: String,
};

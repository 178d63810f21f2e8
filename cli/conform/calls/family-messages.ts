import { goldenVectors } from "../../../codegen/emit/vectors/golden-vectors.ts";
import { refusedVectors } from "../../../codegen/emit/vectors/refused-vectors.ts";
import { hexOf } from "../../../codegen/interpret/value.ts";
import type { Family, Mark } from "../../../codegen/model/model.ts";
import { markedFields, recordIn } from "../../../codegen/plan/plan-calls.ts";
import { shapesOf } from "../../../codegen/plan/shapes.ts";
import { frameOnLine, StreamDecoder, WireError } from "../../../runtime/wire/index.ts";
import type { FamilyCodec, FamilyCodecs } from "../../frames/family-codecs.ts";
import type { LinkName } from "./adapter.ts";

/** A decoded message. */
export interface Message {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** The messages and frames of one family that conversations use. They are made from the vectors of the newest version. */
export class FamilyMessages {
  readonly codec: FamilyCodec;
  readonly #codecs: FamilyCodecs;
  readonly #family: Family;
  /** The messages of all vectors, by type. The example comes first. */
  readonly #vectors: ReadonlyMap<string, readonly Message[]>;
  readonly #refused: readonly Uint8Array[];

  constructor(codecs: FamilyCodecs, family: Family) {
    const { model, functions } = codecs;
    const newest = model.versions.slice(-1);
    const framesOf = (vectors: readonly { readonly family: string; readonly hex: string }[]) =>
      vectors.filter((vector) => vector.family === family.name).map(({ hex }) => Buffer.from(hex, "hex"));
    this.codec = codecs.named(family.name);
    this.#codecs = codecs;
    this.#family = family;
    const golden = newest.flatMap((version) => goldenVectors(model, version, functions));
    const messages = framesOf(golden.filter(({ decodeOnly }) => !decodeOnly)).map((frame) => this.decode(frame));
    this.#vectors = Map.groupBy(messages, ({ type }) => type);
    this.#refused = framesOf(newest.flatMap((version) => refusedVectors(model, version, functions)));
  }

  get types(): readonly string[] {
    return [...this.#vectors.keys()];
  }

  /** The example first, and then its variations. Empty if the newest version lacks the message. */
  all(type: string): readonly Message[] {
    return this.#vectors.get(type) ?? [];
  }

  /** The messages of a type for which a mark holds, or does not. */
  marked(type: string, mark: Mark, holds: boolean): readonly Message[] {
    const shapes = shapesOf(this.#codecs.model.all);
    const [field] = markedFields(shapes, recordIn(shapes, this.#family, type), mark).slice(-1);
    const isEnum = field !== undefined && shapes.resolved(field.shape).kind === "enum";
    const names = isEnum ? (shapes.declared("enum", field.shape).step.names ?? []).map(({ name }) => name) : [];
    const values = [...mark.is, ...mark.ranges.map(({ min }) => min), ...names, true, false];
    const edited = this.all(type).flatMap((one) => [one, ...values.map((value) => withValue(one, mark.path, value))]);
    return edited.filter((one) => hasMark(one, mark) === holds && this.canEncode(one, undefined));
  }

  canEncode(message: Message, version: number | undefined): boolean {
    return errorOf(() => this.codec.encode(message, version)) === undefined;
  }

  /** What arrives of a message in a version, which leaves out ignorable fields. `undefined` if it cannot be sent. */
  asIn(message: Message, version: number | undefined): Message | undefined {
    if (!this.canEncode(message, version)) return undefined;
    const arrived = this.decode(this.codec.encode(message, version));
    return this.canEncode(arrived, undefined) ? arrived : undefined;
  }

  decode(frame: Uint8Array): Message {
    return this.codec.decode(frame).message as Message;
  }

  /** The frame in the newest version, as adapters take and print it. */
  hex(message: Message): string {
    return hexOf(this.codec.encode(message, undefined));
  }

  /** The bytes that carry a frame over a link. */
  onLink(frame: Uint8Array, link: LinkName): Uint8Array {
    const { end } = this.codec;
    return link === "tcp" && !("reason" in end) && end.line !== undefined ? frameOnLine(end.line, frame) : frame;
  }

  /** A frame that a peer refuses without waiting for more bytes, and not for its version or tag. */
  badFrame(link: LinkName): Uint8Array | undefined {
    const { end } = this.codec;
    const read = (frame: Uint8Array) => {
      if (link === "zeromq" || "reason" in end) return this.decode(frame);
      const decoder = new StreamDecoder(end, (bytes, start, stop) => this.decode(bytes.subarray(start, stop)), {});
      return decoder.push(this.onLink(frame, link)).read();
    };
    const unknown = [undefined, "ERR_WIRE_UNSUPPORTED_VERSION", "ERR_WIRE_UNKNOWN_DISCRIMINATOR"];
    return this.#refused.find((frame) => frame.length > 0 && !unknown.includes(errorOf(() => read(frame))?.code));
  }
}

function hasMark(message: Message, { path, is, ranges, isNot }: Mark): boolean {
  const value = path.reduce<unknown>((found, name) => Reflect.get(Object(found), name), message);
  const isInRange = ranges.some(({ min, max }) => Number(value) >= min && Number(value) <= max);
  return (isInRange || is.some((one) => one === value)) !== isNot;
}

function withValue<Holder>(holder: Holder, [name = "", ...below]: readonly string[], value: unknown): Holder {
  return { ...holder, [name]: below.length === 0 ? value : withValue(Reflect.get(Object(holder), name), below, value) };
}

function errorOf(act: () => unknown): WireError | undefined {
  try {
    act();
    return undefined;
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}

import { isDeepStrictEqual } from "node:util";
import type { FamilyCodec, FlowDefinition, Message, ServiceDefinition, ServiceFamily } from "./definition.ts";

/** Reads and writes the messages of a service, and checks them against its flows. */
export class ServiceMessages {
  readonly #definition: ServiceDefinition;
  readonly #flows: ReadonlyMap<string, FlowDefinition>;

  constructor(definition: ServiceDefinition) {
    this.#definition = definition;
    this.#flows = new Map(definition.flows.map((flow) => [flow.ask, flow]));
  }

  codec(family: ServiceFamily): FamilyCodec {
    const codec = this.#definition.codecs[family];
    if (codec !== undefined) return codec;
    throw new TypeError(`the schema ${this.#definition.name} has no family ${family}`);
  }

  /**
   * Decodes a message from the log, which must not be newer than the version in force. During an upgrade only some members
   * know the next version, and all must refuse its messages with the same words. So the details are in `cause`.
   */
  decodeLogged(family: ServiceFamily, bytes: Uint8Array, versionInForce: number): ReturnType<FamilyCodec["decode"]> {
    let cause: unknown;
    try {
      const decoded = this.codec(family).decode(bytes);
      if (decoded.version <= versionInForce) return decoded;
      cause = new Error(`the message has version ${decoded.version}; upgrade the service first`);
    } catch (error) {
      cause = error;
    }
    const schema = `the schema ${this.#definition.name}`;
    throw new Error(`the ${family} is not valid in ${schema} up to version ${versionInForce}, which is in force`, {
      cause,
    });
  }

  /** The same message in another version; `undefined` if the frame cannot be read, or that version cannot say all of it. */
  reworded(family: ServiceFamily, frame: Uint8Array, version: number): Uint8Array | undefined {
    try {
      const codec = this.codec(family);
      const given = codec.decode(frame);
      if (given.version === version) return frame;
      const other = codec.encode(given.message, version);
      return isDeepStrictEqual(codec.decode(other).message, given.message) ? other : undefined;
    } catch {
      return undefined;
    }
  }

  /** Whether the answer is a refusal. Throws `TypeError` if it is no answer to the message. */
  isRefusal(ask: Message, answer: Message | undefined): boolean {
    const type = answer?.type ?? "nothing";
    if (this.answers(ask, type)) return false;
    if (this.#flows.get(ask.type)?.refusals.includes(type)) return true;
    throw new TypeError(`${ask.type} was answered with ${type}, which is not in its flow`);
  }

  /** Whether messages of this type answer `ask`, and are no refusals. */
  answers(ask: Message, type: string): boolean {
    return this.#flows.get(ask.type)?.answers.includes(type) === true;
  }
}

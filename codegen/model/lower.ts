import {
  type FamilyDefinition,
  type FieldDefinitions,
  type FrameDefinition,
  fieldDefinition,
  type MessageDefinition,
  type SchemaDocument,
  type VersionDefinition,
} from "../schema/document.ts";
import { numberStep } from "./integers.ts";
import { lowerLine } from "./line.ts";
import { lowerFlows } from "./lower-flows.ts";
import { type LoweringContext, lifetimeOf, PartLowering } from "./lower-parts.ts";
import { withoutUndefined } from "./lower-step.ts";
import { lowerNamedTypes } from "./lower-types.ts";
import { fixedBits } from "./measure.ts";
import type {
  Case,
  ChoiceStep,
  Family,
  Model,
  NumberStep,
  Part,
  SequenceStep,
  SequenceType,
  VersionModel,
} from "./model.ts";
import { messageTypeName, pascalCase } from "./naming.ts";
import { findOuterParts } from "./outer-parts.ts";
import { withPlainBits } from "./plain-bits.ts";
import { lowerService } from "./service-model.ts";
import { parseFieldType } from "./type-expression.ts";
import { type Unchanged, unchangedAfter } from "./unchanged.ts";
import { withoutUnusedLengths } from "./unused-lengths.ts";

/** Lowers a validated schema to its model. It does not repeat the checks of the loader. */
export function lowerSchema(document: SchemaDocument): Model {
  return models.getOrInsertComputed(document, () =>
    lowerVersions(document, Object.keys(document.versions).map(Number)),
  );
}

/** One command asks for the model of its schema many times. */
const models = new WeakMap<SchemaDocument, Model>();

/** A model that speaks only some versions. Its `all` still has the members of every version. */
export function lowerVersions(document: SchemaDocument, numbers: readonly number[]): Model {
  const known = Object.entries(document.versions)
    .map(([number, version]) => ({ ...version, number: Number(number), doc: version.doc.trim() }))
    .sort((a, b) => a.number - b.number);
  const retired = known.filter(({ status }) => status === "retired");
  const all = lowerAll(document);
  const versions: VersionModel[] = [];
  for (const version of known.filter(({ status, number }) => status !== "retired" && numbers.includes(number))) {
    const previous = versions.at(-1);
    const unchanged = previous?.number === version.number - 1 ? unchangedAfter(document, previous) : undefined;
    versions.push(withPlainBits(lowerVersion(document, version, unchanged)));
  }
  return withoutUndefined({
    protocol: document.protocol,
    doc: document.doc.trim(),
    maxSize: document.frame.maxSize,
    line: document.frame.line && lowerLine(document.frame.line),
    openings: document.frame.openings,
    functions: document.functions,
    versions,
    retired: retired.length === 0 ? undefined : retired.map(({ number, doc, packing }) => ({ number, doc, packing })),
    all,
    ...lowerFlows(document, all),
    ...lowerService(document),
  });
}

/** Lowers `Model.all`. */
export function lowerAll(document: SchemaDocument): VersionModel {
  const version = { number: 0, packing: "byte", doc: "All versions together." } as const;
  return mergedVersions.getOrInsertComputed(document, () => lowerVersion(document, version));
}

const mergedVersions = new WeakMap<SchemaDocument, VersionModel>();

interface Version extends Pick<VersionModel, "number" | "packing" | "doc"> {
  readonly status?: VersionDefinition["status"];
  readonly wire?: number;
}

/** Lowers one version. It can be a retired one. */
export function lowerVersion(document: SchemaDocument, version: Version, unchanged?: Unchanged): VersionModel {
  // A step can depend on the types in it and around it, which are known only after a first pass.
  const first = lowerPass(document, version, undefined, unchanged);
  const outer = findOuterParts(first);
  return lowerPass(document, version, { version: first, outer }, outer === undefined ? unchanged : undefined);
}

function lowerPass(
  document: SchemaDocument,
  version: Version,
  earlierPass: LoweringContext["earlierPass"],
  unchanged: Unchanged | undefined,
): VersionModel {
  const { frame } = document;
  const context: LoweringContext = {
    document,
    earlierPass,
    unchanged,
    version: version.number,
    isBitPacked: version.packing === "bit",
    endianness: { bytes: frame.byteOrder ?? "big", bits: frame.bitOrder ?? "big" },
  };
  const lowered: VersionModel = {
    number: version.number,
    doc: version.doc,
    ...(version.status === "draft" ? { isDraft: true } : {}),
    packing: version.packing,
    byteOrder: context.endianness.bytes,
    trailing: frame.trailing === "ignore" ? "skip" : "refuse",
    families: [],
    types: lowerNamedTypes(context),
  };
  const wireNumber = version.wire ?? version.number;
  const families = Object.entries(document.messages).map(([name, messages]) =>
    new FamilyLowering(context, lowered, wireNumber, name, messages).family(),
  );
  return { ...lowered, families };
}

/** Lowers the frame of one family. */
class FamilyLowering {
  readonly #context: LoweringContext;
  /** The version without its families, for the sizes of named types. */
  readonly #version: VersionModel;
  readonly #wireNumber: number;
  readonly #frame: FrameDefinition;
  readonly #name: string;
  readonly #messages: MessageEntries;
  /** Names of the messages that the version lacks. */
  readonly #lacking: readonly string[];

  constructor(
    context: LoweringContext,
    version: VersionModel,
    wireNumber: number,
    name: string,
    messages: FamilyDefinition,
  ) {
    this.#context = context;
    this.#version = version;
    this.#wireNumber = wireNumber;
    this.#frame = context.document.frame;
    this.#name = name;
    const all = Object.entries(messages);
    const isThere = ([, message]: readonly [string, MessageDefinition]) =>
      lifetimeOf(message, 1, context.version).isPresent;
    this.#messages = all.filter(isThere);
    this.#lacking = all.filter((entry) => !isThere(entry)).map(([message]) => message);
  }

  family(): Family {
    const head = this.#frame.heads?.[this.#name] ?? this.#frame.head;
    const frame = head === undefined ? this.#classicFrame() : this.#frameWithHeader(head);
    const typeName = `${pascalCase(this.#name)}Message`;
    const holds = this.#messages.some(([, message]) => containsMessages(message));
    const held = this.#messages.filter(([, message]) => !containsMessages(message));
    return withoutUndefined<Family>({
      name: this.#name,
      typeName,
      frame,
      held: holds ? this.#nestedChoice(held) : undefined,
      reserved: this.#context.document.reserved?.[this.#name],
    });
  }

  /** Returns the parts for magic and version. They start the frames of all families, even of a family with its own header. */
  #opening(): readonly Part[] {
    const { magic, version } = this.#frame;
    const lifetime = { since: 1 };
    const opening: Part[] = [];
    if (magic !== undefined) {
      const step = { kind: "bytes", form: "bytes", extent: { kind: "fixed", count: magic.length } } as const;
      opening.push({ name: "signature", step, role: { kind: "magic", value: magic }, ...lifetime });
    }
    if (version !== undefined) {
      const role = { kind: "version", value: this.#wireNumber } as const;
      opening.push({ name: "version", step: this.#number(version), role, ...lifetime });
    }
    return opening;
  }

  /** A frame without a `header`: magic, version and tag, each if the schema has it. */
  #classicFrame(): SequenceStep {
    const [opening, { tag }] = [this.#opening(), this.#frame];
    if (tag === undefined) return this.#onlyMessage(new PartLowering(this.#context), opening, []);
    const parts = (message: MessageDefinition) => this.#inFrame(new PartLowering(this.#context), [], message);
    const choice = this.#choice("tag", tag, this.#messages, parts, this.#context.unchanged);
    return { kind: "sequence", parts: [...opening, { step: choice, since: 1 }] };
  }

  /** The fields of the header, with the tag among them, then those of the message and of the trailer. */
  #frameWithHeader(head: FieldDefinitions): SequenceStep {
    const fields = Object.entries(head);
    const tagAt = fields.findIndex(([, field]) => typeOf(field).kind === "tag");
    const seen = this.#context.earlierPass?.outer?.ofHeaders.get(this.#name);
    const before = new PartLowering(this.#context, { seen });
    if (tagAt === -1) return this.#onlyMessage(before, this.#opening(), fields);
    const [tagName, tagField] = fields[tagAt] ?? ["tag", "u8"];
    const opening = before.fields(Object.fromEntries(fields.slice(0, tagAt)), 1);
    const tag = typeOf(tagField);
    const tagStep = before.type(tag.kind === "tag" ? tag.content : tag);
    const family = Object.fromEntries(this.#messages);
    const choice = this.#choice(tagName, tagStep, this.#messages, (message) =>
      this.#inFrame(before.inner({ name: tagName, step: tagStep, message, family }), fields.slice(tagAt + 1), message),
    );
    const step = {
      ...choice,
      by: withoutUndefined({ ...choice.by, doc: typeof tagField === "string" ? undefined : tagField.doc?.trim() }),
      cases: withoutUnusedLengths(choice.cases, new Set(Object.keys(head))),
    };
    return { kind: "sequence", parts: [...this.#opening(), ...inPlace("head", opening), { step, since: 1 }] };
  }

  /** The frame of a family without tags, which has one message. */
  #onlyMessage(lowering: PartLowering, opening: readonly Part[], head: FieldDefinitionEntries): SequenceStep {
    const [only] = this.#messages;
    if (only === undefined) return { kind: "sequence", parts: opening };
    const [name, message] = only;
    return {
      kind: "sequence",
      type: this.#typeOf(name, message),
      parts: [...opening, ...this.#inFrame(lowering, head, message)],
    };
  }

  /** The parts of the header that come after the tag, those of the message, and those of the trailer. */
  #inFrame(lowering: PartLowering, head: FieldDefinitionEntries, message: MessageDefinition): Part[] {
    const opening = lowering.fields(Object.fromEntries(head), 1);
    const fields = lowering.fields(message.fields ?? {}, message.since ?? 1);
    const tail = lowering.fields(this.#frame.tail ?? {}, 1);
    if (tail.length === 0) return [...inPlace("head", opening), ...fields];
    // Decoders locate the trailer in whole bytes from the end. So the trailer's first bits, which share a byte with the
    // fields, go into the body.
    const bitsFrom = (index: number) => fixedBits({ kind: "sequence", parts: tail.slice(index) }, this.#version) ?? 0;
    const shared = [...tail.keys()].find((index) => bitsFrom(index) % 8 === 0) ?? tail.length;
    const step = {
      kind: "scope",
      extent: { kind: "end", before: bitsFrom(shared) / 8 },
      step: { kind: "sequence", parts: [...fields, ...inPlace("tail", tail.slice(0, shared))] },
    } as const;
    return [...inPlace("head", opening), { step, since: 1 }, ...inPlace("tail", tail.slice(shared))];
  }

  /**
   * The choice between nested messages. Only frames without a `header` can nest messages, because it would be unclear which
   * header fields a nested message has.
   */
  #nestedChoice(messages: MessageEntries): ChoiceStep {
    const choice = this.#choice("tag", this.#frame.tag ?? "u8", messages, (message) =>
      new PartLowering(this.#context).fields(message.fields ?? {}, message.since ?? 1),
    );
    const refusedTags = this.#messages.flatMap(([, message]) => (containsMessages(message) ? (message.tag ?? []) : []));
    return { ...choice, cases: choice.cases.map((one) => (one.isOther ? { ...one, refusedTags } : one)) };
  }

  #choice(
    name: string,
    type: string | ReturnType<PartLowering["type"]>,
    messages: MessageEntries,
    parts: (message: MessageDefinition) => Part[],
    unchanged?: Unchanged,
  ): ChoiceStep {
    const tag = typeof type === "string" ? this.#tag(type) : type;
    if (tag.kind !== "number" && tag.kind !== "bytes")
      throw new Error(`the tag ${name} is neither a number nor a text`);
    const cases = messages.map(([messageName, message]): Case => {
      // These two kinds of message depend on the others of their family.
      const isIndependent = !message.unknown && !containsMessages(message);
      const known = isIndependent ? unchanged?.message(this.#name, messageName) : undefined;
      const step = known ?? { kind: "sequence", type: this.#typeOf(messageName, message), parts: parts(message) };
      return {
        is: message.tag === undefined ? [] : [message.tag].flat(),
        ...(message.unknown && { isOther: true }),
        step,
      };
    });
    return withoutUndefined({
      kind: "choice",
      by: { kind: "prefix", name, tag },
      cases,
      lacking: this.#lacking.length === 0 ? undefined : this.#lacking,
    });
  }

  #tag(type: string): ReturnType<PartLowering["type"]> {
    return new PartLowering(this.#context).type(parseFieldType(type).type);
  }

  #number(type: string): NumberStep {
    const step = numberStep(type, this.#context.endianness);
    if (step === undefined) throw new Error(`${type} is not an integer type`);
    return step;
  }

  #typeOf(name: string, message: MessageDefinition): SequenceType {
    return withoutUndefined({
      name,
      typeName: messageTypeName(this.#context.document, this.#name, name),
      doc: message.doc.trim(),
      ...lifetimeOf(message, 1, this.#context.version).lifetime,
      examples: message.examples,
    });
  }
}

/**
 * Marks parts as belonging to the header or trailer. Call this last, because later parts can still give them a role.
 */
function inPlace(place: "head" | "tail", parts: readonly Part[]): readonly Part[] {
  return parts.map((part) => ({ ...part, place }));
}

type MessageEntries = readonly (readonly [string, MessageDefinition])[];

type FieldDefinitionEntries = readonly (readonly [string, FieldDefinitions[string]])[];

function typeOf(field: FieldDefinitions[string]): ReturnType<typeof parseFieldType>["type"] {
  return parseFieldType(fieldDefinition(field).type).type;
}

/** Whether a message has a field with other messages of its family. */
function containsMessages({ fields = {} }: MessageDefinition): boolean {
  return Object.values(fields).some((field) => /\bmessage</.test(fieldDefinition(field).type));
}

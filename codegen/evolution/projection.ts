import { limitsCharacters } from "../model/characters.ts";
import { answerFamilies, askFamilies, familiesIn, type ResolvedFlow, resolvedFlows } from "../model/flow-messages.ts";
import { type CanonicalLine, canonicalLine } from "../model/line.ts";
import { lowerAll, lowerVersion } from "../model/lower.ts";
import { lifetimeOf } from "../model/lower-parts.ts";
import { fieldsOf, sequencesOf, typeNamed } from "../model/measure.ts";
import type { Part, PhysicalRange, Range, SequenceStep, VersionModel } from "../model/model.ts";
import { parsePhysicalRange, scalingOf } from "../model/scaling.ts";
import { parseFieldType } from "../model/type-expression.ts";
import { typeText } from "../model/type-notation.ts";
import { unchangedAfter } from "../model/unchanged.ts";
import {
  type Constraints,
  type ContentForm,
  type Ending,
  type FieldDefinition,
  type FieldDefinitions,
  type FrameDefinition,
  fieldDefinition,
  type MessageDefinition,
  type MessagePair,
  type Nesting,
  type ScaleForm,
  type SchemaDocument,
  type TypeDefinition,
  type VarintForm,
} from "../schema/document.ts";
import { documentIn } from "../schema/earlier-forms.ts";
import { isIntegerRange, parseRange } from "../schema/rules/integer-range.ts";
import { visitType } from "../schema/rules/rule-context.ts";
import type { JsonValue } from "./canonical-json.ts";
import { canonicalValue } from "./canonical-value.ts";
import { idleLabels } from "./idle-fields.ts";
import { OtherTags, type TagsByType } from "./other-tags.ts";
import { projectService, type ServiceProjection } from "./service-projection.ts";

/**
 * One version of a schema, reduced to what it defines: without docs, examples and units, and without definitions that
 * only other versions have. It stays the same when the schema changes elsewhere, for example when a newer version is
 * added.
 *
 * It is plain JSON. Definitions whose order does not matter are sorted by tag or name, so moving one changes nothing.
 */
export interface VersionProjection extends ServiceProjection {
  readonly packing: "bit" | "byte";
  /** The number on the wire, if it is not that of the version. */
  readonly wire?: number;
  readonly frame: FrameProjection;
  /** Messages by family and name. */
  readonly messages: Readonly<Record<string, Readonly<Record<string, MessageProjection>>>>;
  /** The types that the version's messages use. */
  readonly types: Readonly<Record<string, TypeProjection>>;
  /** Flows, with only those answers that the version has. */
  readonly flows: Readonly<Record<string, FlowProjection>>;
  /** The messages of `calls.versions`. */
  readonly negotiation?: MessagePair;
  /** Flags and lengths that only fields of other versions use. They are not properties of their messages. */
  readonly idle?: readonly string[];
  /** The tags of the enum values and cases that the version refers to, although only other versions have them. */
  readonly otherTags?: TagsByType;
}

export interface FrameProjection {
  readonly magic?: string;
  readonly version?: "u8" | "u16";
  readonly tag?: NonNullable<FrameDefinition["tag"]>;
  readonly byteOrder: "big" | "little";
  readonly trailing: "ignore" | "reject";
  readonly bitOrder?: "little";
  readonly trueByte?: 255;
  readonly line?: CanonicalLine;
  readonly head?: readonly FieldProjection[];
  /** By family. */
  readonly heads?: Readonly<Record<string, readonly FieldProjection[]>>;
  readonly tail?: readonly FieldProjection[];
}

/** The tag of a message, or its list of tags. */
export type TagProjection = number | string | readonly (number | string)[];

/** A message, or the case of a union. */
export interface MemberProjection {
  /** The only message of a family without tags has none. */
  readonly tag?: TagProjection;
  /** The message has all tags that no other one has. */
  readonly unknown?: "keep";
  /** In the order of the wire. */
  readonly fields: readonly FieldProjection[];
  /** Fields that older versions have and this one does not. */
  readonly lacks?: readonly LackProjection[];
}

export interface MessageProjection extends MemberProjection {
  /**
   * The name of the TypeScript type if it is not the message's own name, because two families have a message of this
   * name.
   */
  readonly typeName?: string;
}

/** Constraints in the notation of schemas. */
export interface ConstraintsProjection {
  readonly range?: string;
  readonly length?: string;
  readonly count?: string;
  readonly not?: readonly string[];
  readonly pattern?: string;
  readonly characters?: string;
  readonly finite?: true;
  readonly check?: "encode";
  readonly overlong?: "reject";
  readonly bytesMax?: number;
  readonly scale?: string;
  readonly offset?: string;
  readonly encoding?: string;
  readonly trailingZeros?: "omit";
  readonly bytesMin?: number;
}

/** How readers and writers treat a field that their version lacks. */
export interface LackProjection {
  readonly name: string;
  readonly default?: JsonValue;
  readonly ignorable?: true;
}

/** `default` and `ignorable` are present if some older version of the message lacks the field. */
export interface FieldProjection extends LackProjection, ConstraintsProjection {
  /** The type in the notation of schemas, with a `?` if the field is optional. */
  readonly type: string;
  /** The value of a constant, in canonical form. */
  readonly value?: JsonValue;
  readonly when?: string;
  readonly by?: string;
  readonly cases?: Readonly<Record<string, string>>;
  readonly inline?: true;
  readonly fill?: number;
  readonly terminator?: "none";
  readonly padding?: "keep";
  /** The field has only `cases`, and `type` repeats the first of them. */
  readonly refusesOthers?: true;
}

export type TypeProjection = AliasProjection | EnumProjection | UnionProjection | StructProjection;

export interface AliasProjection extends Nesting, ConstraintsProjection {
  readonly type: string;
  readonly longer?: readonly string[];
}

export interface EnumProjection {
  readonly enum: string;
  readonly unknown: "reject" | "keep";
  /** Tags by name. */
  readonly values: Readonly<Record<string, number>>;
  /** The `olderAs` of the values that are new in this version, if any has one. */
  readonly olderAs?: Readonly<Record<string, string>>;
}

export interface UnionProjection extends Nesting {
  readonly union: string;
  readonly size?: string;
  readonly unknown?: "keep";
  readonly invalid?: "keep";
  readonly cases: Readonly<Record<string, MemberProjection>>;
}

export interface StructProjection extends Nesting {
  readonly struct: readonly FieldProjection[];
  readonly lacks?: readonly LackProjection[];
}

/** As in the model, `answer` has the refusals too. `inOrder` and `quiet` promise nothing to a peer, so they are left out. */
export type FlowProjection = Omit<ResolvedFlow, "doc" | "inOrder" | "quiet">;

/** Projects a version that the schema declares. It can be a retired one. Releases before 0.3.0 had no `otherTags`. */
export function projectVersion(
  today: SchemaDocument,
  number: number,
  { hasOtherTags = true }: { readonly hasOtherTags?: boolean } = {},
): VersionProjection {
  const document = documentIn(today, number);
  const otherTags = hasOtherTags ? new OtherTags(document) : undefined;
  const version = new Projector(document, versionOf(today, number), otherTags).version();
  const all = () => lowerAll(document);
  return { ...version, ...projectService(document, number, version, all) };
}

type Named<Value> = readonly (readonly [string, Value])[];

class Projector {
  readonly #document: SchemaDocument;
  readonly #number: number;
  readonly #version: VersionModel;
  readonly #otherTags: OtherTags | undefined;

  constructor(document: SchemaDocument, version: VersionModel, otherTags: OtherTags | undefined) {
    this.#otherTags = otherTags;
    this.#document = document;
    this.#number = version.number;
    this.#version = version;
  }

  version(): VersionProjection {
    const { versions, messages, types, calls } = this.#document;
    const { packing = "byte", wire } = versions[String(this.#number)] ?? {};
    const used = this.#usedTypes();
    const reached = { ...this.#version, types: this.#version.types.filter(({ name }) => used.has(name)) };
    const idle = idleLabels(reached);
    const projection: VersionProjection = {
      packing,
      ...(wire === undefined || wire === this.#number ? {} : { wire }),
      frame: this.#frame(),
      messages: record(
        Object.entries(messages)
          .toSorted(byName)
          .map(([family]) => [family, this.#family(family)] as const)
          .filter(([, members]) => Object.keys(members).length > 0),
      ),
      types: record(
        Object.entries(types)
          .filter(([name]) => used.has(name))
          .toSorted(byName)
          .map(([name, type]) => [
            name,
            { ...this.#type(name, type), ...("depth" in type ? { depth: type.depth } : {}) },
          ]),
      ),
      flows: this.#flows(),
      ...(calls?.versions && { negotiation: { ask: calls.versions.ask, answer: calls.versions.answer } }),
      ...(idle.length === 0 ? {} : { idle }),
    };
    const otherTags = this.#otherTags?.finish(reached);
    return { ...projection, ...(otherTags && { otherTags }) };
  }

  #frame(): FrameProjection {
    const { magic, version, tag, byteOrder, trailing, bitOrder, trueByte, line, head, heads, tail } =
      this.#document.frame;
    const fields = (definitions: FieldDefinitions, family?: string) =>
      this.#fields(definitions, 1, this.#partsOfFrames(family));
    return {
      ...(magic === undefined ? {} : { magic }),
      ...(version === undefined ? {} : { version }),
      ...(tag === undefined ? {} : { tag }),
      byteOrder: byteOrder ?? "big",
      trailing: trailing ?? "reject",
      ...(bitOrder === "little" ? { bitOrder } : {}),
      ...(trueByte === 255 && this.#version.packing === "byte" ? { trueByte } : {}),
      ...(line === undefined ? {} : { line: canonicalLine(line) }),
      ...(head === undefined ? {} : { head: fields(head) }),
      ...(heads === undefined
        ? {}
        : { heads: record(Object.entries(heads).map(([name, one]) => [name, fields(one, name)])) }),
      ...(tail === undefined ? {} : { tail: fields(tail) }),
    };
  }

  /** All parts of the frames of a family, or of all. */
  #partsOfFrames(family: string | undefined): SequenceStep {
    const frames = this.#version.families.filter(({ name }) => family === undefined || name === family);
    const parts = frames.flatMap(({ frame }) => [...fieldsOf(frame), ...sequencesOf(frame).flatMap(fieldsOf)]);
    return { kind: "sequence", parts };
  }

  #family(family: string): Readonly<Record<string, MessageProjection>> {
    const { messages } = this.#document;
    const frame = this.#version.families.find(({ name }) => name === family)?.frame;
    const sequences = frame === undefined ? [] : sequencesOf(frame);
    const present = Object.entries(messages[family] ?? {}).filter(([, message]) => this.#isPresent(message, 1));
    return record(
      present.toSorted(byTag).map(([name, message]) => {
        const sequence = sequences.find(({ type }) => type?.name === name);
        const typeName = sequence?.type?.typeName ?? name;
        const member = this.#member(message, message.since ?? 1, sequence);
        return [name, { ...member, ...(typeName === name ? {} : { typeName }) }];
      }),
    );
  }

  #member(
    { tag, unknown, fields = {} }: Pick<MessageDefinition, "tag" | "unknown" | "fields">,
    since: number,
    sequence: SequenceStep | undefined,
  ): MemberProjection {
    return {
      ...(tag === undefined ? {} : { tag }),
      ...(unknown && { unknown }),
      fields: this.#fields(fields, since, sequence),
      ...this.#lacks(fields, since, sequence),
    };
  }

  /** `since` is the first version of the fields' owner. */
  #fields(definitions: FieldDefinitions, since: number, sequence: SequenceStep | undefined): FieldProjection[] {
    return Object.entries(definitions).flatMap(([name, written]): FieldProjection[] => {
      const definition = fieldDefinition(written);
      const { isPresent, lifetime } = lifetimeOf(definition, since, this.#number);
      if (!isPresent) return [];
      this.#otherTags?.addListed(definition);
      const part = partNamed(name, sequence);
      const lack = lifetime.since > since ? this.#lack(definition, part) : {};
      const type = fieldTypeText(definition.type);
      return [{ name, type, ...projectChecks(definition), ...lack, ...this.#wireKeys(definition, part) }];
    });
  }

  #wireKeys(
    { value, when, by, cases, inline, fill, terminator, padding, refusesOthers }: FieldDefinition,
    part: Part | undefined,
  ): Partial<FieldProjection> {
    const constant =
      part?.role?.kind === "constant" ? canonicalValue(part.role.value, part.step, this.#version) : value;
    return {
      ...(value === undefined ? {} : { value: constant as JsonValue }),
      ...(when === undefined ? {} : { when: when.replaceAll(" ", "") }),
      ...(by === undefined ? {} : { by }),
      ...(cases === undefined
        ? {}
        : { cases: record(Object.entries(cases).map(([is, type]) => [is.replaceAll(" ", ""), fieldTypeText(type)])) }),
      ...(inline === true ? { inline } : {}),
      ...(fill === undefined || fill === 0 ? {} : { fill }),
      ...(terminator === "none" ? { terminator } : {}),
      ...(padding && { padding }),
      ...(refusesOthers === true ? { refusesOthers } : {}),
    };
  }

  #lacks(
    definitions: FieldDefinitions,
    since: number,
    sequence: SequenceStep | undefined,
  ): { lacks?: readonly LackProjection[] } {
    const lacks = Object.entries(definitions).flatMap(([name, written]) => {
      const definition = fieldDefinition(written);
      const { removed } = lifetimeOf(definition, since, this.#number).lifetime;
      if (removed === undefined || removed > this.#number) return [];
      return [{ name, ...this.#lack(definition, partNamed(name, sequence)) }];
    });
    return lacks.length === 0 ? {} : { lacks };
  }

  #lack({ default: value, ignorable }: FieldDefinition, part: Part | undefined): Omit<LackProjection, "name"> {
    return {
      ...(value === undefined || part === undefined
        ? {}
        : { default: canonicalValue(value, part.step, this.#version, this.#otherTags) }),
      ...(ignorable === true ? { ignorable } : {}),
    };
  }

  #type(name: string, type: TypeDefinition): TypeProjection {
    const { step } = typeNamed(name, this.#version);
    const since = type.since ?? 1;
    if ("enum" in type) {
      const present = Object.entries(type.values).filter(([, value]) => this.#isPresent(value, since));
      const values = record(present.toSorted(byTag).map(([value, { tag }]) => [value, tag]));
      const substitutes = present
        .toSorted(byTag)
        .flatMap(([value, { since, olderAs }]) =>
          since === this.#number && olderAs !== undefined ? [[value, olderAs] as const] : [],
        );
      const olderAs = substitutes.length > 0 && { olderAs: record(substitutes) };
      return { enum: type.enum, unknown: type.unknown ?? "reject", values, ...olderAs };
    }
    if ("union" in type) {
      const present = Object.entries(type.cases).filter(([, one]) => this.#isPresent(one, since));
      const sequences = sequencesOf(step);
      const cases = present.toSorted(byTag).map(([caseName, one]) => {
        const sequence = sequences.find((candidate) => candidate.type?.name === caseName);
        return [caseName, this.#member(one, Math.max(one.since ?? since, since), sequence)] as const;
      });
      return {
        union: type.union,
        ...(type.size === undefined ? {} : { size: type.size }),
        ...(type.unknown === "keep" ? { unknown: type.unknown } : {}),
        ...(type.invalid === "keep" ? { invalid: type.invalid } : {}),
        cases: record(cases),
      };
    }
    if ("struct" in type) {
      const sequence = step.kind === "sequence" ? step : undefined;
      return { struct: this.#fields(type.struct, since, sequence), ...this.#lacks(type.struct, since, sequence) };
    }
    const longer = type.longer === undefined ? {} : { longer: type.longer };
    return { type: fieldTypeText(type.type), ...projectChecks(type), ...longer };
  }

  /** Names of the types that the version's messages use. */
  #usedTypes(): ReadonlySet<string> {
    const { frame, messages, types } = this.#document;
    const used = new Set<string>();
    const useText = (text: string): void => {
      visitType(parseFieldType(text).type, (part) => {
        if (part.kind !== "named" || used.has(part.name)) return;
        used.add(part.name);
        const type = types[part.name];
        if (type !== undefined) use(type);
      });
    };
    const useFields = (fields: FieldDefinitions = {}, since = 1): void => {
      for (const written of Object.values(fields)) {
        const definition = fieldDefinition(written);
        if (!this.#isPresent(definition, since)) continue;
        for (const text of [definition.type, ...Object.values(definition.cases ?? {})]) useText(text);
      }
    };
    const use = (type: TypeDefinition): void => {
      const since = type.since ?? 1;
      if ("type" in type) useText(type.type);
      if ("struct" in type) useFields(type.struct, since);
      if (!("cases" in type)) return;
      for (const one of Object.values(type.cases)) {
        if (this.#isPresent(one, since)) useFields(one.fields, Math.max(one.since ?? since, since));
      }
    };
    for (const fields of [frame.head, frame.tail, ...Object.values(frame.heads ?? {})]) useFields(fields);
    for (const message of Object.values(messages).flatMap((members) => Object.values(members))) {
      if (this.#isPresent(message, 1)) useFields(message.fields, message.since);
    }
    return used;
  }

  #flows(): VersionProjection["flows"] {
    const familiesOf = familiesIn(this.#document);
    const isIn = ([family = ""]: readonly string[], name: string) => {
      const message = this.#document.messages[family]?.[name];
      return message !== undefined && this.#isPresent(message, 1);
    };
    const isAsked = (name: string) => isIn(askFamilies(name, familiesOf), name);
    const ending = (one: Ending, isThere: (name: string) => boolean): Ending =>
      "when" in one ? { when: one.when.replaceAll(" ", "") } : one.filter(isThere).toSorted();
    const flows = Object.entries(resolvedFlows(this.#document)).filter(([, { ask }]) => isAsked(ask));
    return record(
      flows.toSorted(byName).map(([name, flow]) => {
        const { ask, more, end, answer, refusal = [], last, match, counter, cancel, failure } = flow;
        const isThere = (one: string) => isIn(answerFamilies(one, ask, familiesOf), one);
        const projection: FlowProjection = {
          ask,
          answer: [...answer, ...refusal].filter(isThere).toSorted(),
          ...(refusal.some(isThere) && { refusal: refusal.filter(isThere).toSorted() }),
          ...(last && { last: ending(last, isThere) }),
          ...(match !== undefined && { match }),
          ...(more && { more: more.filter(isAsked).toSorted() }),
          ...(end && { end: ending(end, isAsked) }),
          ...(counter !== undefined && { counter }),
          ...(cancel && isAsked(cancel.ask) && { cancel: { ask: cancel.ask, answer: cancel.answer } }),
          ...(failure !== undefined && isThere(failure) && { failure }),
        };
        return [name, projection];
      }),
    );
  }

  #isPresent(definition: Parameters<typeof lifetimeOf>[0], containerSince: number): boolean {
    return lifetimeOf(definition, containerSince, this.#number).isPresent;
  }
}

/** The bytes of a version that the schema declares, with the names that its fields have there. */
export function versionOf(document: SchemaDocument, number: number): VersionModel {
  const declared = document.versions[String(number)];
  if (declared === undefined) throw new Error(`the schema has no version ${number}`);
  const known = loweredVersions.getOrInsertComputed(document, () => new Map());
  return known.getOrInsertComputed(number, () => {
    const previous = known.get(number - 1);
    const unchanged = previous && unchangedAfter(document, previous);
    return lowerVersion(documentIn(document, number), { ...declared, number }, unchanged);
  });
}

const loweredVersions = new WeakMap<SchemaDocument, Map<number, VersionModel>>();

function partNamed(name: string, sequence: SequenceStep | undefined): Part | undefined {
  return sequence === undefined ? undefined : fieldsOf(sequence).find((part) => part.name === name);
}

/** A type expression in its canonical spelling. */
function fieldTypeText(text: string): string {
  const { type, optional } = parseFieldType(text);
  return `${typeText(type)}${optional ? "?" : ""}`;
}

function projectChecks(constraints: Constraints & VarintForm & ContentForm & ScaleForm): ConstraintsProjection {
  const { range, length, count, not = [], pattern, finite, check, overlong, bytesMax } = constraints;
  const characters = parseRange(constraints.characters ?? "..");
  const { encoding = "utf-8", trailingZeros, bytesMin = 0 } = constraints;
  const scaling = scalingOf(constraints);
  const form = {
    ...(scaling && { scale: scaling.scale, offset: scaling.offset }),
    ...(overlong === "reject" ? { overlong } : {}),
    ...(bytesMax === undefined ? {} : { bytesMax }),
    ...(encoding === "utf-8" ? {} : { encoding }),
    ...(trailingZeros && { trailingZeros }),
    ...(bytesMin === 0 ? {} : { bytesMin }),
  };
  const checks = {
    ...(range === undefined
      ? {}
      : { range: rangeText(isIntegerRange(range) ? parseRange(range) : parsePhysicalRange(range)) }),
    ...(length === undefined ? {} : { length: rangeText(parseRange(length)) }),
    ...(count === undefined ? {} : { count: rangeText(parseRange(count)) }),
    ...(not.length === 0 ? {} : { not: not.map(String).toSorted() }),
    ...(pattern === undefined ? {} : { pattern }),
    ...(limitsCharacters(characters) && { characters: rangeText(characters) }),
    ...(finite && { finite }),
  };
  return { ...checks, ...(Object.keys(checks).length > 0 && check === "encode" ? { check } : {}), ...form };
}

/** A range in the notation of schemas. */
export function rangeText({ min, max }: Range | PhysicalRange): string {
  return `${min ?? ""}..${max ?? ""}`;
}

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a < b ? -1 : 1;
}

type Tagged = readonly [string, { readonly tag?: TagProjection }];

/** The order of messages, cases and the values of enums in a projection. The message of unlisted tags comes last. */
export function byTag([, { tag: a }]: Tagged, [, { tag: b }]: Tagged): number {
  return a !== undefined && (b === undefined || a < b) ? -1 : 1;
}

/** Makes an object in which names such as `constructor` are ordinary keys. */
function record<Value>(entries: Named<Value>): Readonly<Record<string, Value>> {
  return Object.fromEntries(entries);
}

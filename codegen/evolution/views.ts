import { shapeText } from "../emit/typescript/value-type.ts";
import type { AcceptedValues } from "../model/accepted-values.ts";
import { baseOf, fieldsOf, isProperty, sequencesOf } from "../model/measure.ts";
import type { Family, NamedType, Part, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { isRecursive } from "../model/recursion.ts";
import { shapesOf } from "../plan/shapes.ts";
import { acceptedBySide } from "./accepted-by-side.ts";
import { digestOf, type JsonValue } from "./canonical-json.ts";
import { formerKeysOf } from "./old-formats/former-keys.ts";
import { lacksOf, type ProjectedVersion } from "./projected-version.ts";
import type { FlowProjection } from "./projection.ts";
import { depthOf } from "./type-meaning.ts";
import { sorted, wireOf, wireOfParts } from "./wire-view.ts";

/** Three digests that describe a version. */
export interface VersionDigests {
  /** Covers the bytes: frame, packing, tags, and the order and types of fields. Names do not matter. */
  readonly wire: string;
  /** Covers which frames a decoder accepts and which values an encoder accepts, within the types. */
  readonly accept: string;
  /** Covers what programs see of the generated TypeScript: names and their meaning, defaults and flows. */
  readonly source: string;
}

export function digestsOf(from: ProjectedVersion): VersionDigests {
  return {
    wire: digestOf(wireView(from)),
    accept: digestOf(acceptView(from)),
    source: digestOf(sourceView(from)),
  };
}

/** The messages of a family, each with its tag. */
export function messagesOf({ frame }: Family): readonly TaggedSequence[] {
  const choice = frame.parts.map(({ step }) => step).find((step) => step.kind === "choice");
  const tags = (sequence: SequenceStep) => choice?.cases.find(({ step }) => step === sequence)?.is ?? [];
  return sequencesOf(frame).map((sequence) => {
    const [tag = null, ...others] = tags(sequence);
    return { sequence, tag: others.length === 0 ? tag : tags(sequence) };
  });
}

export interface TaggedSequence {
  readonly sequence: SequenceStep;
  /** `null` for the only message of a family without tags, and for that of unlisted tags. */
  readonly tag: null | number | string | readonly (number | string)[];
}

function wireView(from: ProjectedVersion): JsonValue {
  const { packing, wire, frame } = from.projection;
  const { trailing: _, head, heads, tail, ...classic } = frame;
  const families = from.version.families.map((family): JsonValue => {
    const messages = messagesOf(family).map(({ tag, sequence }): JsonValue => [tag, wireOfParts(sequence.parts, from)]);
    const opening = openingOf(family, from);
    return opening.length === 0 ? messages : { opening, messages };
  });
  return { packing, ...(wire === undefined ? {} : { wire }), frame: { ...classic }, families: sorted(families) };
}

/**
 * The layout of the header up to the tag, which all messages share. Magic, version and a plain `frame.tag` are covered
 * with the frame.
 */
export function openingOf({ frame }: Family, from: ProjectedVersion): JsonValue[] {
  if (from.projection.frame.tag !== undefined || frame.type !== undefined) return [];
  return frame.parts.flatMap((part): JsonValue[] => {
    if (part.step.kind !== "choice") return wireOfParts([part], from);
    return part.step.by.kind === "prefix" ? [{ tag: wireOf(part.step.by.tag, from) }] : [];
  });
}

function acceptView(from: ProjectedVersion): JsonValue {
  const families = from.version.families.map((family) =>
    messagesOf(family).map(({ tag, sequence }): JsonValue => [tag, acceptOfParts(sequence.parts, from)]),
  );
  return { trailing: from.projection.frame.trailing, families: sorted(families) };
}

function acceptOfParts(parts: readonly Part[], from: ProjectedVersion): JsonValue[] {
  // A constant that contains a zero gets `keepsZeros` implicitly. Locks of format 1 do not have it, so it is left out.
  return parts.flatMap(({ step, role }) =>
    acceptOf(role?.kind === "constant" && step.kind === "bytes" ? { ...step, keepsZeros: undefined } : step, from),
  );
}

function acceptOf(step: Step, from: ProjectedVersion): JsonValue[] {
  if (step.kind !== "named") return acceptOfBase(step, from);
  const depth = depthOf(step, from);
  const { decode, encode } = acceptedBySide(step, from);
  const own = from.visits.once(step, () => acceptOfBase(step, from));
  if (depth === undefined && !isRecursive(step.name, from.version)) return own;
  // Each use has constraints of its own, even where the type is only a number in the view.
  return [{ depth: depth ?? null, decode: sideView(decode), encode: sideView(encode), is: own }];
}

function acceptOfBase(step: Step, from: ProjectedVersion): JsonValue[] {
  const base = baseOf(step, from.version);
  const { decode, encode, form } = acceptedBySide(step, from);
  const given = Object.fromEntries(Object.entries(form).filter(([, value]) => value !== undefined));
  const sides = { decode: sideView(decode), encode: sideView(encode), ...given };
  switch (base.kind) {
    case "optional":
      return [{ optional: acceptOf(base.step, from) }];
    case "list": {
      if (base.key === undefined) return [{ ...sides, element: acceptOf(base.item, from) }];
      return [{ ...sides, key: acceptOf(base.key, from), value: acceptOf(base.item, from) }];
    }
    case "number": {
      if (base.value !== "name") return [sides];
      const tags = sorted((base.names ?? []).map(({ number }) => number));
      return [{ tags, unknown: base.keepsUnknown === true ? "keep" : "reject" }];
    }
    case "choice": {
      const tags = sorted(base.cases.flatMap(({ is }) => is));
      const cases = base.cases.flatMap(({ is, step: one }): JsonValue[] => {
        const isEmpty = one.kind === "sequence" && one.parts.length === 0;
        return isEmpty ? [] : [[is[0] ?? null, acceptOf(one, from)]];
      });
      const unknown = base.keepsUnknown === true ? "keep" : "reject";
      return [
        {
          tags,
          unknown,
          ...(base.keepsInvalid && { invalid: "keep" }),
          ...(cases.length === 0 ? {} : { cases: sorted(cases) }),
        },
      ];
    }
    case "sequence":
      return acceptOfParts(base.parts, from);
    case "scope":
      return base.step.kind === "held" ? [sides] : [{ ...sides, is: acceptOf(base.step, from) }];
    default:
      return [sides];
  }
}

function sideView({ extent, not, patterns, characters, finite }: AcceptedValues): JsonValue {
  return {
    ...(extent === undefined ? {} : { min: `${extent.min}`, max: `${extent.max}` }),
    not,
    patterns,
    ...(characters && { characters: `${characters.min}..${characters.max}` }),
    ...(finite && { finite }),
  };
}

function sourceView(from: ProjectedVersion): JsonValue {
  const { projection, version } = from;
  return {
    messages: record(
      version.families.map((family) => [
        family.name,
        record(
          messagesOf(family).map((message) => [
            message.sequence.type?.name ?? "",
            messageSource(from, family, message),
          ]),
        ),
      ]),
    ),
    types: record(version.types.map((type) => [type.name, typeSource(from, type)])),
    flows: record(Object.entries(projection.flows).map(([name, flow]) => [name, flowSource(flow)])),
    ...(projection.negotiation && { negotiation: { ...projection.negotiation } }),
    ...(projection.tables && {
      tables: record(Object.entries(projection.tables).map(([name, one]) => [name, { ...one }])),
    }),
    ...(projection.timers && { timers: projection.timers }),
    ...formerKeysOf(projection),
    ...(projection.hasCaller && { hasCaller: true }),
    ...(projection.statuses && { statuses: projection.statuses }),
  };
}

function flowSource({ cancel, ...flow }: FlowProjection): JsonValue {
  return { ...flow, ...(cancel && { cancel: { ...cancel } }) };
}

function messageSource(
  { projection, version }: ProjectedVersion,
  family: Family,
  { sequence, tag }: TaggedSequence,
): JsonValue {
  const name = sequence.type?.name ?? "";
  const lacks = lacksOf(projection, { family: family.name, name });
  const typeName = projection.messages[family.name]?.[name]?.typeName ?? name;
  return { tag, typeName, fields: fieldsSource(sequence, version, family), lacks: lacks.map((lack) => ({ ...lack })) };
}

function typeSource({ projection, version }: ProjectedVersion, { name, kind, step }: NamedType): JsonValue {
  if (kind === "alias") return { alias: shapeText(shapesOf(version).of(step)) };
  if (step.kind === "number") {
    return {
      enum: record((step.names ?? []).map((value) => [value.name, value.number])),
      unknown: step.keepsUnknown === true,
    };
  }
  if (step.kind === "sequence") {
    const lacks = lacksOf(projection, { name }).map((lack) => ({ ...lack }));
    return { struct: fieldsSource(step, version), lacks };
  }
  const cases = step.kind === "choice" ? step.cases : [];
  return {
    union: record(
      cases.flatMap(({ is, step: one }) => {
        const [sequence] = sequencesOf(one);
        if (sequence?.type === undefined) return [];
        const lacks = lacksOf(projection, { type: name, name: sequence.type.name }).map((lack) => ({ ...lack }));
        return [[sequence.type.name, { tag: is[0] ?? null, fields: fieldsSource(sequence, version), lacks }] as const];
      }),
    ),
  };
}

function fieldsSource(sequence: SequenceStep, version: VersionModel, family?: Family): JsonValue[] {
  const properties = fieldsOf(sequence).filter(isProperty);
  return properties.map(({ name = "", step, default: value, isIgnorable }) => ({
    name,
    type: shapeText(shapesOf(version).of(step.kind === "optional" ? step.step : step, family)),
    optional: step.kind === "optional",
    ...(value === undefined ? {} : { default: value as JsonValue }),
    ignorable: isIgnorable === true,
  }));
}

function record(entries: readonly (readonly [string, JsonValue])[]): JsonValue {
  return Object.fromEntries(entries);
}

import { type ConversionSite, sitesOf } from "../../codegen/emit/typescript/service/conversion-sites.ts";
import { ExampleValues } from "../../codegen/interpret/example-values.ts";
import { annotatedShapes } from "../../codegen/json/annotated-shapes.ts";
import { valueText } from "../../codegen/json/defaults.ts";
import { type JsonRecord, recordsOf } from "../../codegen/json/records.ts";
import { releaseLayouts } from "../../codegen/layouts/release-layouts.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model, Part } from "../../codegen/model/model.ts";
import { propertiesOf } from "../../codegen/plan/fields.ts";
import { renderDiagnostics } from "../../codegen/schema/diagnostics.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { loadStoredSchema } from "../../codegen/schema/stored-schema.ts";
import type { ServiceDefinition } from "../../runtime/service/machine/definition.ts";
import { compareRecords, replacesUnit } from "../../runtime/shared/release/compare-records.ts";
import { type RecordedLayout, readRecords } from "../../runtime/shared/release/record.ts";
import type { JsonShapes } from "../../runtime/wire/index.ts";
import type { FitField } from "./fit-json.ts";
import { ShortFormWords } from "./short-form-words.ts";

/** A message whose bytes a client of the former schema and the new server no longer agree on. */
export interface ChangedMessage {
  readonly family: (typeof SENT | typeof RECEIVED)[number];
  /** The name in the former schema. */
  readonly name: string;
}

/** Compares the messages of clients and workers. A new name alone changes no bytes, and old clients send no new message. */
export function changedMessages(from: ServiceDefinition, to: ServiceDefinition): readonly ChangedMessage[] {
  const changed = new Map<string, ChangedMessage>();
  for (const version of from.versions) {
    const [before, after] = [layoutsIn(from, version), layoutsIn(to, version)];
    for (const old of before) {
      const family = [...SENT, ...RECEIVED].find((family) => family === old.kind);
      if (family !== undefined && disagrees(old, before, after))
        changed.set(`${family} ${old.name}`, { family, name: old.name });
    }
  }
  return [...changed.values()];
}

/** The side that reads a message must understand all that the other can write. */
function disagrees(old: RecordedLayout, before: readonly RecordedLayout[], after: readonly RecordedLayout[]): boolean {
  const [formerly, now] = [before, after].map((layouts) => layouts.filter(({ kind }) => kind === old.kind));
  const own = now?.find(({ id }) => id === old.id);
  if (own === undefined) return true;
  const hasMoved = formerly?.some(({ name }) => name === own.name) || now?.some(({ name }) => name === old.name);
  // A rename is harmless. A name that has moved to another id would reach another handler, even if the bytes fit.
  if (own.name !== old.name && hasMoved) return true;
  const [written, read] = SENT.some((family) => family === old.kind) ? [old, own] : [own, old];
  const differences = compareRecords({ layouts: [written] }, { layouts: [read] });
  return differences.some((difference) => difference.kind === "bytes" || replacesUnit(difference));
}

function layoutsIn(definition: ServiceDefinition, version: number): readonly RecordedLayout[] {
  const document = documentOf(definition);
  const recorded = readRecords(document.shortForm?.records).get(version);
  return recorded?.layouts ?? releaseLayouts(document, modelOf(definition), version);
}

/** The shapes of what the new schema stores, in which each field is a `FitField`. */
export function fitShapes(from: ServiceDefinition, to: ServiceDefinition): JsonShapes {
  const byName = (definition: ServiceDefinition) =>
    new Map(recordsOf(modelOf(definition).all).map((record) => [record.typeName, record]));
  const [before, after] = [byName(from), byName(to)];
  const shapes: JsonShapes = JSON.parse(to.catalog.json);
  const words = shortFormWords(from, to);
  return Object.fromEntries(
    Object.entries(shapes).map(([name, shape]) => {
      const [old, own] = [before.get(name), after.get(name)];
      if (shape.kind === "enum" && words) return [name, { ...shape, successors: words.successorsIn(name) }];
      if (shape.kind !== "record" || own === undefined) return [name, shape];
      const parts = propertiesOf(own.step);
      const oldParts = old === undefined ? [] : propertiesOf(old.step);
      const formerNames = words?.formerNamesIn(name) ?? renamesBetween(oldParts, parts);
      // A field that a draft renames and then removes or converts has its released name again.
      const draftNameOf = (field: string) =>
        words && oldParts.find(({ earlier }) => earlier?.some((form) => form.name === field))?.name;
      // A released field stays in both schemas, and the generator has asked about it already.
      const isInBoth = (field: string) => [oldParts, parts].every((all) => all.some((part) => part.name === field));
      const fields = shape.fields.map((field): FitField => {
        const part = parts.find((one) => one.name === field.name);
        const fallback = words?.fallbackOf(name, field.name);
        return {
          ...field,
          formerName: formerNames.get(field.name) ?? draftNameOf(field.name),
          example: () => part && exampleOf(part, own),
          fallback: part && fallback !== undefined ? exampleOf({ ...part, example: fallback }, own) : undefined,
          question: (gone) =>
            isInBoth(gone) || isInBoth(field.name) || part?.isAbsentElsewhere
              ? undefined
              : words?.questionAbout(name, gone, field.name),
        };
      });
      return [name, { ...shape, fields }];
    }),
  );
}

/** The shapes of all messages, whereas a catalog has only those of rows and jobs. */
export function allShapesOf(definition: ServiceDefinition): JsonShapes {
  return annotatedShapes(modelOf(definition), documentOf(definition));
}

/** The conversions that the other schema lacks, or has with other fields or types. */
export function conversionsOnlyIn(definition: ServiceDefinition, other: ServiceDefinition): readonly ConversionSite[] {
  const sitesIn = (owner: ServiceDefinition) => sitesOf(modelOf(owner), documentOf(owner)).converted;
  const identityOf = ({ record, since, via, from, to }: ConversionSite) => {
    const types = propertiesOf(record.step).flatMap((part) => (to.includes(part.name ?? "") ? typeOf(part) : []));
    return JSON.stringify([record.typeName, since, via, from, to, types]);
  };
  // A released conversion stays the same, even if a later release renames or widens its fields.
  const isSettled = ({ since }: ConversionSite) =>
    [definition, other].every(
      ({ versions, shortForm }) => since + (shortForm?.isReleased ? 0 : 1) <= (versions.at(-1) ?? 1),
    );
  const shared = sitesIn(other).map(identityOf);
  return sitesIn(definition).filter((site) => !isSettled(site) && !shared.includes(identityOf(site)));
}

/** `undefined` unless the new schema is in the short form. */
export function shortFormWords(from: ServiceDefinition, to: ServiceDefinition): ShortFormWords | undefined {
  return to.shortForm && new ShortFormWords(documentOf(from), documentOf(to));
}

/** The former name of each new field that is the only new one of its type, if exactly one field of that type is gone. */
function renamesBetween(before: readonly Part[], after: readonly Part[]): ReadonlyMap<unknown, string | undefined> {
  const without = (parts: readonly Part[], others: readonly Part[]) =>
    parts.filter(({ name }) => !others.some((other) => other.name === name));
  const [gone, added] = [without(before, after), without(after, before)];
  return new Map(
    added.map((part) => {
      const isAlike = (other: Part) => typeOf(other) === typeOf(part);
      const candidates = gone.filter(isAlike);
      return [
        part.name,
        candidates.length === 1 && added.filter(isAlike).length === 1 ? candidates[0]?.name : undefined,
      ];
    }),
  );
}

function typeOf({ step }: Part): string {
  return JSON.stringify(step, (_, value) => (typeof value === "bigint" ? String(value) : value));
}

function exampleOf({ step, example }: Part, { all, family }: JsonRecord): unknown {
  const examples = new ExampleValues(all);
  const value = example === undefined ? examples.ofStep(step, family?.name ?? "row") : examples.given(step, example);
  return value === undefined ? undefined : JSON.parse(valueText(value, false));
}

function modelOf(definition: ServiceDefinition): Model {
  return loaded(definition).model;
}

export function documentOf(definition: ServiceDefinition): SchemaDocument {
  return loaded(definition).document;
}

function loaded(definition: ServiceDefinition): Loaded {
  const known = schemas.get(definition);
  if (known !== undefined) return known;
  const result = loadStoredSchema(definition.catalog.schema);
  if (!result.ok) throw new Error(renderDiagnostics(result.diagnostics));
  const schema = { document: result.document, model: lowerSchema(result.document) };
  schemas.set(definition, schema);
  return schema;
}

interface Loaded {
  readonly document: SchemaDocument;
  readonly model: Model;
}

const schemas = new WeakMap<ServiceDefinition, Loaded>();

/** The families that clients send, and those that they receive. */
const SENT = ["command", "query", "workResult"] as const;
const RECEIVED = ["result", "queryResult", "work", "serverRequest"] as const;

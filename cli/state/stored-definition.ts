import { basename } from "node:path";
import type { Model } from "../../codegen/model/model.ts";
import { familyNamed, keyFieldsOf, storedTimerName, timerKeyOf } from "../../codegen/model/service-model.ts";
import { isVersioned } from "../../codegen/plan/frame-parts.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { lacksFieldOf } from "../../runtime/protocol/shared/removed-fields.ts";
import {
  type FamilyCodec,
  isConverted,
  type Message,
  type ServiceDefinition,
  type TableDefinition,
} from "../../runtime/service/machine/definition.ts";
import { isShortForm, type Layout } from "../../runtime/service/machine/upgrades/layouts.ts";
import type { Catalog } from "../../runtime/storage/engine/inspection/index.ts";
import * as wire from "../../runtime/wire/index.ts";
import { converted } from "../../runtime/wire/json/converted-values.ts";
import type { JsonRecordShape, JsonShape, JsonShapes } from "../../runtime/wire/json/shapes.ts";
import { CommandError } from "../command.ts";
import { ownFunctions } from "../schema/own-functions.ts";
import { loadedSchema } from "./stored-schema.ts";

export interface StoredDefinition extends ServiceDefinition {
  /** The last release whose conversion computes a field, by `TABLE.FIELD`. */
  readonly computedSince: ReadonlyMap<string, number>;
  /** The versions in which each unique index is unique, by `TABLE.INDEX`. */
  readonly uniqueIndexes: ReadonlyMap<string, { readonly since: number; readonly removed: number }>;
}

/** As much of a service's definition as reading its state needs. A store never chooses a module, so `functions` is the user's path. */
export async function storedDefinition(catalog: Catalog, functions: string | undefined): Promise<StoredDefinition> {
  const { model, document } = await loadedSchema(catalog.schema);
  if (model.functions !== undefined && functions === undefined)
    throw new CommandError("the stored schema has custom functions: name their module with --functions FILE");
  const { loadCodec } = await import("../../codegen/load-codec.ts");
  const own = functions === undefined ? {} : await ownFunctions(functions, `./${basename(functions)}`);
  // An unreleased schema may have stored NaN in a field that refuses it now.
  const generated = loadCodec(model, { ...wire, isFiniteNumber: (value: number) => typeof value === "number" }, own);
  const codecs = ["row", "work", "workResult"].flatMap((family) => {
    const type = familyNamed(model, family)?.typeName;
    if (type === undefined) return [];
    const read = generated[`decode${type}`] as (frame: Uint8Array) => unknown;
    const decode = isVersioned(model) ? read : (frame: Uint8Array) => ({ version: 1, message: read(frame) as Message });
    const codec = { encode: generated[`encode${type}`], decode } as FamilyCodec;
    return [
      [family, isShortForm(catalog.schema) ? withoutRemovedFields(codec, JSON.parse(catalog.json), type) : codec],
    ];
  });
  const layouts = catalog.layouts.map(({ kind, values, ...layout }): Layout => {
    return { ...layout, kind: kind as Layout["kind"], values: values.map(({ path, form }) => [path, form]) };
  });
  const { VersionGaps } = await import("../../codegen/emit/typescript/service/version-gaps.ts");
  const gaps = document.shortForm && new VersionGaps(model, document);
  return {
    ...(gaps && { convertedIn: gaps.convertedIn(), removedFields: gaps.ofDefinition("service") }),
    computedSince: computedFields(document),
    uniqueIndexes: uniqueIndexesOf(model),
    name: model.protocol,
    versions: model.versions.map(({ number }) => number),
    codecs: Object.fromEntries(codecs),
    flows: [],
    tables: tablesOf(model),
    timers: Object.entries(model.timers ?? {}).map(([name, { key }]) => ({
      name,
      key: timerKeyOf(key, model.all),
      storedAs: storedTimerName(model, name),
    })),
    systemTablesSince: model.systemTablesSince ?? 1,
    catalog: { schema: catalog.schema, json: catalog.json, layouts },
  };
}

/** Whether only the service's own functions can bring a row from one of these releases into the other. */
export function needsService(definition: ServiceDefinition, message: string, stored: number, active: number): boolean {
  return (
    isConverted(definition, "row", message, Math.min(stored, active), Math.max(stored, active)) ||
    lacksFieldOf(active, stored, definition.removedFields?.row?.[message])
  );
}

/** The definition has no unique indexes, because a tool only reads. */
function uniqueIndexesOf({ tables = {} }: Model): StoredDefinition["uniqueIndexes"] {
  const entries = Object.entries(tables).flatMap(([table, { unique = {} }]) =>
    Object.entries(unique).map(
      ([index, { since = 1, removed = Infinity }]) => [`${table}.${index}`, { since, removed }] as const,
    ),
  );
  return new Map(entries);
}

function computedFields({ shortForm, tables = {} }: SchemaDocument): StoredDefinition["computedSince"] {
  const computed = new Map<string, number>();
  const conversions = Object.values(shortForm?.conversions ?? {}).toSorted((a, b) => a.since - b.since);
  for (const [name, { row }] of Object.entries(tables))
    for (const { since, sites = [] } of conversions) {
      const fields = sites.flatMap(({ owner, to }) => (owner === row ? to : []));
      for (const field of fields) computed.set(`${name}.${field}`, since);
    }
  return computed;
}

/** Reads as the running service does, so that an export is the same from both. */
function withoutRemovedFields({ encode, decode }: FamilyCodec, shapes: JsonShapes, type: string): FamilyCodec {
  const hasRemovedField = (shape: JsonShape) =>
    shape.kind === "record" && shape.fields.some(({ versions }) => versions?.removed !== undefined);
  // The copies take a tenth of an export's time.
  if (!Object.values(shapes).some(hasRemovedField)) return { encode, decode };
  return {
    encode,
    decode(frame) {
      const { version, message } = decode(frame);
      const record = (all: object, name: string) => {
        const copy: Record<string, unknown> = { ...all };
        for (const field of (shapes[name] as JsonRecordShape).fields)
          if ((field.versions?.removed ?? Infinity) <= version) delete copy[field.name];
        return copy;
      };
      return { version, message: converted(message, shapes, type, { record }) };
    },
  };
}

function tablesOf(model: Model): readonly TableDefinition[] {
  return Object.entries(model.tables ?? {}).map(([name, { tag, row, message, since, removed, key, indexes }]) => {
    const fields = (names: readonly string[]) => keyFieldsOf(row, model.all, names);
    const indexFields = Object.entries(indexes).map(([index, names]) => [index, fields(names)]);
    return {
      name,
      tag,
      message,
      since,
      ...(removed !== undefined && { removed }),
      key: fields(key),
      indexes: Object.fromEntries(indexFields),
    };
  });
}

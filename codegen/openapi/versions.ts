import { versionOf } from "../evolution/projection.ts";
import { isRequiredUntilRemoved } from "../json/json-shapes.ts";
import { recordsOf } from "../json/records.ts";
import { lowerAll } from "../model/lower.ts";
import { lowerFlows } from "../model/lower-flows.ts";
import { fieldsOf, sequencesOf } from "../model/measure.ts";
import type { Lifetime, Model } from "../model/model.ts";
import { callsOf, familyNamed, lowerService } from "../model/service-model.ts";
import type { SchemaDocument } from "../schema/document.ts";
import { documentIn } from "../schema/earlier-forms.ts";
import { withFormerNames } from "../schema/renames.ts";
import { openApiDocument } from "./document.ts";
import type { MessageSchemas } from "./message-schemas.ts";

/** A model that has only the messages, fields and values of one version, with the names and limits of that version. */
export function modelOfVersion(model: Model, today: SchemaDocument, number: number): Model {
  if (model.versions.length === 1 && model.retired === undefined) return model;
  const document = withFormerNames(documentIn(today, number, { isOnlyVersion: true }), number);
  const all = onlyIn(number, lowerAll(document));
  // `all` is a copy.
  for (const record of recordsOf(all))
    for (const part of fieldsOf(record.step))
      if (isRequiredUntilRemoved(part, record)) Object.assign(part, { default: undefined });
  const own = {
    ...model,
    ...lowerFlows(document, all),
    ...services.getOrInsertComputed(document, lowerService),
    all,
    versions: [onlyIn(number, versionOf(document, number))],
  };
  const frames = ["result", "queryResult", "workResult"].flatMap((name) => familyNamed(own, name)?.frame ?? []);
  const answers = frames.flatMap((frame) => sequencesOf(frame)).map(({ type }) => type?.name);
  const flows = Object.entries(own.flows).map(([name, flow]) => [
    name,
    { ...flow, answer: flow.answer.filter((one) => answers.includes(one)) },
  ]);
  return { ...own, flows: Object.fromEntries(flows) };
}

/** Versions without a rename or another form between them have the same document. */
const services = new WeakMap<SchemaDocument, ReturnType<typeof lowerService>>();

/** The OpenAPI document of a model from `modelOfVersion`, as JSON has it. Its paths do not name the version yet. */
export function openApiOfVersion(own: Model, schemas?: MessageSchemas): VersionDocument {
  const document: VersionDocument = JSON.parse(JSON.stringify(openApiDocument(own, callsOf(own), schemas)));
  const { responses } = document.components;
  const description = "This version is retired, or cannot represent the answer.";
  responses["VersionTooOld"] = { ...responses["BadRequest"], description };
  for (const operation of Object.values(document.paths).flatMap((item) => Object.values(item)))
    operation.responses["410"] ??= { $ref: "#/components/responses/VersionTooOld" };
  return document;
}

interface VersionDocument {
  readonly paths: Record<string, Record<string, { readonly responses: Record<string, object> }>>;
  readonly components: { readonly responses: Record<string, object> };
}

/** The edits that turn one JSON value into another. Each is a path and its new value, or a path alone for what is deleted. */
export function patchBetween(
  from: unknown,
  to: unknown,
  path: readonly string[] = [],
): readonly (readonly unknown[])[] {
  if (isEqual(from, to)) return [];
  if (to === undefined) return [[path]];
  const isAlike = Array.isArray(from) ? Array.isArray(to) && from.length === to.length : !Array.isArray(to);
  if (!isObject(from) || !isObject(to) || !isAlike) return [[path, to]];
  const keys = new Set([...Object.keys(from), ...Object.keys(to)]);
  const own = (object: object, key: string) => Object.getOwnPropertyDescriptor(object, key)?.value;
  return [...keys].flatMap((key) => patchBetween(own(from, key), own(to, key), [...path, key]));
}

/** Compares JSON values, several times faster than `isDeepStrictEqual`. */
function isEqual(one: unknown, other: unknown): boolean {
  if (!isObject(one) || !isObject(other)) return one === other;
  const keys = Object.keys(one);
  if (Array.isArray(one) !== Array.isArray(other) || keys.length !== Object.keys(other).length) return false;
  return keys.every((key) => Object.hasOwn(other, key) && isEqual(Reflect.get(one, key), Reflect.get(other, key)));
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** A copy of a part of a model without the fields, values, cases and messages that a version lacks. */
export function onlyIn<Part>(version: number, whole: Part): Part {
  const has = ({ since = 1, removed = Infinity }: Partial<Lifetime> = {}) => since <= version && version < removed;
  const copy = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.filter((one) => has(Object(one)) && has(one?.step?.type)).map(copy);
    if (!isObject(value) || value instanceof Uint8Array) return value;
    const entries = Object.entries(value).map(([key, inner]) => [key, DATA.includes(key) ? inner : copy(inner)]);
    return Object.fromEntries(entries);
  };
  return copy(whole) as Part;
}

/** These hold values of the schema's author, whose fields may have any name. */
const DATA = ["example", "examples", "default"];

import {
  type JobSummary,
  MIXED_VERSION,
  type StateJson,
  type TimerSummary,
  VERSION_PROPERTY,
} from "../../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../../protocol/shared/errors.ts";
import { isBytes, type JsonCodec, jsonCodec, WireError } from "../../../wire/index.ts";
import { converted } from "../../../wire/json/converted-values.ts";
import { JsonReader } from "../../../wire/json/json-reader.ts";
import { parseJson, RoundedNumber, shortened } from "../../../wire/json/parse-json.ts";
import { hexBytes, hexText } from "../../../wire/json/scalar-texts.ts";
import type { JsonShapes, JsonUnionShape } from "../../../wire/json/shapes.ts";
import { withRepeatedKeys } from "../../../wire/stored-rules.ts";
import { isConverted, type KeyField, type Message, type ServiceDefinition, type ServiceFamily } from "../definition.ts";
import { isSameValue } from "../messages/same-value.ts";
import { checkPart } from "../tables/keys.ts";
import { indexKey } from "../tables/stored-table.ts";
import { tableNamed, unknownName } from "../upgrades/findings.ts";
import { NANOSECONDS_IN, parseIsoTime } from "./iso-times.ts";
import { resolved, rowShapeOf, withIsoTimes } from "./row-shapes.ts";

export function stateJsonOf(definition: ServiceDefinition): StateJson {
  const json = known.get(definition) ?? new CatalogJson(definition);
  known.set(definition, json);
  return json;
}

class CatalogJson implements StateJson {
  readonly schema: string;
  readonly shapes: JsonShapes;
  readonly #definition: ServiceDefinition;
  readonly #rows: JsonCodec<Message>;
  readonly #jobs: JsonCodec<Message>;
  readonly #results: JsonCodec<Message>;

  constructor(definition: ServiceDefinition) {
    const { catalog } = definition;
    const shapes: JsonShapes = JSON.parse(catalog.json);
    const codecOf = (family: ServiceFamily, typeName: string) => {
      const codec = definition.codecs[family];
      const checks = definition.versions.toReversed().flatMap((version) => {
        if (codec === undefined) return [];
        const encode = (message: Message) => codec.encode(message, version);
        return { encode, decode: (frame: Uint8Array) => codec.decode(frame).message };
      });
      return jsonCodec<Message>(shapes, typeName, () => checks);
    };
    this.schema = catalog.schema;
    this.shapes = shapes;
    this.#definition = definition;
    this.#rows = codecOf("row", "RowMessage");
    this.#jobs = codecOf("work", "WorkMessage");
    this.#results = codecOf("workResult", "WorkResultMessage");
  }

  rowText(table: string, row: object, { hasIsoTimes, release }: Parameters<StateJson["rowText"]>[2] = {}): string {
    const message = { type: tableNamed(this.#definition, table).message, row };
    const json = this.#rows.toJson(message, { view: release === undefined ? undefined : { version: release } });
    const text = json.slice(json.indexOf("{", 1), -1);
    const shape = hasIsoTimes ? rowShapeOf(this.shapes, table) : undefined;
    return shape === undefined ? text : withIsoTimes(text, shape, this.shapes);
  }

  readRow(table: string, text: string): ReturnType<StateJson["readRow"]> {
    const type = tableNamed(this.#definition, table).message;
    try {
      const json = parseJson(text);
      const version = takeVersion(json);
      const message = withoutRemovedDefaults(this.#rowMessage(type, json), this.#definition);
      return { row: Reflect.get(message, "row"), version };
    } catch (cause) {
      if (!(cause instanceof WireError)) throw cause;
      const path = cause.path.replace(new RegExp(`^(json|${type}(\\.row)?)`), table);
      throw new InvalidArgumentError(`${path}: ${cause.problem}`, { cause });
    }
  }

  keyText(table: string, index: string | undefined, row: Readonly<Record<string, unknown>>): string {
    return plainJson(this.#keyFields(table, index).map(({ name }) => row[name]));
  }

  readKey(table: string, index: string | undefined, text: string): readonly unknown[] {
    const fields = this.#keyFields(table, index);
    const owner = index === undefined ? table : `${table}.${index}`;
    try {
      const parts = parseJson(text);
      if (!Array.isArray(parts)) throw new TypeError("a key must be an array in JSON");
      return parts.map((json, position) => {
        const field = fields[position];
        if (field !== undefined) return partOf(field, this.#timeIn(json, table, field) ?? json, owner);
        const names = fields.map(({ name }) => name).join(", ");
        throw new TypeError(`the key of ${owner} is [${names}], but the number of parts is ${parts.length}`);
      });
    } catch (cause) {
      if (!(cause instanceof WireError || cause instanceof TypeError)) throw cause;
      throw new InvalidArgumentError(cause.message, { cause });
    }
  }

  jobText({ piece, result, ...job }: JobSummary, { hasIsoTimes = false } = {}): string {
    const shown = (text: string, name: string) =>
      hasIsoTimes ? withIsoTimes(text, { kind: "named", name }, this.shapes) : text;
    const jobText = piece ? shown(this.#jobs.toJson(piece), "WorkMessage") : null;
    const resultText = result ? `,"result":${shown(this.#results.toJson(result), "WorkResultMessage")}` : "";
    return `${JSON.stringify(job).slice(0, -1)},"piece":${jobText}${resultText}}`;
  }

  frameText(family: ServiceFamily, frame: Uint8Array): string {
    const codec = this.#definition.codecs[family];
    if (codec === undefined) throw new InvalidArgumentError(`the schema has no messages of the family ${family}`);
    try {
      return plainJson(withRepeatedKeys(() => (codec.unconverted ?? codec).decode(frame)).message);
    } catch (cause) {
      throw cause instanceof WireError ? new InvalidArgumentError(cause.message, { cause }) : cause;
    }
  }

  timerText(timer: TimerSummary): string {
    return plainJson(timer);
  }

  #rowMessage(type: string, row: unknown): Message {
    // With this list the reader accepts former names, which an export of an older release has.
    const versioned = this.#definition.shortForm && [];
    if (!isConverted(this.#definition, "row", type, 0)) return this.#rows.fromJsonValue({ type, row }, { versioned });
    // The import finds the release of such a row, and then checks it with that release's encoder.
    const reader = new JsonReader(this.shapes, false, false, undefined, versioned);
    return reader.message({ row }, this.shapes["RowMessage"] as JsonUnionShape, type) as Message;
  }

  /** The digits of a time, if a part of a key is one in ISO 8601. */
  #timeIn(json: unknown, table: string, { name }: KeyField): string | undefined {
    const field = rowShapeOf(this.shapes, table)?.fields.find((candidate) => candidate.name === name);
    const unit = field && resolved(field.shape, this.shapes).time?.unit;
    const time = typeof json === "string" ? parseIsoTime(json) : undefined;
    if (unit === undefined || time === undefined) return undefined;
    if (time.hasOffset && time.nanoseconds % NANOSECONDS_IN[unit] === 0n)
      return String(time.nanoseconds / NANOSECONDS_IN[unit]);
    throw new TypeError(`${name} needs a time in whole ${unit} and with its offset, like 2026-01-31 09:30Z`);
  }

  #keyFields(table: string, index: string | undefined): readonly KeyField[] {
    const { key, indexes } = tableNamed(this.#definition, table);
    if (index === undefined) return key;
    const own = Object.hasOwn(indexes, index) ? indexes[index] : undefined;
    if (own === undefined) throw unknownName(`${table} has no index`, index, Object.keys(indexes));
    return indexKey(own, key);
  }
}

/**
 * Drops the defaults that JSON fills in for removed fields. The short form's rows lack them, and an import would treat
 * that as a loss.
 */
function withoutRemovedDefaults(message: Message, { removals }: ServiceDefinition): Message {
  if (removals === undefined) return message;
  const record = (all: object, type: string) => {
    const copy: Record<string, unknown> = { ...all };
    for (const [name, { value }] of Object.entries(removals.fields[type] ?? {}))
      if (isSameValue(copy[name], value)) delete copy[name];
    return copy;
  };
  return converted(message, removals.shapes, "row", { record });
}

function takeVersion(json: unknown): number | typeof MIXED_VERSION | undefined {
  const object = Object(json);
  if (!Object.hasOwn(object, VERSION_PROPERTY)) return undefined;
  const version = object[VERSION_PROPERTY];
  delete object[VERSION_PROPERTY];
  if (version === MIXED_VERSION || (Number.isSafeInteger(version) && version >= 1)) return version;
  throw new InvalidArgumentError(
    `${VERSION_PROPERTY} must be a version of the service, which is a whole number from 1`,
  );
}

/**
 * Converts one part of a key from JSON. It may also be given as text, because a command line and a search field have no
 * types.
 */
function partOf(field: KeyField, json: unknown, owner: string): unknown {
  const isComplete = (typeof json === "string" && /^-?\d{1,20}$/.test(json)) || Number.isSafeInteger(json);
  let part = json;
  const number = json instanceof RoundedNumber ? json.text : typeof json === "number" ? String(json) : "";
  if (field.kind === "bigint" && !isComplete && /^-?\d{1,20}$/.test(number))
    throw new TypeError(`${field.name} of ${owner} is ${number}, which a number may have rounded: put it in quotes`);
  if (field.kind === "number" && isComplete && Number.isSafeInteger(Number(json))) part = Number(json) || 0;
  else if (field.kind === "bigint" && isComplete) part = BigInt(json as string | number);
  else if (field.kind === "boolean" && (json === "true" || json === "false")) part = json === "true";
  else if (field.kind === "bytes") part = hexBytes(json);
  if (field.kind === "bytes" && part === undefined)
    throw new TypeError(`${field.name} of ${owner} must have two hexadecimal digits for each byte`);
  checkPart(field, part, field.name, owner, json instanceof RoundedNumber ? shortened(number) : undefined);
  return part;
}

/**
 * Returns the JSON of a value without its schema. `toJSON` of a Buffer runs before the replacer, so the
 * replacer reads the original value from the holder object.
 */
function plainJson(value: unknown): string {
  return JSON.stringify(value, function (this: Readonly<Record<string, unknown>>, name, item: unknown) {
    const own = this[name];
    if (isBytes(own)) return hexText(own);
    return typeof item === "bigint" || (typeof item === "number" && !Number.isFinite(item)) ? String(item) : item;
  });
}

const known = new WeakMap<ServiceDefinition, StateJson>();

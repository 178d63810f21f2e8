import type { KeyField, KeyType, TimerDefinition } from "../definition.ts";
import { checkPart, type KeyForm } from "../tables/keys.ts";

/**
 * The name of a timer in the core: its kind and the parts of its key, as a JSON array. The name has no version, so a later
 * release finds the same timer. It holds enums by their tags, so enum values may be renamed.
 */
export function timerName({ name, key: type, storedAs = name }: TimerDefinition, key: unknown): string {
  const part = (partType: KeyType, value: unknown, what: string) => {
    checkPart(partType, value, what, `the timer ${name}`);
    return jsonOf(partType, value);
  };
  if (!isStruct(type)) return JSON.stringify([storedAs, part(type, key, "the key")]);
  return JSON.stringify([
    storedAs,
    ...type.map((field) => part(field, Reflect.get(Object(key), field.name), field.name)),
  ]);
}

/** The kind and the key of a timer. Throws if the schema has no such kind. */
export function timerNamed(name: string, timers: readonly TimerDefinition[]): { kind: string; key: unknown } {
  const [kind, ...parts]: unknown[] = name.startsWith("[") ? JSON.parse(name) : [];
  const timer = timers.find((one) => (one.storedAs ?? one.name) === kind);
  if (timer === undefined) throw new Error(`the timer ${name} has fired, but the schema has no such timer`);
  const { key: type } = timer;
  const key = isStruct(type)
    ? Object.fromEntries(type.map((field, position) => [field.name, valueIn(field, parts[position])]))
    : valueIn(type, parts[0]);
  return { kind: timer.name, key };
}

/** The first version of the schema that has all enum values in the key of a timer. */
export function sinceOfKey({ key }: TimerDefinition, name: string): number {
  const types = isStruct(key) ? key : [key];
  if (!types.some((type) => type.kind === "enum" && type.since !== undefined)) return 1;
  const [, ...parts]: unknown[] = JSON.parse(name);
  const sinces = types.map(
    (type, at) => (type.kind === "enum" && type.since?.[valueIn(type, parts[at]) as string]) || 1,
  );
  return Math.max(...sinces);
}

/** The key of a row in the same form. Throws `TypeError` unless these are all its parts. */
export function keyInJson(keys: KeyForm, parts: readonly unknown[]): string {
  keys.ofParts(parts);
  return JSON.stringify(keys.fields.map((field, position) => jsonOf(field, parts[position])));
}

export function keyOfJson(fields: readonly KeyField[], json: string): readonly unknown[] {
  const parts: readonly unknown[] = JSON.parse(json);
  return fields.map((field, position) => valueIn(field, parts[position]));
}

function jsonOf(type: KeyType, value: unknown): unknown {
  switch (type.kind) {
    case "uuid":
      return (value as string).toLowerCase();
    case "bytes":
      return Buffer.from(value as Uint8Array).toString("hex");
    case "bigint":
      return String(value);
    case "enum":
      return type.tags[value as string];
    default:
      return value;
  }
}

function valueIn(type: KeyType, json: unknown): unknown {
  switch (type.kind) {
    case "bytes":
      return new Uint8Array(Buffer.from(json as string, "hex"));
    case "bigint":
      return BigInt(json as string);
    case "enum":
      return Object.keys(type.tags).find((name) => type.tags[name] === json);
    default:
      return json;
  }
}

function isStruct(type: TimerDefinition["key"]): type is readonly KeyField[] {
  return Array.isArray(type);
}

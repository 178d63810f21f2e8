import type { SchemaDocument } from "../schema/document.ts";
import { byTag, projectVersion, type VersionProjection } from "./projection.ts";

/**
 * The orders that the keys of a locked projection may have had when it was written. The digests of lock format 1 depend on the
 * order of messages and of the cases of a `by`, and formatters of JSON such as `jq -S` sort all keys.
 */
export function* keyOrders(
  projection: VersionProjection,
  document: SchemaDocument | undefined,
  number: number,
): Generator<VersionProjection> {
  yield projection;
  // Only the schema still has the order of cases.
  const current = document?.versions[number] === undefined ? undefined : projectVersion(document, number);
  const ordered = inOrderOf(projection, current) as VersionProjection;
  yield ordered;
  // Sorting by tag is tried too, because the schema may have lost or renamed messages since the lock was written.
  const families = Object.entries(ordered.messages).map(([family, members]) => [
    family,
    Object.fromEntries(Object.entries(members).toSorted(byTag)),
  ]);
  yield { ...ordered, messages: Object.fromEntries(families) };
}

/** A copy of a JSON value whose objects begin with the keys that they share with `model`, in its order. */
function inOrderOf(value: unknown, model: unknown): unknown {
  if (!isObject(value) || !isObject(model)) return value;
  if (Array.isArray(value)) return value.map((item, index) => inOrderOf(item, counterpart(item, index, model)));
  const keys = new Set([...Object.keys(model).filter((key) => Object.hasOwn(value, key)), ...Object.keys(value)]);
  return Object.fromEntries([...keys].map((key) => [key, inOrderOf(value[key], model[key])]));
}

/** A field is found by its name, because the schema may have gained fields before it. */
function counterpart(item: unknown, index: number, list: JsonObject): unknown {
  const name = isObject(item) ? item["name"] : undefined;
  return Object.values(list).find((other) => isObject(other) && other["name"] === name) ?? list[index];
}

type JsonObject = Readonly<Record<string, unknown>>;

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null;
}

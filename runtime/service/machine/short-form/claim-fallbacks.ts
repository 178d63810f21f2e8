import { converted } from "../../../wire/json/converted-values.ts";
import { JsonReader } from "../../../wire/json/json-reader.ts";
import type { JsonField, JsonShapes } from "../../../wire/json/shapes.ts";
import type { Message, ServiceDefinition } from "../definition.ts";

/** Whether tokens may lack this claim. Once all served releases have it, its fallback would grant access for ever. */
export function hasFallback({ default: text, versions }: JsonField, oldest: number): boolean {
  return text !== undefined && versions?.removed === undefined && (versions?.since ?? 1) > oldest;
}

/** Returns a function that adds the missing claims that have a fallback. A program's own `user` may leave them out. */
export function fallbackFiller({ shortForm, catalog, versions }: ServiceDefinition): (claims: Message) => Message {
  if (shortForm === undefined || versions.length === 1) return (claims) => claims;
  const shapes: JsonShapes = JSON.parse(catalog.json);
  const record = (given: object, type: string) => {
    const shape = shapes[type];
    const copy: Record<string, unknown> = { ...given };
    for (const field of shape?.kind === "record" ? shape.fields : []) {
      const value = Reflect.get(given, field.name);
      const isMissing = value === undefined && !field.isOptional && hasFallback(field, versions[0] ?? 1);
      copy[field.name] = isMissing ? new JsonReader(shapes, false, false).defaultOf(field) : value;
    }
    return copy;
  };
  return (claims) => converted(claims, shapes, "CallerClaimsMessage", { record });
}

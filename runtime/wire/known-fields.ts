import { isObject } from "./values.ts";
import { WireError } from "./wire-error.ts";

/** The types that a family's messages can contain, by name. */
export type KnownFields = Readonly<Record<string, KnownContent>>;

/** Where a value has fields. A text is the name of a type, and null is a value without fields. */
export type KnownContent =
  | string
  | null
  | { readonly fields: Readonly<Record<string, KnownContent>> }
  | { readonly cases: Readonly<Record<string, KnownContent>> }
  | { readonly items: KnownContent };

/**
 * Returns the frame of a message, unless the message has a property that its encoder has ignored. A misspelt optional field would
 * otherwise be lost silently. The encoder must have accepted the message, so that it is not cyclic.
 */
export function withKnownFields<Frame>(
  frame: Frame,
  message: { readonly type: string },
  types: KnownFields,
  family: string,
): Frame {
  const path = unknownIn(message, family, types);
  if (path !== undefined) throw new WireError("ERR_WIRE_INVALID_VALUE", message.type + path, 0, "is not a field");
  return frame;
}

/** The path of the first unknown property that has a value. */
function unknownIn(value: unknown, content: KnownContent | undefined, types: KnownFields): string | undefined {
  if (!content || !isObject(value)) return undefined;
  if (typeof content === "string") return unknownIn(value, types[content], types);
  if ("cases" in content) return unknownIn(value, content.cases[Reflect.get(value as object, "type")], types);
  for (const [key, inner] of Object.entries(value as object)) {
    if ("items" in content) {
      const path = unknownIn(inner, content.items, types);
      if (path !== undefined) return `[${Array.isArray(value) ? key : JSON.stringify(key)}]${path}`;
    } else if (inner !== undefined) {
      const path = Object.hasOwn(content.fields, key) ? unknownIn(inner, content.fields[key], types) : "";
      if (path !== undefined) return `.${key}${path}`;
    }
  }
  return undefined;
}

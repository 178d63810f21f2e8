import { converted } from "./converted-values.ts";
import { JsonReader } from "./json-reader.ts";
import type { JsonShapes } from "./shapes.ts";

/** Copies a message, and gives each field that it leaves out the default that encoders write. */
export function withDefaults<Message>(message: Message, shapes: JsonShapes, family: string): Message {
  const record = (given: object, type: string) => {
    const shape = shapes[type];
    if (shape?.kind !== "record") return { ...given };
    // The fields may be getters of a class.
    const copy: Record<string, unknown> = { type: Reflect.get(given, "type") };
    for (const field of shape.fields) {
      const value = Reflect.get(given, field.name);
      // The type of a field with `by` is unknown here, and its default is in the text of no version that lacks it.
      const isFilled = value === undefined && field.shape.kind !== "choice" && field.versions?.isRequired !== true;
      copy[field.name] = isFilled && !field.isOptional ? new JsonReader(shapes, false, false).defaultOf(field) : value;
    }
    return copy;
  };
  return converted(message, shapes, family, { record });
}

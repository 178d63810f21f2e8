import { ExampleGrowth } from "../../interpret/example-growth.ts";
import { ExampleValues } from "../../interpret/example-values.ts";
import type { TypeHomes } from "./type-homes.ts";
import type { RecordVariation } from "./variations.ts";
import type { VectorMessage, VectorSource } from "./vector-source.ts";

/** Examples of a message in which a type contains itself as often as it may, or once more. */
export function deepMessages(
  { version }: VectorSource,
  homes: TypeHomes,
  message: VectorMessage,
  more: 0 | 1,
): readonly RecordVariation<"depth">[] {
  return version.types.flatMap(({ name, depth, kind }) => {
    // A list or map has no home message (see `TypeHomes`), because it has no fields to vary.
    if (depth === undefined || (kind !== "alias" && !homes.isHome(message, name))) return [];
    const growth = new ExampleGrowth(version, { type: name, depth: depth + more });
    const [example] = new ExampleValues(version, growth).ofMessage(message.family, message.name);
    if (example === undefined || !growth.isAtGoal) return [];
    const note = `${depth + more} values of ${name} inside one another.`;
    return [{ id: `/${more === 0 ? "deepest" : "too-deep"}-${name}`, value: example.value, note, kind: "depth" }];
  });
}

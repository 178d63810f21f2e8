import type { Family, Model, Part } from "../../../model/model.ts";
import { type RecordDeclaration, type Shape, shapesOf } from "../../../plan/shapes.ts";

/** Where a value has fields. A text is the name of a type, and null stands for a field that has none. */
export type KnownContent =
  | string
  | { readonly fields: Readonly<Record<string, KnownContent | null>> }
  | { readonly cases: Readonly<Record<string, KnownContent>> }
  | { readonly items: KnownContent };

/** The argument of `withKnownFields` in runtime/wire/known-fields.ts, for the messages of a family. */
export function knownFields(
  { all }: Model,
  family: Family,
  isKnown: (part: Part) => boolean = () => true,
): Readonly<Record<string, KnownContent>> {
  const shapes = shapesOf(all);
  const types = new Map<string, KnownContent | null>();
  const fieldsOf = ({ fields }: RecordDeclaration) =>
    Object.fromEntries(fields.filter(({ part }) => isKnown(part)).map(({ name, shape }) => [name, contentOf(shape)]));
  const declared = (name: string): KnownContent | null => {
    const type = shapes.named(name);
    if (type.kind === "record") return { fields: fieldsOf(type) };
    if (type.kind !== "union") return type.kind === "alias" ? contentOf(type.of) : null;
    const cases = type.variants.map(({ name, record }) => [name, { fields: { type: null, ...fieldsOf(record) } }]);
    return { cases: Object.fromEntries(cases) };
  };
  const contentOf = (shape: Shape): KnownContent | null => {
    if (shape.kind === "option") return contentOf(shape.of);
    if (shape.kind === "list" || shape.kind === "map") {
      const items = contentOf(shape.of);
      return items === null ? null : { items };
    }
    if (shape.kind !== "record" && shape.kind !== "union" && shape.kind !== "alias") return null;
    // The name comes first, because a type can contain itself.
    if (!types.has(shape.name)) types.set(shape.name, shape.name).set(shape.name, declared(shape.name));
    return types.get(shape.name) === null ? null : shape.name;
  };
  contentOf({ kind: "union", name: family.typeName });
  return Object.fromEntries([...types].flatMap(([name, content]) => (content === null ? [] : [[name, content]])));
}

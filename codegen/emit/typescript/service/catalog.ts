import { annotatedShapes } from "../../../json/annotated-shapes.ts";
import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { frameLayoutsOf, layoutsOf, storedFamilies } from "../../../layouts/layouts.ts";
import type { Model } from "../../../model/model.ts";
import { familyNamed } from "../../../model/service-model.ts";
import { claimsFamily } from "../../../schema/caller-claims.ts";
import type { SchemaDocument, ShortFormRecord } from "../../../schema/document.ts";
import { storedSchemaText } from "../../../schema/stored-schema.ts";

/** Declares the constant `catalog`, which has the shape of `ServiceCatalog` in hawser/service. */
export function catalogDeclaration(model: Model, document: SchemaDocument): string {
  const lines = (layouts: readonly object[]) => layouts.map((layout) => `    ${JSON.stringify(layout)},\n`).join("");
  const commands = frameLayoutsOf(model, ["command"]).map(({ kind, ...layout }) => layout);
  const renames = document.shortForm && renamesIn(model, document.shortForm);
  return `const catalog: {
  readonly schema: string;
  readonly json: string;
  readonly layouts: readonly {
    readonly kind: "row" | "work" | "workResult" | "timer";
    readonly id: string;
    readonly name: string;
    readonly version: number;
    readonly values: readonly (readonly [path: string, form: string])[];
  }[];
  readonly commands: readonly {
    readonly id: string;
    readonly name: string;
    readonly version: number;
    readonly values: readonly (readonly [path: string, form: string])[];
  }[];${renames ? "\n  readonly renames: readonly (readonly [former: string, name: string])[];" : ""}
} = {
  schema: ${JSON.stringify(storedSchemaText(document))},
  json: ${JSON.stringify(JSON.stringify(storedShapes(model, document)))},
  layouts: [
${lines(layoutsOf(model))}  ],
  commands: [
${lines(commands)}  ],${renames ? `\n  renames: ${JSON.stringify(renames)},` : ""}
};`;
}

function renamesIn(model: Model, { formerNames = {} }: ShortFormRecord): readonly (readonly string[])[] {
  const fields = Object.values(jsonShapes(model)).flatMap((shape) => (shape.kind === "record" ? shape.fields : []));
  const others = Object.values(formerNames).flatMap((members) => Object.entries(members));
  return [
    ...fields.flatMap(({ name, versions }) => (versions?.formerNames ?? []).map((former) => [former.name, name])),
    ...others.flatMap(([name, all]) => Object.values(all).map((former) => [former, name])),
  ];
}

/** The shapes of the stored families and of the claims, and of all that they use. */
function storedShapes(model: Model, document: SchemaDocument): Readonly<Record<string, Shape>> {
  const shapes = annotatedShapes(model, document);
  const families = model.caller === undefined ? storedFamilies : [...storedFamilies, claimsFamily];
  const used = new Set(families.flatMap((family) => familyNamed(model, family)?.typeName ?? []));
  for (const name of used) for (const inner of namesIn(shapes[name])) used.add(inner);
  return Object.fromEntries(Object.entries(shapes).filter(([name]) => used.has(name)));
}

function namesIn(shape: Shape | undefined): readonly string[] {
  switch (shape?.kind) {
    case "named":
      return [shape.name];
    case "nullable":
    case "list":
    case "map":
      return namesIn(shape.item);
    case "record":
      return shape.fields.flatMap((field) => namesIn(field.shape));
    case "union":
      return Object.values(shape.cases);
    case "choice":
      return [...shape.cases.map((one) => one.shape), shape.otherwise].flatMap(namesIn);
    default:
      return [];
  }
}

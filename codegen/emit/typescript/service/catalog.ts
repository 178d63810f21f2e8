import { annotatedShapes } from "../../../json/annotated-shapes.ts";
import { jsonShapes, type Shape } from "../../../json/json-shapes.ts";
import { frameLayoutsOf, type Layout, layoutsOf, storedFamilies } from "../../../layouts/layouts.ts";
import type { Model } from "../../../model/model.ts";
import { familyNamed } from "../../../model/service-model.ts";
import { claimsFamily } from "../../../schema/caller-claims.ts";
import type { SchemaDocument, ShortFormRecord } from "../../../schema/document.ts";
import { storedSchemaText } from "../../../schema/stored-schema.ts";

/** Declares the constant `catalog`, which has the shape of `ServiceCatalog` in hawser/service. */
export function catalogDeclaration(model: Model, document: SchemaDocument): string {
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
  layouts: ${layoutsText("layouts", layoutsOf(model))},
  commands: ${layoutsText("commands", commands)},${renames ? `\n  renames: ${JSON.stringify(renames)},` : ""}
};

${IN_VERSIONS}`;
}

/** An expression for a list of layouts. It has each layout once, with all versions that share it. */
function layoutsText(key: "layouts" | "commands", layouts: readonly Omit<Layout, "kind">[]): string {
  const byMessage = Map.groupBy(layouts, ({ id, name }) => `${id} ${name}`);
  const byContent = Map.groupBy([...byMessage.values()].flat(), ({ version, ...layout }) => {
    const withoutNumber = (form: string) => form.replace(new RegExp(` = ${version}$`), " = ");
    const values = layout.values.map(([path, form]) => [path, path === "(version)" ? withoutNumber(form) : form]);
    return JSON.stringify({ ...layout, values });
  });
  const lines = Array.from(
    byContent,
    ([content, same]) => `    [${content}, [${same.map(({ version }) => version)}]],\n`,
  );
  return `inVersions<Omit<(typeof catalog)["${key}"][number], "version">>([\n${lines.join("")}  ])`;
}

const IN_VERSIONS = `/** Repeats each layout for its versions. A form that ends in " = " gets the number of the version. */
function inVersions<Layout extends { readonly values: readonly (readonly [path: string, form: string])[] }>(
  layouts: readonly (readonly [Layout, readonly number[]])[],
): (Layout & { readonly version: number })[] {
  const all = layouts.flatMap(([layout, versions]) =>
    versions.map((version) => {
      const values = layout.values.map((value) => (value[1].endsWith(" = ") ? [value[0], value[1] + version] : value));
      return { ...layout, version, values };
    }),
  );
  return all.sort((one, other) => one.version - other.version);
}`;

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

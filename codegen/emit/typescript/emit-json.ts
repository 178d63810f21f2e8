import { jsonShapes } from "../../json/json-shapes.ts";
import { jsonLines } from "../../json-lines.ts";
import { commentText } from "../../model/documentation.ts";
import type { Family, Model } from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { GenerateOptions } from "../generated-file.ts";
import { type NarrowedTypes, narrowedTypes } from "./narrowed-types.ts";
import { printSourceFile } from "./source-file.ts";

/** Emits the text of `json.ts`: `clientMessageJson` and so on, which turn messages into JSON and back. */
export function emitJson(model: Model, options: GenerateOptions): string {
  const statements = [
    `import * as wire from ${JSON.stringify(options.wireImport)};`,
    `import * as codec from "./codec${options.importExtension}";`,
    `import type * as messages from "./messages${options.importExtension}";`,
    `\nconst shapes: wire.JsonShapes = ${jsonLines(jsonShapes(model), 120)};`,
    ...model.all.families.map((family) => familyJson(model, family, narrowedTypes(model, options))),
  ];
  return printSourceFile(statements, options);
}

function familyJson(model: Model, { name, typeName }: Family, narrowed: NarrowedTypes): string {
  const codec = `codec.${camelCase(typeName)}Codec`;
  const versions = isVersioned(model) ? model.versions.map(({ number }) => `${codec}(${number})`).reverse() : [codec];
  const types = [...new Set([typeName, narrowed.exact(typeName)])].map((type) => `messages.${type}`);
  return `
${commentText(`Turns the messages of the family \`${name}\` into JSON, and JSON into such messages.`)}
export const ${camelCase(typeName)}Json: wire.JsonCodec<${types.join(", ")}> = /* @__PURE__ */ wire.jsonCodec${narrowed.hasFilledFields ? `<${types.join(", ")}>` : ""}(
  shapes,
  "${typeName}",
  () => [${versions.join(", ")}],
  [${model.versions
    .map(({ number }) => number)
    .reverse()
    .join(", ")}],${narrowed.hasFilledFields ? "\n  { fillsDefaults: true }," : ""}
);`;
}

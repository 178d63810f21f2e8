import type { Model } from "../../model/model.ts";
import type { GenerateOptions } from "../generated-file.ts";

/** The module with the schema's custom functions, as generated code imports it. */
export function functionsModule(
  { functions }: Model,
  { schemaFolder = ".", importExtension }: GenerateOptions,
): string {
  if (functions === undefined) throw new Error("the schema has functions but does not say where they are");
  const name = functions.replace(/^\.\//, "").replace(/\.[jt]s$/, importExtension);
  const folder = schemaFolder === "" ? "." : schemaFolder;
  return `${folder.startsWith(".") ? "" : "./"}${folder}/${name}`;
}

import type { Model } from "../../model/model.ts";
import { callsOf } from "../../model/service-model.ts";
import { openApiDocument } from "../../openapi/document.ts";
import { modelOfVersion, openApiOfVersion } from "../../openapi/versions.ts";
import type { SchemaDocument } from "../../schema/document.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";

/** Emits `openapi.v1.json` and so on, which describe the HTTP API of each version, and `openapi.json` for the paths without one. */
export function emitOpenApi(model: Model, options: GenerateOptions, schema: SchemaDocument): readonly GeneratedFile[] {
  const file = (name: string, document: object) => {
    const text = JSON.stringify({ "x-comment": generatedHeader(options.sourceName), ...document }, undefined, 2);
    return { name, text: `${text}\n` };
  };
  const versions = model.versions.map(({ number }) => {
    const document = openApiOfVersion(modelOfVersion(model, schema, number));
    const paths = Object.entries(document.paths).map(([path, item]) => [
      path.replace(/^\/\w+\//, `$&v${number}/`),
      item,
    ]);
    return file(`openapi.v${number}.json`, { ...document, paths: Object.fromEntries(paths) });
  });
  return [file("openapi.json", openApiDocument(model, callsOf(model))), ...versions];
}

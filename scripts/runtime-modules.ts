import { basename } from "node:path";
import type { GeneratedFile, GenerateOptions } from "../codegen/emit/generated-file.ts";
import { emitSmallCodec } from "../codegen/emit/typescript/emit-small-codec.ts";
import { printSourceFile } from "../codegen/emit/typescript/source-file.ts";
import { Unsupported } from "../codegen/emit/unsupported.ts";
import { lowerSchema } from "../codegen/model/lower.ts";
import type { Model } from "../codegen/model/model.ts";
import type { SchemaDocument } from "../codegen/schema/document.ts";
import { clientFlows } from "./client-flows.ts";
import type { ProjectTask } from "./tasks.ts";

type Warn = (line: string) => void;

/** The modules that only hawser's own runtime needs beside a schema's codec. */
export function runtimeModules(task: ProjectTask, document: SchemaDocument, warn: Warn): readonly GeneratedFile[] {
  const { listsVersions, webCodecSince } = task;
  if (!listsVersions && webCodecSince === undefined) return [];
  const model = lowerSchema(document);
  const options = { ...task, wireImport: "../../runtime/wire/small.ts", sourceName: basename(task.schema) };
  const files: GeneratedFile[] = [];
  if (listsVersions) files.push({ name: "versions.ts", text: versionList(model, options) });
  if (task.listsFlows) files.push({ name: "flows.ts", text: clientFlows(model, options) });
  if (webCodecSince !== undefined)
    files.push({ name: "web-codec.ts", text: webCodec(model, webCodecSince, options, warn) });
  return files;
}

/** The list is not part of `codec.ts`, because pages need it and do not load that module. */
function versionList(model: Model, options: GenerateOptions): string {
  const numbers = model.versions.map(({ number }) => number);
  return printSourceFile(
    [
      "",
      "/** The versions that the codec has, oldest first. */",
      `export const versions = [${numbers.join(", ")}] as const;`,
      "",
      `export const newestVersion = ${numbers.at(-1)} as const;`,
    ],
    options,
  );
}

/** Pages must work with every valid schema, so they get the full codec if the small one lacks a feature. */
function webCodec(model: Model, since: number, options: GenerateOptions, warn: Warn): string {
  try {
    return emitSmallCodec(model, since, options);
  } catch (error) {
    if (!(error instanceof Unsupported)) throw error;
    warn(`warning: web pages get the full codec of ${options.sourceName}, which is larger, because ${error.message}`);
    return printSourceFile(['export * from "./codec.ts";'], options);
  }
}

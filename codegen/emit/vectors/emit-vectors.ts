import type { Model, VersionModel } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { goldenVectors } from "./golden-vectors.ts";
import { refusedVectors } from "./refused-vectors.ts";
import { unencodableVectors } from "./unencodable-vectors.ts";
import { vectorInputs } from "./vector-inputs.ts";

/** Emits three files for each version: valid messages with their bytes, invalid frames with their errors, and invalid messages. */
export function emitVectors(model: Model, options: GenerateOptions): readonly GeneratedFile[] {
  return model.versions.flatMap((version) => {
    const golden = `vectors/${model.protocol}-v${version.number}.json`;
    const refused = `vectors/${model.protocol}-v${version.number}-refused.json`;
    const unencodable = `vectors/${model.protocol}-v${version.number}-unencodable.json`;
    const inputs = options.earlierVectors && vectorInputs(model, version);
    const earlier = inputs === undefined ? undefined : options.earlierVectors?.([golden, refused, unencodable], inputs);
    if (earlier !== undefined) return earlier;
    const file = (vectors: readonly object[]) => vectorsFile(model, version, options, vectors);
    return [
      { name: golden, text: file(goldenVectors(model, version, options.functions)) },
      { name: refused, text: file(refusedVectors(model, version, options.functions)) },
      { name: unencodable, text: file(unencodableVectors(model, version, options.functions)) },
    ];
  });
}

/** Puts each vector on a line of its own, so that changes are easy to see. */
function vectorsFile(
  model: Model,
  version: VersionModel,
  { sourceName }: GenerateOptions,
  vectors: readonly object[],
): string {
  const lines = vectors.map((vector) => `    ${JSON.stringify(vector)}`);
  return [
    "{",
    `  "$comment": ${JSON.stringify(generatedHeader(sourceName))},`,
    `  "protocol": ${JSON.stringify(model.protocol)},`,
    `  "version": ${version.number},`,
    lines.length === 0 ? '  "vectors": []' : `  "vectors": [\n${lines.join(",\n")}\n  ]`,
    "}",
    "",
  ].join("\n");
}

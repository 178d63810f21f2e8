import type { Model } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { runtimeSource } from "../runtime-source.ts";
import { emitCalls } from "./emit-calls.ts";
import { emitCodec } from "./emit-codec.ts";
import { emitFlows } from "./emit-flows.ts";
import { emitJson } from "./emit-json.ts";
import { emitMessages } from "./emit-messages.ts";
import { emitStreams } from "./emit-streams.ts";
import { importBlock } from "./imports.ts";
import { packageName, sortedNames } from "./names.ts";
import { docstring } from "./python-text.ts";

/** Emits a package of Python with the name of the protocol: its types, encoders and decoders. */
export function emitPython(
  model: Model,
  options: Pick<GenerateOptions, "sourceName" | "python"> & Partial<Pick<GenerateOptions, "emit">>,
  // The short form sorts fields by name, so their positions are not those that its author sees, and a new field moves them.
  isKeywordOnly = false,
): readonly GeneratedFile[] {
  const { sourceName, python = {} } = options;
  const messages = emitMessages(model, isKeywordOnly);
  const codec = emitCodec(model, messages.declared, isKeywordOnly);
  const [json, streams] = [emitJson(model), emitStreams(model)];
  const hasDecoder = streams.exported.length > 0 && !messages.declared.has("StreamDecoder");
  const texts = {
    "__init__.py": packageModule(model, {
      codec: codec.exported,
      json_codec: json.exported,
      messages: [...messages.declared],
      stream_decoder: hasDecoder ? ["StreamDecoder"] : [],
      streams: streams.exported,
      wire: ["NULL", "Null", "UnknownCase", "WireError", "WireErrorCode"],
    }),
    "messages.py": messages.text,
    "codec.py": codec.text,
    ...emitFlows(model),
    "wire.py": runtimeSource("python/runtime/wire.py"),
    ...json.texts,
    ...streams.texts,
    ...emitCalls(model, options),
    ...(codec.needsMatcher ? { "pattern.py": runtimeSource("python/runtime/pattern.py") } : {}),
    ...(codec.needsChecksums ? { "wire_checksums.py": runtimeSource("python/runtime/checksums.py") } : {}),
    ...(codec.needsScales ? { "wire_scales.py": runtimeSource("python/runtime/scales.py") } : {}),
    ...(python.functions === undefined ? {} : { "functions.py": python.functions }),
    // Says to type checkers that the package has types.
    "py.typed": "",
  };
  return Object.entries(texts).map(([name, text]) => ({
    name: `${packageName(model.protocol, python.isSubpackage)}/${name}`,
    text: `# ${generatedHeader(sourceName)}\n${text}`,
  }));
}

/** The module that programs import. It has all public names. */
function packageModule({ doc }: Model, modules: Readonly<Record<string, readonly string[]>>): string {
  return [
    ...docstring(doc),
    "",
    ...Object.entries(modules).flatMap(([module, names]) => importBlock(`.${module}`, names)),
    "",
    "__all__ = [",
    ...sortedNames(Object.values(modules).flat()).map((name) => `    "${name}",`),
    "]",
    "",
  ].join("\n");
}

import type { Model } from "../../model/model.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { emitCodec } from "./emit-codec.ts";
import { emitMessages } from "./emit-messages.ts";
import { sortedNames } from "./names.ts";
import { docstring } from "./python-text.ts";
import { wireModule } from "./wire-module.ts";

/** Emits a package of Python with the name of the protocol: its types, encoders and decoders. */
export function emitPython(
  model: Model,
  { sourceName }: Pick<GenerateOptions, "sourceName">,
): readonly GeneratedFile[] {
  const messages = emitMessages(model);
  const codec = emitCodec(model);
  const texts = {
    "__init__.py": packageModule(model, messages, codec.exported),
    "messages.py": messages,
    "codec.py": codec.text,
    "wire.py": wireModule,
    // Says to type checkers that the package has types.
    "py.typed": "",
  };
  return Object.entries(texts).map(([name, text]) => ({
    name: `${model.protocol}/${name}`,
    text: `# ${generatedHeader(sourceName)}\n${text}`,
  }));
}

/** The module that programs import. It has all that belongs to them. */
function packageModule({ doc }: Model, messages: string, functions: readonly string[]): string {
  const types = [...messages.matchAll(/^(?:class (?=\w+[:(])|(?=\w+: TypeAlias))(\w+)/gm)].map(([, name = ""]) => name);
  const errors = ["NULL", "Null", "UnknownCase", "WireError", "WireErrorCode"];
  const all = sortedNames([...functions, ...types, ...errors]);
  const imports = (module: string, names: readonly string[]) =>
    names.length === 0 ? [] : [`from .${module} import (`, ...sortedNames(names).map((name) => `    ${name},`), ")"];
  return [
    ...docstring(doc),
    "",
    ...imports("codec", functions),
    ...imports("messages", types),
    ...imports("wire", errors),
    "",
    "__all__ = [",
    ...all.map((name) => `    "${name}",`),
    "]",
    "",
  ].join("\n");
}

import type { Model } from "../../model/model.ts";
import { namedScales } from "../../plan/scales.ts";
import { zeroedShapesOf } from "../../plan/zeroed-shapes.ts";
import { customFunctions } from "../custom-functions.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { runtimeSource } from "../runtime-source.ts";
import { Unsupported } from "../unsupported.ts";
import { bareCode, CWriter } from "./c-text.ts";
import { CodecFile } from "./codec-file.ts";
import { type Definition, definitionsIn, neededBy, wordsIn } from "./definitions.ts";
import { emitDefaults } from "./emit-defaults.ts";
import {
  emitBounds,
  emitDecode,
  emitEncode,
  emitFieldBounds,
  emitScales,
  emitSizeOf,
  emitVersions,
} from "./emit-entries.ts";
import { emitStreams } from "./emit-streams.ts";
import { emitTypes } from "./emit-types.ts";
import { CNames, checksumName, fileName, valueNames } from "./names.ts";
import { CTypes } from "./value-types.ts";

/** Emits a header and a source of C with the name of the protocol. Throws `Unsupported` for what C cannot do. */
export function emitC(
  model: Model,
  { sourceName, c = {} }: Pick<GenerateOptions, "sourceName" | "c">,
): readonly GeneratedFile[] {
  const own = ownDefinitions(model, c.functions);
  const types = typesOf(model, c.functions);
  const memoryType = own.flatMap(({ names }) => names).find((name) => name === "writer_memory");
  const file = new CodecFile(model, types, memoryType);
  const readsFrame = own.some(({ code }) => wordsIn(code).includes("wire_written"));
  const declarations = emitTypes(types);
  emitVersions(file);
  emitScales(file);
  for (const family of model.all.families) {
    emitBounds(file, family);
    emitDecode(file, family);
    emitEncode(file, family);
    emitSizeOf(file, family, readsFrame);
  }
  emitFieldBounds(file);
  const defaults = emitDefaults(file);
  const slots = emitStreams(file);
  const offered = [
    ...["code_name", "bytes", "text", "TEXT"],
    ...(namedScales(model.all).length > 0 ? ["from_raw", "to_raw"] : []),
    ...(slots > 0 ? ["reader_init", "feed", "pause", "end"] : []),
  ].map((name) => (name === "TEXT" ? file.code(name) : file.runtime(name)));
  const trims = file.definitions.some((text) => text.includes("wire_trim("));
  const [inHeader, inSource] = [runtimeOf(model, "h", slots), runtimeOf(model, "c", slots, trims)];
  // The other words of the declarations are members, which can have the name of a function of the runtime.
  const usedTypes = wordsIn(bareCode(declarations)).filter(
    (word) => word.startsWith(`${model.protocol}_`) || word === file.code("by_name"),
  );
  const code = [...offered, ...usedTypes, file.header, ...defaults, ...file.definitions].join("\n");
  const needed = neededBy(code, [...inHeader, ...inSource, ...own]);
  const texts = (all: readonly Definition[]) => all.filter((one) => needed.has(one)).map(({ text }) => text);
  const isPublic = ({ names }: Definition) => names.some((name) => name.startsWith(`${model.protocol}_`));
  const [name, guard] = [fileName(model.protocol), file.code("h")];
  const about = new CWriter();
  about.doc(`The messages of the protocol ${model.protocol}, and their codecs.`, model.doc);
  const header = [
    `${about}\n#ifndef ${guard}\n#define ${guard}`,
    "#include <stdbool.h>\n#include <stddef.h>\n#include <stdint.h>",
    '#ifdef __cplusplus\nextern "C" {\n#endif',
    ...texts([...inHeader, ...own.filter(isPublic)]),
    ...[declarations, file.header.toString()].map((text) => text.trim()),
    "#ifdef __cplusplus\n}\n#endif\n#endif",
  ];
  const source = [
    `#include "${name}.h"\n\n#include <string.h>`,
    ...texts(inSource),
    ...own.filter((one) => !isPublic(one) && (needed.has(one) || one.names.length === 0)).map(({ text }) => text),
    ...defaults,
    ...file.definitions,
  ];
  return Object.entries({ h: header, c: source }).map(([extension, parts]) => ({
    name: `${name}.${extension}`,
    text: `// ${generatedHeader(sourceName)}\n\n${parts.join("\n\n")}\n`,
  }));
}

/** The C types of a schema. `functions` is the source of its custom functions. */
export function typesOf(model: Model, functions: string | undefined): CTypes {
  const runtime = [...runtimeOf(model, "h", 1), ...runtimeOf(model, "c", 1)].flatMap(({ names }) => names);
  const own = definitionsIn(functions ?? "").flatMap(({ names }) => names);
  const others = [`${model.protocol}_wire_to_line`, `${model.protocol}_wire_h`.toUpperCase()];
  return new CTypes(zeroedShapesOf(model.all), new CNames(model.protocol, [...runtime, ...others], own));
}

function runtimeOf(
  { protocol, line }: Model,
  extension: "h" | "c",
  slots: number,
  trims = true,
): readonly Definition[] {
  const source = ["wire", "stream"].map((name) => runtimeSource(`c/runtime/${name}.${extension}`)).join("\n");
  return definitionsIn(
    source
      // With `frame.line` delimiters end the frames, so readers need no finder and no search.
      .replaceAll(/#ifndef PROTO_WIRE_LINE\n([^#]*)(?:#else\n([^#]*))?#endif\n/g, line === undefined ? "$1" : "$2")
      // Only with `trailingZeros` does the size of a frame depend on the bytes that an encoder counts.
      .replaceAll(/#ifdef PROTO_WIRE_TRIMS\n(.*?)(?:#else\n(.*?))?#endif\n/gs, trims ? "$1" : "$2")
      .replace("#define PROTO_WIRE_SLOTS 1", `#define PROTO_WIRE_SLOTS ${slots}`)
      .replaceAll("proto_wire", `${protocol}_wire`)
      .replaceAll("PROTO_WIRE", `${protocol.toUpperCase()}_WIRE`),
  );
}

/**
 * The definitions in the source of the custom functions. The header needs their types, so the codec cannot be generated
 * without them.
 */
function ownDefinitions(model: Model, source: string | undefined): readonly Definition[] {
  const definitions = definitionsIn(source ?? "");
  const { values, checksums } = customFunctions(model);
  const wanted = values.map(valueNames).flatMap(([type, ...others]) => [`${model.protocol}_${type}`, ...others]);
  const missing = [...wanted, ...checksums.map(checksumName)].filter(
    (name) => !definitions.some(({ names }) => names.includes(name)),
  );
  if (missing.length === 0) return definitions;
  const file = model.functions?.replace(/\.\w+$/, ".c");
  throw new Unsupported(`C needs ${missing.join(", ")}; write them into ${file} beside the schema`);
}

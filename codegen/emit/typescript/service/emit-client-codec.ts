/**
 * Emits the codec of a short-form client. `codec.ts` has functions for every release, which a web page should not download. So the
 * client gets the functions of its own release, and a description of the others, for a server that still runs an older one.
 */
import type { Family, Model, VersionModel } from "../../../model/model.ts";
import { headerBytes } from "../../../plan/frame-header.ts";
import type { SchemaDocument } from "../../../schema/document.ts";
import type { GeneratedFile, GenerateOptions } from "../../generated-file.ts";
import { emitCodec } from "../emit-codec.ts";
import { clientCodecLines, clientParts } from "../emit-payload-codecs.ts";
import { narrowedTypes } from "../narrowed-types.ts";
import { printSourceFile } from "../source-file.ts";
import { frameDescription } from "./frame-description.ts";

/** Returns no files if the client is to use `codec.ts`: it has only one release, or the releases cannot be described. */
export function emitClientCodec(
  model: Model,
  options: GenerateOptions,
  document: SchemaDocument,
): readonly GeneratedFile[] {
  const families = model.all.families.filter(({ name }) => clientParts[name] !== undefined);
  const description = model.versions.length > 1 && families.length > 0 ? frameDescription(model, families) : undefined;
  if (description === undefined) return [];

  const newest = model.versions.at(-1) as VersionModel;
  const narrowed = narrowedTypes(model, options);
  const types = new Set(families.map(({ typeName }) => typeName));
  const typeOf = (name: string) => {
    types.add(narrowed.decoded(name));
    return narrowed.decoded(name);
  };
  const codec = clientCodecLines(model, document, typeOf);
  const from = (name: string) => `from "./${name}${options.importExtension}";`;
  const lines = [
    `import * as wire from ${JSON.stringify(options.wireImport)};`,
    `import type { ProtocolVersion } ${from("codec")}`,
    `import type { ${[...types].join(", ")} } ${from("messages")}`,
    `import * as own ${from("release-codec")}`,
    ...codec,
    `\nconst releases: wire.FrameDescription = ${description};`,
    ...families.map((family) => familyFunctions(model, newest, family, codec.join("\n"))),
  ];
  return [
    { name: "client-codec.ts", text: printSourceFile(lines, options) },
    { name: "release-codec.ts", text: emitCodec({ ...model, versions: [newest] }, options) },
  ];
}

/** The functions of a family that `caller` uses. Only the usual direction has generated code. */
function familyFunctions(model: Model, newest: VersionModel, { name, typeName }: Family, caller: string): string {
  const described = `${name}Releases`;
  const isSent = clientParts[name] === "encode";
  const isOwnFrame = Array.from(headerBytes(model, newest), (byte, at) => `frame[${at}] === ${byte}`).join(" && ");
  const decodeOwn = isSent ? "" : `if (${isOwnFrame}) return own.decode${typeName}(frame);\n  `;
  const encode = `
function encode${typeName}(message: ${typeName}, version: ProtocolVersion): wire.EncodedFrame {
  return version === ${newest.number} ? own.encode${typeName}(message, version) : ${described}.encode(message, version);
}`;
  const decode = `
function decode${typeName}(frame: Uint8Array): { readonly version: ProtocolVersion; readonly message: ${typeName} } {
  ${decodeOwn}return ${described}.decode(frame);
}`;
  return [
    `\nconst ${described} = /* @__PURE__ */ wire.describedCodec<ProtocolVersion, ${typeName}>(releases, "${typeName}");`,
    ...(isSent ? [encode] : []),
    ...(caller.includes(`decode${typeName}(`) ? [decode] : []),
  ].join("\n");
}

import { mkdtempSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { generate } from "../../codegen/generate.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import { pascalCase } from "../../codegen/model/naming.ts";
import { isVersioned } from "../../codegen/plan/frame-parts.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";

/** The generated functions of one family. */
export interface BuiltCodec {
  /** Takes the version if frames carry one. */
  readonly encode: (message: unknown, version: number) => Uint8Array;
  /** Returns the message without the version. */
  readonly decode: (frame: Uint8Array) => unknown;
  /** How long the frame is that bytes begin with; `undefined` if frames of the family do not say it. */
  readonly frameLength: ((bytes: Uint8Array) => unknown) | undefined;
}

/**
 * Generates the codec of a schema in a new folder within `folder`, and loads it. Returns a codec for each family. The schema's own
 * functions are searched from `schemaFolder`.
 */
export async function buildCodec(
  document: SchemaDocument,
  folder: string,
  schemaFolder: string = folder,
): Promise<ReadonlyMap<string, BuiltCodec>> {
  const target = mkdtempSync(join(folder, "schema-"));
  const wireImport = relative(target, join(import.meta.dirname, "../../runtime/wire/index.ts"));
  const modules = { wireImport, importExtension: ".ts", schemaFolder: relative(target, schemaFolder) } as const;
  const options = { emit: ["typescript"], ...modules, sourceName: "schema.yaml" } as const;
  for (const { name, text } of generate(document, options)) writeFileSync(join(target, name), text);
  const functions: Readonly<Record<string, unknown>> = await import(join(target, "codec.ts"));
  return codecsOf(document, functions);
}

/** The functions of a generated codec, by family. */
export function codecsOf(
  document: SchemaDocument,
  functions: Readonly<Record<string, unknown>>,
): ReadonlyMap<string, BuiltCodec> {
  const hasVersion = isVersioned(lowerSchema(document));
  const named = (name: string) => {
    const found = functions[name];
    if (typeof found !== "function") throw new Error(`the codec has no ${name}`);
    return (...args: readonly unknown[]): unknown => Reflect.apply(found, undefined, args);
  };
  const families = Object.keys(document.messages);
  return new Map(
    families.map((name) => {
      const own = `frameLengthOf${pascalCase(name)}Message`;
      const frameLengthName = own in functions ? own : "frameLength";
      const encode = named(`encode${pascalCase(name)}Message`);
      const decode = named(`decode${pascalCase(name)}Message`);
      const codec: BuiltCodec = {
        encode: (message, version) => (hasVersion ? encode(message, version) : encode(message)) as Uint8Array,
        decode: (frame) => (hasVersion ? (decode(frame) as { message: unknown }).message : decode(frame)),
        frameLength: frameLengthName in functions ? named(frameLengthName) : undefined,
      };
      return [name, codec] as const;
    }),
  );
}

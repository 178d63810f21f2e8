import { mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { generate } from "../../../codegen/generate.ts";
import type { Family } from "../../../codegen/model/model.ts";
import { camelCase } from "../../../codegen/model/naming.ts";
import { isVersioned } from "../../../codegen/plan/frame-parts.ts";
import { frameOnLine, type JsonCodec, type MessageStream, WireError } from "../../../runtime/wire/index.ts";
import { type BuiltCodec, codecsOf } from "../../../test/support/build-codec.ts";
import { RandomMessages } from "../../../test/support/random-message.ts";
import { type CheckedSchema, root } from "../codecs/schemas.ts";

/** The generated TypeScript of one family. */
export interface Subject {
  readonly schema: CheckedSchema;
  readonly family: Family;
  readonly codec: BuiltCodec;
  readonly json: JsonCodec<unknown>;
  readonly stream: MessageStream<unknown> | undefined;
}

/** Generates a schema's TypeScript in a new folder within `folder`, and loads it. */
export async function subjectsOf(schema: CheckedSchema, folder: string): Promise<readonly Subject[]> {
  const target = mkdtempSync(join(folder, "schema-"));
  const files = generate(schema.document, {
    emit: ["typescript"],
    wireImport: relative(target, join(root, "runtime/wire/index.ts")),
    importExtension: ".ts",
    schemaFolder: relative(target, join(root, dirname(schema.file))),
    sourceName: "schema.yaml",
  });
  for (const { name, text } of files) writeFileSync(join(target, name), text);
  const load = async (name: string) => (files.some((file) => file.name === name) ? import(join(target, name)) : {});
  const [codec, json, stream] = [await load("codec.ts"), await load("json.ts"), await load("stream.ts")];
  const codecs = codecsOf(schema.document, codec);
  return schema.model.all.families.map((family) => ({
    schema,
    family,
    codec: codecs.get(family.name) as BuiltCodec,
    json: json[`${camelCase(family.typeName)}Json`],
    stream: stream[`${camelCase(family.typeName)}Stream`],
  }));
}

/** Random valid frames of every version. */
export function randomFrames({ schema, family, codec }: Subject, random: () => number, count: number): Uint8Array[] {
  const { versions } = schema.model;
  return versions.flatMap((version) => {
    const messages = new RandomMessages(random, version, { bytes: 20, entries: 3 });
    return Array.from({ length: Math.ceil(count / versions.length) }).flatMap(() => {
      // A random size can be too large for its prefix, and a random text can break a pattern.
      const frame = outcome(() => codec.encode(messages.message(family.name), version.number).slice());
      return frame instanceof WireError ? [] : [frame];
    });
  });
}

/** The message of what a reader of streams gives. */
export function withoutVersion({ schema }: Subject, decoded: unknown): unknown {
  return isVersioned(schema.model) ? (decoded as { message: unknown }).message : decoded;
}

export function outcome<Result>(call: () => Result): Result | WireError {
  try {
    return call();
  } catch (error) {
    if (error instanceof WireError) return error;
    throw error;
  }
}

/** The bytes that carry a frame in a stream. */
export function inStream({ schema: { model } }: Subject, frame: Uint8Array): Uint8Array {
  return model.line === undefined ? frame : frameOnLine(model.line, frame);
}

import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { wireNumber } from "../../codegen/interpret/read-frame.ts";
import { jsonShapes } from "../../codegen/json/json-shapes.ts";
import { loadCodec } from "../../codegen/load-codec.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Family, Model } from "../../codegen/model/model.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { frameEnd } from "../../codegen/stream/frame-ends.ts";
import { checkedBits, unlistedOf } from "../../codegen/stream/frame-marker.ts";
import * as wire from "../../runtime/wire/index.ts";
import { JsonReader } from "../../runtime/wire/json/json-reader.ts";
import { JsonWriter } from "../../runtime/wire/json/json-writer.ts";
import type { JsonUnionShape } from "../../runtime/wire/json/shapes.ts";
import type { Decoded } from "../../runtime/wire/stream/frame-format.ts";
import { CommandError } from "../command.ts";
import { ownFunctions } from "../schema/own-functions.ts";

/** What the commands `decode`, `encode`, `try` and `conform` do with the frames of a family. Its functions throw WireError. */
export interface FamilyCodec {
  readonly name: string;
  /** How the end of a frame is found, or why frames have none. */
  readonly end: wire.FrameEnd | { readonly reason: string };
  readonly checkedBits: number;
  readonly json: wire.JsonCodec<unknown>;
  /** The JSON that shows bytes as text where they are valid text. */
  toTextJson(message: unknown): string;
  /** The JSON of one version, or of all. Unlike `json`, it takes values that only decoders accept. */
  writeJson(message: unknown, version: number | undefined): string;
  /** The reverse of `writeJson`, for parsed JSON. */
  readJson(json: unknown, version: number | undefined): unknown;
  decode(frame: Uint8Array): Decoded;
  /** Writes the newest version unless another is given. */
  encode(message: unknown, version: number | undefined): Uint8Array;
}

/** The codecs of a schema, generated when a command runs. */
export class FamilyCodecs {
  readonly model: Model;
  readonly functions: OwnFunctions;
  readonly all: readonly FamilyCodec[];

  /** `schema` is the path of the document. */
  static async load(document: SchemaDocument, schema: string): Promise<FamilyCodecs> {
    const model = lowerSchema(document);
    return new FamilyCodecs(model, await ownFunctions(schema, model.functions));
  }

  private constructor(model: Model, functions: OwnFunctions) {
    this.model = model;
    this.functions = functions;
    const generated = loadCodec(model, wire, functions);
    const shapes = jsonShapes(model);
    this.all = model.all.families.map((family) => familyCodec(model, family, generated, shapes));
  }

  named(name: string): FamilyCodec {
    const found = this.all.find((family) => family.name === name);
    if (found !== undefined) return found;
    const names = this.all.map((family) => family.name).join(", ");
    throw new CommandError(`${this.model.protocol} has no family ${JSON.stringify(name)}, it has ${names}`);
  }
}

function familyCodec(
  model: Model,
  family: Family,
  generated: Readonly<Record<string, unknown>>,
  shapes: ReturnType<typeof jsonShapes>,
): FamilyCodec {
  const { name, typeName } = family;
  const read = generated[`decode${typeName}`] as (frame: Uint8Array) => unknown;
  const write = generated[`encode${typeName}`] as (message: unknown, version: number | undefined) => Uint8Array;
  const isVersioned = model.versions.some((version) => wireNumber(version) !== undefined);
  const newestFirst = model.versions.map(({ number }) => number).reverse();
  const unlisted = unlistedOf(family, model.all);
  const decode = (frame: Uint8Array): Decoded => {
    const result = read(frame);
    const { message, version } = isVersioned ? (result as Decoded) : { message: result, version: undefined };
    return { message, version, isUnlisted: unlisted !== undefined && typeOf(message) === unlisted.name };
  };
  const checks = newestFirst.map((version) => ({
    encode: (message: unknown) => write(message, version),
    decode: (frame: Uint8Array) => decode(frame).message,
  }));
  const shape = shapes[typeName] as JsonUnionShape;
  return {
    name,
    end: frameEnd(model, family),
    checkedBits: checkedBits(family, model.all),
    toTextJson: (message) => new JsonWriter(shapes, true).message(message, shape),
    writeJson: (message, version) =>
      new JsonWriter(shapes, false, version === undefined ? undefined : { version }).message(message, shape),
    readJson: (json, version) => new JsonReader(shapes, false, true, version).message(json, shape, undefined),
    json: wire.jsonCodec(shapes, typeName, () => checks),
    decode,
    encode: (message, version) => write(message, version ?? newestFirst[0]),
  };
}

/** The name of a decoded message. */
export function typeOf(message: unknown): string {
  return (message as { readonly type: string }).type;
}

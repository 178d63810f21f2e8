import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import { loadFunctions } from "../../codegen/interpret/load-functions.ts";
import { readFrame } from "../../codegen/interpret/read-frame.ts";
import { jsonOfValue } from "../../codegen/interpret/value.ts";
import { lowerSchema } from "../../codegen/model/lower.ts";
import type { Model } from "../../codegen/model/model.ts";
import { loadSchema } from "../../codegen/schema/load.ts";
import { parseFramesFile } from "../../codegen/try/frames-file.ts";
import { tryFrame } from "../../codegen/try/try-frame.ts";

/** A schema of an existing protocol, with frames from its specification. */
export interface ProtocolFrames {
  readonly model: Model;
  /** The functions of the schema's own module. */
  readonly functions: OwnFunctions;
  readonly frames: readonly ProtocolFrame[];
}

export interface ProtocolFrame {
  readonly family: string;
  readonly name: string;
  readonly bytes: Uint8Array;
  /** In the form of vectors. */
  readonly message: Readonly<Record<string, unknown>>;
}

const root = join(import.meta.dirname, "../..");

/** The names of all such schemas. */
export const protocolNames: readonly string[] = readdirSync(join(root, "schema/protocols"))
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => file.replace(".yaml", ""));

/** Every kind of step that no such schema has. */
export const otherSteps = "every-step";

export async function protocolFrames(name: string): Promise<ProtocolFrames> {
  if (name === otherSteps) return framesOf("test/support/every-step.yaml", "test/support/every-step.json");
  return framesOf(`schema/protocols/${name}.yaml`, `test/protocols/frames/${name}.json`);
}

async function framesOf(schema: string, captured: string): Promise<ProtocolFrames> {
  const file = join(root, schema);
  const loaded = loadSchema(readFileSync(file, "utf8"), file);
  if (!loaded.ok) throw new Error(`${file} has errors`);
  const model = lowerSchema(loaded.document);
  const functions = model.functions === undefined ? {} : await loadFunctions(file, model.functions);
  const frames = parseFramesFile(readFileSync(join(root, captured), "utf8")).frames.map((frame) => {
    const { family } = tryFrame(frame, model, functions);
    const { value } = readFrame(frame.bytes, model, family, functions);
    if (value === undefined) throw new Error(`${schema} does not read ${frame.name}`);
    const message = jsonOfValue(value) as ProtocolFrame["message"];
    return { family, name: frame.name, bytes: frame.bytes, message };
  });
  return { model, functions, frames };
}

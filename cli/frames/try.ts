import { buffer } from "node:stream/consumers";
import { textOfFile } from "../../codegen/hex/parse-hex.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import { fileText } from "../../codegen/text-file.ts";
import type { FramesFile } from "../../codegen/try/frames-file.ts";
import type { FrameResult } from "../../codegen/try/try-frame.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { inputFile } from "../input-file.ts";
import { ownFunctions } from "../schema/own-functions.ts";
import { countText, loadSchemaFile } from "../schema/schema-file.ts";
import { parseTrafficOptions, trafficOptions, trafficOptionsHelp } from "./traffic-options.ts";

export const tryCommand: Command = {
  name: "try",
  summary: "try a schema with frames that were captured",
  usage: `Reads captured frames with a schema and writes them again. For a pcap, a pcapng or a raw stream it says how many
round-trip unchanged, and shows the first of each kind that does not. For a JSON file it also compares their meaning.

Usage:
  hawser try SCHEMA CAPTURE|- [--family NAME] [--port N] [--json]
  hawser try SCHEMA FRAMES.json [--json]

Options:
  --json               print one JSON object with the same content

Options for a capture or a raw stream, as those of hawser decode:
${trafficOptionsHelp}

The JSON file:
  {
    "frames": [
      {
        "family": "client",
        "name": "the first request",
        "hex": "0c05 0000 0006 00 03 007c 0002",
        "meaning": { "transaction": 3077, "unit": 0, "function": 3, "startingAddress": 124, "quantity": 2 }
      }
    ]
  }

  family     a family of the schema; with another text or none, every family is tried
  name       for the output
  hex        the bytes, in any form that hawser explain reads
  meaning    the message by field; without it only the bytes are compared. Bytes are { "hex": "00ff" }, whole
             numbers beyond 2^53 are texts. Numbers and texts of the wire can stand for names of messages and enums.
  note, source    for people. Other keys are named, and one that looks like a mistyped key is an error.

Exits with 1 if a frame has a difference, or if bytes were skipped.

Examples:
  hawser try mqtt.yaml broker.pcapng --port 1883
  hawser try orders.yaml capture.json`,

  async run(args, output) {
    const { values, positionals } = parseOptions("try", args, { json: { type: "boolean" }, ...trafficOptions });
    const [schema, path, ...more] = positionals;
    if (schema === undefined || path === undefined || more.length > 0)
      throw usageError("try", "try needs a schema and a file with frames");
    const options = { ...parseTrafficOptions(values), isJson: values.json === true };
    const document = await loadSchemaFile(schema, output);
    if (document === undefined) return 1;
    const { openTraffic } = await import("./traffic.ts");
    const file = inputFile(path, { endsAtInterrupt: true });
    try {
      const input = await openTraffic(file, options);
      const hasTrafficOptions = Object.keys(values).some((name) => name !== "json");
      const isNamedJson = /\.json$/i.test(path);
      if (isNamedJson && hasTrafficOptions)
        throw new CommandError(`${path} says the family of each frame itself, and takes no option but --json`);
      if (input.kind === "raw" && !hasTrafficOptions && (isNamedJson || isText(input.start)))
        return await tryFrames(
          await readFrames(file.name, input.chunks),
          file.name,
          { document, schema, ...options },
          output,
        );
      const { FamilyCodecs } = await import("./family-codecs.ts");
      const { tryTraffic } = await import("./try-traffic.ts");
      return await tryTraffic(input, await FamilyCodecs.load(document, schema), options, output);
    } finally {
      file.close();
    }
  },
};

function isText(start: Uint8Array): boolean {
  // The first chunk can end within a character, and the first bytes of JSON are ASCII.
  return start.length === 0 || textOfFile(start.subarray(0, 8)) !== undefined;
}

async function tryFrames(
  { frames, unknownKeys }: FramesFile,
  file: string,
  {
    document,
    schema,
    isJson,
  }: { readonly document: SchemaDocument; readonly schema: string; readonly isJson: boolean },
  output: CommandOutput,
): Promise<ExitCode> {
  for (const [key, where] of unknownKeys)
    output.printError(`${file}: the unknown key ${JSON.stringify(key)} has no effect (first in ${where})`);
  const { lowerSchema } = await import("../../codegen/model/lower.ts");
  const { tryFrame } = await import("../../codegen/try/try-frame.ts");
  const model = lowerSchema(document);
  const functions = await ownFunctions(schema, model.functions);
  const results = frames.map((frame) => tryFrame(frame, model, functions));
  if (isJson) output.print(JSON.stringify({ frames: results.map(jsonOf) }, undefined, 2));
  else output.print(report(results, output.paint));
  return results.some(({ difference }) => difference !== undefined) ? 1 : 0;
}

async function readFrames(file: string, chunks: AsyncIterable<Uint8Array>): Promise<FramesFile> {
  const text = textOf(await buffer(chunks), file);
  const { parseFramesFile, FramesFileError } = await import("../../codegen/try/frames-file.ts");
  try {
    return parseFramesFile(text);
  } catch (error) {
    if (!(error instanceof FramesFileError)) throw error;
    throw usageError("try", `${file} ${error.message}`, { cause: error });
  }
}

function textOf(bytes: Uint8Array, file: string): string {
  try {
    return fileText(bytes);
  } catch (error) {
    throw new CommandError(`cannot read ${file}: it is not UTF-8 text`, { cause: error });
  }
}

function report(results: readonly FrameResult[], paint: CommandOutput["paint"]): string {
  const familyWidth = results.reduce((width, { family }) => Math.max(width, family.length), 0);
  const messageWidth = results.reduce((width, { message = "" }) => Math.max(width, message.length), 0);
  const lines = results.flatMap(({ frame, family, message = "", difference }) => {
    const sign = difference === undefined ? paint("added", "✓") : paint("error", "✗");
    const what = `${family.padEnd(familyWidth)}  ${paint("name", message)}${" ".repeat(messageWidth - message.length)}`;
    const line = `${sign} ${what}  ${frame.name}`;
    return difference === undefined ? [line] : [line, `    ${differenceText(difference)}`];
  });
  const wrong = results.filter(({ difference }) => difference !== undefined).length;
  const verdict =
    wrong === 0
      ? paint("added", `${countText(results.length, "frame")}, no difference`)
      : paint("error", `${countText(results.length, "frame")}, ${wrong} with a difference`);
  return [...lines, "", ...otherNames(results), verdict].join("\n");
}

function differenceText({ path, problem, byte }: NonNullable<FrameResult["difference"]>): string {
  return `${path} ${problem}${byte === undefined ? "" : ` (byte ${byte})`}`;
}

/** The fields whose names in the file differ from those in the schema, each once. */
function otherNames(results: readonly FrameResult[]): string[] {
  const names = new Set(
    results.flatMap(({ renamed }) =>
      [...renamed].map(([path, name]) => `  ${path.replaceAll(/\[.*?\]/g, "[]")} is ${name}`),
    ),
  );
  return names.size === 0 ? [] : ["Fields with another name in the file:", ...names, ""];
}

function jsonOf({ frame, family, message, difference }: FrameResult): object {
  return { name: frame.name, family, message, isFine: difference === undefined, difference };
}

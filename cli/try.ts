import type { FramesFile } from "../codegen/trial/frames-file.ts";
import type { Trial } from "../codegen/trial/try-frame.ts";
import { type Command, CommandError, type CommandOutput, parseOptions } from "./command.ts";
import { ownFunctions } from "./own-functions.ts";
import { countText, loadSchemaFile, readTextFile, requirePeers } from "./schema-file.ts";

export const tryCommand: Command = {
  name: "try",
  summary: "try a schema with frames that were captured",
  usage: `Reads captured frames with a schema, compares what they mean, and writes them again. Shows the first difference of each
frame that means something else, or that is written as other bytes.

Usage:
  hawser try SCHEMA FRAMES.json [--json]

Options:
  --json    print one JSON object: frames with their differences

The file with the frames:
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

Exits with 1 if a frame has a difference.

Example:
  hawser try orders.yaml capture.json`,

  async run(args, output) {
    const { values, positionals } = parseOptions("try", args, { json: { type: "boolean" } } as const);
    const [schema, file, ...more] = positionals;
    if (schema === undefined || file === undefined || more.length > 0)
      throw new CommandError("try needs a schema and a file with frames (see hawser try --help)");
    const document = await loadSchemaFile(schema, output);
    if (document === undefined) return 1;
    const { frames, unknownKeys } = await readFrames(file);
    for (const [key, where] of unknownKeys)
      output.printError(`${file}: the unknown key ${JSON.stringify(key)} has no effect (first in ${where})`);
    const { lowerSchema } = await requirePeers(() => import("../codegen/model/lower.ts"));
    const { tryFrame } = await import("../codegen/trial/try-frame.ts");
    const model = lowerSchema(document);
    const functions = await ownFunctions(schema, model.functions);
    const trials = frames.map((frame) => tryFrame(frame, model, functions));
    if (values.json === true) output.print(JSON.stringify({ frames: trials.map(jsonOf) }, undefined, 2));
    else output.print(report(trials, output.paint));
    return trials.some(({ difference }) => difference !== undefined) ? 1 : 0;
  },
};

async function readFrames(file: string): Promise<FramesFile> {
  const text = await readTextFile(file);
  const { parseFramesFile, FramesFileError } = await import("../codegen/trial/frames-file.ts");
  try {
    return parseFramesFile(text);
  } catch (error) {
    if (!(error instanceof FramesFileError)) throw error;
    throw new CommandError(`${file} ${error.message} (see hawser try --help)`, { cause: error });
  }
}

function report(trials: readonly Trial[], paint: CommandOutput["paint"]): string {
  const familyWidth = trials.reduce((width, { family }) => Math.max(width, family.length), 0);
  const messageWidth = trials.reduce((width, { message = "" }) => Math.max(width, message.length), 0);
  const lines = trials.flatMap(({ frame, family, message = "", difference }) => {
    const sign = difference === undefined ? paint("added", "✓") : paint("error", "✗");
    const what = `${family.padEnd(familyWidth)}  ${paint("name", message)}${" ".repeat(messageWidth - message.length)}`;
    const line = `${sign} ${what}  ${frame.name}`;
    return difference === undefined ? [line] : [line, `    ${differenceText(difference)}`];
  });
  const wrong = trials.filter(({ difference }) => difference !== undefined).length;
  const verdict =
    wrong === 0
      ? paint("added", `${countText(trials.length, "frame")}, no difference`)
      : paint("error", `${countText(trials.length, "frame")}, ${wrong} with a difference`);
  return [...lines, "", ...otherNames(trials), verdict].join("\n");
}

function differenceText({ path, problem, byte }: NonNullable<Trial["difference"]>): string {
  return `${path} ${problem}${byte === undefined ? "" : ` (byte ${byte})`}`;
}

/** The fields that the file calls otherwise than the schema, each once. */
function otherNames(trials: readonly Trial[]): string[] {
  const names = new Set(
    trials.flatMap(({ renamed }) =>
      [...renamed].map(([path, name]) => `  ${path.replaceAll(/\[.*?\]/g, "[]")} is ${name}`),
    ),
  );
  return names.size === 0 ? [] : ["Fields with another name in the file:", ...names, ""];
}

function jsonOf({ frame, family, message, difference }: Trial): object {
  return { name: frame.name, family, message, isFine: difference === undefined, difference };
}

import { createRequire } from "node:module";
import type { OwnFunctions } from "../../codegen/interpret/functions.ts";
import type { FrameReading } from "../../codegen/interpret/read-frame.ts";
import type { Model } from "../../codegen/model/model.ts";
import { WireError } from "../../runtime/wire/wire-error.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, parseOptions } from "../command.ts";
import { ownFunctions } from "../schema/own-functions.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import { lineDamageText, onLineText, openingText, piecesOfLine } from "./explain-line.ts";
import { type GivenFrame, givenFrame } from "./frame-operands.ts";

export const explainCommand: Command = {
  name: "explain",
  summary: "explain the bytes of a frame",
  usage: `Explains every byte and bit of one frame: offset, bytes, path, value, and the schema's documentation. If the bytes are
not a valid message, it marks the byte at which decoding fails, and gives the reason.

Usage:
  hawser explain HEX|FILE|- [--schema FILE] [--family NAME] [--raw]

  HEX     hexadecimal digits, with spaces, commas, colons or 0x between them, in one argument or several
  FILE    a file with hexadecimal digits, or with the bytes themselves (write ./cafe for a file named cafe)
  -       the same from standard input

The digits can also be a dump of Wireshark, tcpdump, xxd, hexdump -C or od -tx1, or bytes as C, Go, Python
and Node print them. If the schema has a line, the bytes can also have its escaping and delimiters.

Options:
  --schema FILE    the schema of the protocol (default: hawser's own, between its clients and servers)
  --family NAME    the family of the message (default: every family that the bytes fit)
  --raw            the file has the bytes themselves, even if they are printable

Exits with 1 if the bytes are not a valid message, and with 2 if the input does not say which bytes it means.

Example:
  hawser explain 7a 72 61 66 74 01 03 00 00 01 9b 78 42 28 00`,

  async run(args, output) {
    const options = { schema: { type: "string" }, family: { type: "string" }, raw: { type: "boolean" } } as const;
    const { values, positionals } = parseOptions("explain", args, options);
    const frame = await givenFrame(positionals, values.raw === true);
    const schema = values.schema ?? ownSchema();
    const document = await loadSchemaFile(schema, output);
    if (document === undefined) return 1;
    const { lowerSchema } = await import("../../codegen/model/lower.ts");
    const model = lowerSchema(document);
    const families = familiesNamed(model, values.family);
    return explainGiven(frame, model, families, await ownFunctions(schema, model.functions), output);
  },
};

/** Explains the bytes as one frame, or each frame that they carry on the schema's line. */
async function explainGiven(
  given: GivenFrame,
  model: Model,
  families: readonly string[],
  functions: OwnFunctions,
  output: CommandOutput,
): Promise<ExitCode> {
  const { readFrame } = await import("../../codegen/interpret/read-frame.ts");
  const { bytes, doubt } = given;
  const isMessage = (frame: Uint8Array) =>
    families.some((family) => readFrame(frame, model, family, functions).problem === undefined);
  const pieces = model.line && piecesOfLine(model.line, bytes, isMessage);
  if (pieces === undefined) {
    const code = await explain(given, model, families, functions, output);
    if (model.line !== undefined) output.print(`\n${(code === 0 ? onLineText : lineDamageText)(model.line, bytes)}`);
    return code;
  }
  if (doubt !== undefined && !pieces.some(({ frame }) => !(frame instanceof WireError) && isMessage(frame)))
    throw new CommandError(doubt.refusal);
  if (doubt !== undefined) output.printError(doubt.note);
  let code: ExitCode = 0;
  for (const [index, { offset, frame }] of pieces.entries()) {
    const place = `${index === 0 ? "" : "\n"}From byte ${offset} of the line`;
    if (frame instanceof WireError) {
      output.print(`${place}: ${frame.path} ${frame.problem} (byte ${offset + frame.offset}, ${frame.code})`);
      code = 1;
      continue;
    }
    output.print(`${place}, without escaping and delimiters:\n`);
    if ((await explain({ bytes: frame }, model, families, functions, output)) !== 0) code = 1;
  }
  if (isMessage(bytes)) output.print("\nThe bytes are also a valid frame as they are, without the line.");
  return code;
}

async function explain(
  { bytes: frame, doubt }: GivenFrame,
  model: Model,
  families: readonly string[],
  functions: OwnFunctions,
  output: CommandOutput,
): Promise<ExitCode> {
  const { readFrame } = await import("../../codegen/interpret/read-frame.ts");
  const { problemText, renderExplanation } = await import("../../codegen/explain/render-explanation.ts");
  const all = families.map((family) => readFrame(frame, model, family, functions));
  const fitting = all.filter(({ problem }) => problem === undefined);
  if (doubt !== undefined && fitting.length === 0) throw new CommandError(doubt.refusal);
  if (doubt !== undefined) output.printError(doubt.note);
  const shown = fitting.length > 0 ? fitting : all.toSorted((a, b) => progressOf(b) - progressOf(a)).slice(0, 1);
  const tables = shown.map((reading) => renderExplanation(reading, frame, model, output.paint));
  output.print(tables.join("\n\n"));
  for (const text of fitting.map(({ family }) => openingText(model, family)))
    if (text !== undefined) output.print(`\n${text}`);
  if (fitting.length > 1) {
    const names = fitting.map(({ family }) => family);
    output.print(`\nThe bytes fit ${names.length} families, ${names.join(" and ")}: --family says which one is meant.`);
  }
  for (const { family, problem } of fitting.length > 0 ? [] : all) {
    const isShown = shown.some((reading) => reading.family === family);
    if (problem !== undefined && !isShown) output.print(`In the family ${family}: ${problemText(problem)}`);
  }
  return fitting.length > 0 ? 0 : 1;
}

/** Ranks readings by how far decoding got. A frame whose message was recognized is the likelier reading. */
function progressOf({ message, problem }: FrameReading): number {
  return (problem?.offset ?? 0) + (message === undefined ? 0 : 1);
}

function familiesNamed(model: Model, name: string | undefined): readonly string[] {
  const all = model.all.families.map((family) => family.name);
  if (name === undefined) return all;
  if (all.includes(name)) return [name];
  throw new CommandError(`${model.protocol} has no family "${name}", it has ${all.join(", ")}`);
}

/** The schema in this module's own package, whether the module is compiled or not. */
function ownSchema(): string {
  return createRequire(import.meta.url).resolve("hawser/messages.yaml");
}

import { frameOnLine, parseJson, WireError } from "../../runtime/wire/index.ts";
import { jsonSizeMax } from "../../runtime/wire/json/limits.ts";
import { CommandError, type CommandOutput, type ExitCode } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { decoded, LineError, linesOf, type TextLine } from "../state/text-lines.ts";
import type { FamilyCodec, FamilyCodecs } from "./family-codecs.ts";

export interface EncodeOptions {
  readonly family: string | undefined;
  readonly version: string | undefined;
  readonly prefixBytes: number | undefined;
  readonly isHex: boolean;
}

/** Writes the frames of JSON lines, up to the first line that is not a message. */
export async function writeFrames(
  file: InputFile,
  codecs: FamilyCodecs,
  options: EncodeOptions,
  output: CommandOutput,
): Promise<ExitCode> {
  const family = options.family === undefined ? undefined : codecs.named(options.family);
  const version = options.version === undefined ? undefined : versionNamed(codecs, options.version);
  const write = (frames: readonly Uint8Array[]) => {
    if (frames.length === 0) return;
    if (options.isHex) output.print(frames.map((frame) => Buffer.from(frame).toString("hex")).join("\n"));
    else process.stdout.write(Buffer.concat(frames));
  };
  let invalidLine = Infinity;
  const text = decoded(file.chunks, undefined, ({ number }) => {
    invalidLine = number;
  });
  const frameIn = ({ number, text }: TextLine): Uint8Array => {
    if (number >= invalidLine) throw new LineError(number, "the text is not UTF-8");
    try {
      return inStream(frameOf(text, codecs, family, version), codecs, options);
    } catch (error) {
      if (!(error instanceof WireError || error instanceof CommandError)) throw error;
      throw new LineError(number, /^\s*(\{\s*$|\[)/.test(text) ? NOT_JSON_LINES : error.message);
    }
  };
  const frames: Uint8Array[] = [];
  try {
    for await (const lines of linesOf(text, jsonSizeMax)) {
      for (const line of lines) if (line.text.trim() !== "") frames.push(frameIn(line));
      write(frames.splice(0));
      if ((await output.drained?.()) === false) break;
    }
  } catch (error) {
    if (!(error instanceof LineError)) throw error;
    write(frames);
    output.printError(`${file.name}, line ${error.number}: ${error.message}`);
    return 1;
  }
  return 0;
}

function frameOf(
  line: string,
  codecs: FamilyCodecs,
  given: FamilyCodec | undefined,
  version: number | undefined,
): Uint8Array {
  const json = parseJson(line);
  const own = isLineOfDecode(json) ? json : { message: json };
  const named = own.family === undefined ? undefined : codecs.named(String(own.family));
  if (given !== undefined && named !== undefined && named !== given)
    throw new CommandError(`the message is of the family ${named.name}, not ${given.name}`);
  const family = given ?? named ?? (codecs.all.length === 1 ? codecs.all[0] : undefined);
  if (family === undefined)
    throw new CommandError(`--family must say which it is: ${codecs.all.map(({ name }) => name).join(", ")}`);
  const ownVersion = own.version === undefined ? undefined : versionNamed(codecs, String(own.version));
  const bytesAsText = own.text === true;
  return family.encode(family.json.fromJsonValue(own.message, { bytesAsText }), version ?? ownVersion);
}

/** Whether a line is output of `hawser decode`. A plain message can have a field `message` too, but always has a `type`. */
function isLineOfDecode(
  json: unknown,
): json is { message: unknown; family?: unknown; version?: unknown; text?: unknown } {
  return typeof json === "object" && json !== null && Object.hasOwn(json, "message") && !Object.hasOwn(json, "type");
}

function versionNamed({ model }: FamilyCodecs, text: string): number {
  const numbers = model.versions.map(({ number }) => number);
  if (numbers.map(String).includes(text)) return Number(text);
  throw new CommandError(`${model.protocol} has no version ${JSON.stringify(text)}, it has ${numbers.join(", ")}`);
}

/** A length before the frame takes the place of the schema's line. */
function inStream(frame: Uint8Array, { model: { line } }: FamilyCodecs, { prefixBytes }: EncodeOptions): Uint8Array {
  if (prefixBytes === undefined) return line === undefined ? frame : frameOnLine(line, frame);
  if (frame.length >= 256 ** prefixBytes)
    throw new CommandError(`the frame has ${frame.length} bytes, which --length-prefix ${prefixBytes} cannot express`);
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUIntBE(frame.length, 0, prefixBytes);
  return Buffer.concat([prefix, frame]);
}

const NOT_JSON_LINES = "each line must be one complete object; jq -c writes such lines";

import type { CommandOutput } from "../../cli/command.ts";
import { printMessages } from "../../cli/frames/decode-lines.ts";
import type { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { parseTrafficOptions } from "../../cli/frames/traffic-options.ts";
import type { InputFile } from "../../cli/input-file.ts";
import { plain } from "../../codegen/paint.ts";

/** A line of `hawser decode`. */
export interface Line {
  readonly time?: string;
  readonly packet?: number;
  readonly from?: string;
  readonly offset?: number;
  readonly family: string;
  readonly message: Readonly<Record<string, unknown>>;
}

export interface Decoding {
  readonly lines: readonly Line[];
  /** Standard error. */
  readonly notes: readonly string[];
  readonly exitCode: number;
}

/** Does what `hawser decode` does, in this process. The input is bytes, or their chunks. */
export async function decoded(
  codecs: FamilyCodecs,
  input: Uint8Array | Iterable<Uint8Array>,
  options: Parameters<typeof parseTrafficOptions>[0] = {},
  isText = false,
): Promise<Decoding> {
  const { output, printed, notes } = collected();
  const exitCode = await printMessages(fileOf(input), codecs, { ...parseTrafficOptions(options), isText }, output);
  return { lines: printed.map((line) => JSON.parse(line)), notes, exitCode };
}

export function fileOf(input: Uint8Array | Iterable<Uint8Array>): InputFile {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* input instanceof Uint8Array ? [input] : input;
  }
  return { name: "input", chunks: chunks(), close: () => {} };
}

export function collected(): { readonly output: CommandOutput; readonly printed: string[]; readonly notes: string[] } {
  const [printed, notes]: [string[], string[]] = [[], []];
  const print = (text: string) => {
    for (const line of text.split("\n")) printed.push(line);
  };
  return { output: { print, printError: (line) => notes.push(line), paint: plain, paintError: plain }, printed, notes };
}

/** Cuts bytes into pieces with these sizes, which repeat. */
export function piecesOf(bytes: Uint8Array, sizes: readonly number[]): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < bytes.length; at += pieces.at(-1)?.length ?? 1)
    pieces.push(bytes.subarray(at, at + (sizes[pieces.length % sizes.length] ?? 1)));
  return pieces;
}

/** An MQTT packet that tests recognize by its number. */
export function publish(number: number, payloadBytes = 0): Buffer {
  const length = 5 + payloadBytes;
  const varint = length < 128 ? [length] : [0x80 | (length & 0x7f), length >> 7];
  return Buffer.from([0x32, ...varint, 0, 1, 0x61, number >> 8, number & 0xff, ...Buffer.alloc(payloadBytes, 0xff)]);
}

export function numbersOf({ lines }: Decoding): readonly unknown[] {
  return lines.map(({ message }) => message["packetIdentifier"]);
}

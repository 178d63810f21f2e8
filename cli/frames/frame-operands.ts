import { buffer } from "node:stream/consumers";
import { HexError } from "../../codegen/hex/hex-error.ts";
import { parseHex, resemblesHex, textOfFile } from "../../codegen/hex/parse-hex.ts";
import { CommandError, usageError } from "../command.ts";
import { readBinaryFile } from "../schema/schema-file.ts";

/** The frame that the operands of `hawser explain` give. */
export interface GivenFrame {
  readonly bytes: Uint8Array;
  /**
   * Set if the bytes are the characters of a text file. They count only if they are a valid message; otherwise the file
   * probably spells bytes in a form that hawser does not know.
   */
  readonly doubt?: { readonly note: string; readonly refusal: string };
}

export async function givenFrame(operands: readonly string[], isRaw: boolean): Promise<GivenFrame> {
  const [first] = operands;
  if (first === undefined) throw usageError("explain", "explain needs a frame: HEX, FILE or -");
  if (first === "-" && operands.length === 1) return frameOfFile(await buffer(process.stdin), "standard input", isRaw);
  if (isRaw && operands.length > 1) throw new CommandError("--raw needs one file, or - for standard input");
  if (isRaw) return frameOfFile(await readBinaryFile(first), first, isRaw);
  const text = operands.join(" ");
  const spelled = parsed(text);
  if (spelled instanceof Uint8Array) return { bytes: spelled };
  if (operands.length > 1 && /\.ya?ml$/.test(first)) throw new CommandError(`give a schema as --schema ${first}`);
  if (operands.length > 1)
    throw new CommandError(`expected hexadecimal digits or one file, got ${text}: ${spelled.message}`);
  const content = await readBinaryFile(first).catch((error: unknown) => {
    if (!(error instanceof CommandError)) throw error;
    const why = resemblesHex(text) ? `, since ${spelled.message}` : "";
    throw new CommandError(`${error.message}, and it is not hexadecimal${why}`, { cause: error });
  });
  return frameOfFile(content, first, isRaw);
}

function frameOfFile(content: Uint8Array, name: string, isRaw: boolean): GivenFrame {
  if (isRaw) return { bytes: content };
  const advice = "if its bytes are the frame itself, add --raw";
  if (captureSignature.test(Buffer.from(content.subarray(0, 4)).toString("hex")))
    throw new CommandError(
      `${name} is a capture of packets; hawser try and hawser decode read it, and show the frames to explain`,
    );
  const text = textOfFile(content);
  if (text === undefined) return { bytes: content };
  const spelled = parsed(text);
  if (spelled instanceof Uint8Array) return { bytes: spelled };
  const refusal = `${name} is text, but not hexadecimal: ${spelled.message}; ${advice}`;
  if (resemblesHex(text)) throw new CommandError(refusal, { cause: spelled });
  return { bytes: content, doubt: { refusal, note: `${name} is not hexadecimal, so its characters are the frame` } };
}

function parsed(text: string): Uint8Array | HexError {
  try {
    return parseHex(text);
  } catch (error) {
    if (error instanceof HexError) return error;
    throw error;
  }
}

/** The first bytes of pcap in both byte orders and precisions, and of pcapng. */
const captureSignature = /^(d4c3b2a1|a1b2c3d4|4d3cb2a1|a1b23c4d|0a0d0d0a)$/;

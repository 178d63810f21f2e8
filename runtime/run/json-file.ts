import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { keyFileText } from "../security/keys/key-file-text.ts";
import { parseJson, WireError } from "../wire/index.ts";

/** Reads a file that must have a JSON object, such as `example`. Throws `InvalidArgumentError`. */
export function parseJsonObject(bytes: Uint8Array, fileName: string, example: string): object {
  const text = keyFileText(bytes, fileName);
  if (!text.trimStart().startsWith("{"))
    throw new InvalidArgumentError(`${fileName} must be a JSON object, such as ${example}`);
  try {
    return parseJson(text) as object;
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    const lineOf = (position: string) => text.slice(0, Number(position)).split(/\r\n?|\n/).length;
    const problem = error.message.replace(/at position (\d+)/, (_, position) => `in line ${lineOf(position)}`);
    throw new InvalidArgumentError(`${fileName} cannot be read: ${problem}`);
  }
}

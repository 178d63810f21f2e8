import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { decodeText } from "../../shared/shell/decode-text.ts";

/** The text of a file with keys or settings. Throws `InvalidArgumentError`, whose message quotes nothing from the file. */
export function keyFileText(bytes: Uint8Array, fileName: string, cure = "save it as UTF-8"): string {
  try {
    return decodeText(bytes);
  } catch (cause) {
    throw new InvalidArgumentError(`${fileName} is not UTF-8 text: ${cure}`, { cause });
  }
}

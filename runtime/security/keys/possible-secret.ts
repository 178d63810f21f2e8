import { withoutSecrets } from "../../protocol/shared/without-secrets.ts";
import { decodeZ85 } from "./z85.ts";

export { withoutSecrets };

/**
 * Whether a text that should name something, such as a file, could be or contain a secret. People sometimes give a key
 * where its file is needed, and an error that repeats the text would write the key into a log.
 */
export function mayHoldSecret(text: string): boolean {
  // A path never has several lines or a zero byte, but the text of a key file has several lines.
  return /[\r\n\0]/.test(text) || isKey(text) || withoutSecrets(text) !== text;
}

function isKey(text: string): boolean {
  return text.length === keyCharacters && !/\.(key|pub)$/.test(text) && decodeZ85(text) !== undefined;
}

const keyCharacters = 40;

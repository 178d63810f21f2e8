import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";

/**
 * Decodes a text file in UTF-8, or in the encoding that its byte order mark names, as PowerShell's `>` writes it. The text has no
 * mark. Throws `TypeError` for other bytes.
 */
export function decodeText(bytes: Uint8Array): string {
  return new TextDecoder(getBOMEncoding(bytes) ?? "utf-8", { fatal: true }).decode(bytes);
}

import { writeFileSync } from "node:fs";

/** Writes a file with tokens or a key. hawser refuses one that other users can read. */
export function writeSecret(path: string, content: string | Uint8Array): void {
  writeFileSync(path, content, { mode: 0o600 });
}

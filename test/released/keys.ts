import { chmodSync, copyFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { newDirectory } from "../support/directories.ts";
import { fixtures } from "./open-store.ts";

/** Copies the key files of `hawser keygen`, and restores the permissions that git does not store. */
export function copyKeys(): string {
  const directory = newDirectory();
  for (const name of readdirSync(join(fixtures, "keys"))) {
    copyFileSync(join(fixtures, "keys", name), join(directory, name));
    if (name.endsWith(".key")) chmodSync(join(directory, name), 0o600);
  }
  return directory;
}

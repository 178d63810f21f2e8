import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Server } from "hawser/server";
import { newDirectory } from "../../support/directories.ts";

/** The digest of each file below a directory, by its path. */
export function contentOf(directory: string): Readonly<Record<string, string>> {
  const paths = readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => join(directory, name));
  const files = paths.filter((path) => statSync(path).isFile());
  return Object.fromEntries(files.map((path) => [path, createHash("sha256").update(readFileSync(path)).digest("hex")]));
}

export async function backupFileOf(server: Server): Promise<string> {
  const path = join(newDirectory(), "backup");
  await writeFile(path, server.backup());
  return path;
}

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { runtimeSource } from "../emit/runtime-source.ts";

/** Copies files of a driver, such as `check.go` of `go`, into a folder. */
export function copySources(language: string, names: readonly string[], folder: string): void {
  for (const name of names) writeFileSync(join(folder, name), runtimeSource(`../drivers/${language}/${name}`));
}

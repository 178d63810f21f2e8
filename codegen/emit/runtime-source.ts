import { readFileSync } from "node:fs";

/**
 * Reads a file of another language that generated code includes. `path` starts at this folder. The build copies these files
 * into `dist/`, so they have the same path in a clone and in the package.
 */
export function runtimeSource(path: string): string {
  // Git may check files out with the line ends of Windows.
  return readFileSync(new URL(path, import.meta.url), "utf8").replaceAll("\r\n", "\n");
}

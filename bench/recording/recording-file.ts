import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Measurements } from "../benchmarks.ts";

/** The content of bench/figures.json. */
export interface Recording<Measured = Partial<Measurements>> {
  /** The commit on which each benchmark has run. */
  readonly commits: Readonly<Record<string, string>>;
  readonly machine: Machine;
  /** The measurements. A benchmark that is newer than the recording has none. */
  readonly figures: Measured;
}

export interface Machine {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryGibibytes: number;
  readonly system: string;
  readonly node: string;
}

export function hasRecording(root: string): boolean {
  return existsSync(join(root, FILE));
}

export function readRecording(root: string): Recording {
  return JSON.parse(readFileSync(join(root, FILE), "utf8"));
}

export function writeRecording(root: string, recording: Recording<object>): void {
  writeFileSync(join(root, FILE), `${rowLines(recording, "")}\n`);
}

/** JSON with one line for each value that has no objects in it, such as a row of a table. */
function rowLines(value: unknown, indent: string): string {
  if (!isObject(value) || !Object.values(value).some(isObject)) return JSON.stringify(value);
  const inner = `${indent}  `;
  const isList = Array.isArray(value);
  const lines = Object.entries(value).map(
    ([key, each]) => `${inner}${isList ? "" : `${JSON.stringify(key)}: `}${rowLines(each, inner)}`,
  );
  return `${isList ? "[" : "{"}\n${lines.join(",\n")}\n${indent}${isList ? "]" : "}"}`;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

const FILE = "bench/figures.json";

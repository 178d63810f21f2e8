/**
 * With `NODE_V8_COVERAGE` each Node process writes a report, which says how often each range of its JavaScript has run.
 * This file merges the reports, and finds the lines of TypeScript that belong to the ranges that no process has run.
 *
 * c8 needs the source maps within each report. For a process that imports `hawser/run` they grow the report from 1.6 to 8.5 MiB,
 * and the tests start hundreds of processes. Here each source is compiled once more instead, in the same way as by
 * `test/support/typescript-hooks.mjs`.
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import type { Profiler } from "node:inspector";
import { SourceMap } from "node:module";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { transformSync } from "esbuild";

export interface NeverRunLine {
  /** Counts from 1. */
  readonly line: number;
  /** The source text. If a part of the line has run, `»` marks where the first never-run part starts. */
  readonly text: string;
}

/** The command saves this between runs. It maps the hash of each source text to the ranges of its JavaScript that have run. */
export type Saved = Readonly<Record<string, readonly (readonly [start: number, end: number])[]>>;

/** What has run of one source file. */
export class FileCoverage {
  readonly path: string;
  /** False if the file is new or has changed since the measurement. */
  readonly isMeasured: boolean;
  readonly #source: string;
  readonly #hash: string;
  readonly #code: string;
  readonly #map: string;
  /** 1 for each character of the JavaScript that has run. */
  readonly #hasRun: Uint8Array;

  constructor(path: string, saved: Saved = {}) {
    this.path = path;
    this.#source = readFileSync(path, "utf8");
    this.#hash = createHash("sha256").update(this.#source).digest("hex");
    const { code, map } = transformSync(this.#source, { loader: "ts", target: "node26", sourcemap: "external" });
    this.#code = code;
    this.#map = map;
    this.#hasRun = new Uint8Array(code.length);
    this.isMeasured = this.#hash in saved;
    for (const [start, end] of saved[this.#hash] ?? []) this.#hasRun.fill(1, start, end);
  }

  add({ functions }: Pick<Profiler.ScriptCoverage, "functions">): void {
    const ranges = functions.flatMap(({ ranges }) => ranges);
    // Another loader, such as tsx, compiles the same file to other JavaScript, so its offsets would be wrong here.
    if (ranges[0]?.startOffset === 0 && ranges[0].endOffset !== this.#code.length) return;
    const hasRun = new Uint8Array(this.#code.length);
    // V8 lists outer ranges before inner ones, and the innermost range has the true count.
    for (const { startOffset, endOffset, count } of ranges) hasRun.fill(Math.min(count, 1), startOffset, endOffset);
    for (const [start, end] of rangesOf(hasRun)) this.#hasRun.fill(1, start, end);
  }

  save(): Saved {
    return { [this.#hash]: rangesOf(this.#hasRun) };
  }

  neverRunLines(): readonly NeverRunLine[] {
    const map = new SourceMap(JSON.parse(this.#map));
    const firstColumns = new Map<number, number>();
    let lineStart = 0;
    for (const [line, code] of this.#code.split("\n").entries()) {
      // V8 counts the closing brackets after a `return` as never run, so only the start of a word or a value counts.
      for (const { index } of code.matchAll(/[#\w]+|["'`[]|\{\}/g)) {
        if (this.#hasRun[lineStart + index] === 1) continue;
        const entry = map.findEntry(line, index);
        // Comments and the compiler's own code have no entry of their own. That of a statement starts at its indentation.
        if (!("originalLine" in entry) || entry.generatedLine !== line) continue;
        if (code.slice(entry.generatedColumn, index).trim() !== "") continue;
        if (!firstColumns.has(entry.originalLine)) firstColumns.set(entry.originalLine, entry.originalColumn);
      }
      lineStart += code.length + 1;
    }
    const lines = this.#source.split("\n");
    return [...firstColumns]
      .sort(([a], [b]) => a - b)
      .map(([line, column]) => ({ line: line + 1, text: marked(lines[line] ?? "", column) }));
  }
}

/** Adds all reports in a folder to the files that they name. */
export function addReports(files: readonly FileCoverage[], folder: string): void {
  const byUrl = new Map(files.map((file) => [pathToFileURL(file.path).href, file]));
  for (const name of readdirSync(folder)) {
    for (const script of scriptsIn(join(folder, name))) byUrl.get(script.url.replace(/\?.*/, ""))?.add(script);
  }
}

function scriptsIn(report: string): readonly Profiler.ScriptCoverage[] {
  try {
    return JSON.parse(readFileSync(report, "utf8")).result;
  } catch (error) {
    // A test has killed the process while it wrote its report.
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

function rangesOf(flags: Uint8Array): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (let start = flags.indexOf(1); start >= 0;) {
    const next = flags.indexOf(0, start);
    const end = next < 0 ? flags.length : next;
    ranges.push([start, end]);
    start = flags.indexOf(1, end);
  }
  return ranges;
}

function marked(text: string, column: number): string {
  const before = text.slice(0, column);
  return (/\w/.test(before) ? `${before}»${text.slice(column)}` : text).trim();
}

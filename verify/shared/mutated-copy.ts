import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Replaces one exact text by another. The text must occur exactly once, so that planted bugs are updated together with
 * the sources.
 */
export interface Edit {
  /** The path below the folder with the planted bugs. */
  readonly file: string;
  readonly original: string;
  readonly mutated: string;
}

/** The files to copy for a planted bug. All paths are relative to the repository. */
export interface MutatedCopy {
  /** The folder to which the edits refer. */
  readonly folder: string;
  readonly edits: readonly Edit[];
  readonly copied: readonly string[];
  /** The module to load. */
  readonly module: string;
}

/** Loads a module from a copy of the sources with planted bugs. The copy is removed before this resolves. */
export async function importWithEdits<Module>({ folder, edits, copied, module }: MutatedCopy): Promise<Module> {
  // The tests' loader finds copied files in its cache. tsx would compile each copy again.
  await import(pathToFileURL(join(root, "test/support/typescript-hooks.mjs")).href);
  const copy = mkdtempSync(join(folderOfCopies(), "copy-"));
  try {
    const { name, type, imports, exports } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
    writeFileSync(join(copy, "package.json"), JSON.stringify({ name, type, imports, exports }));
    for (const path of copied) cpSync(join(root, path), join(copy, path), { recursive: true });
    for (const edit of edits) {
      const file = join(copy, folder, edit.file);
      writeFileSync(file, edited(readFileSync(file, "utf8"), edit));
    }
    return await import(pathToFileURL(join(copy, module)).href);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Where a planted bug was last found. A stale hint only costs time. */
export interface Hint {
  readonly seed: number;
  readonly guarantee?: string;
}

/** Reads hints by the names of their bugs. */
export function readHints(file: string): Record<string, Hint> {
  return JSON.parse(readFileSync(file, "utf8"));
}

/** Whether all edits fit the sources in a folder of the repository. Reports each one that does not. */
export function editsFit(
  folder: string,
  edits: readonly (Edit & { readonly name: string })[],
  report: (line: string) => void = console.error,
): boolean {
  let allFit = true;
  for (const edit of edits) {
    try {
      edited(readFileSync(join(root, folder, edit.file), "utf8"), edit);
    } catch (error) {
      report(`${edit.name} no longer fits: ${(error as Error).message}`);
      allFit = false;
    }
  }
  return allFit;
}

/** The worlds in which to look for a bug: a known one first, then all from 1 on. */
export function* seedsToSearch(count: number, known: number | undefined): Iterable<number> {
  if (known !== undefined && known <= count) yield known;
  for (let seed = 1; seed <= count; seed++) yield seed;
}

/** Applies an edit to the text of a file. */
export function edited(text: string, { file, original, mutated }: Edit): string {
  const count = text.split(original).length - 1;
  if (count !== 1) throw new Error(`${JSON.stringify(original)} stands ${count} times in ${file}, it must be once`);
  return text.replace(original, () => mutated);
}

/** The packages stay beside the copies until the process exits, because the runtime loads some of them lazily. */
function folderOfCopies(): string {
  if (copies !== undefined) return copies;
  const folder = mkdtempSync(join(tmpdir(), "hawser-mutation-"));
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  copies = folder;
  return folder;
}

let copies: string | undefined;
const root = join(import.meta.dirname, "../..");

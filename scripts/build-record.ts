import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { replaceFile } from "../codegen/output.ts";

/** The digests of files and folders, by their paths. */
export type Digests = Readonly<Record<string, string>>;

/**
 * Remembers what each step of a build has read and written, so that the step is skipped while all of it is unchanged. It
 * compares contents, because a checkout or a copy changes the times of files.
 */
export class BuildRecord {
  readonly #file: string;
  readonly #steps: Record<string, Digests | undefined>;

  constructor(file: string) {
    this.#file = file;
    try {
      this.#steps = { ...JSON.parse(readFileSync(file, "utf8")) };
    } catch {
      // Without a readable record, every step runs.
      this.#steps = {};
    }
  }

  /** Whether the step has run with these inputs, and its other recorded files are unchanged too. */
  isCurrent(step: string, inputs: Digests): boolean {
    const recorded = this.#steps[step];
    if (!recorded) return false;
    const paths = Object.keys({ ...inputs, ...recorded });
    return paths.every((path) => recorded[path] === (inputs[path] ?? digestOf(path)));
  }

  /** Take the digests of the inputs before the step runs, so that an edit during the step makes it run again. */
  add(step: string, inputs: Digests, outputs: readonly string[]): void {
    this.#steps[step] = { ...inputs, ...digestsOf(outputs) };
  }

  save(): Promise<void> {
    return replaceFile(this.#file, JSON.stringify(this.#steps));
  }
}

export function digestsOf(paths: readonly string[]): Digests {
  return Object.fromEntries(paths.map((path) => [path, digestOf(path)]));
}

/** Hidden files do not count: they are editors' files, and the records themselves. */
function digestOf(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return "missing";
  const hash = createHash("sha256");
  if (!stats.isDirectory()) return hash.update(readFileSync(path)).digest("base64");
  for (const name of readdirSync(path).sort()) {
    if (!name.startsWith(".")) hash.update(`${name}/${digestOf(join(path, name))}`);
  }
  return hash.digest("base64");
}

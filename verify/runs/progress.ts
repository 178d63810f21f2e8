import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Result, RunProgress, Step } from "./steps.ts";

/** Stores in a file what is left of each step, so that a run can continue after a failure or an interruption. */
export class StoredProgress implements RunProgress {
  readonly #file: string;
  readonly #sources: string;
  /** Maps each step that has run to the command that a resumed run must repeat, or to `null` if the step has passed. */
  readonly #left: Map<Step, Step | null>;

  /** `sources` identifies the checked code. The progress of other code never counts, and none does without `resumes`. */
  constructor(file: string, sources: string, resumes: boolean) {
    const stored = resumes && existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : undefined;
    this.#file = file;
    this.#sources = sources;
    this.#left = new Map(stored?.sources === sources ? stored.left : []);
    this.#save();
  }

  leftOf(step: Step): Step | undefined {
    const left = this.#left.get(step);
    return left === null ? undefined : (left ?? step);
  }

  ended(step: Step, { hasPassed, failedFiles }: Result): void {
    if (hasPassed) this.#left.set(step, null);
    else if (failedFiles.length > 0 && step.startsWith("npx vitest run --project"))
      this.#left.set(step, [step, ...failedFiles].join(" "));
    this.#save();
  }

  #save(): void {
    mkdirSync(dirname(this.#file), { recursive: true });
    writeFileSync(this.#file, JSON.stringify({ sources: this.#sources, left: [...this.#left] }));
  }
}

/** A digest of a checkout's commit, its uncommitted changes, and the version of Node. */
export function sourcesOf(root: string): string {
  const git = (...args: string[]) => execFileSync("git", args, { cwd: root, maxBuffer: 2 ** 30 });
  const hash = createHash("sha256").update(process.version);
  hash.update(git("rev-parse", "HEAD")).update(git("diff", "--binary", "HEAD"));
  for (const file of git("ls-files", "-z", "--others", "--exclude-standard").toString().split("\0").slice(0, -1))
    hash.update(file).update(readFileSync(join(root, file)));
  return hash.digest("hex");
}

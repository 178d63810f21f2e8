/**
 * Temporary directories of tests. `prefix` is a path, to which random letters are added. Generated code finds hawser only within this
 * checkout, and git, the compiler and the linter ignore a directory there whose name begins with `tmp-`.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, onTestFinished } from "vitest";

const PREFIX = join(tmpdir(), "hawser-test-");

/** An empty directory, which is removed after the running test. */
export function newDirectory(prefix: string = PREFIX): string {
  const directory = mkdtempSync(prefix);
  onTestFinished(() => remove(directory));
  return directory;
}

/** An empty directory, which is removed after all tests of the file or of the enclosing `describe`. */
export function sharedDirectory(prefix: string = PREFIX): string {
  const directory = mkdtempSync(prefix);
  afterAll(() => remove(directory));
  return directory;
}

function remove(directory: string): void {
  // A process that has just been killed may still write a file.
  rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
}

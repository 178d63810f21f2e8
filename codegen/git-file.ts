import { execFile, execFileSync } from "node:child_process";
import { promisify } from "node:util";
import { fileText } from "./text-file.ts";

/** A file at a commit cannot be read. The message names the commit, the path and the reason. */
export class GitError extends Error {
  override readonly name = "GitError";
}

/**
 * Reads a file as it is at a commit, given as a branch, a tag, `HEAD~2` and so on. A path that begins with `./` is
 * relative to `directory`, any other one to the root of the repository.
 */
export async function readGitFile(ref: string, path: string, directory: string): Promise<string> {
  if (!/^[^-\s:~^?*[\\][^\s:?*[\\]*$/.test(ref))
    throw new GitError(`"${ref}" is not the name of a commit, such as main or v1.2`);
  try {
    const { stdout } = await promisify(execFile)("git", showArguments(ref, path, directory), showOptions());
    return fileText(stdout);
  } catch (error) {
    const reason = gitReason(error);
    const hint = reason.startsWith("invalid object name") ? await fetchHint(ref, directory) : "";
    throw new GitError(`cannot read ${path} at ${ref}: ${reason}${hint}`, { cause: error });
  }
}

/** Reads a further file at a commit that `readGitFile` has found. The message of its error has only the reason. */
export function readGitFileNow(ref: string, path: string, directory: string): string {
  try {
    return fileText(execFileSync("git", showArguments(ref, path, directory), { ...showOptions(), stdio: "pipe" }));
  } catch (error) {
    throw new GitError(gitReason(error), { cause: error });
  }
}

function showArguments(ref: string, path: string, directory: string): string[] {
  return ["-C", directory, "show", "--end-of-options", `${ref}:${path}`];
}

function showOptions(): { encoding: "buffer"; env: NodeJS.ProcessEnv; maxBuffer: number } {
  // git's messages become a part of ours, which are in English.
  return { encoding: "buffer", env: { ...process.env, LC_ALL: "C" }, maxBuffer: gitOutputBytesMax };
}

/** Explains how to fetch a missing commit. CI often clones only the newest commit of one branch. */
async function fetchHint(ref: string, directory: string): Promise<string> {
  const asked = promisify(execFile)("git", ["-C", directory, "rev-parse", "--is-shallow-repository"]);
  const isShallow = await asked.then(
    ({ stdout }) => stdout.trim() === "true",
    () => false,
  );
  if (!isShallow) return "";
  const [, remote, branch] = /^([^/]+)\/(.+)$/.exec(ref) ?? [];
  const fetch =
    branch === undefined
      ? "git fetch --unshallow --tags"
      : `git fetch --depth 1 ${remote} ${branch}:refs/remotes/${ref}`;
  return `; this is a shallow clone: ${fetch}, or fetch-depth: 0 where GitHub checks it out`;
}

/** Larger than any schema or lock. */
const gitOutputBytesMax: number = 256 * 1024 * 1024;

function gitReason(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  if ("code" in error && error.code === "ERR_ENCODING_INVALID_ENCODED_DATA") return "it is not UTF-8 text";
  if ("code" in error && error.code === "ENOENT") return "git is not installed";
  const said = "stderr" in error ? String(error.stderr) : error.message;
  const [line = ""] = said.split("\n").filter((text) => text.startsWith("fatal: "));
  return line === "" ? "git failed" : line.slice("fatal: ".length);
}

import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";

/** The files of a working tree as they were when this object was made: those that git sees, and the generated ones. */
export class Checkout {
  /** The digest of each file, in the order of their paths. */
  readonly files: ReadonlyMap<string, string>;
  readonly #root: string;
  readonly #generated: readonly string[];
  readonly #mentions = new Map<string, readonly string[]>();

  constructor(root: string) {
    this.#root = root;
    const scratch = ["node_modules", "dist", "tmp-*", "__pycache__", ".*"].map(
      (name) => `:(exclude,glob)**/${name}/**`,
    );
    const ignored = this.#git(
      "ls-files",
      "--others",
      "--ignored",
      "--exclude-standard",
      ":(glob)**/generated/**",
      ...scratch,
    );
    this.#generated = ignored.filter((path) => !path.includes("/."));
    const paths = [...this.#git("ls-files", "--cached", "--others", "--exclude-standard"), ...this.#generated];
    // Git also lists deleted files, links to folders, and nested repositories.
    const present = paths.filter((path) => statSync(join(root, path), { throwIfNoEntry: false })?.isFile()).sort();
    this.files = new Map(
      present.map((path) => [
        path,
        createHash("sha256")
          .update(readFileSync(join(root, path)))
          .digest("base64"),
      ]),
    );
  }

  /** The files that differ from a commit, including deleted and uncommitted ones. */
  changedSince(commit: string): readonly string[] {
    const changed = [
      ...this.#git("diff", "--name-only", "--no-renames", "--end-of-options", commit, "--"),
      ...this.#git("ls-files", "--others", "--exclude-standard"),
    ];
    // Git does not know what was generated at that commit.
    const mayGenerate = changed.some((path) => /^(codegen|cli\/(project|generate|schema))\/|\.yaml$/.test(path));
    return mayGenerate ? [...changed, ...this.#generated] : changed;
  }

  /** The files whose paths stand in these modules, and in their helpers. It does not look into the product's code. */
  mentionedBy(modules: readonly string[]): readonly string[] {
    const found = new Set(modules);
    for (const file of found) {
      if (/^(test|verify|examples|bench)\/.*\.ts$/.test(file))
        for (const path of this.#mentionsIn(file)) found.add(path);
    }
    return [...found];
  }

  #mentionsIn(file: string): readonly string[] {
    let paths = this.#mentions.get(file);
    if (paths === undefined) {
      const quoted = readFileSync(join(this.#root, file), "utf8").match(/(?<=")[\w./-]+\.\w+(?=")/g) ?? [];
      paths = quoted.flatMap((path) => [path, posix.join(file, "..", path)]).filter((path) => this.files.has(path));
      this.#mentions.set(file, paths);
    }
    return paths;
  }

  #git(command: string, ...args: readonly string[]): readonly string[] {
    const options = { cwd: this.#root, encoding: "utf8", stdio: "pipe", maxBuffer: 2 ** 28 } as const;
    return execFileSync("git", [command, "-z", ...args], options)
      .split("\0")
      .slice(0, -1);
  }
}

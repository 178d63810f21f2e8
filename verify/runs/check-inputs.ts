import { createHash } from "node:crypto";
import { sharedInputs } from "./areas.ts";
import type { Checkout } from "./checkout.ts";
import { type Check, isTestFile } from "./checks.ts";

/** Decides which files of a checkout can affect each check. */
export class CheckInputs {
  readonly #checkout: Checkout;
  /** The paths that each check names, except for checks whose input is everything. */
  readonly #named = new Map<Check, ReadonlySet<string>>();
  readonly #isShared = new Map<string, boolean>();

  constructor(checkout: Checkout, checks: readonly Check[]) {
    this.#checkout = checkout;
    const programs = [...checkout.files.keys()].filter((file) => file.startsWith("verify/"));
    for (const check of checks) {
      if (check.inputs === "everything") continue;
      const declared = new Set(check.inputs);
      const modules = isTestFile(check.name) ? [check.name] : programs.filter((file) => includes(declared, file));
      this.#named.set(check, new Set([...declared, ...checkout.mentionedBy(modules)]));
    }
  }

  affects(file: string, check: Check): boolean {
    const named = this.#named.get(check);
    return named === undefined || includes(named, file) || this.affectsAll(file);
  }

  affectsAll(file: string): boolean {
    let isShared = this.#isShared.get(file);
    if (isShared === undefined) {
      const isNamed =
        ONLY_FOR_WHOLE_TREE.test(file) || [...this.#named.values()].some((named) => includes(named, file));
      isShared = sharedInputs.includes(file) || !isNamed;
      this.#isShared.set(file, isShared);
    }
    return isShared;
  }

  /** A digest of the version of Node, and of all files that can affect the check. */
  digestOf(check: Check): string {
    const inputs = [...this.#checkout.files].filter(([file]) => this.affects(file, check));
    return createHash("sha256").update(`${process.version} ${inputs.join()}`).digest("base64");
  }
}

/** The entry that is closest to the file decides. A folder of code does not include its tests and its README. */
function includes(paths: ReadonlySet<string>, file: string): boolean {
  if (/^(cli|codegen|runtime|test|verify)\/.*(\.test\.ts|README\.md)$/.test(file)) return paths.has(file);
  for (let end = file.length; end > 0; end = file.lastIndexOf("/", end - 1)) {
    const path = file.slice(0, end);
    if (paths.has(path)) return true;
    if (paths.has(`!${path}`)) return false;
  }
  return false;
}

/** Files that only the checks of everything read, such as the linter, unless another check names them. */
const ONLY_FOR_WHOLE_TREE = /\.md$|\.test\.ts$|^(\.github\/|verify\/(runs\/|guarantees)|biome\.json$|knip\.json$)/;

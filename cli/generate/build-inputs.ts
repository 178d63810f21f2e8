import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { makeDirectory } from "../../codegen/make-directory.ts";
import { reasonOf, replaceFile } from "../../codegen/output.ts";
import { CommandError } from "../command.ts";

/** The files from which code is generated, in the forms in which build tools read them. */
export class BuildInputs {
  readonly #paths = new Set<string>();
  readonly #isAbsolute: boolean;

  /**
   * All paths are absolute if the schema's path is. CMake needs absolute paths, because it reads a depfile in another
   * directory.
   */
  constructor(schema: string) {
    this.#isAbsolute = isAbsolute(schema);
    this.add(schema);
  }

  add(path: string): void {
    this.#paths.add(this.#isAbsolute ? resolve(path) : relative("", path));
  }

  get paths(): readonly string[] {
    return [...this.#paths];
  }

  /** The lines that make Cargo run a build script again. */
  cargoLines(): readonly string[] {
    return [...this.#paths].map((path) => `cargo:rerun-if-changed=${oneLine(path)}`);
  }

  /**
   * Writes a depfile whose target is the depfile itself. Generated files keep their time if their content stays, so a
   * rule for them would run at every build. Each input also gets an empty rule, so that Make continues if the input is
   * deleted.
   */
  async writeDepfile(path: string, outputs: readonly string[]): Promise<void> {
    if ([...this.#paths, ...outputs].some((other) => resolve(other) === resolve(path)))
      throw new CommandError(`--depfile would replace ${path}; name a separate file, such as ${path}.d`);
    const inputs = [...this.#paths].map(escaped);
    const rule = [`${escaped(path)}:`, ...inputs].join(" \\\n  ");
    try {
      await makeDirectory(dirname(path));
      await replaceFile(path, [rule, ...inputs.map((input) => `${input}:`), ""].join("\n"));
    } catch (error) {
      throw new CommandError(`cannot write ${path}: ${reasonOf(error)}`, { cause: error });
    }
  }
}

/** A path as Make reads it. The colon after the letter of a drive needs no backslash. */
function escaped(path: string): string {
  return oneLine(path)
    .replaceAll(sep, "/")
    .replaceAll(/(\\*)([ \t#]|(?<!^[A-Za-z]):)/g, "$1$1\\$2")
    .replaceAll("$", () => "$$");
}

function oneLine(path: string): string {
  if (!/[\r\n]/.test(path)) return path;
  throw new CommandError(`build tools cannot read the line break in the path ${JSON.stringify(path)}; rename it`);
}

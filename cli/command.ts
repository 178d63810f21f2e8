import { parseArgs } from "node:util";
import { OutputError } from "../codegen/output.ts";
import type { Paint } from "../codegen/paint.ts";

/** Exit codes. 0: success. 1: the input has problems, or the output is not up to date. 2: the command could not run. */
export type ExitCode = 0 | 1 | 2;

/**
 * One command of `hawser`. all-commands.ts lists them.
 *
 * All command modules are loaded at each start. To keep the start fast, code that needs a package (`yaml`, `ajv`,
 * `ts-morph`) is imported only when its command runs.
 */
export interface Command {
  readonly name: string;
  /** One line for `hawser --help`. It says what the command does and begins with a verb in lower case. */
  readonly summary: string;
  /** The text that `hawser NAME --help` prints. */
  readonly usage: string;
  /**
   * `args` are the arguments after the command's name, without the option `--help`. Throws a CommandError if the command
   * cannot do its work.
   */
  run(args: readonly string[], output: CommandOutput): Promise<ExitCode>;
}

/** Receives the output of a command: lines without a line feed. `paint` adds colours only if the output shows them. */
export interface CommandOutput {
  readonly print: (line: string) => void;
  readonly printError: (line: string) => void;
  /** Colours a text for `print`. Returns it unchanged if standard output shows no colours. */
  readonly paint: Paint;
  /** Colours a text for `printError`. */
  readonly paintError: Paint;
  /** For long outputs: waits until the reader has taken what was printed. Resolves with false if the reader is gone. */
  readonly drained?: () => Promise<boolean>;
}

/** The reason why a command could not do its work, in one line that also says what would help. */
export class CommandError extends Error {
  override readonly name = "CommandError";
}

/** The error for wrong arguments, which points to the command's help. */
export function usageError(command: string, problem: string, options?: ErrorOptions): CommandError {
  return new CommandError(`${problem} (see hawser ${command} --help)`, options);
}

/** Runs a command, and prints a CommandError as one line on standard error. */
export async function runCommand(
  program: string,
  command: () => Promise<ExitCode>,
  output: CommandOutput,
): Promise<ExitCode> {
  try {
    return await command();
  } catch (error) {
    if (!(error instanceof CommandError) && !(error instanceof OutputError)) throw error;
    output.printError(`${program}: ${error.message}`);
    return 2;
  }
}

/** Options of a command, as `parseArgs` of node:util takes them. */
interface OptionConfigs {
  readonly [name: string]: {
    readonly type: "string" | "boolean";
    readonly short?: string;
    readonly multiple?: boolean;
  };
}

export type ParsedOptions<Options extends OptionConfigs> = ReturnType<
  typeof parseArgs<{ args: string[]; allowPositionals: true; options: Options }>
>;

/**
 * Parses the options and operands of a command. A wrong one becomes a CommandError that points to the command's help.
 */
export function parseOptions<Options extends OptionConfigs>(
  command: string,
  args: readonly string[],
  options: Options,
): ParsedOptions<Options> {
  refuseTilde(command, args);
  try {
    return parseArgs({ args: joinKeys(args), allowPositionals: true, options });
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const [complaint = ""] = error.message.split(/\. |\n/);
    if (complaint === "Unknown option '--schema'" && schemaCommands.includes(command))
      throw usageError(command, `${command} takes the path of its schema without --schema`, { cause: error });
    const [, dashed] = /'--([\w-]+)' argument is ambiguous/.exec(complaint) ?? [];
    const message =
      dashed === undefined
        ? complaint.charAt(0).toLowerCase() + complaint.slice(1)
        : `--${dashed} has no value, or one that begins with a dash: write --${dashed}=VALUE`;
    throw usageError(command, message, { cause: error });
  }
}

/** The commands whose schema is an operand. Those that read frames or stores take it as `--schema FILE`. */
const schemaCommands = "generate watch check diff lint fmt release freeze expand adopt recover try".split(" ");

/** The items of an option such as `--emit a,b`. If the option is repeated, its lists add up. */
export function listItems(lists: readonly string[] | undefined): readonly string[] | undefined {
  return lists && [...new Set(lists.flatMap((list) => list.split(",")).map((item) => item.trim()))];
}

/** Most shells leave the `~` of `--out=~/g` as it is, and the command would make a folder of that name. */
function refuseTilde(command: string, args: readonly string[]): void {
  for (const arg of args.slice(0, args.includes("--") ? args.indexOf("--") : undefined)) {
    const [, option, value] = /^(--[\w-]+)=(~(?:\/.*)?)$/s.exec(arg) ?? [];
    if (option !== undefined)
      throw usageError(command, `the shell does not expand the ~ of ${arg}: write ${option} ${value}`);
  }
}

/**
 * Writes `--server-key KEY` as `--server-key=KEY` where the key begins with a dash, as one of 85 keys in Z85 does:
 * `parseArgs` takes it for an option otherwise.
 */
function joinKeys(args: readonly string[]): string[] {
  const joined: string[] = [];
  for (const arg of args) {
    const last = joined.at(-1);
    if (last !== undefined && /^--[\w-]+key$/.test(last) && dashedKey.test(arg)) joined.splice(-1, 1, `${last}=${arg}`);
    else joined.push(arg);
  }
  return joined;
}

/** Forty characters of Z85, of which the first is a dash. */
const dashedKey = /^-[\w.\-:+=^!/*?&<>()[\]{}@%$#]{39}$/;

/** Returns the one schema that a command takes, or throws a CommandError. */
export function onlySchema(command: string, operands: readonly string[]): string {
  const [schema, ...more] = operands;
  if (schema === undefined) {
    throw usageError(command, `${command} needs the path of a schema`);
  }
  if (more.length > 0) throw new CommandError(`${command} takes one schema, got ${operands.join(" ")}`);
  return schema;
}

/** Returns the schemas of a command that takes one or more, or throws a CommandError. */
export function someSchemas(command: string, operands: readonly string[]): readonly string[] {
  if (operands.length > 0) return operands;
  throw usageError(command, `${command} needs the path of a schema, or of several`);
}

/**
 * Follows a page of the manual as a reader does: block by block, in an empty folder. The language of a block says what happens.
 *
 * | block     | what the runner does                                                                                          |
 * | --------- | ------------------------------------------------------------------------------------------------------------- |
 * | `sh`      | Runs each line in Bash. It must succeed, and its output is not compared. `cd` and variables last.             |
 * | `console` | Runs each line that begins with `$ `, and compares its output and errors with the lines below it. The command |
 * |           | must succeed, unless these lines have the word "error".                                                       |
 * | `text`    | Waits until the last command that keeps running has printed these lines, after those that were awaited before. |
 * | `diff`    | Edits a file. Its unchanged and removed lines must be in the file exactly once. `@@` separates several edits. |
 * | any other | Writes a file.                                                                                                |
 *
 * - The file is the first `path.extension` or `Makefile` in backticks in the paragraph before the block. A diff whose paragraph
 *   names no existing file edits the file of the last block. Any other block without a file is an error, so that no block is skipped.
 * - A command goes on in the next line after `\`.
 * - A command that ends with a comment `# keeps running …` runs beside the later ones, as in a second terminal. The runner
 *   waits until it has printed the lines below it. A line `^C` in a `console` block interrupts the last such command.
 *   `^C  # server.ts` interrupts the command that runs this file, and the paragraph before a `text` block can name one too.
 * - In output, `…` stands for any text within a line. A line with only `…` stands for any number of lines.
 * - `vitest -u` writes the real output into the page, where it differs.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Readable } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { expect } from "vitest";
import { root } from "./run-program.ts";
import { eventually } from "./until.ts";

export interface PageOptions {
  /** The folder in which the reader begins. */
  readonly folder: string;
  /** Further variables of the environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** Texts of the page and what takes their place in commands, files and output, such as a fixed port and a free one. */
  readonly replace?: Readonly<Record<string, string>>;
  /** Runs some commands in place of Bash, which is faster. Returns `undefined` for all others. */
  readonly shortcut?: (command: string) => Promise<Ended> | undefined;
}

export interface Ended {
  readonly exitCode: number | null;
  readonly printed: string;
}

/** Follows the page, whose path begins at the top of the project. Returns the commands that it has run. */
export async function followPage(page: string, options: PageOptions): Promise<readonly string[]> {
  await using reader = new Reader(options);
  const parts = readFileSync(join(root, page), "utf8").split(/^(```\w*\n[\s\S]*?^```\n)/m);
  const shown: string[] = [];
  for (const [index, part] of parts.entries()) {
    const [, language, body = ""] = /^```(\w*)\n([\s\S]*)```\n$/.exec(part) ?? [];
    const paragraph = parts[index - 1]?.trim().split("\n\n").at(-1) ?? "";
    if (language === undefined) shown.push(part);
    else shown.push(`\`\`\`${language}\n${await reader.follow(language, body, paragraph)}\`\`\`\n`);
  }
  await expect(shown.join("")).toMatchFileSnapshot(join(root, page));
  return reader.commands;
}

class Reader {
  readonly commands: string[] = [];
  readonly #options: PageOptions;
  readonly #running: Command[] = [];
  #env: NodeJS.ProcessEnv;
  #lastFile = "";

  constructor(options: PageOptions) {
    const { FORCE_COLOR: _colours, ...inherited } = process.env;
    this.#options = options;
    this.#env = { ...inherited, NO_COLOR: "1", npm_config_prefer_offline: "true", ...options.env, PWD: options.folder };
  }

  /** Returns the body of the block as it should be. */
  async follow(language: string, body: string, paragraph: string): Promise<string> {
    if (language === "console") return this.#converse(body);
    const text = this.#replaced(body);
    if (language === "sh") for (const command of text.match(/^(?:.*\\\n)*.+/gm) ?? []) await this.#run(command, "");
    else if (language === "text") await this.#lastRunning(filesNamedIn(paragraph)).waitFor(text);
    else this.#write(language === "diff", text, paragraph);
    return body;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map((command) => command.stop("SIGKILL")));
  }

  async #converse(body: string): Promise<string> {
    let shown = "";
    for (const step of body.split(/^(?=\$ |\^C(?: +# .+)?$)/m)) {
      const [typed, file = "", command] = /^\^C(?: +# (.+))?\n|^\$ ((?:.*\\\n)*.+)\n/.exec(step) ?? [];
      if (typed === undefined) throw new Error(`a console block must begin with a command:\n${step}`);
      const expected = this.#replaced(step.slice(typed.length));
      const printed = await (command ? this.#run(this.#replaced(command), expected) : this.#interrupt(file, expected));
      shown += new RegExp(`^${patternOf(expected)}$`).test(printed) ? step : typed + printed;
    }
    return shown;
  }

  async #run(command: string, expected: string): Promise<string> {
    this.commands.push(command);
    if (/# keeps running/.test(command)) {
      this.#running.push(new Command(command, this.#env));
      await this.#lastRunning().waitFor(expected);
      return expected;
    }
    const { exitCode, printed } = await (this.#options.shortcut?.(command) ?? this.#runInBash(command));
    if (exitCode !== 0 && !/error/i.test(expected)) throw new Error(`${command} exits with ${exitCode}:\n${printed}`);
    return printed.trim() === "" ? "" : `${printed.replace(/^\n+/, "").trimEnd()}\n`;
  }

  async #runInBash(text: string): Promise<Ended> {
    const command = new Command(text, this.#env);
    const ended = await command.ended;
    this.#env = await command.envAfter;
    return ended;
  }

  async #interrupt(file: string, expected: string): Promise<string> {
    const command = this.#lastRunning([file]);
    await command.stop("SIGINT");
    this.#running.splice(this.#running.indexOf(command), 1);
    await command.waitFor(expected);
    return expected;
  }

  #write(isDiff: boolean, text: string, paragraph: string): void {
    const named = filesNamedIn(paragraph).map((name) => join(this.#env["PWD"] ?? "", name));
    const file = isDiff ? (named.find((path) => existsSync(path)) ?? this.#lastFile) : named[0];
    if (!file) throw new Error(`the paragraph before this block names no file:\n${text}`);
    this.#lastFile = file;
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, isDiff ? text.split(/^@@.*\n/m).reduce(edited, readFileSync(file, "utf8")) : text);
  }

  #replaced(text: string): string {
    return Object.entries(this.#options.replace ?? {}).reduce((all, [from, to]) => all.replaceAll(from, to), text);
  }

  /** Prefers a command that runs one of these files. */
  #lastRunning(files: readonly string[] = []): Command {
    const named = this.#running.findLast(({ words }) => words.some((word) => files.includes(word)));
    const command = named ?? this.#running.at(-1);
    if (command === undefined) throw new Error("the page expects a command that keeps running, but none does");
    return command;
  }
}

/** A command in Bash. It has a process group of its own, because npm starts further processes. */
class Command {
  readonly words: readonly string[];
  readonly ended: Promise<Ended>;
  readonly envAfter: Promise<NodeJS.ProcessEnv>;
  readonly #group: number;
  #printed = "";
  #awaitedUpTo = 0;
  #hasEnded = false;

  constructor(command: string, env: NodeJS.ProcessEnv) {
    this.words = command.match(/\S+/g) ?? [];
    const script = `set -a -o pipefail; exec 2>&1; trap 'env -0 >&3' EXIT\n${command}`;
    const stdio = ["ignore", "pipe", "inherit", "pipe"] as const;
    const child = spawn("bash", ["-c", script], { cwd: env["PWD"], env, detached: true, stdio: [...stdio] });
    this.#group = Number(child.pid);
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.#printed += text;
    });
    this.envAfter = readText(child.stdio[3] as Readable).then((text) =>
      Object.fromEntries([...text.matchAll(/([^=\0]+)=([^\0]*)/g)].map(([, name, value]) => [name, value])),
    );
    this.ended = once(child, "close").then(([exitCode]) => {
      this.#hasEnded = true;
      return { exitCode, printed: this.#printed };
    });
  }

  async waitFor(lines: string): Promise<void> {
    const pattern = new RegExp(`^${patternOf(lines)}`, "m");
    const find = () => pattern.exec(this.#printed.slice(this.#awaitedUpTo));
    const failure = () => new Error(`the page shows:\n${lines}\nbut the command has printed:\n${this.#printed}`);
    await eventually(() => {
      if (find() === null && !this.#hasEnded) throw failure();
    });
    const found = find();
    if (found === null) throw failure();
    this.#awaitedUpTo += found.index + found[0].length;
  }

  async stop(signal: NodeJS.Signals): Promise<void> {
    if (!this.#hasEnded) process.kill(-this.#group, signal);
    await this.ended;
  }
}

function filesNamedIn(paragraph: string): readonly string[] {
  return [...paragraph.matchAll(/`([\w./-]+\.[a-z]+|Makefile)`/g)].map(([, name = ""]) => name);
}

function patternOf(output: string): string {
  return output
    .replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
    .replace(/^…\n/gm, "(?:.*\n)*?")
    .replaceAll("…", ".*");
}

function edited(text: string, diff: string): string {
  const lines = diff.match(/.*\n/g) ?? [];
  const without = (mark: string) =>
    lines
      .filter((line) => !line.startsWith(mark))
      .map((line) => line.replace(/^[-+ ]/, ""))
      .join("");
  const parts = `\n${text}`.split(`\n${without("+")}`);
  expect(parts.length - 1, `how often the file has:\n${without("+")}`).toBe(1);
  return parts.join(`\n${without("-")}`).slice(1);
}

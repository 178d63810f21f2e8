import { createInterface } from "node:readline/promises";
import type { Lock } from "../../codegen/evolution/lock.ts";
import type { SchemaDocument } from "../../codegen/schema/document.ts";
import type { Question } from "../../codegen/schema/short/next-release.ts";
import { type Command, CommandError, type CommandOutput, type ExitCode, onlySchema, parseOptions } from "../command.ts";
import { checkLoaded } from "../schema/check.ts";
import { readTextFile } from "../schema/schema-file.ts";
import { type LoadedSchema, type LockState, loadSchemaText, writeTextFile } from "../schema/schema-state.ts";

export const releaseCommand: Command = {
  name: "release",
  summary: "record the changes of a service as its next release",
  usage: `Records the changes of a service in the short form as its next release. Run it before you deploy.

It says what changes for stored rows and for old clients. Where a change is ambiguous it asks, and writes the answer
into the schema. Without a terminal it prints the questions, with the words to write. It then writes the history and the
lock beside the schema (schema.history.yaml and schema.lock.json). From release 2 on it keeps the former history
in schema.previous.yaml, for --amend. Commit all these files.

Usage:
  hawser release SCHEMA [--yes] [--bump] [--amend]

Options:
  --yes     accept the effects that are in capitals, such as deleted values
  --bump    make a release although the schema is the same, because a handler now gives other outcomes
  --amend   replace the last release, if it is not deployed. A server refuses a store that has run the replaced one

Exit codes: 0 released, or nothing has changed; 1 the schema has errors or open questions, or you have not accepted an
effect; 2 it could not run.

Example:
  hawser release schema.yaml`,

  async run(args, output) {
    const { values, positionals } = parseOptions("release", args, {
      yes: { type: "boolean" },
      bump: { type: "boolean" },
      amend: { type: "boolean" },
    });
    const { yes: isAccepted, bump: needsVersion, amend: amends } = values;
    const task = { schema: onlySchema("release", positionals), isAccepted, needsVersion, amends };
    if (!process.stdin.isTTY || !process.stdout.isTTY) return release(task, output);
    const terminal = createInterface(process.stdin, process.stdout);
    const closed = new Promise<undefined>((resolve) => terminal.once("close", () => resolve(undefined)));
    try {
      return await release(task, output, (prompt) =>
        Promise.race([terminal.question(prompt).catch(() => closed), closed]),
      );
    } finally {
      terminal.close();
    }
  },
};

interface ReleaseTask {
  readonly schema: string;
  readonly isAccepted?: boolean | undefined;
  readonly needsVersion?: boolean | undefined;
  readonly amends?: boolean | undefined;
}

/** Resolves with `undefined` when the input has ended. */
type Ask = (prompt: string) => Promise<string | undefined>;

export async function release(task: ReleaseTask, output: CommandOutput, ask?: Ask): Promise<ExitCode> {
  const { schema, needsVersion = false, amends = false } = task;
  if (ask !== undefined) await answerQuestions(task, ask, output);
  const loaded = await loadSchemaText(await readTextFile(schema), schema, output, undefined, {
    needsVersion,
    amends,
    release: task.isAccepted ? "accepting" : "asking",
  });
  if (loaded === undefined) return 1;
  const { document, short } = loaded;
  if (short === undefined)
    throw new CommandError(
      `${schema} is in the long form: use hawser freeze, or change to the short form by hawser adopt`,
    );
  if (document.protocol === "")
    throw new CommandError(`${schema} has only types; release the services that import them`);
  const number = Object.keys(document.versions).length;
  if (amends && document.shortForm?.records?.[number]?.amendments === undefined)
    throw new CommandError(`${schema} has no release to amend: leave out --amend`);
  const lockState = amends ? await lockBefore(schema, short.history) : undefined;
  const permissions = { rules: [], source: false, because: undefined };
  if ((await checkLoaded(loaded, { older: [], permissions, isBrief: true, lockState }, output)) !== 0) return 1;
  const { asReleased, historyPathOf, isSameHistory, previousPathOf } = await import(
    "../../codegen/schema/short/history.ts"
  );
  const released = asReleased(document);
  if (short.history !== undefined && isSameHistory(short.history, released)) {
    output.print(`${schema} is unchanged since release ${number}. If a handler gives other outcomes now, use --bump.`);
    return 0;
  }
  const { isBreaking, notesText, releaseNotes } = await import("../../codegen/evolution/release-notes.ts");
  const notes = short.history === undefined ? [] : releaseNotes(short.history, document);
  const isNew = document.versions[number]?.status === "draft";
  output.print(
    isNew
      ? `Release ${number} of ${document.protocol}${amends ? ", amended. A store that has run the replaced one is refused" : ""}`
      : `Release ${number} of ${document.protocol} keeps its number, because no byte changes`,
  );
  if (notes.length > 0) output.print(notesText(notes));
  if (notes.some(isBreaking) && !task.isAccepted && !/^y(es)?$/i.test((await ask?.("Release? [y/N] "))?.trim() ?? "")) {
    output.printError(
      `Nothing is released.${ask ? "" : " If you accept the effects that are in capitals, add --yes."}`,
    );
    return 1;
  }
  const keepsPrevious = isNew && number > 1 && !amends;
  if (keepsPrevious) await writeTextFile(previousPathOf(schema), await readTextFile(historyPathOf(schema)));
  output.print(`Commit ${keepsPrevious ? `${previousPathOf(schema)}, ` : ""}${await writeRelease(loaded, released)}.`);
  if (isNew && number > 1)
    output.print(
      "To try it on real data, start your server with --try-upgrade BACKUP. Until you deploy, --amend replaces it.",
    );
  return 0;
}

/** Each answer is written at once, because it can settle other questions too. */
async function answerQuestions(
  { schema, amends = false }: ReleaseTask,
  ask: Ask,
  output: CommandOutput,
): Promise<void> {
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const { withAnswer } = await import("../../codegen/schema/short/write-answer.ts");
  for (;;) {
    const text = await readTextFile(schema);
    const loaded = loadSchema(text, schema, undefined, { release: "asking", amends });
    const [question] = (!loaded.ok && loaded.questions) || [];
    const answer = question && (await answerTo(question, ask, output));
    const answered = answer && withAnswer(text, ...answer);
    if (answered === undefined || answered === text) return;
    await writeTextFile(schema, answered);
  }
}

async function answerTo({ text, choices }: Question, ask: Ask, output: CommandOutput) {
  output.print(text);
  const [first] = choices;
  if (first !== undefined && first.value === undefined) {
    const typed = (await ask('A value in YAML, such as 0 or "". Leave it empty to stop: '))?.trim();
    return typed ? ([first, typed] as const) : undefined;
  }
  output.print(choices.map(({ label }, at) => `  ${at + 1}  ${label}`).join("\n"));
  const choice = choices[Number(await ask("Its number. Leave it empty to stop: ")) - 1];
  return choice && ([choice, String(choice.value)] as const);
}

/** Writes the lock, the history and the line `release`, and returns the names of the files. */
export async function writeRelease(
  { file, text }: Pick<LoadedSchema, "file" | "text">,
  released: SchemaDocument,
  { keepsLock = false }: { readonly keepsLock?: boolean } = {},
): Promise<string> {
  const { lockPathOf, lockText } = await import("../../codegen/evolution/lock.ts");
  const { historyPathOf, historyText } = await import("../../codegen/schema/short/history.ts");
  const [historyPath, lockPath, lock] = [historyPathOf(file), lockPathOf(file), await lockOf(file, released)];
  // A kill between these writes leaves files that do not fit together. `check` then says how to continue.
  await writeTextFile(historyPath, historyText(released));
  if (lock !== undefined && !keepsLock) await writeTextFile(lockPath, lockText(lock));
  await writeTextFile(file, withReleaseLine(text, Object.keys(released.versions).length));
  return `${file}, ${historyPath} and ${lockPath}`;
}

/** The lock as it was before the release that an amendment replaces. */
async function lockBefore(file: string, history: SchemaDocument | undefined): Promise<LockState> {
  const { lockPathOf } = await import("../../codegen/evolution/lock.ts");
  const [path, lock] = [lockPathOf(file), history && (await lockOf(file, history))];
  return lock === undefined ? { kind: "absent", path, lock } : { kind: "present", path, lock };
}

async function lockOf(file: string, released: SchemaDocument): Promise<Lock | undefined> {
  const { withVersion } = await import("../../codegen/evolution/lock.ts");
  const { historyPathOf, historyText } = await import("../../codegen/schema/short/history.ts");
  const { loadSchema } = await import("../../codegen/schema/load.ts");
  const loaded = loadSchema(historyText(released), historyPathOf(file));
  if (!loaded.ok) throw new CommandError(`the history would be invalid: ${loaded.diagnostics[0]?.message}`);
  const frozen = Object.entries(released.versions).filter(([, { status }]) => status === "frozen");
  const lock = frozen.reduce<Lock | undefined>(
    (all, [number]) => withVersion(all, loaded.document, Number(number), []),
    undefined,
  );
  const { withRecords } = await import("../../codegen/evolution/locked-records.ts");
  return lock && withRecords(lock, released);
}

function withReleaseLine(text: string, release: number): string {
  const line = /^(["']?release["']?[ \t]*:[ \t]*)[^\s#]*/m;
  if (line.test(text)) return text.replace(line, `$1${release}`);
  const end = text.includes("\r\n") ? "\r\n" : "\n";
  return text.replace(/^["']?service["']?[ \t]*:.*/m, `$&${end}release: ${release}`);
}

import type { JobSummary, TimerSummary } from "../../runtime/protocol/replicated/system-port.ts";
import { type Command, type CommandOutput, type ExitCode, parseOptions, usageError } from "../command.ts";
import { discreet } from "../discreet-command.ts";
import { countText } from "../schema/schema-file.ts";
import { escaped } from "../store/log-lines.ts";
import { type AdminCommandLine, AdminCommands, RefusedLine } from "./admin-commands.ts";
import { printList, served } from "./lists.ts";
import { parametersOf, refuseOptions, sourceIn, stateOptions, stateUsage } from "./source.ts";

const EXIT_CODES =
  "Exit codes: 0 done; 1 the change was refused, or does not apply to all that you named; 2 the command could not run.";

export const jobsCommand: Command = discreet({
  name: "jobs",
  summary: "print, retry, cancel, drop, split or pause the jobs of a service",
  usage: `Prints the jobs of a service as JSON lines, with their state and their last error. Failed jobs come first.

Usage:
  hawser jobs SOURCE [--failed] [--type TYPE] [--limit COUNT]
  hawser jobs URL... --retry|--cancel|--split|--drop ID...
  hawser jobs URL... --retry|--cancel|--split|--drop --failed [--type TYPE]
  hawser jobs URL... --pause|--resume|--cancel --type TYPE

Options:
  --failed            only the jobs that have failed, or all of these for a change
  --type TYPE         only the jobs of this type, or all of these for a change
  --pause             starts no more attempts at jobs of the type. Running attempts finish, and new jobs wait
  --resume            ends the pause
  --retry             gives a failed job one more attempt, calls its failed handler again now, or starts a
                      delayed job now
  --cancel            cancels a job in any state. No handler is called
  --drop              discards a failed or handled job, and leaves all others alone
  --split             replaces a combined job that has failed by its parts, which then run one by one
${stateUsage}

${EXIT_CODES}

Example:
  hawser jobs http://127.0.0.1:7001 --retry 17 18`,
  run: (args, output) => run(JOBS, args, output),
});

export const timersCommand: Command = discreet({
  name: "timers",
  summary: "print, retry, cancel or drop the timers of a service",
  usage: `Prints the timers of a service as JSON lines, with their time and their last error. Failed timers come first.

Usage:
  hawser timers SOURCE [--failed] [--limit COUNT]
  hawser timers URL... --retry|--cancel|--drop NAME...
  hawser timers URL... --retry|--cancel|--drop --failed

Options:
  --failed            only the timers whose handlers have thrown, or all of these for a change
  --retry             calls the handler of a failed timer now
  --cancel            cancels a timer in any state, even a repeating one
  --drop              discards the failed call. A repeating timer keeps its schedule
${stateUsage}

${EXIT_CODES}

Example:
  hawser timers http://127.0.0.1:7001 --retry '["holdEnds",17]'`,
  run: (args, output) => run(TIMERS, args, output),
});

type Action = keyof typeof DONE;

/** What differs between jobs and timers. */
interface Subject {
  readonly command: string;
  readonly list: "jobs" | "timers";
  readonly noun: string;
  /** The line of an admin command for an operand. */
  named(operand: string): string;
  /** The line of an admin command for an entry in the list of failures; `undefined` if the action does not apply. */
  listed(line: string, action: Action): string | undefined;
  /** What the command says about the failures that the action does not apply to, and how it then ends. */
  readonly skipped: { readonly why: string; readonly exitCode: ExitCode };
}

async function run(subject: Subject, args: readonly string[], output: CommandOutput): Promise<ExitCode> {
  const { command, list, noun } = subject;
  const { values, positionals } = parseOptions(command, args, { ...stateOptions, ...OPTIONS });
  if (subject !== JOBS) refuseOptions(command, values, ["split", "type", "pause", "resume"], "for timers");
  const [source, operands] = sourceIn(command, positionals);
  const [action, ...others] = ACTIONS.filter((name) => values[name]);
  const [type, ...moreTypes] = values.type ?? [];
  if (moreTypes.length > 0) throw usageError(command, "--type takes one job type: run the command once for each");
  const parameters = parametersOf({ failed: values.failed, type });
  if (action === undefined) {
    const flags = subject === JOBS ? "--retry, --cancel, --drop or --split" : "--retry, --cancel or --drop";
    if (operands.length > 0)
      throw usageError(command, `to change a ${noun}, add ${flags}; to list the ${list}, name none`);
    await printList({ command, source, values, name: list, parameters }, output);
    return 0;
  }
  refuseOptions(command, values, [...others, "limit"], `with --${action}`);
  if (action === "pause" || action === "resume") {
    refuseOptions(command, values, ["failed"], `with --${action}`);
    if (type === undefined || operands.length > 0)
      throw usageError(command, `--${action} applies to a whole job type: write --${action} --type TYPE`);
    return changePause(await AdminCommands.open(command, source, values), action, type, output);
  }
  // A retry of all jobs of a type would start those that are delayed on purpose.
  if (type !== undefined && action !== "cancel" && !values.failed)
    throw usageError(command, `--${action} with --type also needs --failed`);
  const usesList = values.failed === true || type !== undefined;
  if (operands.length > 0 === usesList)
    throw usageError(
      command,
      `--${action} needs either some ${list}, or ${type === undefined ? "--failed" : "--type"}`,
    );
  const texts = new Set(operands.map(subject.named));
  const orders = await AdminCommands.open(command, source, values);
  let skippedCount = 0;
  for await (const lines of usesList ? await served(orders.leader).lines(list, parameters) : [])
    for (const line of lines) {
      const text = subject.listed(line, action);
      if (text === undefined) skippedCount += 1;
      else texts.add(text);
    }
  const lines = Array.from(texts, (text): AdminCommandLine => ({ name: `the ${noun} ${JSON.parse(text)}`, text }));
  // An ordered queue is cancelled from its end. Otherwise each next job would start, or be combined under a new id.
  if (type !== undefined && action === "cancel") lines.reverse();
  const path = `api/${list}/${action}?`;
  try {
    await (usesList ? sendUpToRefusal(orders, path, lines, output) : orders.sendAll(path, lines, output));
  } catch (error) {
    if (!(error instanceof RefusedLine)) throw error;
    output.printError(escaped(error.message));
    return 1;
  } finally {
    output.print(`${countText(orders.changedCount, noun)} ${DONE[action]}`);
  }
  if (skippedCount > 0) {
    output.printError(`${countText(skippedCount, noun)} not ${DONE[action]}: ${subject.skipped.why}`);
    return subject.skipped.exitCode;
  }
  const missed = usesList ? 0 : texts.size - orders.changedCount;
  if (missed === 0) return 0;
  const problem = `${countText(missed, noun)} not found, or in a state that --${action} does not apply to`;
  output.printError(`${problem}: hawser ${command} URL, without --${action}, shows the ${list} and their states`);
  return 1;
}

/** A refusal undoes its whole batch. Without the lines before it, a retry of more jobs than fit would never retry any. */
async function sendUpToRefusal(
  commands: AdminCommands,
  path: string,
  lines: readonly AdminCommandLine[],
  output: CommandOutput,
): Promise<void> {
  try {
    await commands.sendAll(path, lines, output);
  } catch (error) {
    if (!(error instanceof RefusedLine) || error.line === undefined) throw error;
    await commands.sendAll(path, lines.slice(commands.doneCount, lines.indexOf(error.line)), output);
    throw new RefusedLine(`${error.message}. Then repeat this command for the rest`, undefined);
  }
}

async function changePause(
  commands: AdminCommands,
  action: "pause" | "resume",
  type: string,
  output: CommandOutput,
): Promise<ExitCode> {
  try {
    await commands.send(`api/jobs/${action}?`, [{ name: type, text: JSON.stringify(type) }]);
  } catch (error) {
    if (!(error instanceof RefusedLine)) throw error;
    output.printError(escaped(error.message));
    return 1;
  }
  const unchanged = action === "pause" ? "was already paused" : "was not paused";
  output.print(`${type} ${commands.changedCount > 0 ? `is ${action}d` : unchanged}`);
  return 0;
}

const JOBS: Subject = {
  command: "jobs",
  list: "jobs",
  noun: "job",
  named(operand) {
    if (/^\d{1,15}$/.test(operand)) return String(Number(operand));
    throw usageError("jobs", `"${operand}" is not a workId, which is a whole number`);
  },
  listed(line, action) {
    const { workId, state }: JobSummary = JSON.parse(line);
    return state === "handled" && action !== "drop" ? undefined : String(workId);
  },
  // These jobs need nothing more, so the command has done all that was asked.
  skipped: { why: "a job in the state handled has finished, and only --drop applies to it", exitCode: 0 },
};

const TIMERS: Subject = {
  command: "timers",
  list: "timers",
  noun: "timer",
  /** A name may be copied from a list with its quotes, or be typed with spaces. */
  named(operand) {
    try {
      const value: unknown = JSON.parse(operand);
      return JSON.stringify(typeof value === "string" ? value : JSON.stringify(value));
    } catch {
      return JSON.stringify(operand);
    }
  },
  listed(line, action) {
    const { name, kind }: TimerSummary = JSON.parse(line);
    return kind === "migration" && !name.startsWith("[") && action !== "retry" ? undefined : JSON.stringify(name);
  },
  skipped: {
    why: "a stalled migration cannot be dropped. Fix its cause and use --retry, or cancel it with hawser upgrade --to",
    exitCode: 1,
  },
};

const ACTIONS = ["retry", "cancel", "drop", "split", "pause", "resume"] as const;
const DONE = { retry: "retried", cancel: "cancelled", drop: "dropped", split: "split" } as const;

const OPTIONS = {
  failed: { type: "boolean" },
  retry: { type: "boolean" },
  cancel: { type: "boolean" },
  drop: { type: "boolean" },
  split: { type: "boolean" },
  pause: { type: "boolean" },
  resume: { type: "boolean" },
  type: { type: "string", multiple: true },
} as const;

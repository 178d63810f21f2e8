import { userInfo } from "node:os";
import { json as readJson } from "node:stream/consumers";
import type { AdminCommandDone } from "../../runtime/protocol/replicated/system-port.ts";
import { findLeader, type Leader, Refusal } from "../cluster/admin-client.ts";
import { type CommandOutput, usageError } from "../command.ts";
import { withProgress } from "../progress.ts";
import type { Source, StateValues } from "./source.ts";

/** One line of an admin command. `name` says where it is from, in errors. */
export interface AdminCommandLine {
  readonly name: string;
  readonly text: string;
}

/** The service has refused a line, or the admin command that begins with it. */
export class RefusedLine extends Error {
  readonly problem: string;
  readonly line: AdminCommandLine | undefined;

  constructor(problem: string, line: AdminCommandLine | undefined) {
    super(line === undefined ? problem : `${line.name}: ${problem}`);
    this.problem = problem;
    this.line = line;
  }
}

/** Sends lines to the leader, several in each entry of the log. */
export class AdminCommands {
  /** The lines that the service has applied, and how many of them have changed something. */
  doneCount = 0;
  changedCount = 0;
  /** Set once an admin command has moved `context.id`. */
  lastId: number | undefined;
  leader: Leader;
  readonly #find: () => Promise<Leader>;
  readonly #operator: string;

  static async open(command: string, source: Source, values: StateValues): Promise<AdminCommands> {
    if (!("urls" in source))
      throw usageError(
        command,
        "only a running service can be changed: give the URL of its admin endpoint, such as http://127.0.0.1:7001",
      );
    const find = () => findLeader(command, source.urls, values);
    return new AdminCommands(await find(), find, values.as ?? userName());
  }

  private constructor(leader: Leader, find: () => Promise<Leader>, operator: string) {
    this.leader = leader;
    this.#find = find;
    this.#operator = operator;
  }

  /** Shows its progress every two seconds. The lines of an array go into one entry. Throws `RefusedLine`, or a CommandError. */
  async sendAll(
    path: string,
    lines: Iterable<AdminCommandLine | readonly AdminCommandLine[]>,
    output: CommandOutput,
  ): Promise<void> {
    const progress = () => `${this.doneCount} done, ${this.changedCount} changed`;
    await withProgress(output, progress, () => inBatches(lines, (batch) => this.send(path, batch)));
  }

  /** One entry. `path` ends with its parameters, if only with `?`. */
  async send(path: string, lines: readonly AdminCommandLine[]): Promise<void> {
    const target = `${path}&operator=${encodeURIComponent(this.#operator)}`;
    const { changed, lastId } = await this.ask<AdminCommandDone>(target, lines);
    this.changedCount += changed;
    this.doneCount += lines.length;
    this.lastId = lastId ?? this.lastId;
  }

  /** Posts lines to the leader, and returns its answer. */
  async ask<Answer>(path: string, lines: readonly AdminCommandLine[]): Promise<Answer> {
    const body = lines.map(({ text }) => text).join("\n");
    // Only a cycle of rows that exchange unique values can be larger than a batch.
    const target = lines.length > BATCH_LINES ? `${path}&cycle` : path;
    for (let tries = 1; ; tries++) {
      try {
        return (await readJson(await this.leader.read(target, body))) as Answer;
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        const { status, reason, position } = error;
        if (status === 413 || status === 422) throw new RefusedLine(reason, lines[position ?? lines.length]);
        if (status !== 409 || tries === TRIES_MAX) throw error;
        this.leader = await this.#find();
      }
    }
  }
}

/** Passes the lines to `send` in batches, and never splits an array. */
export async function inBatches<Line extends AdminCommandLine>(
  lines: Iterable<Line | readonly Line[]>,
  send: (batch: readonly Line[]) => Promise<void>,
): Promise<void> {
  // A refusal without a line may be about the size of the admin command, or come from a `changed` handler. Bisecting
  // finds the cause.
  const sendInParts = async (groups: readonly (readonly Line[])[]): Promise<void> => {
    try {
      await send(groups.flat());
    } catch (error) {
      if (!(error instanceof RefusedLine) || error.line !== undefined) throw error;
      if (groups.length === 1) throw new RefusedLine(error.message, groups[0]?.[0]);
      await sendInParts(groups.slice(0, groups.length >> 1));
      await sendInParts(groups.slice(groups.length >> 1));
    }
  };
  let batch: (readonly Line[])[] = [];
  let [count, characters] = [0, 0];
  for (const item of lines) {
    const group = "text" in item ? [item] : item;
    if (count > 0 && (count + group.length > BATCH_LINES || characters >= BATCH_CHARACTERS)) {
      await sendInParts(batch);
      [batch, count, characters] = [[], 0, 0];
    }
    batch.push(group);
    count += group.length;
    for (const { text } of group) characters += text.length;
  }
  if (count > 0) await sendInParts(batch);
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // The user of a container often has no name.
    return "operator";
  }
}

export const BATCH_LINES = 500;
const BATCH_CHARACTERS = 128 * 1024;
/** An admin command is retried at a new leader if the former one has refused it. */
const TRIES_MAX = 3;

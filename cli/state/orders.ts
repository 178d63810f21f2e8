import { userInfo } from "node:os";
import { type CommandOutput, usageError } from "../command.ts";
import { findLeader, type Leader, Refusal } from "../operator.ts";
import type { Source, StateValues } from "./source.ts";

/** One line of an order. `name` says where it is from, in errors. */
export interface OrderLine {
  readonly name: string;
  readonly text: string;
}

/** The service has refused a line, or the order that begins with it. */
export class RefusedLine extends Error {
  readonly line: OrderLine | undefined;

  constructor(problem: string, line: OrderLine | undefined) {
    super(line === undefined ? problem : `${line.name}: ${problem}`);
    this.line = line;
  }
}

/** Sends lines to the leader, several in each entry of the log. */
export class Orders {
  /** The lines that the service has applied, and how many of them have changed something. */
  doneCount = 0;
  changedCount = 0;
  leader: Leader;
  readonly #find: () => Promise<Leader>;
  readonly #operator: string;

  static async open(command: string, source: Source, values: StateValues): Promise<Orders> {
    if (!("urls" in source))
      throw usageError(
        command,
        "only a running service can be changed: give the URL of its admin endpoint, such as http://127.0.0.1:7001",
      );
    const find = () => findLeader(command, source.urls, values);
    return new Orders(await find(), find, values.as ?? userName());
  }

  private constructor(leader: Leader, find: () => Promise<Leader>, operator: string) {
    this.leader = leader;
    this.#find = find;
    this.#operator = operator;
  }

  /** Shows its progress every two seconds. Throws `RefusedLine`, or a CommandError. */
  async sendAll(
    path: string,
    lines: AsyncIterable<OrderLine> | Iterable<OrderLine>,
    output: CommandOutput,
  ): Promise<void> {
    const progress = setInterval(
      () => output.printError(`${this.doneCount} done, ${this.changedCount} changed`),
      2_000,
    );
    try {
      let batch: OrderLine[] = [];
      let characters = 0;
      for await (const line of lines) {
        batch.push(line);
        characters += line.text.length;
        if (batch.length < BATCH_LINES && characters < BATCH_CHARACTERS) continue;
        await this.#sendInParts(path, batch);
        [batch, characters] = [[], 0];
      }
      if (batch.length > 0) await this.#sendInParts(path, batch);
    } finally {
      clearInterval(progress);
    }
  }

  /** One entry. `path` ends with its parameters, if only with `?`. */
  async send(path: string, lines: readonly OrderLine[]): Promise<void> {
    const target = `${path}&operator=${encodeURIComponent(this.#operator)}`;
    const body = lines.map(({ text }) => text).join("\n");
    for (let tries = 1; ; tries++) {
      try {
        this.changedCount += Number((await this.leader.post(target, body))["changed"]);
        this.doneCount += lines.length;
        return;
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
        const { status, reason, position } = error;
        if (status === 413 || status === 422) throw new RefusedLine(reason, lines[position ?? lines.length]);
        if (status !== 409 || tries === TRIES_MAX) throw error;
        this.leader = await this.#find();
      }
    }
  }

  /** A refusal without a line may be about the size of the order, or come from a handler `changed`. Halves find the cause. */
  async #sendInParts(path: string, lines: readonly OrderLine[]): Promise<void> {
    try {
      await this.send(path, lines);
    } catch (error) {
      if (!(error instanceof RefusedLine) || error.line !== undefined) throw error;
      if (lines.length === 1) throw new RefusedLine(error.message, lines[0]);
      await this.#sendInParts(path, lines.slice(0, lines.length >> 1));
      await this.#sendInParts(path, lines.slice(lines.length >> 1));
    }
  }
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // The user of a container often has no name.
    return "operator";
  }
}

const BATCH_LINES = 500;
const BATCH_CHARACTERS = 128 * 1024;
/** An order goes to a new leader if the former one has refused it. */
const TRIES_MAX = 3;

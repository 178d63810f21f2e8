import type { ClientMessage, WatchAnswer } from "../../../generated/protocol/messages.ts";
import { check } from "../violation.ts";
import { encodeQueryResultMessage } from "./generated/codec.ts";
import type { QueryMessage } from "./generated/messages.ts";
import type { ServiceOracle } from "./oracle.ts";

/** One watch of a client, as its reader and its connection see it. */
export class Watcher {
  /** Whether the reader waits for an answer. */
  isWaiting = false;
  readonly #oracle: ServiceOracle;
  readonly #name: string;
  readonly #query: QueryMessage;
  readonly #owner: string;
  #credit = 0;
  /** The oldest entry from which an answer may come. */
  #indexMin = 0;
  #arrived: string | undefined;
  #yielded: string | undefined;

  constructor(oracle: ServiceOracle, name: string, query: QueryMessage, owner: string) {
    this.#oracle = oracle;
    this.#name = `${name} (${JSON.stringify(query)} of "${owner}")`;
    this.#query = query;
    this.#owner = owner;
  }

  get name(): string {
    return this.#name;
  }

  /** Whether the reader has the answer that a query would give now. */
  get isUpToDate(): boolean {
    return this.shows(this.#oracle.replicated.appliedIndex);
  }

  get hasAnswer(): boolean {
    return this.#yielded !== undefined;
  }

  /** Whether the reader has the answer as of this entry. */
  shows(index: number): boolean {
    return this.#yielded === answerAt(this.#oracle, index, this.#query, this.#owner);
  }

  sent(message: ClientMessage & { type: "Watch" | "WatchCredit" }): void {
    this.#credit = message.credit + (message.type === "Watch" ? 0 : this.#credit);
    if (message.type === "Watch") this.#indexMin = this.#oracle.replicated.appliedIndex;
  }

  arrived({ result, logIndex }: WatchAnswer): void {
    this.#credit -= 1;
    check(this.#credit >= 0, "watch credit", () => `${this.#name} gets an answer without credit`);
    check(logIndex >= this.#indexMin, "watch answers", () => {
      return `${this.#name} gets an answer as of entry ${logIndex}, and may have seen ${this.#indexMin}`;
    });
    this.#indexMin = logIndex;
    this.#arrived = Buffer.from(result).toString("hex");
    const right = answerAt(this.#oracle, logIndex, this.#query, this.#owner);
    check(this.#arrived === right, "watch answers", () => {
      return `${this.#name} gets ${this.#arrived} as of entry ${logIndex}, and the log says ${right}`;
    });
  }

  /** A subscription takes every answer. A frame with several rounds gives it several. */
  shown(result: Uint8Array): void {
    this.#yielded = Buffer.from(result).toString("hex");
  }

  yielded(result: Uint8Array): void {
    this.#yielded = Buffer.from(result).toString("hex");
    check(this.isWaiting && this.#yielded === this.#arrived, "watch answers", () => {
      return `${this.#name} yields an answer that is not the newest, or that nobody waits for`;
    });
    this.isWaiting = false;
  }
}

/** The right answer after an entry, in hex. */
export function answerAt(oracle: ServiceOracle, index: number, query: QueryMessage, owner: string): string | undefined {
  const answer = oracle.states[index]?.answer(query, owner);
  return answer && Buffer.from(encodeQueryResultMessage(answer, 1)).toString("hex");
}

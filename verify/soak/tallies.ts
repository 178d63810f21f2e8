import type { SessionInfo, TypedApplyContext, TypedCommandContext, TypedStateMachine } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type {
  CommandMessage,
  QueryMessage,
  QueryResultMessage,
  ResultMessage,
  SnapshotMessage,
} from "./generated/messages.ts";

/** The totals of all sessions, including ended ones. */
export interface Totals {
  readonly added: number;
  readonly offered: number;
  readonly finished: number;
  readonly open: number;
  readonly sessions: number;
}

/** The capability of workers. */
export const WORKS: string = "soak-works";

/** Whether a request was refused because of its content, and not because of a fault. */
export function isRefusal(text: string): boolean {
  return text.includes(REFUSAL) || text.includes(TOO_MUCH_WORK);
}

const REFUSAL = "refused, as was asked for";
const TOO_MUCH_WORK = "jobs are open";

/** The greatest number of waiting jobs. Further ones are refused. */
const OPEN_WORK_MAX = 2_000;

/** A tally for each session, which ends with it. The state does not grow with time, so any growth is a leak. */
export class Tallies implements TypedStateMachine<typeof serverCodec> {
  readonly #sessions = new Map<string, { count: number; sum: number; notices: number }>();
  readonly #open = new Set<number>();
  readonly #fault: (text: string) => void;
  #added = 0;
  #offered = 0;
  #finished = 0;

  /** `fault` is called with errors that must never happen. */
  constructor(fault: (text: string) => void) {
    this.#fault = fault;
  }

  get totals(): Totals {
    const { size: open } = this.#open;
    return {
      added: this.#added,
      offered: this.#offered,
      finished: this.#finished,
      open,
      sessions: this.#sessions.size,
    };
  }

  sessionCreated({ sessionId }: SessionInfo): void {
    if (this.#sessions.has(sessionId)) this.#fault(`session ${sessionId} was created twice`);
    this.#sessions.set(sessionId, { count: 0, sum: 0, notices: 0 });
  }

  sessionEnded({ sessionId }: SessionInfo): void {
    if (!this.#sessions.delete(sessionId)) this.#fault(`session ${sessionId} ended, but does not exist`);
  }

  apply(command: CommandMessage, context: TypedCommandContext<typeof serverCodec>): ResultMessage {
    const { sessionId } = context.session;
    const tally = this.#sessions.get(sessionId);
    if (tally === undefined) throw new Error(`a command of the missing session ${sessionId} was applied`);
    switch (command.type) {
      case "Add":
        tally.count += 1;
        tally.sum += command.serial;
        this.#added += 1;
        return { type: "Added", serial: command.serial, count: tally.count };
      case "Refuse":
        throw new Error(REFUSAL);
      case "Call": {
        let sent = 0;
        while (sent < command.times && context.send(sessionId, { type: "Notice", number: tally.notices + 1 })) {
          tally.notices += 1;
          sent += 1;
        }
        return { type: "Done", count: sent };
      }
      case "Offer":
        return { type: "Done", count: this.#offer(command.times, context) };
      case "Finish":
        return { type: "Done", count: Number(this.#finish(command.workId, context)) };
    }
  }

  query(query: QueryMessage): QueryResultMessage {
    if (query.type === "Fetch") return { type: "Filled", filling: filling(query.length) };
    const tally = this.#sessions.get(query.sessionId);
    if (tally === undefined) throw new Error(REFUSAL);
    return { type: "Tally", ...tally };
  }

  *snapshot(): Generator<SnapshotMessage> {
    for (const [sessionId, tally] of this.#sessions) yield { type: "SessionTally", sessionId, ...tally };
    for (const workId of this.#open) yield { type: "OpenWork", workId };
    yield { type: "Totals", added: this.#added, offered: this.#offered, finished: this.#finished };
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    this.#sessions.clear();
    this.#open.clear();
    for await (const chunk of chunks) {
      if (chunk.type === "SessionTally") {
        const { sessionId, count, sum, notices } = chunk;
        this.#sessions.set(sessionId, { count, sum, notices });
      } else if (chunk.type === "OpenWork") {
        this.#open.add(chunk.workId);
      } else {
        this.#added = chunk.added;
        this.#offered = chunk.offered;
        this.#finished = chunk.finished;
      }
    }
  }

  #offer(times: number, { work }: TypedApplyContext<typeof serverCodec>): number {
    if (this.#open.size + times > OPEN_WORK_MAX) throw new Error(`${this.#open.size} ${TOO_MUCH_WORK}`);
    for (let index = 0; index < times; index++) {
      const workId = work.add(WORKS, (id) => ({ type: "Work", workId: id }));
      if (workId === undefined || this.#open.has(workId)) {
        this.#fault(`work was added as ${workId}`);
        continue;
      }
      this.#open.add(workId);
      this.#offered += 1;
    }
    return times;
  }

  #finish(workId: number, { work }: TypedApplyContext<typeof serverCodec>): boolean {
    if (!work.complete(workId)) return false;
    if (!this.#open.delete(workId)) this.#fault(`job ${workId} was done twice`);
    this.#finished += 1;
    return true;
  }
}

/** Bytes that show their position, so that errors are visible. */
export function filling(length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  for (let index = 0; index < length; index++) bytes[index] = index & 0xff;
  return bytes;
}

/** Whether the bytes equal those of `filling`. */
export function isFilling(bytes: Uint8Array, length: number): boolean {
  return bytes.length === length && bytes.every((byte, index) => byte === (index & 0xff));
}

import { type Call, type Command, emptyHistory, type History, type JournalEntry, type NewCommand } from "./history.ts";

/** Writes histories for the negative controls. All clocks agree, and each step takes 10 ms. */
export class Example {
  readonly history: History = emptyHistory();
  now = 1_000;

  /** A command that is applied and answered. */
  command(command: NewCommand, n: number = 0): JournalEntry {
    const call = this.call(command);
    const entry = this.entry(command.type, call.command.op, n);
    call.answers.push({ type: "Done", seq: entry.seq, index: entry.index, n, at: this.now });
    return entry;
  }

  /** A command that is only sent. */
  call(fields: NewCommand): Call {
    const command = { ...fields, op: this.history.calls.length } as Command;
    const call = { command, by: "ann/user", sentAt: this.now, answers: [], failures: [] };
    this.history.calls.push(call);
    return call;
  }

  entry(kind: string, op: number, n: number = 0): JournalEntry {
    this.now += 10;
    const [seq, at] = [this.history.journal.length + 1, this.now];
    const entry = { seq, kind, op, n, atUnixMs: at, id: seq, index: seq, version: 1, by: "ann/user", readAt: at };
    this.history.journal.push(entry);
    return entry;
  }
}

/** Swaps the contents of two journal entries, given by their `seq`. Their positions and times stay. */
export function swapEntries({ journal }: History, first: number, second: number): void {
  const [one, other] = [journal[first - 1]!, journal[second - 1]!];
  const what = ({ kind, op, n }: JournalEntry) => ({ kind, op, n });
  const before = what(one);
  Object.assign(one, what(other));
  Object.assign(other, before);
}

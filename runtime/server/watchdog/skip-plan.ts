import { decodeLogMessage } from "../../../generated/log/codec.ts";
import type { CallPosition } from "../../../generated/log/messages.ts";
import { type CallMark, CallMarks } from "../../engine/call-marks.ts";
import type { Entry } from "../../engine/consensus.ts";
import type { Notes } from "../../protocol/member/member-notes.ts";
import { encodeEntry } from "../../protocol/replicated/entry-format.ts";
import { callName, escaped, parseCallName, unescaped } from "./call-names.ts";

/**
 * Knows which calls this process skips: those that the operator names, those that the last process of a single server was
 * stuck in, and those that other members have skipped. It adds them to their entries, so the replicated state and the archive
 * need nothing but the entry.
 */
export class SkipPlan {
  /** The calls that were added to their entries, by name. */
  readonly #applied = new Map<string, CallPosition>();
  readonly #given: readonly CallPosition[];
  readonly #wanted: CallPosition[];
  readonly #marks: CallMarks | undefined;
  #found: readonly CallMark[] | undefined;
  /** Whether nobody can have got an answer from the entry that is being applied. Only a single server knows that. */
  #isUnanswered = false;

  /** `directory`: that of a single server's store. */
  constructor(given: readonly CallPosition[], directory: string | undefined) {
    this.#given = given;
    this.#wanted = [...given];
    this.#marks = directory === undefined ? undefined : new CallMarks(directory);
  }

  learn(notes: Notes): void {
    for (const note of notes.values()) this.#wanted.push(...(note.skips ?? []));
  }

  /** Returns the entry with the calls that it must skip. `index`: its index as the replicated state counts. */
  amend(entry: Entry, index: number): Entry {
    const marks = this.#found ?? this.#readMarks();
    if (this.#wanted.length === 0 || !this.#wanted.some((call) => call.index === index)) return entry;
    const { message } = decodeLogMessage(entry.payload);
    // After a restore, another entry can have the same index.
    const calls = this.#wanted.filter((call) => call.index === index && call.epoch === message.epoch);
    if (calls.length === 0) return entry;
    for (const call of calls) this.#applied.set(callName(call), call);
    this.#isUnanswered ||= marks.some((mark) => isProof(mark) && this.#applied.has(mark.subject));
    const skips = new Map([...(message.skips ?? []), ...calls].map((call) => [callName(call), call]));
    return { ...entry, payload: encodeEntry({ ...message, skips: [...skips.values()] }, 4) };
  }

  /**
   * Call this when a single server has replayed its log, and before it answers. The skips are final from then on. Returns the
   * handlers that the last process was stuck in outside of the log.
   */
  settle(): readonly string[] {
    if (this.#marks === undefined) return [];
    const found = this.#found ?? this.#readMarks();
    const unused = new Set(found);
    for (const name of this.#applied.keys()) {
      const own = found.filter(({ subject }) => subject === name);
      const mark = own.find(({ kind }) => kind === "skipped") ?? own[0];
      if (mark !== undefined) unused.delete(mark);
      if (mark?.kind !== "skipped") this.#marks.add("skipped", name, mark);
      this.#marks.flush();
    }
    for (const mark of unused) this.#marks.remove(mark);
    this.#isUnanswered = true;
    return found.filter(({ kind }) => kind === "suspect").map(({ subject }) => unescaped(subject));
  }

  /** The log shows that clients got other outcomes from this entry, so a mark must not skip its calls again. */
  diverged(index: number): void {
    for (const mark of this.#found ?? []) {
      if (mark.kind === "stuck" && this.#applied.get(mark.subject)?.index === index) this.withdraw(mark);
    }
  }

  /** Makes the next process skip a running call. Returns `undefined` if that is not safe, or not possible. */
  markStuck(call: CallPosition): CallMark | undefined {
    return this.#isUnanswered ? this.#tryToMark("stuck", callName(call)) : undefined;
  }

  markSuspect(handler: string): CallMark | undefined {
    return this.#tryToMark("suspect", escaped(handler));
  }

  withdraw(mark: CallMark): void {
    this.#marks?.remove(mark);
  }

  /** The value of `SKIP_CALLS` that skips this call too. */
  settingWith(call: CallPosition): string {
    return [...this.#given, call].map(callName).join(",");
  }

  #tryToMark(kind: "stuck" | "suspect", subject: string): CallMark | undefined {
    try {
      return this.#marks?.add(kind, subject);
    } catch {
      // The log then tells the operator what to do.
      return undefined;
    }
  }

  /** The marks are read late, because until the engine has locked the directory they may belong to a running server. */
  #readMarks(): readonly CallMark[] {
    this.#found = this.#marks?.read() ?? [];
    for (const mark of this.#found) {
      const call = parseCallName(mark.subject);
      if (call !== undefined && (mark.kind === "skipped" || isProof(mark))) this.#wanted.push(call);
    }
    return this.#found;
  }
}

/** Whether a mark proves that its entry and all later ones are unanswered. */
function isProof({ kind, isCopy }: CallMark): boolean {
  return kind === "stuck" && !isCopy;
}

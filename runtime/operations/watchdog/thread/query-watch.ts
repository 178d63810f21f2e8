import type { SharedQuery } from "../shared-query.ts";
import type { NoteWriter } from "./note-writer.ts";

/** Notes a query that lasts, so that the next process or leader knows of it. */
export class QueryWatch {
  readonly #shared: SharedQuery;
  readonly #notesOf: (member: number) => NoteWriter | undefined;
  #query: { readonly number: number; awakeMs: number; kind?: "slow" | "stuck" } = { number: 0, awakeMs: 0 };

  constructor(shared: SharedQuery, notesOf: (member: number) => NoteWriter | undefined) {
    this.#shared = shared;
    this.#notesOf = notesOf;
  }

  tick(passedMs: number): void {
    const number = this.#shared.running;
    if (number !== this.#query.number) this.#query = { number, awakeMs: 0 };
    this.#query.awakeMs += passedMs;
    if (this.#query.awakeMs >= SLOW_AFTER_MS) this.note("slow");
  }

  /** Does nothing if the query of the last tick has ended, or has such a note or a stronger one. */
  note(kind: "slow" | "stuck"): void {
    const query = this.#query;
    if (query.number === 0 || query.kind === kind || query.kind === "stuck") return;
    const taken = this.#shared.take(query.number);
    if (taken === undefined) return;
    query.kind = kind;
    this.#notesOf(taken.member)?.noteQuery(kind, taken.query);
  }
}

/** The note must be stored before the other members elect a new leader. */
const SLOW_AFTER_MS = 200;

import type { Note, QueryResultMessage, ServerRequestMessage, Tab } from "../generated/messages.ts";

/** The board as this tab knows it: a whole board at first, then each change. */
export class BoardState {
  readonly notes: Map<number, Note> = new Map();
  readonly tabs: Map<string, Tab> = new Map();
  #revision = -1;

  /** Takes the answer to a query, unless later news have come meanwhile. */
  read({ revision, notes, tabs }: QueryResultMessage): void {
    if (revision < this.#revision) return;
    this.#revision = revision;
    this.notes.clear();
    this.tabs.clear();
    for (const note of notes) this.notes.set(note.noteId, note);
    for (const tab of tabs) this.tabs.set(tab.sessionId, tab);
  }

  /** Takes one piece of news, unless the board already has it. */
  take(news: ServerRequestMessage): void {
    if (news.revision <= this.#revision) return;
    this.#revision = news.revision;
    if (news.type === "Left") {
      this.tabs.delete(news.sessionId);
      return;
    }
    this.tabs.set(news.tab.sessionId, news.tab);
    if (news.type === "Changed") this.notes.set(news.note.noteId, news.note);
    if (news.type === "Removed") this.notes.delete(news.noteId);
  }
}

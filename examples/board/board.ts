import type { SessionInfo, TypedApplyContext, TypedCommandContext, TypedStateMachine } from "hawser/server";
import type { serverCodec } from "./generated/codec.ts";
import type {
  CommandMessage,
  Note,
  QueryResultMessage,
  ResultMessage,
  ServerRequestMessage,
  SnapshotMessage,
  Tab,
} from "./generated/messages.ts";

type Context = TypedApplyContext<typeof serverCodec>;

/** The replicated board: notes with votes, and the tabs that watch it. To refuse a command it throws first. */
export class Board implements TypedStateMachine<typeof serverCodec> {
  readonly #notes = new Map<number, Note>();
  readonly #tabs = new Map<string, Tab>();
  #lastNoteId = 0;
  #tabCount = 0;
  #revision = 0;

  apply(command: CommandMessage, context: TypedCommandContext<typeof serverCodec>): ResultMessage {
    const { sessionId } = context.session;
    const before = this.#tabs.get(sessionId);
    if (before === undefined) throw new Error("this session is not with the board");
    const note = this.#noteAfter(command, before.number);
    const tab = { ...before, changes: before.changes + 1 };
    this.#tabs.set(sessionId, tab);
    const revision = this.#nextRevision();
    if (command.type === "Remove") {
      this.#notes.delete(note.noteId);
      this.#tell({ type: "Removed", revision, noteId: note.noteId, tab }, context);
    } else {
      this.#notes.set(note.noteId, note);
      this.#tell({ type: "Changed", revision, note, tab }, context);
    }
    return { type: "Applied", changes: tab.changes };
  }

  query(): QueryResultMessage {
    return {
      type: "Board",
      revision: this.#revision,
      notes: [...this.#notes.values()],
      tabs: [...this.#tabs.values()],
    };
  }

  sessionCreated({ sessionId }: SessionInfo, context: Context): void {
    this.#tabCount += 1;
    const tab = { sessionId, number: this.#tabCount, changes: 0 };
    this.#tabs.set(sessionId, tab);
    this.#tell({ type: "Came", revision: this.#nextRevision(), tab }, context);
  }

  sessionEnded({ sessionId }: SessionInfo, _reason: string, context: Context): void {
    this.#tabs.delete(sessionId);
    this.#tell({ type: "Left", revision: this.#nextRevision(), sessionId }, context);
  }

  *snapshot(): Generator<SnapshotMessage> {
    yield { type: "Counts", revision: this.#revision, lastNoteId: this.#lastNoteId, tabCount: this.#tabCount };
    for (const note of this.#notes.values()) yield { type: "KeptNote", note };
    for (const tab of this.#tabs.values()) yield { type: "KeptTab", tab };
  }

  async restore(chunks: AsyncIterable<SnapshotMessage>): Promise<void> {
    this.#notes.clear();
    this.#tabs.clear();
    for await (const chunk of chunks) {
      if (chunk.type === "KeptNote") this.#notes.set(chunk.note.noteId, chunk.note);
      else if (chunk.type === "KeptTab") this.#tabs.set(chunk.tab.sessionId, chunk.tab);
      else {
        this.#revision = chunk.revision;
        this.#lastNoteId = chunk.lastNoteId;
        this.#tabCount = chunk.tabCount;
      }
    }
  }

  /** The note that a command is about, as the command leaves it. */
  #noteAfter(command: CommandMessage, author: number): Note {
    if (command.type === "Write") {
      if (this.#notes.size >= NOTES_MAX) throw new Error(`the board is full: it has room for ${NOTES_MAX} notes`);
      this.#lastNoteId += 1;
      return { noteId: this.#lastNoteId, words: command.words, votes: 0, author };
    }
    const note = this.#notes.get(command.noteId);
    if (note === undefined) throw new Error("somebody has removed this note");
    return command.type === "Vote" ? { ...note, votes: note.votes + 1 } : note;
  }

  #nextRevision(): number {
    this.#revision += 1;
    return this.#revision;
  }

  /**
   * Tells every tab the news. `send` returns false if a tab has left thousands of news unread. It then misses some, which
   * does no harm: a tab that has taken many news asks for the whole board again.
   */
  #tell(news: ServerRequestMessage, { send }: Context): void {
    for (const sessionId of this.#tabs.keys()) send(sessionId, news);
  }
}

const NOTES_MAX = 200;

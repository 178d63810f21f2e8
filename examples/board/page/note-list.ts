import type { CommandMessage, Note } from "../generated/messages.ts";
import { copyOf, part, setText } from "./elements.ts";
import type { OwnChanges } from "./own-changes.ts";
import { hueOf } from "./tab-list.ts";

type Make = (command: CommandMessage) => Promise<void>;

/** Shows the notes, the newest first, and what this tab has changed without an answer yet. */
export class NoteList {
  readonly #list: HTMLElement;
  readonly #make: Make;
  readonly #items = new Map<number, HTMLElement>();
  #drafts: HTMLElement[] = [];

  constructor(list: HTMLElement, make: Make) {
    this.#list = list;
    this.#make = make;
  }

  show(notes: ReadonlyMap<number, Note>, { late }: OwnChanges): void {
    const votes = new Map<number, number>();
    const removed = new Set<number>();
    const drafts: string[] = [];
    for (const { command } of late) {
      if (command.type === "Vote") votes.set(command.noteId, (votes.get(command.noteId) ?? 0) + 1);
      else if (command.type === "Remove") removed.add(command.noteId);
      else drafts.push(command.words);
    }
    for (const [noteId, item] of this.#items) {
      if (notes.has(noteId)) continue;
      item.remove();
      this.#items.delete(noteId);
    }
    for (const note of notes.values()) {
      const item = this.#items.get(note.noteId) ?? this.#add(note);
      this.#update(item, note, votes.get(note.noteId) ?? 0);
      item.classList.toggle("leaving", removed.has(note.noteId));
    }
    for (const draft of this.#drafts) draft.remove();
    this.#drafts = drafts.map(draftOf);
    this.#list.prepend(...this.#drafts.toReversed());
  }

  #add({ noteId, words, author }: Note): HTMLElement {
    const item = copyOf("note");
    item.style.setProperty("--hue", String(hueOf(author)));
    setText(part(item, ".words"), words);
    part(item, ".vote").addEventListener("click", () => void this.#make({ type: "Vote", noteId }));
    part(item, ".remove").addEventListener("click", () => void this.#make({ type: "Remove", noteId }));
    this.#items.set(noteId, item);
    this.#list.prepend(item);
    return item;
  }

  #update(item: HTMLElement, { votes }: Note, waiting: number): void {
    setText(part(item, ".votes"), String(votes));
    setText(part(item, ".waiting"), waiting === 0 ? "" : `+${waiting} waiting`);
  }
}

/** A note that the board does not have yet. */
function draftOf(words: string): HTMLElement {
  const item = copyOf("note");
  item.classList.add("draft");
  setText(part(item, ".words"), words);
  part(item, ".foot").replaceChildren("waits for the server");
  return item;
}

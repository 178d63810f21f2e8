/** Small files beside the checkpoints, for the next process. A lost note only repeats work, so none is flushed. */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { decodeNoteMessage, encodeNoteMessage } from "../../../../generated/state/codec.ts";
import type { NoteMessage } from "../../../../generated/state/messages.ts";

type NoteType = NoteMessage["type"];

export const STATE_NOTE_FILES: Readonly<Record<NoteType, string>> = {
  Damage: "damage",
  Source: "source",
  Checked: "checked",
};

/** Returns `undefined` if the note is missing or unreadable. */
export function readStateNote<Type extends NoteType>(
  directory: string,
  type: Type,
): Extract<NoteMessage, { type: Type }> | undefined {
  try {
    const { message } = decodeNoteMessage(readFileSync(join(directory, STATE_NOTE_FILES[type])));
    return message.type === type ? (message as Extract<NoteMessage, { type: Type }>) : undefined;
  } catch {
    return undefined;
  }
}

/** This is synchronous, because the process may be about to exit. */
export function writeStateNote(directory: string, note: NoteMessage): void {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  writeFileSync(join(directory, STATE_NOTE_FILES[note.type]), encodeNoteMessage(note, 1));
}

/** For a running server. Replacing a file can wait for the journal of a busy disk. `directory` must exist. */
export function saveStateNote(directory: string, note: NoteMessage): Promise<void> {
  return writeFile(join(directory, STATE_NOTE_FILES[note.type]), encodeNoteMessage(note, 1));
}

export function removeStateNote(directory: string, type: NoteType): void {
  rmSync(join(directory, STATE_NOTE_FILES[type]), { force: true });
}

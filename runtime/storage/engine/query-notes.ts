import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { MemberId } from "../../protocol/index.ts";

/** Stores one `QueryNote` for each member. The watchdog's thread does the writing, because a query may block the main one. */
export interface QueryNoteStore {
  read(): Promise<ReadonlyMap<MemberId, Uint8Array>>;
  /** Prepares to replace this member's note, or to delete it. The result is outdated after the next `read`. */
  prepare(note: Uint8Array | undefined): PreparedWrite;
}

/** A write that needs only Node's own modules, because a thread cannot load the packages in a program's bundle. */
export type PreparedWrite =
  /** A file without `bytes` is deleted. */
  | { readonly type: "file"; readonly path: string; readonly draft: string; readonly bytes: Uint8Array | undefined }
  | {
      readonly type: "http2";
      readonly endpoint: string;
      readonly tls: object;
      readonly headers: Readonly<Record<string, string>>;
      readonly bytes: Uint8Array;
    };

/** The note of a single server. It only has to outlive a process, so it is never flushed. */
export function queryNoteFile(directory: string, memberId: MemberId): QueryNoteStore {
  const path = join(directory, FILE);
  return {
    read: async () => new Map(existsSync(path) ? [[memberId, readFileSync(path)]] : []),
    prepare: (bytes) => ({ type: "file", path, draft: join(directory, DRAFT), bytes }),
  };
}

export function isQueryNote(name: string): boolean {
  return name === FILE || name === DRAFT;
}

const FILE = "query-note";
const DRAFT = "query-note.new";

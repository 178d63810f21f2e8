/**
 * Full-text search by an inverted index in a table. `changed` updates the index in the same transaction as the notes,
 * so results are never stale, and `usePages({ type: "Search", text })` shows them live.
 *
 * - For tenants, put the tenant first in the key of `words`, and in `prefix`.
 * - If you add the search later or change `wordsOf`, fill `words` in a migration of `notes`.
 * - Each distinct word of a note is a row, which suits titles and short texts. For documents, ranking or misspellings,
 *   export the changes to a search engine.
 * - Versions of Node can treat the newest Unicode characters differently, so run one version on all members.
 */
import { type Service, service } from "./generated/server.ts";

/** The words of a text, without case and accents. */
function wordsOf(text = ""): Set<string> {
  const plain = text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  return new Set(plain.match(/[\p{L}\p{N}]{1,40}/gu));
}

export function notes(): Service {
  return service({
    commands: {
      Save: ({ note }, { tables }) => tables.notes.put(note),
      Remove: ({ id }, { tables }) => void tables.notes.delete(id),
    },
    changed: {
      notes({ before, after, row }, { tables: { words } }) {
        const [old, now] = [wordsOf(before?.text), wordsOf(after?.text)];
        for (const word of old) if (!now.has(word)) words.delete(word, row.id);
        for (const word of now) if (!old.has(word)) words.put({ word, note: row.id });
      },
    },
    queries: {
      Search(request, { tables: { notes, words } }) {
        // The longest word is likely to be the rarest, so the scan follows it.
        const [first = "", ...others] = [...wordsOf(request.text)].sort((a, b) => b.length - a.length);
        return words.page(request, {
          prefix: [first],
          reverse: true,
          filter: ({ note }) => others.every((word) => words.has(word, note)),
          map: ({ note }) => notes.get(note),
        });
      },
    },
  });
}

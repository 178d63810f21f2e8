import type { Family, Library } from "./library.ts";
import { type Case, cases, type FamilyMessage } from "./messages.ts";
import type { Work } from "./turns.ts";

interface LibraryWork extends Work {
  /** The total size of the messages that one call handles. */
  readonly bytes: number;
}

/** What a library does for each of the cases. */
export function worksOf(library: Library): readonly LibraryWork[] {
  return cases.map((each) => ({ ...workOf(library, each), countsCollections: each.countsCollections }));
}

function workOf(library: Library, each: Case): LibraryWork {
  switch (each.family) {
    case "client":
      return single(library.client, each.message);
    case "server":
      return single(library.server, each.message);
    case "batch":
      return single(library.batch, each.requests);
    default:
      return stream(library, each.messages);
  }
}

function single<Message>(family: Family<Message>, message: Message): LibraryWork {
  const own = family.prepare(message);
  const frame = received(family.encode(own));
  return {
    parts: {
      encodeNs: () => family.encode(own),
      decodeNs: () => family.decode(frame),
    },
    messages: 1,
    bytes: frame.length,
  };
}

/** Encodes and decodes all messages in the order of the stream. */
function stream({ client, server }: Library, messages: readonly FamilyMessage[]): LibraryWork {
  const items = messages.map((each) => {
    const isClient = each.family === "client";
    const own = isClient ? client.prepare(each.message) : server.prepare(each.message);
    return { isClient, own, frame: received(isClient ? client.encode(own) : server.encode(own)) };
  });
  const results: unknown[] = items.map(() => undefined);
  return {
    parts: {
      encodeNs: () => {
        for (let index = 0; index < items.length; index++) {
          const { isClient, own } = items[index]!;
          results[index] = isClient ? client.encode(own) : server.encode(own);
        }
      },
      decodeNs: () => {
        for (let index = 0; index < items.length; index++) {
          const { isClient, frame } = items[index]!;
          results[index] = isClient ? client.decode(frame) : server.decode(frame);
        }
      },
    },
    messages: items.length,
    bytes: items.reduce((sum, { frame }) => sum + frame.length, 0),
  };
}

/** A permanent copy, in the class that the library returns. */
function received(frame: Uint8Array): Uint8Array {
  return Buffer.isBuffer(frame) ? Buffer.from(frame) : frame.slice();
}

import { decodeTablesMessage, encodeTablesMessage } from "../../generated/tables/codec.ts";
import type { TablesMessage } from "../../generated/tables/messages.ts";
import { tooLargeFor } from "../protocol/replicated/limits.ts";
import { limits as sharedLimits } from "../protocol/shared/limits.ts";
import { heapLimitBytes } from "../shell/heap-gauge.ts";
import { inNextTurn } from "../shell/next-turn.ts";
import { Database } from "./database.ts";
import type { ServiceDefinition } from "./definition.ts";
import { bytesOf, type RowText, textOf } from "./row-text.ts";
import { type Row, rowIn, type StoredTable } from "./stored-table.ts";

/**
 * The chunks of the tables as they are now. A clone of a tree shares all nodes until one of them changes, so this call
 * takes the same time for any number of rows.
 */
export function viewOf({ stored, rewrittenUpTo, views }: Database): Iterable<Uint8Array> {
  const tables = stored.map(({ rows }) => rows.tree.clone().values());
  return views.open(chunksOf(tables, rewrittenUpTo));
}

/** Reads the chunks of a view. Rows keep their bytes, so the digest does not depend on when a member has restarted. */
export async function restored(definition: ServiceDefinition, chunks: AsyncIterable<Uint8Array>): Promise<Database> {
  const database = new Database(definition);
  const tables = new Map(database.stored.map((table) => [table.definition.message, table]));
  const read = (chunk: Uint8Array, take: (table: StoredTable, row: Row, text: RowText) => void) => {
    const message = decodedChunk(chunk);
    if (message.type === "Rewriting") database.rewrittenUpTo = textOf(message.after);
    for (const bytes of message.type === "Rows" ? message.rows : []) {
      const stored = decodedRow(definition, bytes);
      const table = tables.get(stored.type);
      if (table === undefined) throw new Error(`the definition has no table for the row ${stored.type}`);
      take(table, rowIn(stored), textOf(bytes));
    }
  };
  const load = (chunk: Uint8Array) => read(chunk, (table, row, text) => table.load(row, text));
  const limitBytes = heapLimitBytes();
  // V8 may end the process long before the heap is full. So the last chunks wait outside it until all rows are counted.
  const waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  for await (const chunk of chunks) {
    const takenBytes = LEAST_PROCESS_BYTES + database.sums.heapBytes;
    if (takenBytes < limitBytes * SAFE_SHARE) {
      load(chunk);
      continue;
    }
    waiting.push(new Uint8Array(chunk));
    read(chunk, (table, row, text) => {
      waitingBytes += table.heapOf(row, text);
    });
    if (takenBytes + waitingBytes > limitBytes) throw new HeapTooSmallError(tooLargeFor(limitBytes));
  }
  for (const chunk of waiting) {
    load(chunk);
    await new Promise<void>((resolve) => inNextTurn(resolve));
  }
  for (const table of database.stored) {
    if (await table.finishLoading()) continue;
    throw new UnreadableTablesError(
      `two stored rows of ${table.rows.name} have the same key: give the table its former key again`,
    );
  }
  return database;
}

function* chunksOf(tables: readonly Iterable<RowText>[], rewrittenUpTo: RowText | undefined): Generator<Uint8Array> {
  const bytesMax = Math.min(CHUNK_BYTES, sharedLimits.payloadBytesMax / 2);
  let rows: Uint8Array[] = [];
  let byteCount = 0;
  for (const table of tables) {
    for (const row of table) {
      if (byteCount + row.length > bytesMax && rows.length > 0) {
        yield encodeTablesMessage({ type: "Rows", rows }, 1);
        rows = [];
        byteCount = 0;
      }
      rows.push(bytesOf(row));
      byteCount += row.length + LENGTH_BYTES;
    }
  }
  if (rows.length > 0) yield encodeTablesMessage({ type: "Rows", rows }, 1);
  if (rewrittenUpTo !== undefined) yield encodeTablesMessage({ type: "Rewriting", after: bytesOf(rewrittenUpTo) }, 1);
}

function decodedChunk(chunk: Uint8Array): TablesMessage {
  try {
    return decodeTablesMessage(chunk).message;
  } catch (cause) {
    throw new UnreadableTablesError(
      "the snapshot has no tables: it was written by another state machine than service()",
      { cause },
    );
  }
}

function decodedRow({ name, codecs }: ServiceDefinition, bytes: Uint8Array): { readonly type: string } {
  try {
    if (codecs.row === undefined) throw new Error("the schema has no tables");
    return codecs.row.decode(bytes).message;
  } catch (cause) {
    const problem = cause instanceof Error ? cause.message : String(cause);
    throw new UnreadableTablesError(
      `the schema ${name} cannot read a stored row (${problem}). Keep each table and each version in the schema for as ` +
        "long as rows have it, and change a row only in a new version, with since. If the rows were written anew after this " +
        "snapshot, start the former code once and stop it cleanly",
      { cause },
    );
  }
}

/** No server needs less for its code. */
const LEAST_PROCESS_BYTES = 8 * 2 ** 20;
const SAFE_SHARE = 0.6;

/** A chunk takes well under a millisecond to write, so commands go on between chunks. */
const CHUNK_BYTES = 64 * 1024;

/** The most that the length before a row of a full chunk takes. */
const LENGTH_BYTES = 3;

/** The code tells a server that the snapshot is whole, and that this program does not fit it. */
class UnreadableTablesError extends Error {
  readonly code = "ERR_STATE_MACHINE_VERSION";
}

class HeapTooSmallError extends Error {
  readonly code = "ERR_HEAP_TOO_SMALL";
}

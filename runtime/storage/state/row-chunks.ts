import { encodeTablesMessage } from "../../../generated/tables/codec.ts";
import { partsOf } from "../../protocol/shared/chunk-parts.ts";
import { limits as sharedLimits } from "../../protocol/shared/limits.ts";
import { bytesOf } from "./byte-text.ts";

/** The rows of a service's own tables, as chunks of its snapshot. */
export function* ownRowChunks(tables: readonly Iterable<string>[]): Generator<Uint8Array> {
  for (const rows of rowsInChunks(tables)) yield encodeTablesMessage({ type: "Rows", rows }, 1);
}

export function* systemRowChunks(tables: readonly Iterable<string>[], format: 2 | 3): Generator<Uint8Array> {
  for (const rows of rowsInChunks(tables)) yield* partsOf(encodeTablesMessage({ type: "SystemRows", rows }, format));
}

function* rowsInChunks(tables: readonly Iterable<string>[]): Generator<readonly Uint8Array[]> {
  const bytesMax = Math.min(CHUNK_BYTES, sharedLimits.payloadBytesMax / 2);
  let rows: Uint8Array[] = [];
  let byteCount = 0;
  for (const table of tables) {
    for (const row of table) {
      if (byteCount + row.length > bytesMax && rows.length > 0) {
        yield rows;
        rows = [];
        byteCount = 0;
      }
      rows.push(bytesOf(row));
      byteCount += row.length + LENGTH_BYTES;
    }
  }
  if (rows.length > 0) yield rows;
}

/** A chunk takes well under a millisecond to write, so commands go on between chunks. */
const CHUNK_BYTES = 64 * 1024;

/** The greatest size of a row's length prefix in a full chunk. */
const LENGTH_BYTES = 3;

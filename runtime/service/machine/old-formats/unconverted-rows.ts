/**
 * After an upgrade, a row is converted at each read until a batch rewrites it. Callers may get its value meanwhile, so other
 * code must convert it in the same way. The upgrade's entry and each snapshot therefore record a digest of what `up` returns
 * for such rows, which a replay and a restore compare. An edit of `up` that changes none of those values passes.
 */
import { createHash } from "node:crypto";
import { WireError } from "../../../wire/wire-error.ts";
import { ConversionError } from "../conversions/conversion-error.ts";
import { existsIn, isConverted } from "../definition.ts";
import type { Database } from "../tables/database.ts";
import { bytesOf } from "../tables/row-text.ts";

/** `undefined` if no row awaits a conversion up to this release. */
export function digestOfUnconverted({ definition, stored }: Database, release: number): Uint8Array | undefined {
  const { row: codec } = definition.codecs;
  const awaits = (message: string, version: number) => isConverted(definition, "row", message, version, release);
  const tables = stored.filter(
    ({ definition: table, versions }) =>
      existsIn(release, table) && [...versions.counts.keys()].some((version) => awaits(table.message, version)),
  );
  if (tables.length === 0) return undefined;
  const hash = createHash("sha256");
  for (const table of tables) {
    let rowsLeft = ROWS_MAX / tables.length;
    // The batches go forwards, so the last rows wait longest.
    table.rows.tree.visit({ reverse: true }, (_, text) => {
      try {
        if (awaits(table.definition.message, table.versionOf(text)))
          hash.update(codec?.transcode?.(bytesOf(text), release) ?? "");
      } catch (error) {
        // No caller has got a value of such a row in this release.
        if (!(error instanceof ConversionError || error instanceof WireError)) throw error;
      }
      return --rowsLeft > 0;
    });
  }
  return hash.digest();
}

/** This many rows keep commands waiting for about half a second. Logs and snapshots depend on the number. */
const ROWS_MAX = 50_000;

import { expect } from "vitest";
import { columnsOf } from "../../cli/state/csv/columns.ts";
import { readCsv } from "../../cli/state/csv/read-csv.ts";
import type { TableShape } from "../../cli/state/table-shape.ts";
import { knownBug } from "./known-bug.ts";

knownBug("copy-text", "a NULL of PostgreSQL is imported without --dialect", async () => {
  const fields = ["name", "note"].map((name) => ({ name, shape: { kind: "text" } as const, isOptional: true }));
  const table: TableShape = { row: { kind: "record", fields }, shapes: {}, isShortForm: true };
  const rows = Array.from(readCsv(["name\tnote\nAnn\t\\N\n"], columnsOf(table, 1), { warn() {}, times: {} }));
  return () => expect(JSON.stringify(rows)).not.toContain("\\N");
});

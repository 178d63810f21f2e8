import type { ReportField } from "./generated/messages.ts";

/** The server has refused something. */
export class PostgresError extends Error {
  override readonly name = "PostgresError";
  /** The SQLSTATE, such as 42P01 for a table that does not exist. */
  readonly code: string;
  /** All that the server says: the position in the query, the table and so on. */
  readonly fields: readonly ReportField[];

  constructor(fields: readonly ReportField[]) {
    const textOf = (name: ReportField["field"]) => fields.find(({ field }) => field === name)?.value;
    const detail = textOf("Detail");
    super(`${textOf("Message") ?? "no message"}${detail === undefined ? "" : `: ${detail}`}`);
    this.code = textOf("Code") ?? "";
    this.fields = fields;
  }
}

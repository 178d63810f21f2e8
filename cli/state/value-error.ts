import { shortened } from "../../runtime/wire/json/parse-json.ts";

/** An imported value is invalid or ambiguous. The reader of the file adds the line and the column. */
export class ValueError extends Error {
  override readonly name = "ValueError";
}

export function shown(value: string): string {
  return JSON.stringify(shortened(value));
}

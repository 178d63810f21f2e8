import type { BuildSummary } from "../../../generated/state/messages.ts";
import type { Key } from "./tree.ts";

/** The key of the table up to which an unfinished index has the rows. */
export function boundOf({ afterNumber, afterText }: BuildSummary): Key | undefined {
  return afterText === undefined ? afterNumber : Buffer.from(afterText).toString("utf16le");
}

export function summaryUpTo(bound: Key | undefined, doneRows: number): BuildSummary {
  return typeof bound === "string"
    ? { afterText: Buffer.from(bound, "utf16le"), doneRows }
    : { afterNumber: bound, doneRows };
}

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { RUNBOOK_PAGE } from "../runtime/operations/monitoring/runbook.ts";

/** A row of the page for on call, as plain text. */
export interface RunbookRow {
  readonly anchors: readonly string[];
  readonly symptom: string;
  readonly risk: string;
  readonly avoid: string;
  readonly action: string;
}

/** The admin page shows these rows, and the alerts link to them. */
export function runbookRows(): readonly RunbookRow[] {
  const page = readFileSync(join(import.meta.dirname, "../docs", RUNBOOK_PAGE), "utf8");
  return page.split("\n").flatMap((line) => {
    const anchors = Array.from(line.matchAll(ANCHOR), ([, id = ""]) => id);
    const text = line.replace(ANCHOR, "").replace(LINK, "$1").replaceAll("`", "");
    const [, symptom = "", risk = "", avoid = "", action = ""] = text.split("|").map((cell) => cell.trim());
    return anchors.length === 0 ? [] : { anchors, symptom, risk, avoid, action };
  });
}

const ANCHOR = /<a id="(\w+)"><\/a>/g;
const LINK = /\[([^\]]*)\]\([^)]*\)/g;

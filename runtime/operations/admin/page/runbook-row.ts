import { runbookLink } from "../../monitoring/runbook.ts";
import { element } from "./element.ts";

/** The bundler fills this in from the manual, whose files a browser cannot reach. */
declare const RUNBOOK_ROWS: readonly {
  readonly anchors: readonly string[];
  readonly risk: string;
  readonly avoid: string;
  readonly action: string;
}[];

/** The manual's advice for a problem, which the user can unfold. */
export function runbookRow(anchor: string): HTMLElement {
  // After an upgrade of the server, a page that is still open may get a problem that it does not know.
  const { risk, avoid, action } = RUNBOOK_ROWS.find(({ anchors }) => anchors.includes(anchor)) ?? {};
  const parts = Object.entries({ "Data at risk": risk, "Do not": avoid, Do: action, Manual: runbookLink(anchor) });
  const lines = parts.flatMap(([label, text]) => (text ? element("p", {}, element("b", {}, `${label}: `), text) : []));
  return element("details", {}, element("summary", {}, "What to do"), ...lines);
}

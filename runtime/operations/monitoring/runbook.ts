/** The manual has no address on the web, so links name the copy in the package. */
export const MANUAL = "node_modules/hawser/docs";
export const RUNBOOK_PAGE = "operating/problems.md";

/** The address of the row that says what to do. `anchor`: the name of a problem, or a code. */
export function runbookLink(anchor: string): string {
  return `${MANUAL}/${RUNBOOK_PAGE}#${anchor}`;
}

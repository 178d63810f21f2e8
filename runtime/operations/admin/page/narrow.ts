/** Whether the page is shown on a narrow screen, such as a phone's. The style sheets use the same width. */
export function isNarrow(): boolean {
  return matchMedia("(max-width: 760px)").matches;
}

import type { OwnChanges } from "./own-changes.ts";

/** Draws each change as a bar: how long its answer took, or how long it has been waiting. */
export function showTape(tape: HTMLElement, bars: HTMLElement, { newest, late, slowestMs }: OwnChanges): void {
  while (bars.children.length > newest.length) bars.lastElementChild?.remove();
  while (bars.children.length < newest.length) bars.append(document.createElement("i"));
  const now = performance.now();
  for (const [index, change] of newest.entries()) {
    const bar = bars.children[index];
    if (!(bar instanceof HTMLElement)) continue;
    bar.style.setProperty("--height", heightOf(change.tookMs ?? now - change.sentAt).toFixed(3));
    bar.className = late.includes(change) ? "waits" : change.problem === undefined ? "" : "refused";
  }
  tape.ariaLabel = `The newest ${newest.length} changes: ${late.length} wait, the slowest answer took ${Math.round(slowestMs)} ms`;
}

/** From 0 to 1 in powers of ten: 1 ms is at the bottom, and 10 s at the top. */
function heightOf(ms: number): number {
  return Math.min(1, Math.max(0.04, Math.log10(Math.max(1, ms)) / 4));
}

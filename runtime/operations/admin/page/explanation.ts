import type { SeriesId } from "../series.ts";
import { element } from "./element.ts";

/** The descriptions of each line's metrics. The bundler fills them in, so that the page does not carry all metrics. */
declare const SERIES_MEANINGS: Readonly<Record<SeriesId, readonly string[]>>;

/** Creates a heading that opens by a click, a touch or a key, and then shows its explanation. */
export function explained(heading: HTMLElement, ...explanation: readonly HTMLElement[]): HTMLDetailsElement {
  return element("details", { class: "explained" }, element("summary", {}, heading), ...explanation);
}

/** Explains the lines of a chart with the descriptions of their metrics. Lines of the same metric share one text. */
export function meaningOf(lines: readonly (readonly [SeriesId, string])[]): HTMLElement {
  const labels = new Map<string, readonly string[]>();
  for (const [id, label] of lines)
    for (const text of SERIES_MEANINGS[id]) labels.set(text, [...(labels.get(text) ?? []), label]);
  const entries = [...labels].flatMap(([text, names]) => [
    element("dt", {}, names.join(", ")),
    element("dd", {}, text),
  ]);
  return element("dl", { class: "meaning" }, ...entries);
}

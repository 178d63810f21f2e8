/** The ratios as Markdown. A table is empty if none of its ratios was measured. */
import { factor, table } from "../markdown.ts";
import type { Field, Position, Ratio } from "./figures.ts";
import { isAt, shapeTitle, stackTitle } from "./lookup.ts";
import { comparisons } from "./ratios.ts";

/** hawser beside other stores. */
export function ratioTable(ratios: readonly Ratio[]): string {
  const rows = comparisons.flatMap((comparison) => {
    const ratio = find(ratios, comparison, comparison.field);
    if (ratio === undefined) return [];
    const title = ratio.field === "perSecond" ? comparison.title : `${comparison.title} (less is better)`;
    return [[title, stackTitle({ ...ratio, stack: ratio.rival }), withSpread(ratio)]];
  });
  return rows.length === 0 ? "" : table(["hawser's rate or time", "divided by that of", `ratio ${SPREAD}`], rows, 2);
}

/** A service with a feature beside one without. */
export function costTable(ratios: readonly Ratio[]): string {
  const rows = ratios.flatMap((time) => {
    const rate = time.field === "serverUs" ? find(ratios, time, "perSecond") : undefined;
    return rate === undefined ? [] : [[stackTitle(rate), shapeTitle(rate), withSpread(rate), withSpread(time)]];
  });
  const heads = ["Transfers with a feature, divided by those without", "shape", `rate ${SPREAD}`, "server's time"];
  return rows.length === 0 ? "" : table(heads, rows, 2);
}

function find(ratios: readonly Ratio[], position: Position, field: Field): Ratio | undefined {
  return ratios.find((ratio) => isAt(ratio, position) && ratio.field === field);
}

function withSpread({ median, low, high }: Ratio): string {
  return `${factor(median)} (${factor(low)} to ${factor(high)})`;
}

const SPREAD = "(middle half of the rounds)";

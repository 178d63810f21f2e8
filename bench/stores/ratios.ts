/** Ratios between two stacks. Each round gives one, so a slow minute of the machine cancels out. */
import { median, percentile } from "../measure.ts";
import { isOurs } from "./lookup.ts";
import type { Cell, Ratio, Spread } from "./measurements.ts";

/** The results of one stack in one shape: of all its turns together, and of each. */
export interface Measured {
  readonly summary: Cell;
  readonly rounds: readonly Round[];
}

type Round = Pick<Cell, "perSecond" | "serverUs">;

/** Divides hawser's usual stack by each rival, and each other stack of hawser by the usual one. All have the same shape. */
export function ratiosOf(measured: readonly Measured[]): Ratio[] {
  const usual = measured.find(({ summary }) => summary.stack === "hawser");
  if (usual === undefined) return [];
  return measured
    .filter((each) => each !== usual)
    .map((each) => (isOurs(each.summary.stack) ? divide(each, usual) : divide(usual, each)));
}

function divide({ summary: { workload, shape, stack }, rounds }: Measured, other: Measured): Ratio {
  function spread(field: keyof Round): Spread {
    const each = rounds.map((own, round) => own[field] / Number(other.rounds[round]?.[field]));
    return [median(each), percentile(each, 0.25), percentile(each, 0.75)];
  }
  const serverUs = other.summary.serverUs > 0 ? { serverUs: spread("serverUs") } : {};
  return { workload, shape, stack, other: other.summary.stack, perSecond: spread("perSecond"), ...serverUs };
}

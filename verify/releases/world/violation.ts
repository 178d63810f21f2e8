/** The checks of the oracle. verify/README.md explains each. */
export type Check =
  | "right answers"
  | "right access"
  | "right rows"
  | "right jobs"
  | "right events"
  | "confirmed refusals"
  | "refused slips"
  | "right trials"
  | "kept states"
  | "lossless rollbacks"
  | "equal replays"
  | "edited conversions";

export class Violation extends Error {
  readonly check: Check;

  constructor(check: Check, text: string) {
    super(`${check}: ${text}`);
    this.check = check;
  }
}

/** Runs ordinary comparisons in a special situation, and reports their violations under the check of that situation. */
export async function asCheck(check: Check, situation: string, run: () => Promise<void>): Promise<void> {
  try {
    await run();
  } catch (error) {
    if (!(error instanceof Violation) || error.check === check) throw error;
    throw new Violation(check, `${situation}, ${error.message}`);
  }
}

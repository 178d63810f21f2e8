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
  | "lossless rollbacks";

export class Violation extends Error {
  readonly check: Check;

  constructor(check: Check, text: string) {
    super(`${check}: ${text}`);
    this.check = check;
  }
}

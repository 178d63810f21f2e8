/** The codes of all findings. docs/operating/connection-problems.md explains each. */
export const findingCodes = [
  "name-not-resolved",
  "port-closed",
  "unreachable",
  "silent",
  "closed-at-once",
  "not-zmtp",
  "old-zmtp",
  "wrong-socket-type",
  "server-wants-keys",
  "server-has-no-keys",
  "other-mechanism",
  "server-key-wrong",
  "client-key-refused",
  "handshake-failed",
  "not-hawser",
  "too-new",
  "old-version",
  "no-answer",
  "dropped",
  "unauthorized",
  "refused",
  "overloaded",
  "cluster-unavailable",
  "not-leader",
  "no-leader",
  "leader-address-unknown",
  "leaders-in-circle",
  "not-closed",
  "clock-differs",
  "slow",
] as const;

export type FindingCode = (typeof findingCodes)[number];

/** A problem or a warning, with its solution. */
export interface Finding {
  readonly code: FindingCode;
  /**
   * `problem`: clients are not served at this address. `warning`: clients are served, but something needs attention.
   */
  readonly severity: "problem" | "warning";
  /** Describes the problem in a sentence for people. */
  readonly what: string;
  /** Describes the solution. */
  readonly cure: string;
}

/** The outcome of a step: a value for the next steps, or the problem that ends the visit. */
export type Outcome<Value> =
  | {
      readonly value: Value;
      /** A short description of the result. */
      readonly detail: string;
      readonly warnings?: readonly Finding[];
    }
  | { readonly problem: Finding };

/** Creates the outcome of a failed step, which ends the visit. */
export function problem(code: FindingCode, what: string, cure: string): { readonly problem: Finding } {
  return { problem: { code, severity: "problem", what, cure } };
}

export function warning(code: FindingCode, what: string, cure: string): Finding {
  return { code, severity: "warning", what, cure };
}

/**
 * The id of a lint: something that the language permits but that a schema should avoid. L001 and L002 are errors (see
 * rules.ts), because breaking them is always a mistake. An id is never reused for another lint.
 */
export type LintId =
  | "L010"
  | "L011"
  | "L012"
  | "L013"
  | "L014"
  | "L015"
  | "L016"
  | "L017"
  | "L018"
  | "L019"
  | "L020"
  | "L021"
  | "L022"
  | "L023"
  | "L024"
  | "L025"
  | "L026"
  | "L027"
  | "L028"
  | "L029";

export interface Lint {
  /** The subject of the lint in one or two words. Every diagnostic shows it. */
  readonly topic: string;
  /** Describes a schema without this finding. */
  readonly summary: string;
  /** Why that is better. */
  readonly reason: string;
}

/** Every lint, in the order in which they are listed. */
export const lints: Readonly<Record<LintId, Lint>> = {
  L010: {
    topic: "doc",
    summary: "A doc is a sentence: it begins with a capital letter and ends with a full stop.",
    reason: "Generated code and `hawser explain` show docs below one another.",
  },
  L011: {
    topic: "doc",
    summary: "A doc adds information to the name.",
    reason: "`sessionId: The session's id.` takes a line and tells readers nothing new.",
  },
  L012: {
    topic: "unit",
    summary: "An integer has a `unit` if its name suggests a time or a size.",
    reason: "Otherwise somebody confuses seconds and milliseconds.",
  },
  L013: {
    topic: "no limit",
    summary: "A length or count of 32 bits has an upper limit, unless the frame has a `maxSize`.",
    reason: "Every reader has some limit, and readers with different limits cannot work together.",
  },
  L014: {
    topic: "no effect",
    summary: "A constraint excludes at least one value of the type.",
    reason: "A limit without effect misleads readers.",
  },
  L015: {
    topic: "64 bits",
    summary: "A number that is always a safe integer is `i53` or `u53`, not `i64` or `u64`.",
    reason: "The bytes are the same, and in TypeScript it is a `number` rather than a `bigint`.",
  },
  L016: {
    topic: "signed length",
    summary: "Lengths and counts are unsigned.",
    reason: "Half of the range of a signed one is negative, and every reader must refuse it.",
  },
  L017: {
    topic: "tag gap",
    summary: "Unused tags between others are `reserved`.",
    reason: "Otherwise somebody may reuse the tag of something that was removed.",
  },
  L018: {
    topic: "example",
    summary: "An example differs from the default.",
    reason: "A test vector with the default does not show whether the field was read.",
  },
  L019: {
    topic: "unknown values",
    summary: "An enum says how unlisted values are treated: `unknown: reject` or `keep`.",
    reason: "It decides whether values can be added later, and it cannot be changed in a frozen version.",
  },
  L020: {
    topic: "uuid",
    summary: "A UUID is a `uuid`.",
    reason: "It takes 16 bytes instead of 37, and each UUID has only one form.",
  },
  L021: {
    topic: "pattern",
    summary: "A pattern has no nested repetitions.",
    reason: "Otherwise the time to match a peer's text can double with every character.",
  },
  L022: {
    topic: "lint comment",
    summary: "A `lint: allow` comment suppresses at least one finding.",
    reason: "Otherwise it would hide the next problem in this place.",
  },
  L023: {
    topic: "checksum",
    summary: "A checksum covers bytes that can differ.",
    reason: "Otherwise it is the same in every frame, and finds no damage. `check` and `generate` also warn of this.",
  },
  L024: {
    topic: "range",
    summary: "A bound of a physical range does not round to a step outside that range.",
    reason: "Otherwise encoders refuse the bound itself.",
  },
  L025: {
    topic: "long claims",
    summary: "The claims of a caller take at most 156 bytes, by their lengths and counts.",
    reason:
      "Claims and name share 255 bytes of the log, and longer ones are refused. `check` and `generate` also warn of this.",
  },
  L026: {
    topic: "private claim",
    summary: "No claim is an e-mail address, a phone number or a secret.",
    reason: "The log keeps the claims with each command, and `hawser log` shows them.",
  },
  L027: {
    topic: "wide claim",
    summary: "No claim is an integer of 64 bits.",
    reason:
      "JSON rounds numbers beyond 2^53, so a token that has one is refused, unless it is a text. `check` and `generate` also warn of this.",
  },
  L028: {
    topic: "removed claim",
    summary: "A claim that is removed is `ignorable`.",
    reason:
      "Tokens and files still have it, and their callers would be refused. `check` and `generate` also warn of this.",
  },
  L029: {
    topic: "default of a flag",
    summary: "A default does not turn on the flag of a `when`.",
    reason:
      "A message whose flag is off would have it on in another version. `check` and `generate` also warn of this.",
  },
};

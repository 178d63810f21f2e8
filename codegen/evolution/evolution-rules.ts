/** The id of a rule about changes between two states of a schema. An id is never reused for another rule. */
export type EvolutionRuleId =
  | "C001"
  | "C002"
  | "C003"
  | "C010"
  | "C011"
  | "C012"
  | "C013"
  | "C014"
  | "C020"
  | "C021"
  | "C022"
  | "C030"
  | "C031"
  | "C032"
  | "C033"
  | "C040"
  | "C041"
  | "C042"
  | "C043"
  | "C044"
  | "C045"
  | "C050"
  | "C051"
  | "C052"
  | "C060"
  | "C061"
  | "C062"
  | "C070"
  | "C071"
  | "C072"
  | "C073"
  | "C075"
  | "C076"
  | "C077";

export interface EvolutionRule {
  /** The subject of the rule in one or two words. Every diagnostic shows it. */
  readonly topic: string;
  /** States the rule. */
  readonly summary: string;
  /** Tells people what `hawser check` does about such a change. */
  readonly verdict: string;
  /** The option of `hawser check` that allows such a change, if there is one. */
  readonly allowedBy?: "--allow" | "--allow-source";
}

/** The rules that compare a schema with its lock or with another state of it. */
export const evolutionRules: Readonly<Record<EvolutionRuleId, EvolutionRule>> = {
  C001: {
    topic: "wire",
    summary: "The bytes, scales and offsets of a frozen version do not change.",
    verdict: "refuses",
  },
  C002: {
    topic: "narrower",
    summary: "A frozen version accepts every value that it accepted before, and its `maxSize` does not shrink.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow",
  },
  C003: {
    topic: "wider",
    summary: "A frozen version sends no values that older programs refuse, and its `maxSize` does not grow.",
    verdict: "warns",
    allowedBy: "--allow",
  },
  C010: {
    topic: "new member",
    summary: "A draft version may get new messages, cases and enum values.",
    verdict: "allows",
  },
  C011: { topic: "new field", summary: "A draft version may get new fields.", verdict: "allows" },
  C012: { topic: "new field", summary: "A new field is optional or has a default.", verdict: "refuses, as V005" },
  C013: {
    topic: "new member",
    summary: "A frozen version gets no new cases or enum values. It gets new messages only if frames carry no version.",
    verdict: "refuses; warns where the enum keeps unknown values",
    allowedBy: "--allow",
  },
  C014: {
    topic: "field of an answer",
    summary: "A new or removed field in the answer of a frozen flow has `ignorable: true` or `false`.",
    verdict: "refuses",
  },
  C020: {
    topic: "deleted",
    summary: "The parts of a frozen version stay in the schema; newer versions can remove them.",
    verdict: "refuses",
  },
  C021: {
    topic: "used before",
    summary: "A tag or name is never reused for something else.",
    verdict: "refuses",
  },
  C022: { topic: "tag", summary: "A tag does not change.", verdict: "refuses" },
  C030: {
    topic: "renamed",
    summary: "A name that programs use does not change.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow-source",
  },
  C031: {
    topic: "alias",
    summary: "An alias may be replaced by its type, and a type by an alias.",
    verdict: "allows",
  },
  C032: {
    topic: "enum and union",
    summary: "An enum may become a union whose cases of the frozen version are empty.",
    verdict: "allows",
  },
  C033: {
    topic: "struct",
    summary: "A struct is not replaced by its fields, and fields are not replaced by a struct.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow-source",
  },
  C040: { topic: "presence", summary: "A field stays optional, or stays required.", verdict: "refuses" },
  C041: {
    topic: "presence",
    summary: "A draft version may require a field that is optional in an older one, if it has a default.",
    verdict: "allows",
  },
  C042: {
    topic: "default",
    summary: "The value that readers see instead of a missing field does not change.",
    verdict: "refuses",
  },
  C043: {
    topic: "ignorable",
    summary: "A field that is `ignorable` stays `ignorable`.",
    verdict: "warns",
    allowedBy: "--allow",
  },
  C044: { topic: "prefix", summary: "A length or count stays signed, or stays unsigned.", verdict: "refuses" },
  C045: {
    topic: "unit",
    summary: "The `unit` or `as` of a number is not replaced by another.",
    verdict: "warns",
    allowedBy: "--allow",
  },
  C050: {
    topic: "version status",
    summary: "A frozen version stays declared, as frozen or retired.",
    verdict: "refuses",
  },
  C051: { topic: "field order", summary: "A new field comes last.", verdict: "refuses, as V004" },
  C052: {
    topic: "lock",
    summary: "A frozen version is locked, and its examples do not change.",
    verdict: "refuses, unless allowed; warns where the schema has no lock",
    allowedBy: "--allow",
  },
  C060: {
    topic: "flow",
    summary:
      "A flow keeps its answers, `match`, `more`, `end`, `last`, `counter`, `cancel` and `failure`. It can gain the last two with new messages, but `failure` only if frames carry a version. In a protocol with flows, a message that had none does not become a request.",
    verdict: "refuses, unless allowed; warns of other answers and of another `match`",
    allowedBy: "--allow",
  },
  C061: {
    topic: "prose",
    summary:
      "Docs, deprecations, further examples and the order of definitions may change. Units may be added and removed.",
    verdict: "allows",
  },
  C062: {
    topic: "versions",
    summary: "`calls.versions` is not added to a frozen version, and neither changed nor removed.",
    verdict: "refuses",
  },
  C070: { topic: "key", summary: "A table keeps its key.", verdict: "refuses" },
  C071: {
    topic: "index",
    summary: "Indexes may be added, changed and removed, because a server builds them from the rows.",
    verdict: "allows",
  },
  C072: {
    topic: "timer",
    summary: "A timer keeps its name and the type of its key.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow",
  },
  C073: {
    topic: "unique",
    summary: "An index is unique in the same frozen versions as before.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow",
  },
  C075: {
    topic: "caller",
    summary: "`caller` is added in a version that is not frozen yet, and is never removed.",
    verdict: "refuses, unless allowed",
    allowedBy: "--allow",
  },
  C076: { topic: "status", summary: "A refusal keeps its HTTP status.", verdict: "warns", allowedBy: "--allow" },
  C077: {
    topic: "substitute",
    summary: "A value of a frozen version keeps its `olderAs`, if the results of commands can have it.",
    verdict: "warns",
    allowedBy: "--allow",
  },
};

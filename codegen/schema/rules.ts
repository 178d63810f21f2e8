/**
 * The id of a rule of the schema language. The letter stands for its subject. An id is never reused for another rule.
 */
export type RuleId =
  | "S001"
  | "S002"
  | "S003"
  | "S004"
  | "S005"
  | "S006"
  | "S007"
  | "S010"
  | "S011"
  | "S012"
  | "S013"
  | "S014"
  | "I001"
  | "I002"
  | "I003"
  | "I004"
  | "V001"
  | "V002"
  | "V003"
  | "V004"
  | "V005"
  | "V006"
  | "V007"
  | "V008"
  | "V009"
  | "V010"
  | "V011"
  | "V012"
  | "V013"
  | "U001"
  | "U002"
  | "U003"
  | "U004"
  | "T001"
  | "T002"
  | "T003"
  | "T004"
  | "T005"
  | "T006"
  | "P001"
  | "P002"
  | "P003"
  | "P004"
  | "P005"
  | "P006"
  | "P007"
  | "P008"
  | "P009"
  | "P010"
  | "P011"
  | "P012"
  | "P013"
  | "P014"
  | "P015"
  | "B001"
  | "B002"
  | "R001"
  | "R002"
  | "R003"
  | "R004"
  | "R005"
  | "R006"
  | "R007"
  | "E001"
  | "E002"
  | "E003"
  | "E004"
  | "E005"
  | "E006"
  | "E007"
  | "F001"
  | "F002"
  | "F003"
  | "F004"
  | "F005"
  | "F006"
  | "F007"
  | "F008"
  | "F009"
  | "F010"
  | "F011"
  | "F012"
  | "F013"
  | "F014"
  | "D001"
  | "D002"
  | "D003"
  | "D004"
  | "D005"
  | "D006"
  | "D007"
  | "D008"
  | "D009"
  | "D010"
  | "D012"
  | "H001"
  | "H002"
  | "H003"
  | "H004"
  | "N001"
  | "N002"
  | "N003"
  | "A001"
  | "A002"
  | "A003"
  | "A004"
  | "K020"
  | "K021"
  | "G001"
  | "G002"
  | "L001"
  | "L002";

export interface Rule {
  /** The subject of the rule in one or two words. Every diagnostic shows it. */
  readonly topic: string;
  /** Describes a schema that satisfies the rule. */
  readonly summary: string;
}

/** Every rule for a schema, except those that compare it with a released one. */
export const rules: Readonly<Record<RuleId, Rule>> = {
  S001: { topic: "yaml", summary: "The file is well-formed YAML 1.2 with one document." },
  S002: { topic: "tab", summary: "Indentation uses spaces." },
  S003: { topic: "duplicate key", summary: "A key appears once in its mapping." },
  S004: {
    topic: "yaml feature",
    summary: "A schema uses no anchors, aliases, merge keys or tags, and its keys are plain names.",
  },
  S005: { topic: "schema", summary: "The file contains a mapping." },
  S006: { topic: "too large", summary: "The file is at most 16 MiB and at most 32 levels deep." },
  S007: { topic: "format", summary: "The file is a schema of hawser, and not a `.proto` or `.ksy` file." },
  S010: { topic: "shape", summary: "A value has the type and form that its key requires." },
  S011: { topic: "key", summary: "A schema uses only keys that the language has." },
  S012: { topic: "key", summary: "Required keys are present. What only drafts have needs no `doc` and no `packing`." },
  S013: { topic: "choice", summary: "A value is one of the allowed ones." },
  S014: {
    topic: "name",
    summary: "Types, values, cases and messages are UpperCamelCase; fields, families and flows are lowerCamelCase.",
  },

  I001: {
    topic: "import",
    summary: "An import names a readable file by a relative path or a package, and imports do not form a cycle.",
  },
  I002: { topic: "import", summary: "An imported file has the types and families that the import names." },
  I003: { topic: "import", summary: "A name is defined only once in a schema and its imports." },
  I004: {
    topic: "import",
    summary: "Imported fields that share a byte have the `bitOrder` of the schema, and imported flags its `trueByte`.",
  },

  V001: { topic: "version gap", summary: "Versions run 1, 2, 3, … without gaps." },
  V002: { topic: "version", summary: "A version in `since`, `removed` or `deprecated` is declared under `versions`." },
  V003: {
    topic: "lifetime",
    summary: "A definition exists only in versions that have its container, and is not removed before it is added.",
  },
  V004: {
    topic: "field order",
    summary: "New fields come last, or take the place of a constant that their version removes.",
  },
  V005: {
    topic: "default",
    summary: "A field that some version of its message lacks is optional, constant or padding, or has a default.",
  },
  V006: { topic: "no effect", summary: "`default` and `ignorable` are only used if some version lacks the field." },
  V007: {
    topic: "version on the wire",
    summary:
      "With more than one version the frame carries the version, and every version fits it. A `version<T>` has the same place and type in all frames.",
  },
  V008: {
    topic: "availability",
    summary: "Every version that has a field also has the field's types, and the enum value of a constant.",
  },
  V009: {
    topic: "version status",
    summary: "From oldest to newest, versions are retired, then frozen, then draft. At least one is not retired.",
  },
  V010: {
    topic: "default",
    summary: "A field with `by` has no default, which would fit only one of its types. Otherwise `check` warns.",
  },
  V011: {
    topic: "earlier form",
    summary:
      "`before` names only versions after the definition's first one. Its field is not referred to by another field, and its old names are not names of other fields.",
  },
  V012: {
    topic: "earlier form",
    summary:
      "With `before`, each newer form accepts all values of the older one. Only integers, lengths, counts and limits grow, and a field can become optional.",
  },
  V013: { topic: "substitute", summary: "`olderAs` names a value that exists in the version before `since`." },

  U001: { topic: "duplicate tag", summary: "A tag has one meaning in its enum, union or family." },
  U002: { topic: "tag range", summary: "A tag fits the type that carries it." },
  U003: {
    topic: "reserved",
    summary: "A reserved tag or name is not used again, and belongs to an existing family.",
  },
  U004: {
    topic: "unlisted tags",
    summary: "At most one message of a family has `unknown: keep`, in place of its `tag`, and some tag is left for it.",
  },

  T001: { topic: "type", summary: "A type is well-formed; only fields are optional." },
  T002: { topic: "type", summary: "A type that is used is declared under `types`." },
  T003: { topic: "map key", summary: "Keys of a map are strings." },
  T004: {
    topic: "message type",
    summary: "`message<L>` is used in a field of a message, and the family has messages that it can contain.",
  },
  T005: {
    topic: "rest",
    summary:
      "A value of length `rest` comes last in its message, struct or length, is not optional, and is not an element. `check` warns of bytes after a nested `when: rest`.",
  },
  T006: {
    topic: "null",
    summary: "In `null<n, T>`, T is an integer or has a length prefix, and that number can be n.",
  },

  P001: {
    topic: "earlier field",
    summary:
      "A length, `when`, `by` or `check` names an earlier field. In a named type it can be a field of the type's container.",
  },
  P002: {
    topic: "earlier field",
    summary:
      "The field that a length, `when` or `by` refers to is always present and has a suitable type. `check` warns of a listed text that the field can never have. A variable-size length does not cover padding; if the padding is in a nested message or a union's case, encoders limit the length to its shortest form.",
  },
  P003: {
    topic: "part of a frame",
    summary:
      "`tag<T>`, `version<T>`, `length<L>`, `check<T, name>` and `align<n>` are only used as fields. There is at most one tag and one version, both in the header.",
  },
  P004: {
    topic: "frame",
    summary: "A header takes the place of magic, version and tag, and a trailer has a fixed size.",
  },
  P005: {
    topic: "function",
    summary:
      "A schema has `functions` if and only if it uses a custom function. Every other checksum is a built-in one.",
  },
  P006: {
    topic: "inline",
    summary: "`inline` is used on a struct, and only the message's tag can choose between inlined structs.",
  },
  P007: {
    topic: "constant",
    summary: "A constant is a number, a text or bytes. It is not optional, and has no constraints, example or default.",
  },
  P008: {
    topic: "missing part",
    summary:
      "`by` and `cases` need each other. `fill` and `terminator` need a fixed size, `longer` needs an unsigned integer, and `bytesMax` and `overlong` need a varint. In a union, `unknown: keep` needs a `size`, and `invalid: keep` needs `unknown: keep`.",
  },
  P009: {
    topic: "number",
    summary:
      "Lengths, tags and conditions have at most 53 bits. Only fields and elements share a byte. A checksum fits its type.",
  },
  P010: {
    topic: "computed number",
    summary:
      "An encoder can compute every length and checksum, no `when` or `by` depends on them, and a checksum covers some bytes.",
  },
  P011: {
    topic: "outer field",
    summary:
      "An outer field that a named type refers to is always present, is set by the program, and has the same type wherever the named type is used.",
  },
  P012: {
    topic: "form",
    summary:
      "`encoding` is for a string, `padding` for `align<n>`, and `trailingZeros` for a `sized<L, T>` whose T has a fixed size.",
  },
  P013: {
    topic: "scale",
    summary:
      "`scale` and `offset` are decimal numbers or fractions on an integer type. That integer is not a length, tag, checksum or constant, and no `when` or `by` refers to it.",
  },
  P014: {
    topic: "precision",
    summary:
      "A physical value is at most 2^49 steps of its scale away from 0, so that a double determines its raw number exactly.",
  },
  P015: {
    topic: "shared length",
    summary:
      "The length of a value with `trailingZeros: omit` serves only that value. Otherwise `check` warns, because encoders refuse some decoded messages.",
  },

  B001: { topic: "line", summary: "A line has an escaping or a delimiter. `escaped` lists bytes, and is for `hdlc`." },
  B002: { topic: "opening", summary: "`openings` names families, and an opening has no openings itself." },

  R001: { topic: "constraint", summary: "A constraint suits its type, such as `range` for an integer." },
  R002: {
    topic: "range",
    summary: "The lower end of a range is not above the upper one, and a range has at least one end.",
  },
  R003: { topic: "range", summary: "A range lies within the values of its type." },
  R004: { topic: "pattern", summary: "A pattern is a regular expression of JavaScript with the flag u." },
  R005: {
    topic: "no effect",
    summary: "`check` needs a constraint, `unit` needs a number, and `as` needs an integer with a unit of time.",
  },
  R006: { topic: "not", summary: "`not` lists values of the type, each once." },
  R007: { topic: "constraint", summary: "Constraints together allow at least one value." },

  E001: { topic: "example", summary: "An example only names existing fields, values and cases." },
  E002: { topic: "value", summary: "An example or default is a value of its type." },
  E003: { topic: "value", summary: "An example or default satisfies the constraints." },
  E004: {
    topic: "example",
    summary: "Every field has an example, or a type with one. In a draft, hawser makes one up if it can.",
  },
  E005: { topic: "value", summary: "An example or default of a struct or union has all required fields." },
  E006: { topic: "example", summary: "A field that the encoder computes has no example or default." },
  E007: {
    topic: "example",
    summary: "The examples of a message's fields give a valid frame. Otherwise it gets no vectors, and a warning.",
  },

  F001: {
    topic: "flow",
    summary:
      "A flow names messages, each of which exists in exactly one family, or in both `request` and `response`. A service's answers may share their names.",
  },
  F002: { topic: "flow", summary: "Every message of a flow has the field to match on." },
  F003: { topic: "flow", summary: "The field to match on has the same type everywhere and is never absent." },
  F004: {
    topic: "refusal",
    summary: "A flow does not list a message as both an answer and a refusal, and jobs have no refusals.",
  },
  F005: {
    topic: "service",
    summary: "In a service each command, query and job type is the `ask` of exactly one flow.",
  },
  F006: {
    topic: "service",
    summary: "In a service `result` answers `command`, `queryResult` answers `query`, and `workResult` answers `work`.",
  },
  F007: {
    topic: "from",
    summary:
      "A message with `from` has no fields of its own. `from` names a family that has the message in all its versions.",
  },
  F008: {
    topic: "flow",
    summary:
      "A list under `last` names answers of its flow, but not all of them. A service has no `calls`, and each of its flows has one request and one answer.",
  },
  F009: {
    topic: "several requests",
    summary:
      "`more` and `end` need each other. `more` names messages of the family that asks, which start no flow, and `end` names some of them.",
  },
  F010: {
    topic: "marked end",
    summary:
      "The condition of `last` or `end` is on a flag, integer, enum or text that each of its messages always has, with the same type.",
  },
  F011: {
    topic: "stream",
    summary:
      "`counter` and `quiet` need `more` or `last`. The counter is an unsigned integer that each counted message always has, with the same type.",
  },
  F012: {
    topic: "order",
    summary:
      "A flow of a protocol has either `match` or `inOrder: true`. Flows that share `calls`, a cancel or a message of `more` have the same one.",
  },
  F013: {
    topic: "calls",
    summary:
      "The messages of `calls` and `cancel` have no other use, and no required field but the one to match on. All but `failure` need `match`.",
  },
  F014: {
    topic: "versions",
    summary:
      "With `calls.versions`, both messages and a header of fixed size are the same in all versions. The header has the length, the version, the tag and the field to match on, each in whole bytes. There is no checksum and no trailer.",
  },

  D001: { topic: "table", summary: "A schema with tables has no family `row`, no header and no trailer." },
  D002: { topic: "table", summary: "A row is a struct, and has the fields of its key and indexes." },
  D003: { topic: "key", summary: "The parts of a key are strings, bytes, UUIDs, integers, bools or enums." },
  D004: {
    topic: "key",
    summary: "The fields of a key are required, and exist in every version of their table or timer.",
  },
  D005: { topic: "timer", summary: "The key of a timer is a named type." },
  D006: {
    topic: "unique",
    summary: "Only a unique index has `since` or `removed`, and its required fields exist wherever it is unique.",
  },
  D007: { topic: "system tables", summary: "Only a service has `systemTables`." },
  D008: { topic: "caller", summary: "Only a service has `caller`, which names a struct." },
  D009: { topic: "caller", summary: "A schema with `caller` has no family `callerClaims`, no header and no trailer." },
  D010: { topic: "status", summary: "`statuses` names refusals of commands and queries." },
  D012: {
    topic: "old clients",
    summary: "Each frozen version can represent the answers that are built from stored rows. Otherwise `check` warns.",
  },

  H001: {
    topic: "short form",
    summary: "The types, tables, calls and answers of a short file are complete and unambiguous.",
  },
  H002: {
    topic: "question",
    summary: "A short file resolves each ambiguous change with `was`, `fallback` or `replaces`.",
  },
  H003: { topic: "history", summary: "A short file has the history and the lock of the release that it names." },
  H004: {
    topic: "released",
    summary: "A short file changes released definitions only in ways that stay compatible with old rows and clients.",
  },

  N001: { topic: "name clash", summary: "All generated TypeScript types have different names." },
  N002: {
    topic: "reserved name",
    summary:
      "Generated code can use each name. A field can have the name of a reserved word, such as `class`. `check` warns of a case `Unknown` in a union with `unknown: keep`.",
  },
  N003: { topic: "name case", summary: "Names in one place differ in more than case." },

  A001: { topic: "amplification", summary: "Every entry of a list or map takes at least one byte on the wire." },
  A002: { topic: "recursion", summary: "If types contain themselves, one of them has a `depth`." },
  A003: { topic: "depth", summary: "A type with a `depth` contains itself, and has finite values." },
  A004: {
    topic: "size",
    summary:
      "The smallest value of a type or message has at most 2^18 values and 64 MiB, and a message fits `maxSize`.",
  },
  K020: {
    topic: "bits",
    summary:
      "Only integers share bytes, also those in structs and lists, and frames end at a whole byte. In a bit-packed version floats, simple texts and bytes, maps and unions without a size share bytes too.",
  },
  K021: {
    topic: "bit order",
    summary:
      "The fields between two byte boundaries have the same bit order. `check` warns where a number's own order is ignored.",
  },

  G001: { topic: "codec", summary: "A codec can be generated for every version, and its decoder reads the vectors." },
  G002: { topic: "encoder", summary: "The encoders can be generated, and write the vectors. Otherwise `check` warns." },

  L001: { topic: "unused", summary: "Every type is used." },
  L002: { topic: "missing doc", summary: "A field has a doc, unless its type is a named type or only drafts have it." },
};

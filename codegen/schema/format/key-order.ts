/** The keys from the root of a schema to a value. Positions in lists are texts too. */
export type SchemaPath = readonly string[];

/** The kind of definition that a mapping is; `undefined` for values and for mappings whose keys are names. */
export type DefinitionKind =
  | "calls"
  | "case"
  | "pair"
  | "field"
  | "flow"
  | "frame"
  | "index"
  | "line"
  | "message"
  | "table"
  | "timer"
  | "type"
  | "value"
  | "version";

/** The kind of definition at a path. */
export function definitionAt(path: SchemaPath): DefinitionKind | undefined {
  const [section = "", , third = ""] = path;
  switch (section) {
    case "frame":
      if (path.length === 1) return "frame";
      if (path[1] === "line") return path.length === 2 ? "line" : undefined;
      if (path[1] === "openings") return undefined;
      return path.length === (path[1] === "heads" || path[1] === "headers" ? 4 : 3) ? "field" : undefined;
    case "versions":
      return path.length === 2 ? "version" : undefined;
    case "flows":
      if (path.length === 2) return "flow";
      return path.length === 3 && third === "cancel" ? "pair" : undefined;
    case "calls":
      return path.length === 1 ? "calls" : path.length === 2 ? "pair" : undefined;
    case "tables":
      if (path.length === 2) return "table";
      return path.length === 4 && third === "indexes" ? "index" : undefined;
    case "timers":
      return path.length === 2 ? "timer" : undefined;
    case "messages":
      if (path.length === 3) return "message";
      return path.length === 5 && path[3] === "fields" ? "field" : undefined;
    case "types":
      if (path.length === 2) return "type";
      if (path.length === 4) return partsOfTypes[third];
      return path.length === 6 && third === "cases" && path[4] === "fields" ? "field" : undefined;
    default:
      return undefined;
  }
}

const partsOfTypes: Readonly<Record<string, DefinitionKind>> = { struct: "field", values: "value", cases: "case" };

/**
 * Sorts the keys of a definition: first its type, then versions, limits, examples and doc. Containers of definitions
 * have their `doc` first. Names keep their order, which is the order on the wire.
 */
export function inKeyOrder<Entry>(
  path: SchemaPath,
  entries: readonly Entry[],
  keyOf: (entry: Entry) => string,
): Entry[] {
  const kind = definitionAt(path);
  if (kind === undefined) return [...entries];
  const order = keyOrders[kind];
  const rank = (entry: Entry): number => {
    const index = order.indexOf(keyOf(entry));
    return index < 0 ? order.length : index;
  };
  return entries.toSorted((a, b) => rank(a) - rank(b));
}

const lifetime = ["since", "removed", "deprecated"];
const varintForm = ["bytesMax", "overlong"];
const contentForm = ["encoding", "trailingZeros", "bytesMin"];
const constraints = ["range", "finite", "not", "length", "characters", "count", "pattern", "check"];

const keyOrders: Readonly<Record<DefinitionKind, readonly string[]>> = {
  version: ["status", "packing", "wire", "doc"],
  frame: [
    "magic",
    "version",
    "tag",
    "byteOrder",
    "bitOrder",
    "trueByte",
    "maxSize",
    "trailing",
    "line",
    "openings",
    "header",
    "head",
    "headers",
    "heads",
    "trailer",
    "tail",
  ],
  line: ["escaping", "escaped", "delimiter"],
  type: [
    "type",
    "longer",
    "scale",
    "offset",
    ...varintForm,
    ...contentForm,
    "depth",
    ...lifetime,
    "as",
    "unit",
    ...constraints,
    "before",
    "example",
    "doc",
    "enum",
    "union",
    "size",
    "struct",
    "unknown",
    "invalid",
    "values",
    "cases",
    "reserved",
  ],
  field: [
    "type",
    "scale",
    "offset",
    "by",
    "cases",
    "inline",
    "fill",
    "terminator",
    ...varintForm,
    ...contentForm,
    "padding",
    "value",
    "when",
    ...lifetime,
    "default",
    "elsewhere",
    "ignorable",
    "dropped",
    "unit",
    ...constraints,
    "before",
    "example",
    "doc",
  ],
  message: ["tag", "unknown", ...lifetime, "from", "doc", "fields", "examples"],
  case: ["tag", ...lifetime, "doc", "fields"],
  value: ["tag", ...lifetime, "olderAs", "doc"],
  flow: ["ask", "more", "end", "answer", "last", "refusal", "match", "inOrder", "counter", "quiet", "cancel", "doc"],
  calls: ["versions", "cancel", "failure"],
  pair: ["ask", "answer"],
  table: ["tag", "row", "key", "indexes", ...lifetime, "doc"],
  index: ["fields", "unique", "since", "removed"],
  timer: ["key", "since", "removed", "doc"],
};

import { type Definition, doc, nodesOf, withoutUnused } from "./draw.ts";

/** Makes a schema smaller for as long as it keeps its fault. A step that has failed is not tried again until the next round. */
export function shrink(schema: Definition, stillFails: (schema: Definition) => boolean): Definition {
  let smallest = schema;
  for (let round = 0; round < 2; round++) {
    const failed = new Set<string>();
    const works = ({ id, result }: Candidate) => stillFails(result) || !failed.add(id);
    for (
      let next = simpler(smallest, failed).find(works);
      next !== undefined;
      next = simpler(smallest, failed).find(works)
    )
      smallest = next.result;
  }
  return smallest;
}

interface Candidate {
  readonly id: string;
  readonly result: Definition;
  readonly size: number;
}

/** A change of the node at a path, with a name that stays the same while other parts of the schema go. */
type Edit = readonly [path: readonly string[], name: string, change: (node: Definition) => void];

/** Every schema that is one step simpler, the smallest first. */
function simpler(schema: Definition, failed: ReadonlySet<string>): readonly Candidate[] {
  const text = JSON.stringify(schema);
  const edits = [
    ...wholeEdits(schema),
    ...[...nodesOf(schema)].flatMap(([node, path]) => nodeEdits(schema, node, path)),
  ];
  const candidates = edits.flatMap(([path, name, change]): Candidate[] => {
    const id = `${path} ${name}`;
    if (failed.has(id)) return [];
    const copy: Definition = JSON.parse(text);
    change(path.reduce((node, key) => node[key] as Definition, copy));
    for (const [node] of nodesOf(copy)) if (JSON.stringify(node["fields"]) === "{}") delete node["fields"];
    const result = withoutUnused(copy);
    const size = JSON.stringify(result).length;
    return size < text.length ? [{ id, result, size }] : [];
  });
  return candidates.sort((one, other) => one.size - other.size);
}

const ages = ["since", "removed", "deprecated", "default", "elsewhere", "ignorable"];
const service = ["flows", "tables", "timers", "caller", "statuses", "systemTables"];
const small = { type: "u8", example: 1, doc };

function drop(node: unknown, keys: readonly string[]): void {
  for (const key of keys) Reflect.deleteProperty(node as object, key);
}

function wholeEdits(schema: Definition): readonly Edit[] {
  const withoutVersions = (copy: Definition) => {
    drop(copy, ["versions"]);
    drop(copy["frame"], ["version"]);
    for (const [node] of nodesOf(copy)) drop(node, ages);
  };
  const withoutHeader = (copy: Definition) => {
    drop(copy["frame"], ["header", "headers"]);
    Object.assign(copy["frame"] as Definition, { tag: "u8" });
  };
  const sequences = [...nodesOf(schema)].filter(
    ([node, path]) => /^(fields|struct)$/.test(path.at(-1) ?? "") && !Array.isArray(node),
  );
  const tag = /"tag["<]/.test(JSON.stringify(schema["frame"])) && { tag: 1 };
  const alone = ([fields, path]: (typeof sequences)[number]): Edit => [
    [],
    `only ${path}`,
    (copy) => {
      drop(copy, service);
      copy["messages"] = { m: { M: { ...tag, doc, fields: structuredClone(fields) } } };
    },
  ];
  return [
    [[], "versions", withoutVersions],
    [[], "header", withoutHeader],
    [[], "service", (copy) => drop(copy, service)],
    ...sequences.map(alone),
  ];
}

function nodeEdits(schema: Definition, node: Definition, path: readonly string[]): readonly Edit[] {
  if (path.includes("example") || path.includes("default") || Array.isArray(node)) return [];
  const keys = Object.keys(node).filter((key) => !["doc", "protocol", "status", "packing"].includes(key));
  const without = (some: readonly string[]): Edit => [path, `without ${some}`, (one) => drop(one, some)];
  // Fields that share a byte, or that use each other, go together.
  if (!("doc" in node))
    return keys.flatMap((_, from) => keys.slice(from).map((__, more) => without(keys.slice(from, from + more + 1))));
  const groups = [
    ages,
    ["by", "cases", "inline"],
    ["scale", "offset", "unit"],
    ["size", "unknown", "invalid"],
    ["range", "not", "check"],
  ];
  const type = typeof node["type"] === "string" ? node["type"] : "";
  const named = (schema["types"] as Readonly<Record<string, Definition>> | undefined)?.[type];
  const inner = JSON.stringify([type, "by" in node && node["cases"]]).match(/\bT\d+\b/g) ?? [];
  const others: Definition[] = [
    ...(path[0] === "types" || "type" in node || "by" in node
      ? [small, { ...small, type: `u${/\d+/.exec(type)}` }]
      : []),
    ...inner.map((name) => ({ type: name, doc })),
    ...[named, ...Object.values(named?.["struct"] ?? {})].filter((one) => one?.type !== undefined),
  ];
  const become = (other: Definition): Edit => [
    path,
    `as ${other["type"]}`,
    (one) => {
      drop(
        one,
        keys.filter((key) => key !== "when" && !ages.includes(key)),
      );
      Object.assign(one, other, "default" in one && "example" in other && { default: other["example"] });
    },
  ];
  const simplifications = [
    [/\?$/, ""],
    [/^(null|sized)<[^,]+, (.*)>/, "$2"],
    [/(\d)[lb]e/, "$1"],
    [/[-+*]\d+/, ""],
    [/<(?:[uivz]\d\d|T\d+)/, "<u8"],
  ] as const;
  const retyped = simplifications.map(
    ([from, to]): Edit => [path, String(from), (one) => Object.assign(one, type && { type: type.replace(from, to) })],
  );
  return [...keys.map((key) => without([key])), ...groups.map(without), ...others.map(become), ...retyped];
}

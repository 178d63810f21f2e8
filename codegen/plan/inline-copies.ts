import { baseOf } from "../model/measure.ts";
import type { VersionModel } from "../model/model.ts";
import type { DecoderFunction, Local, Operation, OperationOf } from "./decoder-operations.ts";

/**
 * Removes the locals that only copy other locals from a function's body. The result is equivalent and easier to read,
 * for languages that throw their errors and have one type for all numbers. In the result, a read can assign to a local
 * that `declare` introduced.
 */
export function inlineCopies({ body }: DecoderFunction, version: VersionModel): readonly Operation[] {
  const replacements = new Map<number, Local>();
  const inline = (operations: readonly Operation[]): readonly Operation[] => {
    const defined = definedIn(operations);
    return operations.flatMap((one, index): Operation[] => {
      if (isSetAtOnce(one)) return [];
      const isGiven = one.op === "set" && one.value.kind === "local" && isSetAtOnce(operations[index - 1]);
      const [copy, original] = isGiven ? [one.into, one.value as Local] : (copyIn(one, defined, version) ?? []);
      if (copy !== undefined && original !== undefined) {
        replacements.set(copy.id, original);
        return [];
      }
      if (one.op === "switch") {
        const cases = one.cases.map((each) => ({ ...each, body: inline(each.body) }));
        return [{ ...one, cases, otherwise: inline(one.otherwise) }];
      }
      if (one.op === "loop") return [{ ...one, body: withOneEntryPath(one) }];
      return "body" in one ? [{ ...one, body: inline(one.body) }] : [one];
    });
  };
  const withOneEntryPath = ({ index, body: operations }: OperationOf<"loop">) => joinEntry(inline(operations), index);
  return replaced(inline(body), replacements) as readonly Operation[];
}

function isSetAtOnce(one: Operation | undefined): boolean {
  return one?.op === "declare" && one.isSetAtOnce === true;
}

/** If an operation only copies a local, returns the redundant local and the one that replaces it. */
function copyIn(one: Operation, defined: ReadonlySet<number>, version: VersionModel): [Local, Local] | undefined {
  if (one.op === "let" && one.value.kind === "scaled") {
    const { number, scale } = one.value;
    return scale.times === 1 && scale.more === 0 ? [one.into, number] : undefined;
  }
  if (one.op !== "set") return undefined;
  const { into, value, isOptional } = one;
  if (value.kind === "local" && isOptional && defined.has(value.id) && !canBeNull(value, version)) return [value, into];
  return undefined;
}

/**
 * Whether a local can be null. Some languages distinguish null from absent, and convert between the two when they copy such
 * a value.
 */
function canBeNull({ type }: Local, version: VersionModel): boolean {
  const base = typeof type === "string" ? undefined : baseOf(type, version);
  return base !== undefined && "extent" in base && base.extent.kind === "prefix" && base.extent.null !== undefined;
}

/** The ids of the locals that these operations assign once. Nested branches are not searched. */
function definedIn(operations: readonly Operation[]): ReadonlySet<number> {
  const assignsOnce = (one: Operation) => one.op !== "declare" && one.op !== "set";
  return new Set(operations.flatMap((one) => ("into" in one && one.into && assignsOnce(one) ? [one.into.id] : [])));
}

/** Gives the key and the value of a map entry one shared error path, which shows the index until the key is read. */
function joinEntry(operations: readonly Operation[], index: Local): readonly Operation[] {
  const [declare, ofKey, ofValue] = operations.slice(-3);
  if (declare?.op !== "declare" || ofKey?.op !== "within" || ofValue?.op !== "within") return operations;
  const { into } = declare;
  if (typeof into.type === "string") return operations;
  const key: Local = { ...into, type: { kind: "optional", by: { kind: "rest" }, step: into.type } };
  return [
    ...operations.slice(0, -3),
    { op: "declare", into: key },
    { op: "within", path: { kind: "entry", key, index }, body: [...ofKey.body, ...ofValue.body] },
  ];
}

/** Copies a node with locals replaced. Each keeps its original type, which describes the value at that point. */
function replaced(node: unknown, replacements: ReadonlyMap<number, Local>): unknown {
  if (Array.isArray(node)) return node.map((one) => replaced(one, replacements));
  if (typeof node !== "object" || node === null) return node;
  if ("kind" in node && node.kind === "local" && "id" in node) {
    const other = replacements.get(Number(node.id));
    return other === undefined ? node : replaced({ ...node, id: other.id, name: other.name }, replacements);
  }
  const entries = Object.entries(node).map(([key, value]) => [
    key,
    withoutLocals.has(key) ? value : replaced(value, replacements),
  ]);
  return Object.fromEntries(entries);
}

const withoutLocals = new Set(["step", "item", "part", "by"]);

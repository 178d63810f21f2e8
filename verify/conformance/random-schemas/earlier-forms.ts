import { type Definition, doc, nodesOf } from "./draw.ts";

/**
 * Gives some fields and aliases an earlier form. The drawn one stays the oldest, so all examples fit, and today's gets wider. `random`
 * is apart from the schema's own, so the rest of a seed's schema is the same with and without this feature.
 */
export function addEarlierForms(schema: Definition, random: () => number): void {
  const last = Object.keys(schema["versions"] ?? {}).length;
  const pick = <Item>(items: readonly Item[]) => items[Math.floor(random() * items.length)] as Item;
  for (const [node, path] of [...nodesOf(schema)]) {
    if (node["doc"] !== doc || path[0] === "frame") continue;
    const first = Number(node["since"] ?? 1);
    if (path.at(-2) === "values" && first > 1 && random() < 0.5) node["olderAs"] = "A";
    if (typeof node["type"] !== "string" || "value" in node || "by" in node || "inline" in node) continue;
    const isField = path.length > 2;
    const before: Record<number, Definition> = {};
    for (let version = first + 1; version <= last; version++) {
      if (random() > 0.2) continue;
      const type = String(node["type"]);
      const limit = ["range", "length", "count"].find((key) => key in node);
      const form: Definition = {};
      const change = pick(["number", "number", "limit", ...(isField ? ["optional", "name"] : [])]);
      if (change === "name") form["name"] = `was${version}${path.at(-1)}`;
      if (change === "optional" && !type.endsWith("?") && !("when" in node))
        [form["type"], node["type"]] = [type, `${type}?`];
      if (change === "limit" && limit !== undefined && !("check" in node)) {
        form[limit] = node[limit];
        delete node[limit];
      }
      const wider = type.replace(/\b(u8|u16|u24|u32|i8|i16|i32)(?=le\b|be\b|\b)/g, (one) =>
        pick([one, ...(WIDER[one] ?? [])]),
      );
      if (change === "number" && wider !== type) [form["type"], node["type"]] = [type, wider];
      if (Object.keys(form).length > 0) before[version] = form;
    }
    if (Object.keys(before).length > 0) node["before"] = before;
  }
}

/** Takes back the change of a definition in the newest version. A new name stays, because examples use it. */
export function undoChange(node: Definition, version: number): void {
  const { [version]: form, ...others } = (node["before"] ?? {}) as Record<number, Definition>;
  if (form === undefined || "name" in form) return;
  Object.assign(node, form, { before: others });
  if (Object.keys(others).length === 0) delete node["before"];
}

const WIDER: Readonly<Record<string, readonly string[]>> = {
  u8: ["u16", "i16", "u32", "v32"],
  u16: ["u24", "u32", "u53", "i32"],
  u24: ["u32", "i53"],
  u32: ["u53", "i53"],
  i8: ["i16", "z32"],
  i16: ["i32", "i53"],
  i32: ["i53"],
};

import { definitionsIn } from "../../emit/c/definitions.ts";
import { valueNames } from "../../emit/c/names.ts";
import type { Shape } from "../../plan/shapes.ts";

/** A type of the custom functions in C. `name` is its spelling. A driver cannot look into an `opaque` one. */
export type OwnType = { readonly name: string } & Readonly<
  | { kind: "plain"; shape: Shape }
  | { kind: "list"; item: OwnType }
  | { kind: "struct"; fields: readonly { readonly field: string; readonly type: OwnType }[] }
  | { kind: "opaque" }
>;

/** Finds the type of each `function<name>` in the source of the custom functions, because schemas do not declare it. */
export function ownTypes(source: string, protocol: string): (functionName: string) => OwnType {
  const typedefs = new Map(
    definitionsIn(source).flatMap(({ code }) => {
      const [, body, name] = /^typedef (.*?) ?(\w+);$/.exec(code.trim().replaceAll(/\s+/g, " ")) ?? [];
      return name === undefined || body === undefined ? [] : [[name, body] as const];
    }),
  );
  const typeOf = (name: string, around: readonly string[]): OwnType => {
    const [shape, body] = [plainShape(name, protocol), typedefs.get(name)];
    if (shape !== undefined) return { name, kind: "plain", shape };
    if (body === undefined || around.includes(name)) return { name, kind: "opaque" };
    const inner = (type: string) => typeOf(type, [...around, name]);
    if (/^\w+$/.test(body)) return { ...inner(body), name };
    const [, item] = /^struct \{ const (\w+) \* ?\w+; size_t \w+; \}$/.exec(body) ?? [];
    if (item === "uint8_t") return { name, kind: "plain", shape: { kind: "bytes" } };
    if (item !== undefined) return { name, kind: "list", item: inner(item) };
    if (!/^struct \{(?: \w+ \w+;)+ \}$/.test(body)) return { name, kind: "opaque" };
    const members = [...body.matchAll(/(\w+) (\w+);/g)];
    return { name, kind: "struct", fields: members.map(([, type = "", field = ""]) => ({ field, type: inner(type) })) };
  };
  return (functionName) => typeOf(`${protocol}_${valueNames(functionName)[0]}`, []);
}

function plainShape(type: string, protocol: string): Shape | undefined {
  const [, unsigned, bits] = /^(u?)int(8|16|32|64)_t$/.exec(type) ?? [];
  if (bits !== undefined) return { kind: "integer", bits: Number(bits) as 8 | 16 | 32 | 64, isSigned: unsigned === "" };
  return new Map<string, Shape>([
    ["bool", { kind: "bool" }],
    ["float", { kind: "float", bits: 32 }],
    ["double", { kind: "float", bits: 64 }],
    [`${protocol}_wire_text`, { kind: "text" }],
    [`${protocol}_wire_bytes`, { kind: "bytes" }],
  ]).get(type);
}

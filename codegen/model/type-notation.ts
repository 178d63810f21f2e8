import type { Length, TypeExpression } from "./type-expression.ts";

/** A type in the notation of schemas. */
export function typeText(type: TypeExpression): string {
  switch (type.kind) {
    case "primitive":
    case "simple":
    case "named":
      return type.name;
    case "fixedBytes":
      return `bytes[${type.byteCount}]`;
    case "string":
      return typeof type.length === "number" ? `string[${type.length}]` : `string<${lengthText(type.length)}>`;
    case "bytes":
    case "message":
    case "length":
      return `${type.kind}<${lengthText(type.length)}>`;
    case "list": {
      const element = typeText(type.element);
      return typeof type.length === "number"
        ? `list[${type.length}, ${element}]`
        : `list<${lengthText(type.length)}, ${element}>`;
    }
    case "map":
      return `map<${lengthText(type.length)}, ${typeText(type.key)}, ${typeText(type.value)}>`;
    case "sized":
      return `sized<${lengthText(type.length)}, ${typeText(type.content)}>`;
    case "null":
      return `null<${type.number}, ${typeText(type.content)}>`;
    case "function":
      return `function<${type.name}>`;
    case "tag":
    case "version":
      return `${type.kind}<${typeText(type.content)}>`;
    case "check": {
      const from = type.from === undefined ? "" : `, ${type.from}${type.isAround ? ".." : ""}`;
      return `check<${typeText(type.content)}, ${type.function}${from}>`;
    }
    case "align":
      return `align<${type.to}>`;
  }
}

/** `u16`, `u32+4`, `headerWords*4+20` */
export function lengthText(length: Length): string {
  if (typeof length !== "object") return String(length);
  const { name, times, more } = length;
  return `${name}${times === 1 ? "" : `*${times}`}${more === 0 ? "" : more > 0 ? `+${more}` : more}`;
}

import type { SchemaDocument } from "../schema/document.ts";

/** `sessionRejected` → `SessionRejected`. Names in a schema are camel case or Pascal case already. */
export function pascalCase(name: string): string {
  return name.charAt(0).toUpperCase() + name.slice(1);
}

/** `SessionRejected` → `sessionRejected`. */
export function camelCase(name: string): string {
  return name.charAt(0).toLowerCase() + name.slice(1);
}

/**
 * The name of a message's generated type. It begins with the family if several families declare the name. A shared answer keeps its
 * name in its own family, so sharing it breaks no program.
 */
export function messageTypeName({ messages }: SchemaDocument, family: string, name: string): string {
  const declaring = Object.keys(messages).filter(
    (one) => Object.hasOwn(messages[one] ?? {}, name) && messages[one]?.[name]?.from === undefined,
  );
  return declaring.join() === family ? name : pascalCase(family) + name;
}

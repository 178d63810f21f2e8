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
 * `sessionID` → `session_id`, for Python and Kaitai. Generated names are released API, so `userIDs` must stay
 * `user_i_ds`.
 */
export function snakeCase(name: string): string {
  return name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, "_").toLowerCase();
}

/** The same for C, Rust and Java, but an acronym keeps its plural or version: `user_ids`, `use_ipv6`. `Engine.speed` → `engine_speed`. */
export function acronymSnakeCase(name: string): string {
  return name.replaceAll(/(?<=[a-z0-9])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])(?!.s(?![a-z])|.v\d)|\W+/g, "_").toLowerCase();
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

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { decodeFileMessage, encodeFileMessage } from "../../generated/removed-values/codec.ts";
import type { Token } from "../../generated/removed-values/messages.ts";
import type { Fields } from "../../runtime/service/machine/conversions/field-converter.ts";

/**
 * The records from which the draft has removed fields, with the values of those fields. A later save may convert, migrate
 * or restore them. The key names the row or job, and the record in it.
 */
export type RemovedValues = ReadonlyMap<string, Fields>;

export function removedValuesIn(store: string): RemovedValues {
  const path = join(store, FILE);
  if (!existsSync(path)) return new Map();
  try {
    const { tokens } = decodeFileMessage(new Uint8Array(readFileSync(path)));
    return new Map(Object.entries(nextValue(tokens.values()) as Record<string, Fields>));
  } catch (cause) {
    throw new Error(`${path} cannot be read. Delete it to go on without the values of removed fields`, { cause });
  }
}

export function storeRemovedValues(store: string, values: RemovedValues): void {
  if (values.size === 0) return;
  const tokens = [...tokensOf(Object.fromEntries(values))];
  writeFileSync(join(store, FILE), encodeFileMessage({ type: "RemovedValues", tokens }));
}

function* tokensOf(value: unknown): Generator<Token> {
  if (value === undefined) yield { type: "Absent" };
  else if (typeof value === "boolean") yield { type: "Flag", value };
  else if (typeof value === "number") yield { type: "Real", value };
  else if (typeof value === "bigint") yield { type: value < 0n ? "Signed" : "Unsigned", value };
  else if (typeof value === "string") yield { type: "Text", value };
  else if (value instanceof Uint8Array) yield { type: "Octets", value };
  else if (Array.isArray(value)) {
    yield { type: "Items", count: value.length };
    for (const item of value) yield* tokensOf(item);
  } else {
    yield { type: "Fields", names: Object.keys(value as Fields) };
    for (const field of Object.values(value as Fields)) yield* tokensOf(field);
  }
}

function nextValue(tokens: Iterator<Token, undefined>): unknown {
  const token = tokens.next().value;
  if (token === undefined) throw new Error("a list or a record is incomplete");
  if (token.type === "Absent") return undefined;
  if (token.type === "Items") return Array.from({ length: token.count }, () => nextValue(tokens));
  if (token.type === "Fields") return Object.fromEntries(token.names.map((name) => [name, nextValue(tokens)]));
  return token.value;
}

const FILE = "removed-values";

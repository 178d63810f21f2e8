import { parseJson, WireError } from "../../runtime/wire/index.ts";
import { isJsonObject, shortened } from "./differences.ts";

/** What an adapter says about one request. */
export type Answer =
  | { readonly kind: "message"; readonly message: unknown }
  | { readonly kind: "hex"; readonly hex: string }
  | { readonly kind: "error"; readonly text: string; readonly details: Readonly<Record<string, unknown>> }
  | { readonly kind: "skip"; readonly reason: string };

/** The adapter gave no valid answer. This never counts as the refusal of a frame. */
export class AdapterError extends Error {
  override readonly name = "AdapterError";
}

/** Parses the answer to the request with this id. Throws AdapterError. */
export function parseAnswer(line: string, id: string): Answer {
  const invalid = (problem: string) => new AdapterError(`the answer ${problem}: ${shortened(line)}`);
  let json: unknown;
  try {
    json = parseJson(line);
  } catch (error) {
    throw error instanceof WireError ? invalid(`is not one line of JSON (${error.message})`) : error;
  }
  if (!isJsonObject(json) || json["id"] !== id) throw invalid('does not repeat the "id" of the request');
  // Many JSON libraries write null for the unset fields of a struct.
  const [kind, ...others] = kinds.filter((key) => json[key] !== undefined && json[key] !== null);
  if (kind === undefined || others.length > 0) throw invalid(`needs exactly one of ${kinds.join(", ")}`);
  const value = json[kind];
  if (kind === "message") return { kind, message: value };
  if (typeof value !== "string") throw invalid(`needs a string as "${kind}"`);
  if (kind === "skip") return { kind, reason: value };
  if (kind === "error")
    return { kind, text: value, details: { code: json["code"], path: json["path"], offset: json["offset"] } };
  if (value.length % 2 !== 0 || /[^0-9a-f]/i.test(value)) throw invalid("needs two hexadecimal digits for each byte");
  return { kind, hex: value.toLowerCase() };
}

const kinds = ["message", "hex", "error", "skip"] as const;

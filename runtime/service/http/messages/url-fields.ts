import { parseJson } from "../../../wire/index.ts";
import { givenTwice, pairsOf } from "../requests/routes.ts";
import type { ListField } from "./api-definition.ts";

/**
 * The JSON of a query whose fields are the parameters of a target: the fields `texts` as they are, and other values as JSON.
 * Throws a `Problem` for a field that is given twice.
 */
export function fieldsOfUrl(
  target: string,
  texts: readonly string[],
  lists: readonly ListField[],
): Readonly<Record<string, unknown>> {
  const given = new Map<string, string[]>();
  for (const [name, text] of pairsOf(target)) {
    if (!given.has(name)) given.set(name, []);
    given.get(name)?.push(text);
  }
  const fields = new Map<string, unknown>();
  for (const [parameter, values] of given) {
    const list = lists.find(({ name }) => parameter === name || parameter === `${name}[]`);
    const name = list?.name ?? parameter;
    if (fields.has(name) || (list === undefined && values.length > 1)) throw givenTwice(name);
    fields.set(name, list ? listOf(list, parameter, values) : jsonOf(values[0] ?? "", texts.includes(name)));
  }
  // Clients send no parameter for an empty list.
  for (const { name, isRequired } of lists) if (isRequired && !fields.has(name)) fields.set(name, []);
  return Object.fromEntries(fields);
}

/** A single `name=…` can be the whole list as JSON. `name[]=…` is always an item, whatever its text looks like. */
function listOf({ name, hasTexts }: ListField, parameter: string, values: readonly string[]): unknown {
  const whole = parameter === name && values.length === 1 ? jsonOf(values[0] ?? "", false) : undefined;
  return whole === null || Array.isArray(whole) ? whole : values.map((text) => jsonOf(text, hasTexts));
}

function jsonOf(text: string, isText: boolean): unknown {
  try {
    return isText ? text : parseJson(text);
  } catch {
    // The name of an enum's value, or NaN, is not JSON without its quotes.
    return text;
  }
}

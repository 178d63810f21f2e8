import { parse } from "yaml";

type Definition = Record<string, unknown>;

/** Completes a schema that has no protocol and no docs. Numbers and texts without an example get one, and versions can be a list of packings. */
export function completed(text: string, protocol = "short"): Definition {
  const { versions, frame = { tag: "u8" }, types = {}, messages, ...others } = parse(text);
  const uses = JSON.stringify([frame, types, messages]);
  const fields = (all: Definition = {}) => mapped(all, (one, name) => field(one, isSpent(name, uses)));
  const member = (one: Definition) => ({
    ...one,
    doc,
    ...("fields" in one && { fields: fields(one["fields"] as Definition) }),
  });
  const type = (one: Definition) => {
    if ("struct" in one) return { ...one, doc, struct: fields(one["struct"] as Definition) };
    const key = "enum" in one ? "values" : "cases";
    return "type" in one ? field(one, false) : { ...one, doc, [key]: mapped(one[key] as Definition, member) };
  };
  const listed = (versions as string[] | undefined)?.map((packing, index) => [
    index + 1,
    { status: "draft", packing, doc },
  ]);
  return {
    ...{ protocol, doc, ...(listed && { versions: Object.fromEntries(listed) }), ...others },
    frame: mapped(frame, (one, key) => (key === "header" || key === "trailer" ? fields(one) : one)),
    types: mapped(types, type),
    messages: { m: mapped(messages, member) },
  };
}

const doc = "d";

function mapped(all: Definition, change: (one: Definition, name: string) => unknown): Definition {
  return Object.fromEntries(Object.entries(all).map(([name, one]) => [name, change(one as Definition, name)]));
}

/** A length leaves the message, and has no example. */
function isSpent(name: string, uses: string): boolean {
  return new RegExp(`(?:bytes|string|list|map|sized)<${name}\\b`).test(uses);
}

function field(written: Definition | string, hasNoValue: boolean): Definition {
  const one = typeof written === "string" ? { type: written } : written;
  const type = String(one["type"]);
  const example = /^(?:sized<[^,]+, )?[ui]\d/.test(type)
    ? 1
    : /^(?:string|bytes)/.test(type)
      ? "ab"
      : /^list.*[ui]\d+.$/.test(type)
        ? [1, 1]
        : undefined;
  return { ...(example !== undefined && !hasNoValue && !("value" in one) && { example }), ...one, doc };
}

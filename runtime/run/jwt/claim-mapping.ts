import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { WireError } from "../../wire/index.ts";
import type { JsonField, JsonShape } from "../../wire/json/shapes.ts";
import type { ClaimsType } from "../claims-type.ts";

/** Finds claims in the payload of a JWT, and brings them from the forms of providers into that of the schema. */
export class ClaimMapping {
  readonly #type: ClaimsType | undefined;
  readonly #paths = new Map<string, string>();

  /** `items`: `NAME=PATH`, from the setting `setting`. Throws `InvalidArgumentError`. */
  constructor(items: readonly string[], setting: string, type: ClaimsType | undefined) {
    this.#type = type;
    const names = [...new Set(["sub", "aud", ...(type?.fields ?? []).map(({ name }) => name)])];
    for (const item of items) {
      const at = item.indexOf("=");
      const [name, path] = [item.slice(0, at).trim(), item.slice(at + 1).trim()];
      if (at === -1 || path === "")
        throw new InvalidArgumentError(`${setting} has ${JSON.stringify(item)}, which is no NAME=PATH`);
      if (!names.includes(name)) {
        const rule = `${type === undefined ? "without caller in the schema " : ""}it can name ${names.join(", ")}`;
        throw new InvalidArgumentError(`${setting} names ${JSON.stringify(name)}, ${rule}`);
      }
      if (this.#paths.has(name)) throw new InvalidArgumentError(`${setting} names ${name} twice`);
      this.#paths.set(name, path);
    }
  }

  /** Where a payload has this claim. */
  pathOf(name: string): string {
    return this.#paths.get(name) ?? name;
  }

  valueOf(name: string, payload: object): unknown {
    return valueAt(payload, this.pathOf(name));
  }

  /** The value of the schema's struct. Claims that do not fit are returned as they are, so the gate refuses them with the reason. */
  claimsOf(payload: object): unknown {
    const type = this.#type;
    if (type === undefined) return undefined;
    const json = fittedRecord(type.fields, type, (name) => {
      const value = this.valueOf(name, payload);
      // RFC 8693, section 4.2: scopes are one text with spaces. Entra calls them `scp`.
      const isScopes = typeof value === "string" && ["scope", "scp"].includes(this.pathOf(name));
      return isScopes && isList(type, name) ? value.split(" ").filter((scope) => scope !== "") : value;
    });
    try {
      return type.read(json);
    } catch (error) {
      if (error instanceof WireError) return json;
      throw error;
    }
  }
}

/** A dot leads into an object, or belongs to a name such as `https://example.com/roles`. The longest name counts first. */
function valueAt(value: unknown, path: string): unknown {
  if (!isObject(value)) return undefined;
  if (Object.hasOwn(value, path)) return value[path] ?? undefined;
  for (let dot = path.lastIndexOf("."); dot > 0; dot = path.lastIndexOf(".", dot - 1)) {
    const name = path.slice(0, dot);
    const found = Object.hasOwn(value, name) ? valueAt(value[name], path.slice(dot + 1)) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

function fittedRecord(fields: readonly JsonField[], type: ClaimsType, find: (name: string) => unknown): object {
  const entries = fields.map(({ name, shape, isOptional, default: otherwise }) => {
    // Providers leave out a list that is empty.
    const isNeededList = type.resolve(shape).kind === "list" && isOptional !== true && otherwise === undefined;
    const value = find(name) ?? (isNeededList ? [] : undefined);
    return [name, value === undefined ? undefined : fitted(value, shape, type)];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function fitted(value: unknown, given: JsonShape, type: ClaimsType): unknown {
  const shape = type.resolve(given);
  if (shape.kind === "record" && isObject(value))
    return fittedRecord(shape.fields, type, (name) => valueAt(value, name));
  if (shape.kind === "list") {
    const item = type.resolve(shape.item);
    const items = [value].flat();
    return item.kind === "enum" ? namesAmong(items, item.names) : items.map((one) => fitted(one, item, type));
  }
  if (shape.kind === "enum")
    return namesAmong([value].flat(), shape.names)[0] ?? (Array.isArray(value) ? undefined : value);
  return Array.isArray(value) && value.length <= 1 ? value[0] : value;
}

/**
 * The values of an enum that a token has, in the order of the schema. Providers add roles of their own, and write `tenant_admin`
 * where a schema must have `TenantAdmin`.
 */
function namesAmong(values: readonly unknown[], names: readonly string[]): readonly string[] {
  const found = values.map((value) => {
    if (typeof value !== "string" || names.includes(value)) return value;
    const [name, another] = names.filter((one) => wordsOf(one) === wordsOf(value));
    return another === undefined ? name : undefined;
  });
  return names.filter((name) => found.includes(name));
}

/** Only the spelling of whole words may differ, so a role `ad-min` that a tenant has made up is no `Admin`. */
function wordsOf(name: string): string {
  return name
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[-_:.]/g, " ")
    .replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

function isList(type: ClaimsType, name: string): boolean {
  return type.fields.some((field) => field.name === name && type.resolve(field.shape).kind === "list");
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

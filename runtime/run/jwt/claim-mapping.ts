import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { WireError } from "../../wire/index.ts";
import type { JsonField, JsonShape } from "../../wire/json/shapes.ts";
import type { ClaimsType } from "../claims-type.ts";
import { isMoved, isObject, isScopes, scopesIn, valueAt } from "./token-values.ts";

/** Finds claims in the payload of a JWT, and converts them from the provider's format to the schema's. */
export class ClaimMapping {
  readonly #type: ClaimsType | undefined;
  readonly #paths = new Map<string, string>();
  /** The enums for which a name that the schema lacks counts as absent. */
  readonly #lenient = new Set<string>();

  /** `items`: `NAME=PATH` or `NAME?=PATH`, from the setting `setting`. Throws `InvalidArgumentError`. */
  constructor(items: readonly string[], setting: string, type: ClaimsType | undefined) {
    this.#type = type;
    const names = [...new Set(["sub", "aud", ...(type?.fields ?? []).map(({ name }) => name)])];
    for (const item of items) {
      const at = item.indexOf("=");
      const isLenient = item[at - 1] === "?";
      const [name, path] = [item.slice(0, isLenient ? at - 1 : at).trim(), item.slice(at + 1).trim()];
      if (at === -1 || path === "")
        throw new InvalidArgumentError(`${setting} has ${JSON.stringify(item)}, which is not of the form NAME=PATH`);
      if (!names.includes(name)) {
        const rule = `${type === undefined ? "without caller in the schema " : ""}it can name ${names.join(", ")}`;
        throw new InvalidArgumentError(`${setting} names ${JSON.stringify(name)}, ${rule}`);
      }
      if (this.#paths.has(name)) throw new InvalidArgumentError(`${setting} names ${name} twice`);
      if (isLenient && !isOptionalEnum(type, name))
        throw new InvalidArgumentError(`${setting} has ${name}?=, but ${name} is not an optional enum of the schema`);
      this.#paths.set(name, path);
      if (isLenient) this.#lenient.add(name);
    }
  }

  /** Where a payload has this claim. */
  pathOf(name: string): string {
    return this.#paths.get(name) ?? name;
  }

  valueOf(name: string, payload: object): unknown {
    return valueAt(payload, this.pathOf(name));
  }

  /** The paths of the schema's claims that every token must have. */
  get neededPaths(): readonly string[] {
    const type = this.#type;
    const needed = type?.fields.filter((field) => !mayBeLeftOut(field) && !isList(type, field.name)) ?? [];
    return needed.map(({ name }) => this.pathOf(name));
  }

  /** The paths of the schema's claims that the provider has left out of this token because of their size. */
  movedPaths(payload: object): readonly string[] {
    const paths = (this.#type?.fields ?? []).map(({ name }) => this.pathOf(name));
    return paths.filter((path) => valueAt(payload, path) === undefined && isMoved(payload, path));
  }

  /**
   * Returns the value of the schema's struct. Claims that do not fit are returned as they are, so the gate refuses them
   * with the reason.
   */
  claimsOf(payload: object): unknown {
    const type = this.#type;
    if (type === undefined) return undefined;
    const json = fittedRecord(type.fields, type, this.#lenient, (field) => {
      const { name } = field;
      const value = this.valueOf(name, payload);
      // The user has a value for a moved claim, so it gets no fallback. A list is empty, and other claims are refused.
      if (value === undefined && fallsBack(field, type) && isMoved(payload, this.pathOf(name))) return [];
      if (typeof value !== "string") return value;
      // An array skips the names that its enum lacks.
      if (this.#lenient.has(name)) return [value];
      return isScopes(this.pathOf(name)) && isList(type, name) ? scopesIn(value) : value;
    });
    try {
      return type.read(json);
    } catch (error) {
      if (error instanceof WireError) return json;
      throw error;
    }
  }
}

function fittedRecord(
  fields: readonly JsonField[],
  type: ClaimsType,
  lenient: ReadonlySet<string> | undefined,
  find: (field: JsonField) => unknown,
): object {
  const entries = fields.map((field) => {
    const { name, shape } = field;
    // Providers leave out a list that is empty.
    const isNeededList = type.resolve(shape).kind === "list" && !mayBeLeftOut(field);
    const value = find(field) ?? (isNeededList ? [] : undefined);
    if (value === undefined) return [name, undefined];
    // A token with only unknown roles must not get the fallback. Its value stays, and is refused.
    return [name, fitted(value, shape, type) ?? (fallsBack(field, type) && !lenient?.has(name) ? value : undefined)];
  });
  return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function fallsBack(field: JsonField, type: ClaimsType): boolean {
  return type.hasFallbacks && field.default !== undefined && field.versions?.removed === undefined;
}

function fitted(value: unknown, given: JsonShape, type: ClaimsType): unknown {
  const shape = type.resolve(given);
  if (shape.kind === "record" && isObject(value))
    return fittedRecord(shape.fields, type, undefined, ({ name }) => valueAt(value, name));
  if (shape.kind === "list") {
    const item = type.resolve(shape.item);
    const items = [value].flat();
    return item.kind === "enum" ? namesAmong(items, item.names) : items.map((one) => fitted(one, item, type));
  }
  if (shape.kind === "enum")
    return namesAmong([value].flat(), shape.names)[0] ?? (Array.isArray(value) ? undefined : value);
  const one = Array.isArray(value) && value.length <= 1 ? value[0] : value;
  // A larger number may have lost digits, and could then name another tenant.
  return shape.kind === "text" && Number.isSafeInteger(one) ? String(one) : one;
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

/**
 * Only the spelling of whole words may differ, so a role `ad-min` that a tenant has made up does not count as `Admin`.
 */
function wordsOf(name: string): string {
  return name
    .replace(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])|[-_:.]/g, " ")
    .replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}

function isList(type: ClaimsType, name: string): boolean {
  return type.fields.some((field) => field.name === name && type.resolve(field.shape).kind === "list");
}

function isOptionalEnum(type: ClaimsType | undefined, name: string): boolean {
  const field = type?.fields.find((one) => one.name === name);
  return field !== undefined && mayBeLeftOut(field) && type?.resolve(field.shape).kind === "enum";
}

function mayBeLeftOut({ isOptional, default: otherwise }: JsonField): boolean {
  return isOptional === true || otherwise !== undefined;
}
